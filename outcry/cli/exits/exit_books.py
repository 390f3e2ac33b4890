"""The part of `exit.py` that computes what the vault owes, from a balance table and later logs.

Like `exit_chain`, it is copied into that program, and may import no other packages.
"""

import time
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Any

from outcry.cli.exits.exit_chain import (
    COMMITTED,
    ENTRY,
    PUBLISHED,
    Refused,
    Vault,
    call,
    keccak,
    keccak_all,
    listed,
    numbers,
    say,
    topic,
    words,
)
from outcry.primitives.evm.balance_table import (
    TABLE_FILE,
    TABLE_FORMAT,
    UNREAD_ROLLUPS_MIN,
    BalanceTable,
    TableAssembler,
    WaitingEntry,
)

SAVE_INTERVAL_S = 20  # of reading; a program that is stopped loses about so much work
CLAIM = "claim(uint256,uint256,address,uint256,uint256,uint256,bytes32[])"
EXIT = "exit(uint256,address,uint256[],uint256,bytes32[])"
REFUND = "refund(uint256,address,uint256,uint256)"
VARINT_SHIFTS = range(0, 64, 7)
TOKENS_MAX = 256  # of a vault
POOL_MARKER = bytes(2)  # behind the last account: the 32 bytes of its leaf, and the pool's log
NOTES_ROOT = slice(38, 70)  # behind the marker; zeros if only later tokens are named there

Payment = tuple[str, int, int, str]  # source, token, units, data to send


# Merkle trees: padded with zeros, each node hashed from the two below it


def tree(leaves: list[bytes]) -> list[list[bytes]]:
    """All levels, the leaves first and the root last."""
    levels, empty = [leaves], bytes(32)
    while len(levels[-1]) > 1:
        level = levels[-1]
        level += [empty] * (len(level) % 2)
        pairs = zip(level[::2], level[1::2], strict=True)
        levels.append(keccak_all([b"\1" + left + right for left, right in pairs]))
        empty = keccak(b"\1" + empty + empty)
    return levels


def proof(levels: list[list[bytes]], index: int) -> list[int]:
    """The siblings on the path from a leaf to the root."""
    siblings = [level[(index >> depth) ^ 1] for depth, level in enumerate(levels[:-1])]
    return numbers(b"".join(siblings))


# The data that rollup blocks published


class Reader:
    """Reads values from bytes, one after the other."""

    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 0

    def address(self) -> int:
        self.at += 20
        return int.from_bytes(self.data[self.at - 20 : self.at], "big")

    def number(self) -> int:
        """Seven bits a byte, the lowest first; the last byte is below 128."""
        value = 0
        for shift in VARINT_SHIFTS:
            byte = self.data[self.at]
            self.at += 1
            value |= (byte & 127) << shift
            if byte < 128:
                return value
        raise ValueError("a number is too long")


