"""The CPU time of an exit from a year-old vault: `python -m benchmarks.exits.vault [HOLDERS]`.

Each minute has a rollup block with one withdrawal, and each hour all balances change. One
withdrawal in a hundred was never claimed. The table is an hour old, as a node's is at most. The
last table on the chain is as old as it gets before validators publish the next.

No EVM could execute that year here, so an endpoint in this process serves generated logs, without
those before the published table. Downloads and the start of the program are not measured.

If an endpoint returns logs for ten blocks at a time, the exit kit needs 300 requests for a million
EVM blocks, or 100,000 if the endpoint cannot read old states.
"""

import sys
import tempfile
import time
from bisect import bisect_left, bisect_right
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import patch

from eth_abi.abi import encode
from web3 import Web3
from web3.providers import BaseProvider

from outcry.cli.exits import exit_books, exit_chain
from outcry.primitives.evm.anchors import PART_BYTES_MAX, data_hash, keccak, word
from outcry.primitives.evm.balance_table import TABLE_FILE, BalanceTable, table_parts
from outcry.primitives.evm.balances import Balances, Leaf, encode_changes
from outcry.settlement import publication
from outcry.settlement.deployment import Deployment, TokenDeployment
from outcry.settlement.rebuild import LOG_OVERHEAD_BYTES, PUBLISHED, Rebuild
from outcry.settlement.tables.files import SavedProgress
from outcry.settlement.tables.published import adopt_published
from outcry.settlement.tables.worker import LOG_BYTES_MIN, LOGS_TO_TABLE_RATIO

HOLDERS = 50_000
YEAR_MINUTES = 525_600
BLOCKS_PER_MINUTE = 5
OWNER = (1).to_bytes(20)
ZERO = bytes(32)
VAULT = "0x" + "11" * 20
DEPLOYMENT = Deployment(1, VAULT, [TokenDeployment("USD", VAULT, 4, 1)] * 2, 1)
WITHDRAWALS = [publication.PublishedWithdrawal(b"W" * 20, 0, 10**7)]
COMMITTED = exit_chain.topic(exit_chain.COMMITTED)


