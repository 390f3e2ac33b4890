"""IPFS's compact denylist format (IPIP-383), with further rules for sellers and words.

    /ipfs/CID                   a file, whatever the version and codec of its CID
    //HASH                      the same as a double hash, which does not reveal the CID
    /outcry/seller/0xADDRESS
    /outcry/word/two%20words
    !RULE                       an exception; the last rule that matches decides

Nodes resolve neither paths nor IPNS names, so rules for those match nothing.
"""

import base64
import re
import unicodedata
from collections.abc import Iterable, Iterator
from hashlib import sha256
from typing import Final
from urllib.parse import quote, unquote

import base58

from outcry.primitives.ipfs import varint
from outcry.primitives.ipfs.cid import DAG_PB, RAW, read_cid, to_text

HEADER_CHARS_MAX: Final = 1 << 20  # a later `---` ends no header
RULE_CHARS_MAX: Final = 2_048  # a longer rule is skipped

_SHA256: Final = bytes([0x12, 0x20])
_HEADER_END = re.compile(r"^---[ \t\r]*$", re.MULTILINE)
_VERSION = re.compile(r"""^version:[ \t]*["']?([^\s"']+)""", re.MULTILINE)
_UNSPACED: Final = "\u0e00-\u0eff\u3040-\u30ff\u3400-\u9fff"  # scripts without spaces
_WORD = re.compile(rf"[{_UNSPACED}]|[^\W_{_UNSPACED}]+")
_NOT_ASCII = re.compile(r"[^\x00-\x7f]")


class DenyRules:
    """The rules of one list. `skipped` has the number and the fault of each line that is none."""

    def __init__(self, text: str = "") -> None:
        """Parse a list. Errors: ValueError for an unknown version of the format."""
        self.count = 0
        self.skipped: list[tuple[int, str]] = []
        # The line of the last rule for each, negative for an exception.
        self._multihashes: dict[bytes, int] = {}
        self._double_hashes: dict[bytes, int] = {}
        self._legacy_hashes: dict[bytes, int] = {}
        self._sellers: dict[bytes, int] = {}
        self._phrases: dict[str, dict[tuple[str, ...], int]] = {}  # by their first word
        for line, rule in _items(text):
            try:
                self._add(rule.removeprefix("!"), -line if rule.startswith("!") else line)
                self.count += 1
            except ValueError as error:
                self.skipped.append((line, str(error)))

    def denies_cid(self, cid: bytes) -> bool:
        """Whether a binary CID of a kind that Outcry uses is denied."""
        multihash = cid[2:]
        lines = [self._multihashes.get(multihash, 0)]
        if self._double_hashes:
            lines.append(self._double_hashes.get(_double_hash(multihash), 0))
        if self._legacy_hashes:
            for codec in (RAW, DAG_PB):
                anchor = f"{to_text(bytes([1, codec]) + multihash)}/".encode()
                lines.append(self._legacy_hashes.get(sha256(anchor).digest(), 0))
        return _is_denied(lines)

    def denies_seller(self, address: bytes) -> bool:
        """Whether an account is denied."""
        return self._sellers.get(address, 0) > 0

    def denies_text(self, text: str) -> bool:
        """Whether a text has a denied word that no later exception covers."""
        words = _words(text) if self._phrases else ()
        lines: dict[int, list[int]] = {}  # of the rules that match, by the place of the word
        for start, word in enumerate(words):
            for phrase, line in self._phrases.get(word, {}).items():
                if words[start : start + len(phrase)] == phrase:
                    for place in range(start, start + len(phrase)):
                        lines.setdefault(place, []).append(line)
        return any(map(_is_denied, lines.values()))

    def _add(self, rule: str, line: int) -> None:
        """Take one rule. Errors: ValueError."""
        if len(rule) > RULE_CHARS_MAX:
            raise ValueError(f"a rule has at most {RULE_CHARS_MAX} characters")
        match rule.removesuffix("/").split("/"):
            case ["", "ipfs", cid] | ["", "ipfs", cid, "*"]:
                self._multihashes[_multihash(cid)] = line
            case ["", "ipfs" | "ipns", _, *_]:
                pass
            case ["", "", hashed] if re.fullmatch("[0-9a-fA-F]{64}", hashed):
                self._legacy_hashes[bytes.fromhex(hashed)] = line
            case ["", "", hashed]:
                if not re.fullmatch("Qm[1-9A-HJ-NP-Za-km-z]{44}", hashed):
                    raise ValueError("a double hash must be one of SHA-256")
                self._double_hashes[base58.b58decode(hashed)] = line
            case ["", "outcry", "seller", address]:
                if not re.fullmatch("0x[0-9a-fA-F]{40}", address):
                    raise ValueError("a seller is 0x and 40 hex digits")
                self._sellers[bytes.fromhex(address[2:])] = line
            case ["", "outcry", "word", quoted] if phrase := _words(unquote(quoted)):
                self._phrases.setdefault(phrase[0], {})[phrase] = line
            case _:
                raise ValueError("this names no file, seller or word")


