"""The record of a full node's execution, for the checks; it outlives the node's process."""

from outcry.consensus import Block, ValidatorSet
from outcry.devnet.lab.simulation.node import History
from outcry.node.execution.executor import Execution
from outcry.primitives import codec


class FullRecord:
    """A simulated full node's record: heights in order, certified roots, validator set changes."""

    def __init__(self) -> None:
        self.checkpoints: dict[int, bytes] = {}
        self._done: list[tuple[bytes, tuple[bytes, ...], bytes]] = []
        self._wires: list[bytes] = []
        self._sets: dict[int, ValidatorSet] = {}
        self._computed: dict[int, bytes] = {}

    def __len__(self) -> int:
        """The newest height."""
        return len(self._done)

    def begin(self) -> None:
        """A process executes again what storage holds."""
        self._done.clear()
        self._wires.clear()

    def executed(self, block: bytes, batch: tuple[bytes, ...], root: bytes) -> None:
        """The next height."""
        self._done.append((block, batch, root))

    def followed(self, block: Block, execution: Execution | None) -> None:
        """Record the results of a block where sets change: with the first one of an epoch, the
        scores and the next set."""
        participation = None if execution is None else execution.participation
        if execution is None or participation is None:
            return
        begins = not self._wires or block.handover is not None
        self._wires.append(block.wire)
        if begins and execution.next_set is not None:
            standings = [participation.standings[name] for name in sorted(participation.standings)]
            self._computed[block.epoch] = codec.encode([standings, execution.next_set])

    def in_force(self, found: ValidatorSet | None) -> None:
        """The set of the epoch that a replica is in; None where it never changes."""
        if found is not None:
            self._sets[found.epoch] = found

    def history(self, imbalance: str) -> History:
        return History(
            tuple(cid for cid, _, _ in self._done),
            tuple(batch for _, batch, _ in self._done),
            tuple(root for _, _, root in self._done),
            dict(self.checkpoints),
            imbalance,
            tuple(self._wires),
            self._sets,
            self._computed,
        )
