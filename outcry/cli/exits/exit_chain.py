"""The part of `exit.py` that reads the chain: hashes, numbers, and unreliable endpoints.

    vault = Vault("https://one.example,https://two.example", "0x5FbDB231...")
    vault.view("silence_s()")
    for end, logs in vault.read(first, first, (0, 0)): ...

This is a part of the program in `exit_alone`, a single file that users keep for years and run with
nothing but Python. `cli.exits.commands.program` builds it, and copies into it each module of Outcry
that is imported here. So these modules may import no other packages.
"""

import json
import sys
import time
import urllib.request
from bisect import bisect_left
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from http import HTTPStatus
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError

from outcry.evm.log_search import Counters, LogSearch
from outcry.evm.log_spans import LogSpans
from outcry.evm.refusals import TOO_MANY_REQUESTS, is_busy

ANSWER_TIMEOUT_S = 60
PAUSE_S_MAX = 60  # before an endpoint that failed is asked again; the first pause is a second
PATIENCE_S = 1_800  # without an answer; then the program gives up, until it is started again
PATIENCE_S_FIRST = 15  # the limit before the first answer: the URL may be wrong
SPAN_BLOCKS_NEAR = 64  # searched first for a part that came just before; then twice as many
LOOKS_MAX = 32  # questions about old states, enough to find one block among all
TRIES_MAX = 5  # if endpoints refuse the logs of a single block, or leave some out
PROGRESS_S = 5
RATE = 136  # bytes that Keccak-256 absorbs at a time
BATCH_ITEMS_MAX = 2_048  # are hashed side by side; more would not fit the processor's cache

ENTRY = "Entry(uint256,uint256,address,uint256,uint256,bytes32,bytes)"
PUBLISHED = "Published(bytes32,bytes32,bytes)"
COMMITTED = (
    "RollupCommitted(uint256,uint256,bytes32,bytes32,bytes32,uint256,bytes32,bytes32,bytes32,bytes)"
)


def say(what: str) -> None:
    print(f"  {what}", file=sys.stderr)


# Keccak-256, the hash of the EVM


def _round_constants() -> Iterator[int]:
    state = 1
    for _ in range(24):
        constant = 0
        for bit in range(7):
            constant |= (state & 1) << ((1 << bit) - 1)
            state = state << 1 ^ (0x171 if state & 0x80 else 0)
        yield constant


def _rotations() -> Iterator[tuple[int, int, int]]:
    """(from, to, by) for the lanes of the state, x + 5 * y."""
    x, y = 1, 0
    for step in range(24):
        to = y, (2 * x + 3 * y) % 5
        yield x + 5 * y, to[0] + 5 * to[1], (step + 1) * (step + 2) // 2 % 64
        x, y = to


CONSTANTS, ROTATIONS = list(_round_constants()), list(_rotations())


def keccak(data: bytes) -> bytes:
    """Keccak-256 as the EVM computes it."""
    return keccak_all([data])[0]


def keccak_all(items: list[bytes]) -> list[bytes]:
    """The hashes of many inputs, much faster than one by one."""
    starts = range(0, len(items), BATCH_ITEMS_MAX)
    return [one for at in starts for one in _keccak_batch(items[at : at + BATCH_ITEMS_MAX])]


