"""What a node's files say about rollup blocks and validators, whether the node runs or not."""

from collections.abc import Callable
from contextlib import closing, suppress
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
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.guard import Staker, ValidatorTree
from outcry.primitives.faults import Fault
from outcry.primitives.runtime.durable import replace_file
from outcry.settlement import RollupStatement, VaultRollup
from outcry.storage import IndexView, RollupRow

log = structlog.get_logger(__name__)

TREES_ITEMS_MAX: Final = 32  # older files are removed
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
        self.stakers: Callable[[bytes], list[Staker] | None] = lambda _root: None
        """The exchange's validators by the root of their tree, once the node has a state."""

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
            is_uncut = all(row.number < number for row in index.rollups(1))
            is_past = executed is not None and executed.height >= last.height
            return "differs" if is_uncut and is_past else "missing"

        return await self.read(compare) or "missing"

    async def tree(self, root: bytes) -> ValidatorTree | None:
        """The tree of validators with this root. It is stored for times without an exchange."""
        if self._tree is None or self._tree.root != root:
            known = self.stakers(root) or await self.read(lambda index: stored_stakers(index, root))
            self._tree = await trio.to_thread.run_sync(self._find_tree, root, known)
        return self._tree

    def _find_tree(self, root: bytes, stakers: list[Staker] | None) -> ValidatorTree | None:
        path = self._data / "trees" / root.hex()
        if stakers is None:
            stakers = first_stakers(self.genesis.exchange, self.genesis.validators)
            with suppress(OSError, *UNDECODABLE):
                stakers = msgspec.msgpack.decode(path.read_bytes(), type=list[Staker])
        else:
            _store(path, msgspec.msgpack.encode(stakers))
            with suppress(OSError):
                by_age = sorted(path.parent.iterdir(), key=lambda one: one.stat().st_mtime_ns)
                for old in by_age[:-TREES_ITEMS_MAX]:
                    old.unlink()
        tree = ValidatorTree(stakers)
        return tree if tree.root == root else None

    def store_alarm(self, signed: GuardTransaction) -> None:
        """Keep the newest signed alarm where the operator finds it."""
        _store(self._data / ALARM_FILE, msgspec.json.encode(signed))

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


def _store(path: Path, data: bytes) -> None:
    """Write a file if that is possible: a full disk must not hold up an alarm."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        replace_file(path, data)
    except OSError as error:
        log.warning("alarm_file_not_stored", file=str(path), reason=error.strerror)