class Books:
    """All that the exchange owes after rollup block `number`."""

    def __init__(self, vault: Vault, owner: int) -> None:
        self.vault, self.owner = vault, owner
        self.tokens = len(listed(vault.view("tokens()"), 0, 32)) // 32
        self.accounts: list[tuple[int, list[int]]] = []  # owner, units by token
        self.pool = b""  # the beginning of what follows the accounts in the last rollup block
        self.claims: list[tuple[Any, ...]] = []  # number, index, account, token, units, fee, proof
        self.entries: dict[int, WaitingEntry] = {}
        self.entry_count = 0
        self.levels: list[list[bytes]] = []  # of the accounts' tree; empty while it is outdated
        # As in a `BalanceTable`:
        self.number, self.state_root, self.unchecked = 0, bytes(32), 0
        self.block = self.next_block = vault.first_block()
        self.withdrawals: dict[int, bytes] = {}

    @property
    def pool_leaf(self) -> list[bytes]:
        """The right half of the tree, if there is one."""
        return [self.pool[len(POOL_MARKER) :][:32]] if self.pool else []

    @property
    def has_notes(self) -> bool:
        return any(self.pool[NOTES_ROOT])

    def root(self) -> bytes:
        """The root that the vault must have for these balances."""
        if not self.levels:
            say(f"hashing the balances of {len(self.accounts)} accounts")
            leaves = [
                b"\0" + words(index, holder, *units)
                for index, (holder, units) in enumerate(self.accounts)
            ]
            self.levels = tree(keccak_all(leaves) or [bytes(32)])
        return tree(self.levels[-1] + self.pool_leaf)[-1][0]

    def adopt(self, table: BalanceTable) -> None:
        """Fill empty books from a table. Errors: ValueError if the vault does not confirm it."""
        last = self.vault.view("last_rollup()")
        roots, consumed = last[64:128], last[128:160]
        if table.number != numbers(last)[0]:
            logged = logged_rollup(self.vault, table) if table.number < numbers(last)[0] else b""
            roots, consumed = logged[32:96], logged[128:160]
        if roots[:32] != table.state_root:
            raise ValueError("this vault does not have that rollup block")
        self.apply(Reader(table.changes))
        if self.root() != roots[32:]:
            raise ValueError("its balances are not those that validators signed")
        self.adopt_entries(numbers(consumed)[0], table.waiting)
        for number, data in table.withdrawals.items():
            self.read_withdrawals(number, Reader(data))
        self.number, self.state_root = table.number, table.state_root
        self.block, self.next_block, self.unchecked = table.block, table.next_block, table.unchecked

    def adopt_entries(self, first: int, waiting: list[WaitingEntry]) -> None:
        self.entries, self.entry_count = dict(enumerate(waiting, first)), first + len(waiting)
        running = self.vault.view("accumulator_at(uint256)", first)
        for index, (kind, account, token, units, actions) in self.entries.items():
            running = keccak(
                running + words(index, kind, *numbers(account), token, units) + actions
            )
        if running != self.vault.view("accumulator_at(uint256)", self.entry_count):
            raise ValueError("its waiting deposits and requests are not those of the vault")

    def save(self, path: Path) -> None:
        """Save the books as a table. It lacks the pool's log, which this program does not read."""
        if not self.vault.is_final(self.number):
            return  # the saved one is needed if this rollup block is dropped
        changes = bytearray()
        for holder, units in self.accounts:
            held = [(token, amount) for token, amount in enumerate(units) if amount]
            first = {token: amount for token, amount in held if token < self.tokens}
            later = [varints(*pair) for pair in held[len(first) :]]
            bits = sum(1 << bit for bit in (*first, self.tokens)) | bool(later) << self.tokens + 1
            changes += varints(0, bits) + holder.to_bytes(20, "big") + varints(*first.values())
            changes += varints(len(later)) + b"".join(later) if later else b""
        head = self.number, self.state_root, self.block, self.next_block, self.unchecked
        waiting = list(self.entries.values())
        table = BalanceTable(*head, bytes(changes) + self.pool, waiting, self.withdrawals)
        with suppress(OSError):  # the program also works without saved progress
            path.with_suffix(".new").write_bytes(table.encode())
            path.with_suffix(".new").replace(path)

    def follow(self, progress: Path) -> None:
        """Read the logs that these books lack, and save them in `progress` now and then."""
        last, saved_at, entry = self.vault.view("last_rollup()"), time.monotonic(), topic(ENTRY)
        known = self.entry_count, self.number
        for end, logs in self.vault.read(self.block, self.next_block, known):
            for log in logs:
                number, data = int(log["topics"][1], 16), bytes.fromhex(log["data"][2:])
                if log["topics"][0] == entry:
                    kind, token, units = numbers(data[: 32 * 3])
                    account = bytes.fromhex(log["topics"][2][-40:])
                    self.entries[number] = kind, account, token, units, listed(data, 4, 1)
                    self.entry_count = number + 1
                elif number <= numbers(last)[0]:  # later ones were disputed
                    self.commit(number, data, int(log["blockNumber"], 16))
            self.next_block = end + 1
            if time.monotonic() > saved_at + SAVE_INTERVAL_S:
                self.save(progress)
                saved_at = time.monotonic()
        if self.root() != last[96:128]:
            raise LookupError("the logs do not match the vault's balances")
        self.save(progress)

    def commit(self, number: int, data: bytes, block: int) -> None:
        """Apply the log of a rollup block: first its withdrawals, then the changed balances."""
        *_, consumed, _, _, before = numbers(data[: 32 * 8])
        reader = Reader(b"".join(reversed([listed(data, 8, 1), *self.vault.parts(before, block)])))
        self.read_withdrawals(number, reader)
        self.apply(reader)
        self.entries = {index: one for index, one in self.entries.items() if index >= consumed}
        self.number, self.state_root, self.block = number, data[32:64], block

    def read_withdrawals(self, number: int, reader: Reader) -> None:
        paid = [
            (number, index, reader.address(), reader.number(), reader.number(), reader.number())
            for index in range(reader.number())
        ]
        if paid:
            self.withdrawals[number] = reader.data[: reader.at]
        if any(one[2] == self.owner for one in paid):
            levels = tree(keccak_all([b"\0" + words(*one) for one in paid]))
            self.claims += [(*one, proof(levels, one[1])) for one in paid if one[2] == self.owner]

    def apply(self, reader: Reader) -> None:
        """Apply the changes of balances, up to the end of the reader's data."""
        data, index, self.pool, self.levels = reader.data, -1, b"", []
        while reader.at < len(data):
            if data.startswith(POOL_MARKER, reader.at):
                self.pool = data[reader.at : reader.at + NOTES_ROOT.stop]
                break
            index += reader.number() + 1
            if index == len(self.accounts):
                self.accounts.append((0, [0] * self.tokens))
            self.accounts[index] = self.changed(reader, *self.accounts[index])

    def changed(self, reader: Reader, holder: int, before: list[int]) -> tuple[int, list[int]]:
        """An account after its entry. Later tokens count up to the last one that it holds."""
        bits = reader.number()  # one for each of the first tokens, the owner, and any later token
        holder = reader.address() if bits >> self.tokens & 1 else holder
        units = before[:]
        for token in range(self.tokens):
            if bits >> token & 1:
                units[token] = reader.number()
        if bits >> self.tokens + 1:
            units += [0] * (TOKENS_MAX - len(units))
            for _ in range(reader.number()):
                token = reader.number()
                units[token] = reader.number()
            while len(units) > self.tokens and not units[-1]:
                units.pop()
        return holder, units

    def is_done(self, function: str, *place: int) -> bool:
        return any(self.vault.view(function, *place))

    def payments(self) -> Iterator[Payment]:
        """All payments that the vault still owes to the owner."""
        for index, (holder, held) in enumerate(self.accounts):
            for token, units in enumerate(held):
                if holder != self.owner or not units:
                    continue
                if not self.is_done("is_exited(uint256,uint256)", index, token):
                    path = proof(self.levels, index) + numbers(b"".join(self.pool_leaf))
                    yield (
                        f"account {index}",
                        token,
                        units,
                        call(EXIT, index, holder, held, token, path),
                    )
        for index, (kind, address, token, units, _) in self.entries.items():
            if kind == 0:
                [account] = numbers(address)
                [payer] = numbers(self.vault.view("payer(uint256)", index))
                mine = (payer or account) == self.owner
                if mine and not self.is_done("is_refunded(uint256)", index):
                    yield (
                        f"deposit {index}",
                        token,
                        units,
                        call(REFUND, index, account, token, units),
                    )
        # Last, and large ones first: any user can send you some that are worth less than the gas.
        for number, index, account, token, units, fee, path in sorted(
            self.claims, key=lambda claim: -claim[4]
        ):
            if self.is_done("is_claimed(uint256,uint256)", number, index):
                continue
            what = f"withdrawal {index} of rollup block {number}"
            yield what, token, units, call(CLAIM, number, index, account, token, units, fee, path)