def _keccak_batch(items: list[bytes]) -> list[bytes]:
    places: dict[int, list[int]] = {}  # by the length with padding
    for place, item in enumerate(items):
        places.setdefault((len(item) // RATE + 1) * RATE, []).append(place)
    hashes = [b""] * len(items)
    for size, group in places.items():
        padded = bytearray()
        for place in group:
            padded += (items[place] + b"\x01").ljust(size, b"\0")
            padded[-1] |= 0x80
        digests = _absorb(padded, len(group))
        for at, place in enumerate(group):
            hashes[place] = digests[32 * at : 32 * at + 32]
    return hashes


def _absorb(padded: bytearray, count: int) -> bytes:
    """The concatenated hashes of `count` inputs of one length.

    One long integer holds the same lane of all inputs, so that each operation serves all of them.
    """
    ones = int.from_bytes((1).to_bytes(8, "little") * count, "little")
    low_bits = [(ones << by) - ones for by in range(64)]

    def rotated(lane: int, by: int) -> int:
        return (lane & low_bits[64 - by]) << by | (lane >> (64 - by)) & low_bits[by]

    inputs, stride = memoryview(padded).cast("Q"), len(padded) // 8 // count
    lanes = [0] * 25
    for at in range(0, stride, RATE // 8):
        for i in range(RATE // 8):
            lanes[i] ^= int.from_bytes(inputs[at + i :: stride].tobytes(), "little")
        for constant in CONSTANTS:
            column = [
                lanes[x] ^ lanes[x + 5] ^ lanes[x + 10] ^ lanes[x + 15] ^ lanes[x + 20]
                for x in range(5)
            ]
            for x in range(5):
                mixed = column[x - 1] ^ rotated(column[(x + 1) % 5], 1)
                for i in range(x, 25, 5):
                    lanes[i] ^= mixed
            turned = lanes[:]
            for source, to, by in ROTATIONS:
                turned[to] = rotated(lanes[source], by)
            for i in range(0, 25, 5):
                a, b, c, d, e = turned[i : i + 5]
                # a ^ (~b & c) and its rotations, without ~, because negative numbers are slow.
                ab, cd = a ^ b, c ^ d
                lanes[i : i + 3] = ab ^ (b | c), b ^ (cd & d), cd ^ (d | e)
                lanes[i + 3 : i + 5] = d ^ e ^ (e | a), e ^ (ab & b)
            lanes[0] ^= constant * ones
    digests = memoryview(bytearray(32 * count)).cast("Q")
    for i in range(4):
        digests[i::4] = memoryview(lanes[i].to_bytes(8 * count, "little")).cast("Q")
    return digests.tobytes()


# Numbers as contracts encode them: 32 bytes each, with lists after the rest


def words(*numbers: int) -> bytes:
    return b"".join(number.to_bytes(32, "big") for number in numbers)


def numbers(data: bytes) -> list[int]:
    return [int.from_bytes(data[at : at + 32], "big") for at in range(0, len(data), 32)]


def listed(data: bytes, place: int, size: int) -> bytes:
    """The list that word `place` of `data` points to, of items with `size` bytes."""
    at = int.from_bytes(data[32 * place : 32 * place + 32], "big")
    count = int.from_bytes(data[at : at + 32], "big")
    return data[at + 32 : at + 32 + count * size]


def call(function: str, *arguments: Any) -> str:
    """The data of a call to the vault, as hex."""
    head, tail = b"", b""
    for one in arguments:
        if isinstance(one, list):
            head += words(32 * len(arguments) + len(tail))
            tail += words(len(one), *one)
        else:
            head += words(one)
    return "0x" + (keccak(function.encode())[:4] + head + tail).hex()


# The chain


class Refused(Exception):
    """The answer is an error, such as a contract's reason, or "too many blocks at once"."""


class Failed(Exception):
    """An endpoint has no answer now. `pause_s` is the pause that it asks for, if any; `is_busy`
    means that the question is not the cause."""

    def __init__(self, why: str, *, is_busy: bool = False, pause_s: float = 0) -> None:
        super().__init__(why)
        self.is_busy, self.pause_s = is_busy, pause_s


def post(url: str, method: str, params: tuple[Any, ...]) -> Any:
    """One answer of one endpoint. Errors: `Refused`, `Failed`."""
    body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
    headers = {"Content-Type": "application/json", "User-Agent": "outcry-exit"}
    question = urllib.request.Request(url, body.encode(), headers)
    received, status, pause, code = b"", 200, "", 0
    try:
        with urllib.request.urlopen(question, timeout=ANSWER_TIMEOUT_S) as response:
            received = response.read()
    except HTTPError as error:  # only the body can explain the error
        with suppress(OSError, HTTPException):
            received = error.read()
        status, pause = error.code, error.headers.get("Retry-After") or ""
    except (OSError, HTTPException) as error:
        raise Failed(str(getattr(error, "reason", "")) or type(error).__name__) from None
    try:
        answer = json.loads(received)
        if answer.get("error") is None:
            return answer["result"]
        fault = answer["error"]
        code = fault["code"]
        data = str(fault.get("data") or "")  # a contract repeats its reason here, in hex
        why = f"{fault['message']} {'' if data.startswith('0x') else data}".strip()
    except (ValueError, LookupError, TypeError, AttributeError):
        if status == 200:
            raise Failed("the answer is not JSON-RPC") from None
        why = f"HTTP status {status}"
    pause_s = float(pause) if pause.isdecimal() else 0.0
    is_away = status in (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE)
    if is_away or TOO_MANY_REQUESTS in (status, code) or pause_s or is_busy(method, code, why):
        raise Failed(why, is_busy=True, pause_s=pause_s)
    raise (Failed if status >= 500 else Refused)(why)


def topic(event: str) -> str:
    return "0x" + keccak(event.encode()).hex()


def unread(counters: Counters, logs: list[Any], entry: str, last: int) -> list[Any]:
    """The logs that the counters lack, without dropped rollup blocks: those after the `last`."""
    entries, rollups = counters
    return [
        log
        for log in logs
        for number in [int(log["topics"][1], 16)]
        if (number >= entries if log["topics"][0] == entry else rollups < number <= last)
    ]


def follow(counters: Counters, logs: list[Any], entry: str) -> Counters | None:
    """The number of entries and rollup blocks after these logs; None if some are missing."""
    entries, rollups = counters
    for log in logs:
        number = int(log["topics"][1], 16)
        if log["topics"][0] == entry:
            entries += 1
            is_next = entries == number + 1
        else:
            rollups += 1
            is_next = rollups == number
        if not is_next:
            return None
    return entries, rollups


class Vault:
    """The vault contract. One endpoint that answers is enough."""

    def __init__(self, urls: str, address: str, chain: int = 0) -> None:
        """`chain` is the id of the chain; 0 takes that of the first endpoint that has the vault."""
        self.address, self.chain = address, chain
        self.free_at = dict.fromkeys(urls.split(","), 0.0)
        self.checked: set[str] = set()
        self.silent_at = time.monotonic() + PATIENCE_S_FIRST
        self.pause_s = 1.0
        self.spans = LogSpans()

    # Questions

    @property
    def next_url(self) -> str:
        return min(self.free_at, key=lambda one: self.free_at[one])

    def ask(self, method: str, *params: Any) -> Any:
        """The first answer, after any time. Errors: `Refused`; `LookupError` if none comes."""
        while True:
            try:
                return self.ask_once(method, *params)
            except Failed as fault:
                say(f"no answer ({fault}); asking again")

    def ask_once(self, method: str, *params: Any) -> Any:
        """The answer of the endpoint that is free first. Errors: those of `ask`, `Failed`."""
        if not self.free_at:
            raise LookupError(f"no endpoint knows the vault {self.address}")
        url = self.next_url
        wait_s = max(0.0, self.free_at[url] - time.monotonic())
        if wait_s > PATIENCE_S:
            raise LookupError(f"all endpoints ask for a pause of {wait_s:.0f} s or more")
        if wait_s > PROGRESS_S:
            say(f"waiting {wait_s:.0f} s")
        time.sleep(wait_s)
        try:
            if url not in self.checked and not self.has_vault(url):
                say("one endpoint belongs to another chain, without this vault; leaving it out")
                del self.free_at[url]
                return self.ask_once(method, *params)
            answer = post(url, method, params)
        except Failed as fault:
            self.rest(url, fault.pause_s)
            if time.monotonic() > self.silent_at:
                raise LookupError(f"no endpoint answers ({fault})") from None
            raise
        self.free_at[url], self.pause_s = 0.0, 1.0
        self.silent_at = time.monotonic() + PATIENCE_S
        return answer

    def has_vault(self, url: str) -> bool:
        """Whether an endpoint belongs to the vault's chain. Errors: `Failed`."""
        with suppress(
            Refused, TypeError, ValueError
        ):  # an endpoint that does not tell may still help
            chain = int(post(url, "eth_chainId", ()), 16)
            if post(url, "eth_getCode", (self.address, "latest")) == "0x":
                return False
            self.chain = self.chain or chain
            if chain != self.chain:
                return False
        self.checked.add(url)
        return True

    def rest(self, url: str, pause_s: float = 0) -> None:
        """Pause an endpoint; others are asked meanwhile."""
        self.free_at[url] = time.monotonic() + (pause_s or self.pause_s)
        self.pause_s = min(2 * self.pause_s, PAUSE_S_MAX)

    def view(self, function: str, *arguments: int, contract: str = "", at: str = "latest") -> bytes:
        question = {"to": contract or self.address, "data": call(function, *arguments)}
        return bytes.fromhex(self.ask("eth_call", question, at)[2:])

    def counters(self, at: str = "latest") -> Counters:
        """The number of entries and rollup blocks that the vault had at a block."""
        entries, _, rollups = numbers(self.view("head()", at=at))
        return entries, rollups

    @cached_property
    def guard(self) -> str:
        """The address of the contract that can drop rollup blocks; empty for older vaults."""
        with suppress(Refused):  # not by trying: some endpoints hide that a call was refused
            if call("guard()")[2:] in self.ask("eth_getCode", self.address, "latest"):
                return "0x" + self.view("guard()")[-20:].hex()
        return ""

    def is_final(self, number: int) -> bool:
        """Whether no guard can drop a rollup block any more."""
        if not self.guard:
            return True
        now = int(self.block("latest")["timestamp"], 16)
        return now >= numbers(self.view("payable_from(uint256)", number))[0]

    def block(self, name: str) -> dict[str, str]:
        found: dict[str, str] = self.ask("eth_getBlockByNumber", name, False)
        return found

    def first_block(self) -> int:
        """The block that created the vault. On Arbitrum, contracts know only the parent chain's."""
        [created], newest = numbers(self.view("created()")), self.block("latest")
        if "l1BlockNumber" not in newest:
            return created
        blocks = range(int(newest["number"], 16))
        return bisect_left(
            blocks, created, key=lambda one: int(self.block(hex(one))["l1BlockNumber"], 16)
        )

    # Logs

    def read(self, block: int, next_block: int, known: Counters) -> Iterator[tuple[int, list[Any]]]:
        """(end, logs) of the entries and rollup blocks after the `known` ones, in few questions.

        They are expected from `next_block` on. If some are missing, it looks from `block` on.
        """
        wanted, last = self.counters(), int(self.block("latest")["number"], 16)
        names, sure = [topic(ENTRY), topic(COMMITTED)], (block, known)
        tries, printed_at = 0, time.monotonic()
        search = LogSearch(next_block, last, known, wanted)
        while (part := search.next(self.spans.blocks)) is not None or search.is_short:
            if part is not None and part.look_at is not None:
                try:
                    entries, rollups = self.counters(hex(part.look_at))
                    search.saw(part, (entries, min(rollups, wanted[1])))
                except (Refused, ValueError):  # most nodes keep old states for only 128 blocks
                    search.forget_past()
                continue
            events = names if search.counters[1] < wanted[1] else names[:1]
            end, logs = self.some_logs([events], part.first, part.last) if part else (last, [])
            logs = unread(search.counters, logs, names[0], wanted[1])
            counters = follow(search.counters, logs, names[0])
            if part is None or counters is None:  # logs are missing; another endpoint may have them
                tries += 1
                if tries > TRIES_MAX:
                    raise LookupError(f"logs are missing between blocks {sure[0]} and {end}")
                self.rest(self.next_url)
                search = LogSearch(sure[0], last, sure[1], wanted)
                continue
            search.read(end, counters)
            if logs:
                sure, tries = (end + 1, counters), 0
            yield end, logs
            if time.monotonic() > printed_at + PROGRESS_S:
                printed_at = time.monotonic()
                say(f"block {end} of {last}, {self.spans.blocks} at a time; {part.news} logs left")

    def some_logs(self, topics: list[Any], first: int, last: int) -> tuple[int, list[Any]]:
        """(end, logs): the logs from block `first` to `end`, as many as an endpoint returns."""
        tries = 0
        while True:
            size = min(last - first + 1, self.spans.blocks)
            where = {"fromBlock": hex(first), "toBlock": hex(first + size - 1), "topics": topics}
            try:
                found = self.ask_once("eth_getLogs", {"address": self.address, **where})
            except Failed as fault:
                tries += 1
                if size > 1 and (not fault.is_busy or tries % TRIES_MAX == 0):
                    self.spans.refused(size)  # the span may be too long for it
                    self.pause_s = 1.0
            except Refused as refusal:
                if self.spans.refused(size):
                    continue
                tries += 1
                if tries > TRIES_MAX:
                    raise LookupError(f"the endpoint returns no logs: {refusal}") from None
                self.rest(self.next_url)
            else:
                self.spans.answered(size, few=True)
                return first + size - 1, found

    def backwards(
        self, topics: list[Any], first: int, last: int
    ) -> Iterator[tuple[int, list[Any]]]:
        """(start, logs) for ranges of blocks from `last` down to `first`."""
        while last >= first:
            start = max(first, last - self.spans.blocks + 1)
            end, logs = self.some_logs(topics, start, last)
            if end == last:  # else the range was too long for the endpoint, and is shorter now
                yield start, logs
                last = start - 1

    def parts(self, last: int, block: int) -> Iterator[bytes]:
        """The parts that were published up to a running hash, newest first.

        Any account can publish parts. Those that do not belong here are not read.
        """
        while last:
            log = self.published(last, block)
            data, block = bytes.fromhex(log["data"][2:]), int(log["blockNumber"], 16)
            last = numbers(data[:32])[0]
            yield listed(data, 1, 1)

    def published(self, part: int, last: int) -> dict[str, Any]:
        """The log of one part, which usually came shortly before block `last`."""
        topics = [topic(PUBLISHED), f"0x{part:064x}"]
        span = SPAN_BLOCKS_NEAR
        while last >= 0:
            first = max(0, last - span + 1)
            for _, found in self.backwards(topics, first, last):
                if found:
                    log: dict[str, Any] = found[0]
                    return log
            last, span = first - 1, 2 * span
            if last < LOOKS_MAX * self.spans.blocks:
                continue
            try:  # an endpoint that knows old states finds it sooner
                last, span = bisect_left(range(last), True, key=lambda at: self.had(part, at)), 1
            except (Refused, ValueError):
                continue
        raise LookupError("a part of a rollup block is missing")

    def had(self, part: int, block: int) -> bool:
        return any(self.view("is_published(bytes32)", part, at=hex(block)))
