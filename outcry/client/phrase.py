"""Recovery phrases: a wallet's EVM secret in words that people can write on paper.

    phrase = phrase_of(wallet)               # "outcry", then 24 words
    wallet = wallet_of(phrase)

The 24 words are those of BIP-39 for the secret itself, so every wallet has a phrase, however it was
made. Other programs would hash these words into another key; the word in front, which is not on the
list, makes them refuse the phrase instead. A phrase without it is read as they read it (BIP-44).

No message shows a word of a phrase.
"""

import re
from secrets import token_bytes
from typing import Final

from eth_account.hdaccount import key_from_seed
from eth_account.hdaccount.mnemonic import VALID_WORD_COUNTS, Mnemonic

from outcry.client.faults import InvalidPhrase
from outcry.client.wallet import Wallet
from outcry.primitives.secp256k1 import SECRET_BYTES
from outcry.primitives.text.human_text import harmless

MARK: Final = "outcry"
WORDS: Final = 24  # after the mark
PHRASE_CHARS_MAX: Final = 4_096  # the rest of a longer text is not read

_WORD: Final = re.compile(r"[^\W\d_]+")
_MARK: Final = re.compile(r"(?<![^\W\d_])outc(?:ry?)?(?![^\W\d_])")
_NUMBERED_WORD: Final = re.compile(r"\W*(\d{1,2})[^\w\n]*([^\W\d_]+)")
_WORD_BITS: Final = 11
_CHECKSUM_BITS: Final = 8
_PATH: Final = "m/44'/60'/0'/0/{}"
_ENGLISH: Final = Mnemonic()


def phrase_of(wallet: Wallet) -> str:
    """Return the recovery phrase that restores a wallet's accounts and private notes."""
    return f"{MARK} {_ENGLISH.to_mnemonic(wallet.evm.secret)}"


def wallet_of(phrase: str, *, number: int = 0, passphrase: str = "") -> Wallet:
    """Restore a wallet from a recovery phrase, with a new trading key for you to authorize.

    Case, numbering and punctuation are ignored, and the first four letters of each word are enough.

    For a BIP-39 phrase from another wallet program, `number` selects the account, and `passphrase`
    is the phrase's optional passphrase.

    Errors: `InvalidPhrase`.
    """
    words = words_in(phrase)
    if words[:1] != [MARK]:
        seed = Mnemonic.to_seed(" ".join(_checked(words, VALID_WORD_COUNTS)), passphrase)
        return _restored(key_from_seed(seed, _PATH.format(number)))
    if number or passphrase:
        raise InvalidPhrase(
            f"a phrase that begins with {MARK} has one wallet and no passphrase; leave these out"
        )
    bits = 0
    for word in _checked(words[1:], [WORDS]):
        bits = bits << _WORD_BITS | _ENGLISH.wordlist.index(word)
    return _restored((bits >> _CHECKSUM_BITS).to_bytes(SECRET_BYTES, "big"))


def _restored(secret: bytes) -> Wallet:
    return Wallet(secret, token_bytes(SECRET_BYTES))  # an earlier trading key may have been stolen


def words_in(text: str) -> list[str]:
    """Extract the words of a recovery phrase from text, skipping any heading before `MARK`.

    If the words are numbered, as in the output of `outcry wallet phrase`, trailing text is ignored
    too.

    Errors: `InvalidPhrase` if there are several phrases.
    """
    text = re.sub(r"\S+", lambda part: harmless(part[0]), text[:PHRASE_CHARS_MAX].lower())
    heading, *parts = _MARK.split(text)
    if not parts:
        return _WORD.findall(heading)
    found = [_numbered(part) or _WORD.findall(part) for part in parts]
    if len({tuple(words) for words in found if _listed(words) >= WORDS}) > 1:
        raise InvalidPhrase("this text has several phrases; give one of them")
    return [MARK, *max(reversed(found), key=_listed)]


def _numbered(text: str) -> list[str]:
    """The words 1 to `WORDS` at the start of a text, in rows or columns; none if one is missing."""
    words, place = dict[int, str](), 0
    while len(words) < WORDS and (found := _NUMBERED_WORD.match(text, place)):
        words[int(found[1])], place = found[2], found.end()
    numbers = range(1, WORDS + 1)
    return [words[number] for number in numbers] if words.keys() == set(numbers) else []


def _listed(words: list[str]) -> int:
    """How many of the first `WORDS` words are on the list."""
    return sum(_ENGLISH.expand_word(word) in _ENGLISH.wordlist for word in words[:WORDS])


def _checked(written: list[str], counts: list[int]) -> list[str]:
    """These words in full, if there are as many as one of `counts`, and their checksum is right."""
    words = [_ENGLISH.expand_word(word) for word in written]
    for place, word in enumerate(words, 1):
        if word not in _ENGLISH.wordlist:
            raise InvalidPhrase(f"word {place} is not on the English list of BIP-39")
    if len(words) not in counts:
        raise InvalidPhrase(f"{len(words)} words are too few or too many for a phrase")
    if not _ENGLISH.is_mnemonic_valid(" ".join(words)):
        raise InvalidPhrase("the phrase has a wrong word, or its words are in another order")
    return words
