"""How soon pushed blocks reach all attesters, and what that costs a voter.

    python -m benchmarks.network.dissemination --nodes 1000 --silent 0.2

A node's own `Tree`, `Parents` and `Children` run on virtual time. Links and execution are modelled,
and nobody polls.

The model has ten blocks of 70 kB a second, 20 ms to execute each, uplinks of 50 Mbit/s, and 10 to
100 ms between two nodes. By default there are 52 voters, a fifth of all nodes is silent, and half
of the attesters have no open port. Bytes count only bundles and heights. Times are those of the
slowest of 60 blocks, until the live attesters have executed it.
"""

import argparse
import heapq
import math
import random
import signal
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from itertools import count
from typing import NamedTuple

from outcry.node.faults import NoRoomForFollower
from outcry.node.sync.push.children import BUNDLE_MS, Children, Subscription
from outcry.node.sync.push.parents import ANSWER_MS_MAX, Parents
from outcry.node.sync.push.tree import Tree, TreeNode
from outcry.node.sync.wire import HEIGHTS_BYTES_MAX

BLOCK_MS = 100
BLOCK_BYTES = 70_000  # 0.7 MB/s, as calculated for 100 orders a second and 52 voters
UPLINK_BYTES_PER_MS = 6_250  # 50 Mbit/s
EXECUTION_MS = 20  # of a block: a fifth of a core
ACCESS_MS = (5, 50)  # of a node; a message takes the sum of both ends
DIAL_TRIPS = 10  # one way: TCP, Noise and Yamux with their negotiations
REQUEST_TRIPS = 3  # one way: the stream's negotiation, and the request
WARM_MS, MEASURED_MS, DRAIN_MS = 15_000, 6_000, 20_000


class Scenario(NamedTuple):
    """Of all `nodes`, a share is `silent`; of the attesters, a share has a `closed` port.

    If it `is_sudden`, they fall silent as the measurement begins, and otherwise from the start.
    """

    nodes: int = 1_000
    voters: int = 52
    silent: float = 0.2
    closed: float = 0.5
    is_sudden: bool = False
    seed: int = 0


class Figures(NamedTuple):
    """The time until half and 99% of the live attesters have executed the slowest block, the bytes
    that the busiest voter sends in a second, and the live attesters that end without a parent."""

    half_ms: float
    most_ms: float
    voter_bytes: int
    orphans: int


@dataclass(eq=False)
class _Node:
    name: str
    access_ms: int
    silent_ms: float = math.inf
    received: int = 0
    busy_ms: int = 0
    sending_ms: int = 0
    sent_bytes: int = 0
    wake_ms: int = 0
    executed_ms: list[int] = field(default_factory=lambda: [0])  # by height
    parents: Parents = field(default_factory=Parents)
    children: Children = field(default_factory=Children)
    requests: dict[str, "_Request"] = field(default_factory=dict)
    held: dict["_Request", Subscription] = field(default_factory=dict)


@dataclass(eq=False)
class _Request:
    child: _Node
    parent: _Node
    wants_bundle: bool
    height: int = 0
    asked_ms: int = 0

    @property
    def trip_ms(self) -> int:
        return self.child.access_ms + self.parent.access_ms

    @property
    def is_open(self) -> bool:
        return self.child.requests.get(self.parent.name) is self


