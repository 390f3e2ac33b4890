"""Withdraws your money from an Outcry exchange that has no nodes any more. Needs only Python.

    python exit.py                            show the steps saved in kit.json, beside this file
    python exit.py URL                        compute them again from the chain
    python exit.py URL VAULT ADDRESS          the same for any vault and any owner's address

URL is a JSON-RPC endpoint of the vault's chain, or several, separated by commas. They must still
have the chain's old logs. Some endpoints return logs for only 10 blocks at a time, so a long
history may take hours. You can stop the program at any time: it continues when you start it again.
This program knows no keys and sends nothing. It prints the transactions to send to the vault
contract. Any account can send them, with any wallet that has a field for data: the vault pays only
the owner.

How it works: the vault's logs contain what each rollup block published: its withdrawals, and the
balances that changed. All changes together give all balances. Their Merkle root must be the root in
the vault, and a path to that root proves a balance to the vault.

Private notes and proven balances need Outcry's prover: see the texts `NOTES` and `PROVEN` below.
"""

import json
import sys
import time
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any

from outcry.cli.exits.exit_chain import (
    COMMITTED,
    ENTRY,
    Refused,
    Vault,
    call,
    keccak,
    listed,
    numbers,
    say,
    words,
)

KIT = Path(__file__).with_name("kit.json")

CLAIM = "claim(uint256,uint256,address,uint256,uint256,uint256,bytes32[])"
EXIT = "exit(uint256,address,uint256[],uint256,bytes32[])"
REFUND = "refund(uint256,address,uint256,uint256)"
STOP = "stop(uint256)"
TOKENS_MAX = 256  # of a vault
POOL_MARKER = bytes(2)  # behind the last account: the 32 bytes of its leaf, and the pool's log
NOTES_ROOT = slice(38, 70)  # behind the marker; zeros if only later tokens are named there
NOTES = """
This exchange also has private notes, and maybe loans, which this program cannot see. To take yours
out you need your wallet, the network's file of proving keys, and Outcry:

   outcry exit --rpc URL --vault {vault} --keys FILE

If the chain has dropped its old logs, add --kit with the folder of a kit from after the end."""
PROVEN = """
Money in proven states is not in the vault. To take it out you need your wallet, and Outcry:

   outcry exit --rpc URL --kit FOLDER_OF_THIS_KIT"""

Payment = tuple[str, int, int, str]  # source, token, units, data to send
Steps = list[tuple[str, str]]  # description, data to send


# Merkle trees: padded with zeros, each node hashed from the two below it


def tree(leaves: list[bytes]) -> list[list[bytes]]:
    """All levels, the leaves first and the root last."""
    levels, empty = [leaves], bytes(32)
    while len(levels[-1]) > 1:
        level = levels[-1]
        level += [empty] * (len(level) % 2)
        levels.append([keccak(b"\1" + a + b) for a, b in zip(level[::2], level[1::2], strict=True)])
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
        value = shift = 0
        while True:
            byte = self.data[self.at]
            self.at += 1
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value