class OldVault(BaseProvider):
    """An endpoint for a vault whose balances alternate between two states each hour."""

    def __init__(self, holders: int) -> None:
        super().__init__()
        self._logs: dict[str, list[dict[str, Any]]] = {COMMITTED: [], PUBLISHED.topic: []}
        self._number, self.requests = YEAR_MINUTES, 0
        nobody: list[Leaf] = [(b"", (0, 0))] * holders
        states: list[list[Leaf]] = [
            [((at + 1).to_bytes(20), (10**8 + at + odd, 10**5)) for at in range(holders)]
            for odd in (0, 1)
        ]
        self._whole = [_changes(nobody, state) for state in states]
        self._roots = [Balances(2).apply(changes) for changes in self._whole]
        hourly = [_changes(states[1 - odd], states[odd]) for odd in (0, 1)]
        self._commit(b"")
        self.table = self._table()
        self._publish(table_parts(self.table, PART_BYTES_MAX))
        due_bytes = max(LOG_BYTES_MIN, LOGS_TO_TABLE_RATIO * len(self.table))
        self.hours = 1 + due_bytes // (len(hourly[0]) + 60 * LOG_OVERHEAD_BYTES)
        for left in reversed(range(60 * self.hours)):
            self._number += 1
            self._commit(b"" if self._number % 60 else hourly[self._state])
            if left == 60:
                self.table = self._table()

    @property
    def _state(self) -> int:
        return self._number // 60 % 2

    @property
    def _block(self) -> int:
        return BLOCKS_PER_MINUTE * self._number

    def _table(self) -> bytes:
        unclaimed = dict.fromkeys(
            range(1, self._number, 100), publication.parts(WITHDRAWALS, b"")[0]
        )
        head = self._number, ZERO, self._block, self._block, 0
        return BalanceTable(*head, self._whole[self._state], [], unclaimed).encode()

    def _commit(self, changes: bytes) -> None:
        *parts, last = publication.parts(WITHDRAWALS, changes)
        roots = (
            self._roots[self._state],
            publication.withdrawal_tree(self._number, WITHDRAWALS).root,
        )
        fields = ZERO, ZERO, *roots, ZERO, ZERO, ZERO, self._publish(parts), last
        self._log(COMMITTED, word(self._number), encode(["bytes32"] * 8 + ["bytes"], fields))

    def _publish(self, parts: list[bytes]) -> bytes:
        running = ZERO
        for part in parts:
            before, running = running, data_hash([part], running)
            self._log(PUBLISHED.topic, running, encode(["bytes32", "bytes"], [before, part]))
        return running

    def _log(self, event: str, key: bytes, data: bytes) -> None:
        log = {"topics": [event, "0x" + key.hex()], "data": "0x" + data.hex()}
        self._logs[event].append(log | {"blockNumber": hex(self._block)})

    def make_request(self, method: str, params: Any) -> Any:
        return {"result": self.post("", method, params)}

    def post(self, _url: str, method: str, params: Any) -> Any:
        """Return the result of a request."""
        self.requests += 1
        if method == "eth_getLogs":
            return self._find(params[0])
        if method == "eth_getBlockByNumber":
            return {"number": hex(self._block), "timestamp": "0x1", "hash": ZERO.hex()}
        return self._view(params[0]["data"]) if method == "eth_call" else "0x01"

    def _find(self, where: dict[str, Any]) -> list[dict[str, Any]]:
        event, *key = where["topics"]
        logs = self._logs[event if isinstance(event, str) else COMMITTED]
        start = bisect_left(logs, int(where["fromBlock"], 16), key=_block_of)
        end = bisect_right(logs, int(where["toBlock"], 16), key=_block_of)
        return [log for log in logs[start:end] if key in ([], log["topics"][1:])]

    def _view(self, data: str) -> str:
        views: dict[bytes, list[int | bytes]] = {
            b"last_rollup()": [self._number, 0, 0, self._roots[self._state], 0, 0, 0],
            b"head()": [0, 0, self._number],
            b"accumulator_at(uint256)": [0],
            b"is_published(bytes32)": [1],
            b"created()": [1],
            b"tokens()": [32, 2, 0, 0],
        }
        [answer] = [views[name] for name in views if keccak(name)[:4].hex() == data[2:10]]
        return "0x" + b"".join(map(word, answer)).hex()


def _block_of(log: dict[str, Any]) -> int:
    return int(log["blockNumber"], 16)


def _changes(before: list[Leaf], after: list[Leaf]) -> bytes:
    return encode_changes(zip(range(len(after)), before, after, strict=True), 2)


def _with_outcry(vault: OldVault, folder: Path) -> None:
    rebuild = Rebuild(Web3(vault, middleware=[]), DEPLOYMENT, OWNER)
    saved = SavedProgress(rebuild, folder / "own.table")
    rebuild.on_page = saved.save_if_due
    for path in folder.glob(TABLE_FILE):
        rebuild.adopt(BalanceTable.decode(path.read_bytes()).untrusted())
    adopt_published(rebuild)
    list(rebuild.follow())
    saved.save()
    rebuild.balances.proof(*rebuild.balances.of_owner(OWNER))


def _with_kit(vault: OldVault, folder: Path) -> None:
    with patch.object(exit_chain, "post", vault.post):
        exit_books.read_books(exit_chain.Vault("generated", VAULT), int.from_bytes(OWNER), folder)


def main(holders: int = HOLDERS) -> None:
    """Print the time and the requests of both readers, from a table and from the chain alone."""
    vault = OldVault(holders)
    print(f"{holders:,} holders; a table of {len(vault.table):,} bytes each {vault.hours} hours")
    readers: dict[str, Callable[[OldVault, Path], None]] = {
        "outcry": _with_outcry,
        "exit.py": _with_kit,
    }
    for source in ("a table", "logs"):
        for name, read in readers.items():
            with tempfile.TemporaryDirectory() as folder:
                if source == "a table":
                    Path(folder, TABLE_FILE).write_bytes(vault.table)
                vault.requests, began = 0, time.process_time()
                read(vault, Path(folder))
                seconds = time.process_time() - began
            print(f"{name} from {source}: {seconds:.1f} s, {vault.requests:,} requests")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
