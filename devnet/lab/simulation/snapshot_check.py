"""Checks that a snapshot leads to the same state as executing all blocks."""

from outcry.consensus import Block
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.audit.faults import CheckFailed
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import read_state, write_state
from outcry.storage import Index

TAKEN_EVERY_HEIGHTS = 3  # a node takes them between epochs only, but it could at any height


class SnapshotCheck:
    """The newest snapshot of one node; it outlives crashes."""

    def __init__(self, genesis: NetworkGenesis) -> None:
        self._genesis = genesis
        self._height = 0
        self._data = b""

    def before(self, block: Block, execution: Execution) -> None:
        """The next block is about to be executed."""
        if block.height % TAKEN_EVERY_HEIGHTS == 0:
            self._height, self._data = execution.height, write_state(execution.state)

    def compare(self, execution: Execution, index: Index) -> None:
        """After a restart that has executed all that storage holds. Errors: `CheckFailed`."""
        if not self._data or index.block(self._height) is None:
            return  # the disk has lost what came after it, too
        state = read_state(self._data, self._genesis)
        shorter = Execution(state, self._genesis.domain(), on_result=_unheard)
        shorter.replay(index)
        if write_state(shorter.state) != write_state(execution.state):
            raise CheckFailed(f"a snapshot of height {self._height} leads to another state")


def _unheard(_result: object) -> None:
    """Nobody listens."""