class Books:
    """All that the exchange owes, computed from the vault's logs alone."""

    def __init__(self, vault: Vault, owner: int) -> None:
        self.vault, self.owner = vault, owner
        self.tokens = len(listed(vault.view("tokens()"), 0, 32)) // 32
        self.accounts: list[tuple[int, list[int]]] = []  # owner, units by token
        self.pool_leaf: list[bytes] = []  # its leaf, if there is one: the right half of the tree
        self.has_notes = False
        self.claims: list[tuple[Any, ...]] = []  # number, index, account, token, units, fee, proof
        self.entries: dict[int, tuple[int, ...]] = {}  # kind, account, token, units
        [last, *_] = numbers(vault.view("last_rollup()"))  # later rollup blocks were disputed
        for event, topics, data, block in vault.logs(ENTRY, COMMITTED):
            if event == ENTRY:
                kind, token, units, *_ = numbers(data[: 32 * 3])
                self.entries[topics[0]] = kind, topics[1], token, units
            elif topics[0] <= last:
                published = [listed(data, 8, 1), *vault.parts(numbers(data[: 32 * 8])[7], block)]
                self.commit(topics[0], b"".join(reversed(published)))
                consumed = numbers(data[: 32 * 5])[4]
                self.entries = {i: one for i, one in self.entries.items() if i >= consumed}
        say(f"hashing the balances of {len(self.accounts)} accounts")
        leaves = [
            keccak(b"\0" + words(index, holder, *units))
            for index, (holder, units) in enumerate(self.accounts)
        ]
        self.levels = tree(leaves or [bytes(32)])
        if tree(self.levels[-1] + self.pool_leaf)[-1][0] != vault.view("last_rollup()")[96:128]:
            raise LookupError("the logs do not match the vault's balances")

    def commit(self, number: int, data: bytes) -> None:
        """Apply a rollup block: first its withdrawals, then the balances that changed."""
        reader = Reader(data)
        paid = [
            (number, index, reader.address(), reader.number(), reader.number(), reader.number())
            for index in range(reader.number())
        ]
        if any(one[2] == self.owner for one in paid):
            levels = tree([keccak(b"\0" + words(*one)) for one in paid])
            self.claims += [(*one, proof(levels, one[1])) for one in paid if one[2] == self.owner]
        index, self.pool_leaf = -1, []
        while reader.at < len(data):
            if data.startswith(POOL_MARKER, reader.at):
                self.pool_leaf = [data[reader.at + len(POOL_MARKER) :][:32]]
                self.has_notes = any(data[reader.at :][NOTES_ROOT])
                break
            index += reader.number() + 1
            if index == len(self.accounts):
                self.accounts.append((0, [0] * self.tokens))
            self.accounts[index] = self.changed(reader, *self.accounts[index])

    def changed(self, reader: Reader, holder: int, before: list[int]) -> tuple[int, list[int]]:
        """An account after its entry. Later tokens count up to the last one that it holds."""
        bits = reader.number()  # one for each of the first tokens, the owner, and any later token
        holder = reader.address() if bits >> self.tokens & 1 else holder
        units = [*before, *[0] * (TOKENS_MAX - len(before))]
        for token in range(self.tokens):
            units[token] = reader.number() if bits >> token & 1 else units[token]
        end = len(before)
        for _ in range(reader.number() if bits >> self.tokens + 1 else 0):
            token = reader.number()
            units[token], end = reader.number(), max(end, token + 1)
        while end > self.tokens and not units[end - 1]:
            end -= 1
        return holder, units[:end]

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
        for index, (kind, account, token, units) in self.entries.items():
            if kind == 0:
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


# The steps


def amount(vault: Vault, token: int, units: int) -> str:
    """Exchange units as an amount, such as 12.5 USD."""
    addresses = numbers(listed(vault.view("tokens()"), 0, 32))
    if token < len(addresses):
        scale = numbers(listed(vault.view("scales()"), 0, 32))[token]
        return contract_amount(vault, addresses[token], units * scale)
    try:
        address, scale = numbers(vault.view("token(uint256)", token))
        return ascii(contract_amount(vault, address, units * scale))[1:-1]
    except (Refused, LookupError, ValueError, ArithmeticError):  # it must not keep others in
        return f"{units} units of token {token}"


def contract_amount(vault: Vault, address: int, smallest_units: int) -> str:
    """An amount with the decimals and the symbol that a token's contract gives."""
    decimals, symbol = 18, "ETH"
    if address:  # zero is the chain's own coin
        [decimals] = numbers(vault.view("decimals()", contract=f"0x{address:040x}"))
        raw_symbol = vault.view("symbol()", contract=f"0x{address:040x}")
        symbol = listed(raw_symbol, 0, 1).decode(errors="replace")
    return f"{Decimal(smallest_units).scaleb(-decimals).normalize():f} {symbol}"


def read_books(vault: Vault, owner: int) -> Books:
    """The books from the whole chain. Earlier notes may come from blocks that the chain dropped."""
    has_notes = any(vault.notes)
    try:
        return Books(vault, owner)
    except LookupError:
        if not has_notes:
            raise
    vault.notes.forget(all_of_it=True)
    return Books(vault, owner)