class World:
    """Voters that make a block every `BLOCK_MS`, and the attesters below them."""

    def __init__(self, scenario: Scenario) -> None:
        dice = random.Random(scenario.seed)
        nodes = [_Node(f"n{at}", dice.randint(*ACCESS_MS)) for at in range(scenario.nodes)]
        self._nodes = {node.name: node for node in nodes}
        self._voters, self._attesters = nodes[: scenario.voters], nodes[scenario.voters :]
        for group in (self._voters, self._attesters):
            for node in dice.sample(group, round(scenario.silent * len(group))):
                node.silent_ms = WARM_MS if scenario.is_sudden else 0
        registered = [
            TreeNode(node.name, 1_000, "" if dice.random() < scenario.closed else "open")
            for node in self._attesters
        ]
        self._tree = Tree(dice.randbytes(32), (node.name for node in self._voters), registered)
        self._now_ms, self._numbers = 0, count()
        self._events: list[tuple[int, int, _Node, Callable[[], None]]] = []

    def run(self) -> Figures:
        """Let the tree form, and measure the blocks that follow."""
        end_ms = WARM_MS + MEASURED_MS + DRAIN_MS
        for voter in self._voters:
            for height in range(1, end_ms // BLOCK_MS):
                self._at(height * BLOCK_MS, voter, partial(self._receive, voter, height))
        for node in self._attesters:
            node.parents.plan(self._tree.candidates(node.name), 0)
            self._at(0, node, partial(self._update, node))
        live = [node for node in self._attesters if node.silent_ms == math.inf]
        heights = range(WARM_MS // BLOCK_MS, (WARM_MS + MEASURED_MS) // BLOCK_MS)
        while self._now_ms < end_ms and any(node.children.height < heights[-1] for node in live):
            self._run_until(self._now_ms + BLOCK_MS)
        delays = [sorted(_delay_ms(node, height) for node in live) for height in heights]
        return Figures(
            max(block[len(live) // 2] for block in delays),
            max(block[math.ceil(0.99 * len(live)) - 1] for block in delays),
            max(voter.sent_bytes for voter in self._voters) * 1_000 // MEASURED_MS,
            sum(node.parents.parent is None for node in live),
        )

    def _run_until(self, time_ms: int) -> None:
        while self._events and self._events[0][0] <= time_ms:
            self._now_ms, _, node, act = heapq.heappop(self._events)
            if self._now_ms < node.silent_ms:
                act()
        self._now_ms = time_ms

    def _at(self, time_ms: int, node: _Node, act: Callable[[], None]) -> None:
        heapq.heappush(self._events, (max(time_ms, self._now_ms), next(self._numbers), node, act))

    # As a follower

    def _update(self, node: _Node) -> None:
        before, node.requests = node.requests, {}
        for name, wants_bundle in node.parents.update(node.received, self._now_ms).items():
            if name in before and before[name].wants_bundle == wants_bundle:
                node.requests[name] = before[name]
            else:
                node.requests[name] = _Request(node, self._nodes[name], wants_bundle)
                self._ask(node.requests[name], 0 if name in before else DIAL_TRIPS)
        wake_ms = node.parents.wake_ms(self._now_ms)
        if not self._now_ms < node.wake_ms <= wake_ms:
            node.wake_ms = wake_ms
            self._at(wake_ms, node, partial(self._update, node))

    def _ask(self, request: _Request, dial_trips: int = 0) -> None:
        if request.is_open:
            request.height, request.asked_ms = request.child.received, self._now_ms
            request.child.parents.asked(request.parent.name)
            arrival_ms = self._now_ms + (dial_trips + REQUEST_TRIPS) * request.trip_ms
            self._at(arrival_ms, request.parent, partial(self._admit, request))
            self._at(self._now_ms + ANSWER_MS_MAX, request.child, partial(self._fail, request))

    def _fail(self, request: _Request) -> None:
        if request.is_open:
            request.child.parents.drop(request.parent.name, self._now_ms)
            self._update(request.child)

    def _answered(self, request: _Request, height: int, blocks: int, *, has_room: bool) -> None:
        if not request.is_open:
            return
        node, name = request.child, request.parent.name
        self._receive(node, request.height + blocks)
        node.parents.answered(name, height, self._now_ms, has_room=has_room)
        again = node.requests[name] = _Request(node, request.parent, request.wants_bundle)
        self._update(node)
        self._at(request.asked_ms + (0 if blocks else BUNDLE_MS), node, partial(self._ask, again))

    def _receive(self, node: _Node, height: int) -> None:
        while node.received < height:
            node.received += 1
            node.busy_ms = max(node.busy_ms, self._now_ms) + EXECUTION_MS
            self._at(node.busy_ms, node, partial(self._executed, node))

    # As a parent

    def _executed(self, node: _Node) -> None:
        node.children.height += 1
        node.executed_ms.append(self._now_ms)
        for request in list(node.held):
            self._answer_if_due(request)

    def _admit(self, request: _Request) -> None:
        node, child = request.parent, request.child
        rank = self._tree.rank(node.name, child.name)
        try:
            asking = node.children.admit(
                child.name, rank, request.height, self._now_ms, wants_bundle=request.wants_bundle
            )
        except NoRoomForFollower:
            self._at(self._now_ms + request.trip_ms, child, partial(self._fail, request))
            return
        node.held = {old: one for old, one in node.held.items() if old.child is not child}
        node.held[request] = asking
        for time_ms in {asking.earliest_ms, node.children.due_ms(asking)}:
            self._at(time_ms, node, partial(self._answer_if_due, request))

    def _answer_if_due(self, request: _Request) -> None:
        node, children = request.parent, request.parent.children
        if request not in node.held or self._now_ms < children.due_ms(node.held[request]):
            return
        asking = node.held.pop(request)
        asking.sent_ms = self._now_ms
        blocks = max(0, children.height - request.height) if asking.is_child else 0
        size = HEIGHTS_BYTES_MAX + blocks * BLOCK_BYTES
        if WARM_MS <= self._now_ms < WARM_MS + MEASURED_MS:
            node.sent_bytes += size
        node.sending_ms = max(node.sending_ms, self._now_ms) + size // UPLINK_BYTES_PER_MS
        has_room = children.has_room(asking)
        answered = partial(self._answered, request, children.height, blocks, has_room=has_room)
        self._at(node.sending_ms + request.trip_ms, request.child, answered)


def _delay_ms(node: _Node, height: int) -> float:
    if height >= len(node.executed_ms):
        return math.inf
    return node.executed_ms[height] - height * BLOCK_MS


def main(arguments: list[str] | None = None) -> None:
    """Print a line for each size of the network."""
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.network.dissemination",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    usual = Scenario()
    parser.add_argument("--nodes", type=int, action="append", help="default: 250 and 1000")
    parser.add_argument("--voters", type=int, default=usual.voters, help="among the nodes")
    parser.add_argument("--silent", type=float, default=usual.silent, help="share of all nodes")
    parser.add_argument("--closed", type=float, default=usual.closed, help="share without a port")
    parser.add_argument("--sudden", action="store_true", help="they all fall silent at once")
    parser.add_argument("--seed", type=int, default=usual.seed, help="of links and positions")
    given = parser.parse_args(arguments)
    sizes = given.nodes or [250, usual.nodes]
    if not (0 < given.voters < min(sizes) and 0 <= 2 * given.silent < 1 and 0 <= given.closed <= 1):
        parser.error("choose more nodes than voters, --silent below 0.5, and --closed from 0 to 1")
    for nodes in sizes:
        plan = Scenario(nodes, given.voters, given.silent, given.closed, given.sudden, given.seed)
        found = World(plan).run()
        print(
            f"{nodes:5} nodes  half: {found.half_ms} ms  99%: {found.most_ms} ms  "
            f"busiest voter: {found.voter_bytes / 1e6:.2f} MB/s  without a parent: {found.orphans}"
        )


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)