def cid_rule(cid: str) -> str:
    """The rule that denies a file, as a double hash. Errors: ValueError."""
    multihash = _multihash(cid.strip().removeprefix("/ipfs/")[:RULE_CHARS_MAX])
    return "//" + base58.b58encode(_double_hash(multihash)).decode()


def seller_rule(address: bytes) -> str:
    """The rule that denies an account."""
    return f"/outcry/seller/0x{address.hex()}"


def word_rule(phrase: str) -> str:
    """The rule that denies a word, or several in a row. Errors: ValueError."""
    rule = "/outcry/word/" + quote(" ".join(_words(phrase)))
    if rule.endswith("/") or len(rule) > RULE_CHARS_MAX:
        raise ValueError("this is not a word; give a few words of letters or digits")
    return rule


def _items(text: str) -> Iterator[tuple[int, str]]:
    """The rules behind the header with their lines, and without hints. Errors: ValueError."""
    end = _HEADER_END.search(text, 0, HEADER_CHARS_MAX)
    header = text[: end.end()] if end else ""
    if (version := _VERSION.search(header)) and version[1] != "1":
        raise ValueError("only version 1 of the format is known")
    if re.search("^!?/", header, re.MULTILINE):
        header = ""  # two lists were joined: the rules of the first are no header
    for number, line in enumerate(text[len(header) :].split("\n"), header.count("\n") + 1):
        if (fields := line.split(maxsplit=1)) and not fields[0].startswith("#"):
            yield number, fields[0]


def _is_denied(lines: Iterable[int]) -> bool:
    return max(lines, key=abs) > 0


def _double_hash(multihash: bytes) -> bytes:
    return _SHA256 + sha256(base58.b58encode(multihash)).digest()


def _multihash(text: str) -> bytes:
    """The multihash of a CID in any usual base. Errors: ValueError."""
    try:
        cid = read_cid(_multibase(text))
    except (ValueError, OverflowError):
        raise ValueError("this is not a CID; give one that begins with baf or Qm") from None
    return cid[varint.decode(cid, 1)[1] :]


def _multibase(text: str) -> bytes:
    base, digits = text[:1].lower(), text[1:]
    if base == "b":
        return base64.b32decode(digits + "=" * (-len(digits) % 8), casefold=True)
    if base in ("f", "k"):
        number = int(digits, 16 if base == "f" else 36)
        return number.to_bytes((number.bit_length() + 7) // 8, "big")
    return base58.b58decode(text.removeprefix("z"))


def _words(text: str) -> tuple[str, ...]:
    """The words of a text, without case, accents and invisible characters."""
    plain = _NOT_ASCII.sub(
        lambda found: "" if unicodedata.category(found[0]) in ("Mn", "Cf") else found[0],
        unicodedata.normalize("NFKD", text).casefold(),
    )
    return tuple(_WORD.findall(plain))