def varints(*values: int) -> bytes:
    """Numbers as `Reader.number` reads them."""
    out = bytearray()
    for value in values:
        out += bytes(value >> shift & 127 | 128 for shift in range(0, value.bit_length() or 1, 7))
        out[-1] &= 127
    return bytes(out)


# Where to begin


def read_books(vault: Vault, owner: int, folder: Path, *, replay: bool = False) -> Books:
    """The books as of the vault's last rollup block, from the best table that the vault confirms.

    For a `replay`, only this program's own reading of all logs counts.
    """
    books, progress = Books(vault, owner), folder / f"read-{vault.address.lower()}.table"
    if (own := table_in(progress)) and not (replay and own.unchecked):
        books = advanced(books, own)
    if not replay:
        for suffix in (".table", ".pending", ".final"):  # older ones, in case of a drop
            if given := table_in((folder / TABLE_FILE).with_suffix(suffix)):
                books = advanced(books, given.untrusted())
        books = with_published(books)
    try:
        books.follow(progress)
    except LookupError:
        if books.unchecked:
            say("a table may be the cause of this failure; to do without it, add --replay")
        raise
    return books


def table_in(path: Path) -> BalanceTable | None:
    """The table in a file, if there is one."""
    try:
        return BalanceTable.decode(path.read_bytes()) if path.exists() else None
    except (OSError, ValueError) as error:
        say(f"{path} is not used: {error}")
        return None


