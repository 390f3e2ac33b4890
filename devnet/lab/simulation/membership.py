"""Streams between nodes, and requests for blocks, while the set of validators changes.

If it never changes, all nodes have streams with each other, and nothing here does anything.
"""

from collections.abc import Callable, Iterable
from typing import Protocol

from outcry.consensus import Committee, FetchChain, Replica
from outcry.devnet.lab.simulation.processes import Process
from outcry.devnet.lab.simulation.requests import Requests
from outcry.devnet.lab.simulation.streams import Streams

POLL_MS = (
    200  # how often a node that is not in the set asks for blocks, as `node.sync.requests` does
)
QUIET_MS_MAX = 2_000  # a validator to which nothing became final for so long asks, too


class Stage(Protocol):
    """The part of the world that membership needs."""

    processes: list[Process]
    requests: Requests

    def now_ms(self) -> int: ...

    def later(self, ms: int, action: Callable[[], None]) -> None: ...

    def replica(self, index: int) -> Replica | None:
        """The replica of a node that is up."""

    def is_paused(self, index: int) -> bool: ...

    def break_link(self, one: int, other: int) -> None:
        """A link lost something, or comes up: both ends hear of it soon."""


class Membership:
    """The streams and questions of one world; `changes` says whether its set ever does."""

    def __init__(self, world: Stage, count: int, *, changes: bool) -> None:
        self.changes = changes
        self._world = world
        self._everybody = range(count)
        self._streams = Streams(count, world.replica)

    def started(self, process: Process) -> None:
        """A process has started."""
        if self.changes:
            number = process.number
            self._world.later(POLL_MS, lambda: self._poll(process, number))

    def epoch_began(self, process: Process) -> None:
        """Another set is in force for a node: streams that came up are reported at both ends."""
        for other in self._streams.risen(process.index):
            self._world.break_link(process.index, other)

    # Streams

    def hearers(self, process: Process) -> Iterable[int]:
        """The receivers of a broadcast. Liars may address all nodes."""
        if self.changes and process.is_honest:
            return self._streams.peers(process.index)
        return self._everybody

    def may_say(self, process: Process, other: int) -> bool:
        """Whether a node has, as far as it knows, a stream with another one."""
        free = not self.changes or not process.is_honest
        return free or self._streams.names(process.index, other)

    def passes(self, sender: Process, to: int) -> bool:
        """Whether a message arrives. Of liars all do: the replica itself has to refuse them."""
        free = not self.changes or not sender.is_honest
        return free or self._streams.stand(sender.index, to)

    def stands(self, one: int, other: int) -> bool:
        """Whether there is a stream between two nodes."""
        return not self.changes or self._streams.stand(one, other)

    def foreign(self, index: int) -> Committee | None:
        """The committee, if the node is not in it; None if it is, or if sets never change."""
        replica = self._world.replica(index)
        if not self.changes or replica is None or replica.place is not None:
            return None
        return replica.committee

    def askable(self, index: int) -> Iterable[int]:
        """The nodes that one may ask for blocks: the validators that it knows."""
        replica = self._world.replica(index)
        if not self.changes or replica is None:
            return self._everybody
        return replica.committee.members

    # Asking for blocks

    def _poll(self, process: Process, number: int, height: int = -1, since_ms: int = 0) -> None:
        """A node outside the set hears of no blocks, and asks for them. So does a validator whose
        `height` is the same `since_ms`: its set may be over, and no other node speak to it."""
        if process.number != number:
            return
        world, index = self._world, process.index
        replica = world.replica(index)
        if replica is not None:
            if replica.height != height:
                height, since_ms = replica.height, world.now_ms()
            quiet = world.now_ms() > since_ms + QUIET_MS_MAX
            if (replica.place is None or quiet) and not world.is_paused(index):
                since_ms = world.now_ms()
                others = [m for m in replica.committee.members if m != index]
                world.requests.chain(index, FetchChain(world.requests.turn(others), height))
        world.later(POLL_MS, lambda: self._poll(process, number, height, since_ms))
