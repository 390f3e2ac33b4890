"""What a node's files say about rollup blocks and validators, whether the node runs or not."""

from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Final, TypeVar

import msgspec
import structlog
import trio

from outcry.answers.node import GuardTransaction, Verdict
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.vault_terms import first_stakers
from outcry.node.execution.marks import stored_stakers
from outcry.node.settlement.pending import founding_statement, rollup_statement
from outcry.node.settlement.signers import decode_signers, first_signers
from outcry.primitives.evm.guard import ValidatorTree
from outcry.primitives.faults import Fault
from outcry.primitives.runtime.durable import replace_file
from outcry.settlement import RollupStatement, VaultRollup
from outcry.storage import BlockRow, IndexView, RollupRow

log = structlog.get_logger(__name__)

ALARM_FILE: Final = "alarm.json"

T = TypeVar("T")


class Records:
    """A node's index, and the files about alarms in its `data` folder."""

    def __init__(self, genesis: NetworkGenesis, index_path: Path, data: Path) -> None:
        self.genesis = genesis
        self._network = genesis.network_id()
        self._index_path = index_path
        self._data = data
        self._tree: ValidatorTree | None = None

    async def read(self, query: Callable[[IndexView], T]) -> T | None:
        """The answer of the index; None if there is none, or if it is damaged.

        It is opened each time, because the node may replace it with that of a snapshot.
        """

        def answer() -> T:
            with closing(IndexView.open(self._index_path, self._network)) as index:
                return query(index)

        try:
            return await trio.to_thread.run_sync(answer)
        except Fault as fault:
            log.warning("index_unread", code=fault.code, reason=fault.sentence)
            return None

    async def statement(self, number: int) -> RollupStatement | None:
        """The rollup block that this node has computed under a number, if any."""
        if number == 0:
            return founding_statement(self.genesis)
        row = await self.read(lambda index: index.rollup(number))
        return None if row is None else self._statement(row)

    def _statement(self, row: RollupRow) -> RollupStatement:
        signers = decode_signers(row.signers) if row.signers else first_signers(self.genesis)
        return rollup_statement(self.genesis, row, signers)

    async def verdict(self, number: int, content: bytes, last: VaultRollup) -> Verdict:
        """Compare a rollup block with this node's; `last` is the vault's newest."""

        def compare(index: IndexView) -> Verdict:
            executed = index.newest()  # first, so that the rollup blocks include this one's
            if (row := index.rollup(number)) is not None:
                return "same" if self._statement(row).content() == content else "differs"
            is_past = executed is not None and executed.height >= last.height
            return "differs" if is_past and _newest_number(index) < number else "missing"

        return await self.read(compare) or "missing"

    async def is_behind(self, number: int) -> bool:
        """Whether this node has not yet come to a rollup block."""
        return bool(await self.read(lambda index: _newest_number(index) < number))

    async def time_ms(self, number: int) -> int:
        """The block time of this node's rollup block, or a later one if that was pruned; else 0."""

        def find(index: IndexView) -> BlockRow | None:
            row = index.rollup(number)
            return None if row is None else index.block(row.height) or index.oldest()

        block = await self.read(find)
        return 0 if block is None else block.time_ms

    async def tree(self, root: bytes) -> ValidatorTree | None:
        """The tree of validators with this root, from the index or the genesis."""
        if self._tree is None or self._tree.root != root:
            stored = await self.read(lambda index: stored_stakers(index, root))
            stakers = stored or first_stakers(self.genesis.exchange, self.genesis.validators)
            self._tree = await trio.to_thread.run_sync(ValidatorTree, stakers)
        return self._tree if self._tree.root == root else None

    def store_alarm(self, signed: GuardTransaction) -> None:
        """Keep the newest signed alarm for the operator. A full disk must not hold it up."""
        path = self._data / ALARM_FILE
        try:
            replace_file(path, msgspec.json.encode(signed))
        except OSError as error:
            log.warning("alarm_file_not_stored", file=str(path), reason=error.strerror)

    def decline(self, number: int, content: bytes) -> None:
        """Note that the operator will not confirm against a rollup block. Errors: OSError."""
        path = self._declined(number, content)
        path.parent.mkdir(parents=True, exist_ok=True)
        replace_file(path, b"")

    def is_declined(self, number: int, content: bytes) -> bool:
        """Whether the operator has declined."""
        return self._declined(number, content).exists()

    def _declined(self, number: int, content: bytes) -> Path:
        return self._data / "declined" / f"{number}-{content.hex()}"


def _newest_number(index: IndexView) -> int:
    return max((row.number for row in index.rollups(1)), default=0)
