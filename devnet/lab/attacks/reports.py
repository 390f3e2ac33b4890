"""Computes the order that `consensus.sequencer.Sequencer` makes of the validators' reports.

    order = sequence(scene, said, horizons(scene))
    order.rank[trial, item] < order.rank[trial, other]

Every trial is a short chain of its own: links every 20 ms, blocks every 25 to 50 ms with the links
that the leader has, or chooses, and the network's real rule. Signatures are left out, because
nobody here forges any.
"""

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from outcry.consensus.committee import Committee, Validator
from outcry.consensus.sequencer import Circle, Sequencer, final_order
from outcry.devnet.lab.attacks.scene import BLOCKS, REPORT_INTERVAL_MS, Scene, Times

NEVER = 1e9  # ms, a rank or a block: what has no place comes after everything that has one
VICTIM, FRONT, BACKS = 0, 1, (2, 3)  # columns: the victim's order, and the attacker's
HONEST = 4  # from here on: the follower's order and the crowd's
_NETWORK = b"attack lab".ljust(32)
_GENESIS_MS = 10_000  # block times are never negative


@dataclass(frozen=True)
class Order:
    """The order that a rule gives each trial, by trial and item.

    rank       a smaller one executes first
    block      the number of the block that gave the item its place
    component  the number of its component, where the rule has them
    """

    rank: Times
    block: Times
    component: Times


@dataclass(frozen=True, slots=True)
class _Link:
    author: int
    items: list[bytes]
    shut: list[int]


@dataclass(frozen=True, slots=True)
class _Block:
    links: list[_Link]
    height: int
    time_ms: int


def horizons(scene: Scene) -> Times:
    """Trial, validator, block: its reports in the block hold what it saw until then, in ms.

    The honest make a link every `REPORT_INTERVAL_MS`; colluders make one when they want to.
    """
    made = scene.blocks[:, None, :] - scene.lag
    phase = scene.phase[:, :, None]
    whole = np.floor((made - phase) / REPORT_INTERVAL_MS) * REPORT_INTERVAL_MS + phase
    whole[:, scene.loyal :] = made[:, scene.loyal :]
    bounds: Times = np.maximum.accumulate(whole, axis=2)
    return bounds


def sequence(
    scene: Scene,
    reported: Times,
    bounds: Times,
    *,
    replies: Times | None = None,
    shut: tuple[int, int] = (-1, -1),
) -> Order:
    """The order by our rule. `reported` (trial, validator, item) is where each report has an item.

    replies  trial, validator, attacker's order: how many ms after the victim's order was opened
             they arrive; without them, the attacker's orders are in `reported`
    shut     a validator, and the item that it reports as one whose box it cannot open
    """
    shape = (scene.trials, reported.shape[2])
    order = Order(np.full(shape, NEVER), np.full(shape, NEVER), np.full(shape, NEVER))
    committee = Committee(_NETWORK, 1, [Validator(bytes(32), 1)] * scene.validators)
    where = (bounds[:, :, :, None] < reported[:, :, None, :]).sum(axis=2)
    turns = reported.argsort(axis=2)
    for trial in range(scene.trials):
        chain = _Chain(scene, trial, committee, where[trial], turns[trial], shut)
        chain.run(order, None if replies is None else (bounds[trial], replies[trial]))
    return order


class _Chain:
    """The blocks of one trial."""

    def __init__(
        self,
        scene: Scene,
        trial: int,
        committee: Committee,
        where: NDArray[np.int64],
        turns: NDArray[np.int64],
        shut: tuple[int, int],
    ) -> None:
        self._trial = trial
        self._sequencer = Sequencer(committee)
        self._names = [bytes([item]) * 32 for item in range(turns.shape[1])]
        self._times = [*scene.blocks[trial].tolist(), *scene.late[trial].tolist()]
        self._links: list[list[_Link]] = [[] for _ in range(2 * BLOCKS + 1)]
        for author, (blocks, row) in enumerate(zip(where.tolist(), turns.tolist(), strict=True)):
            parts: dict[int, list[int]] = {}
            for item in row:
                parts.setdefault(blocks[item], []).append(item)
            for number, items in parts.items():
                if number < BLOCKS:
                    names = [self._names[item] for item in items]
                    closed = [i for i, item in enumerate(items) if (author, item) == shut]
                    self._links[number].append(_Link(author, names, closed))

    def run(self, order: Order, replies: tuple[Times, Times] | None) -> None:
        """Commit blocks until all have their place, and write it down in `order`."""
        trial, rank, component = self._trial, 0, 0
        for table in (order.rank, order.block, order.component):
            table[trial] = NEVER
        keys = {b"": b"%d" % trial}  # of honest envelopes: nobody knows them in time
        for number, circles in self._commits():
            for circle in circles:
                for name in final_order([circle], keys, _NETWORK):
                    item = name[0]
                    order.rank[trial, item] = rank
                    order.block[trial, item] = number
                    order.component[trial, item] = component
                    rank += 1
                    if item == VICTIM and replies is not None and number + 1 < BLOCKS:
                        self._reply(self._times[number + 1], *replies)
                component += 1
            if rank == len(self._names):
                return

    def _commits(self) -> Iterator[tuple[int, tuple[Circle, ...]]]:
        """The number of each block, and what took its place with it."""
        for number, time_ms in enumerate(self._times):
            if number >= BLOCKS and not self._sequencer.has_backlog:
                return
            block = _Block(self._links[number], number + 1, _GENESIS_MS + int(time_ms))
            yield number, self._sequencer.commit(block)  # type: ignore[arg-type]  # enough of one

    def _reply(self, opened_ms: float, bounds: Times, replies: Times) -> None:
        """Let the attacker's orders come as answers to what it read at `opened_ms`."""
        for author, arrivals in enumerate((opened_ms + replies).tolist()):
            for item, arrival in enumerate(arrivals, FRONT):
                number = int(np.searchsorted(bounds[author], arrival))
                if number < BLOCKS:
                    self._links[number].append(_Link(author, [self._names[item]], []))