def steps_from_chain(vault: Vault, books: Books) -> Steps:
    """The steps in their order, computed from the chain."""
    steps = [
        (f"{amount(vault, token, units)}, {source}", data)
        for source, token, units, data in books.payments()
    ]
    if steps and not any(vault.view("stopped()")):
        requests = [index for index, entry in books.entries.items() if entry[0] != 0]
        stop = call(STOP, min(requests, default=0))
        steps.insert(0, ("stop the exchange permanently, for all users", stop))
    return steps


def silent_from(vault: Vault) -> str:
    """The time from which any user may stop the exchange, if it stays silent."""
    [silence] = numbers(vault.view("silence_s()"))
    at = numbers(vault.view("last_rollup()"))[6] + silence
    return time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(at))


def show(steps: Steps, vault: Vault | None, address: str, owner: str) -> None:
    """Print each step and, with an endpoint, whether the vault would accept it now."""
    if not steps:
        print("nothing is owed to you")
        return
    for number, (what, data) in enumerate(steps, 1):
        print(f"{number}. {what}")
        if vault:
            try:
                vault.ask("eth_call", {"from": owner, "to": address, "data": data}, "latest")
                print("   now   the vault accepts it")
            except Refused as refusal:
                reason = str(refusal).replace("execution reverted: ", "")
                if reason.startswith("not due"):
                    reason = (
                        f"not due; possible from {silent_from(vault)} on if no rollup block comes"
                    )
                print(f"   now   the vault refuses it: {reason}")
            except LookupError as silence:
                say(str(silence))
                vault = None
        print(f"   to    {address}\n   data  {data}\n")
    print(
        "Send these transactions in this order, each with its data and without coins, from any\n"
        "account that can pay for gas. Most wallets have a field for data. With Foundry's cast:\n\n"
        f"   cast send {address} DATA --interactive --rpc-url URL"
    )


def saved() -> dict[str, Any]:
    """The saved kit beside this file; empty if it is missing or damaged."""
    try:
        kit: dict[str, Any] = json.loads(KIT.read_text())
    except OSError:
        return {}
    except ValueError:
        say(f"{KIT} is damaged; to read everything from the chain, give URL VAULT ADDRESS")
        return {}
    return kit


def main(urls: str = "", address: str = "", owner: str = "") -> None:
    """Print the steps; the top of this file explains the arguments."""
    kit = {} if owner else saved()
    address, owner = kit.get("vault", address), kit.get("owner", owner)
    if urls and not all(url.startswith("http") for url in urls.split(",")):
        raise SystemExit("URL must be the address of an endpoint, such as http://127.0.0.1:8545")
    if not owner or not (urls or kit):
        raise SystemExit(__doc__)
    steps = [(step["what"], step["data"]) for step in kit.get("steps", [])]
    vault, has_pool = None, kit.get("pool", False)
    if urls:
        notes = KIT.with_name(f"read-{address.lower()}.jsonl")
        vault = Vault(urls, address, notes, kit.get("chain", 0))
        try:
            if kit.get("told") == [*vault.counters(), vault.view("last_rollup()")[96:128].hex()]:
                say("the vault has not changed since this kit was saved")
            else:
                books = read_books(vault, int(owner, 16))
                steps, has_pool = steps_from_chain(vault, books), books.has_notes
        except KeyboardInterrupt:
            raise SystemExit("stopped; start the program again to continue") from None
        except (Refused, LookupError, ValueError) as error:
            if not kit:
                raise SystemExit(f"{error}; try another URL, or try again later") from None
            say(f"the endpoint does not have the whole history ({error})")
            vault = None
    if not vault:
        say(
            f"saved after rollup block {kit['rollup']}; valid as long as the vault has no later one"
        )
    show(steps, vault, address, owner)
    if has_pool:
        print(NOTES.format(vault=address))
    if KIT.with_name("proven.states").is_dir():
        print(PROVEN)


if __name__ == "__main__":
    main(*sys.argv[1:4])