def advanced(books: Books, table: BalanceTable) -> Books:
    """The books of a table if it is newer and valid, or else the given ones."""
    if table.number <= books.number:
        return books
    newer = Books(books.vault, books.owner)
    try:
        newer.adopt(table)
    except (ValueError, IndexError, OverflowError, Refused) as error:
        say(f"the table of rollup block {table.number} is not used: {error}")
        return books
    return newer


def with_published(books: Books) -> Books:
    """The books of the newest valid table on the chain, if many rollup blocks are unread."""
    vault, first_hash = books.vault, keccak(bytes(32) + keccak(TABLE_FORMAT))
    left = vault.counters()[1] - books.number
    if left < UNREAD_ROLLUPS_MIN or not books.is_done(
        "is_published(bytes32)", *numbers(first_hash)
    ):
        return books
    say("searching the chain for a table of balances")
    assembler, head = TableAssembler(first_hash), int(vault.block("latest")["number"], 16)
    for start, logs in islice(vault.backwards([topic(PUBLISHED)], books.block, head), left):
        for log in reversed(logs):
            running, data = bytes.fromhex(log["topics"][1][2:]), bytes.fromhex(log["data"][2:])
            for table in assembler.add(running, data[:32], listed(data, 1, 1)):
                if table.number > books.number and fits_logs(vault, table):
                    books = advanced(books, table)
        if start <= books.block:
            break
    return books


def fits_logs(vault: Vault, table: BalanceTable) -> bool:
    """Whether the logs from a table's block on have its rollup block, and all entries it lacks."""
    if not (logged := logged_rollup(vault, table)):
        return False
    lacking = numbers(logged[128:160])[0] + len(table.waiting)
    (entries, _), head = vault.counters(), int(vault.block("latest")["number"], 16)
    pages = vault.backwards([topic(ENTRY), f"0x{lacking:064x}"], table.block, head)
    return lacking >= entries or any(logs for _, logs in pages)


def logged_rollup(vault: Vault, table: BalanceTable) -> bytes:
    """The data in the log of a table's rollup block; empty if it is not where the table says."""
    if table.block > int(vault.block("latest")["number"], 16):
        return b""
    topics = [topic(COMMITTED), f"0x{table.number:064x}"]
    _, logs = vault.some_logs(topics, table.block, table.block)
    return bytes.fromhex(logs[0]["data"][2:]) if logs else b""
