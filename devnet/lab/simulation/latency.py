"""Times orders in a simulated network whose validators are at given distances.

    world = TimedWorld(distances("world", 7))
    orders = world.trade(ms=10_000, rate=100)
    world.settle()
    waits_ms = [order.final_ms for order in orders]

Replicas are real, and a flush takes 2 ms. Processor time, bandwidth, seals and the exchange are
left out.
"""

import math
import random
from collections.abc import Sequence
from dataclasses import dataclass

from outcry.consensus import Timing
from outcry.devnet.lab.simulation.agreement_node import AgreementFleet
from outcry.devnet.lab.simulation.clocks import Drift
from outcry.devnet.lab.simulation.network import Links, Weather
from outcry.devnet.lab.simulation.node import Outgoing
from outcry.devnet.lab.simulation.processes import Process
from outcry.devnet.lab.simulation.scenario import Scenario
from outcry.devnet.lab.simulation.set_plan import SetPlan
from outcry.devnet.lab.simulation.world import World
from outcry.node.execution.executor import CHECKPOINT_HEIGHTS

SETTLE_MS_MAX = 60_000  # an order without a checkpoint after this is an error
KM_A_MS = 120  # light in glass, with the detours of cables
_EARTH_KM = 6_371
_STEP_MS = 50
_NEVER_MS = 10**9
_STREAMS = Weather(delay_ms=(1, 2), ordered=True)

Site = tuple[int, int]
"""Latitude and longitude, in degrees."""
SITES: dict[str, Sequence[Site]] = {
    "region": [(50, 9)],
    # Frankfurt, London, Paris, Stockholm, Milan, Warsaw, Madrid, Amsterdam
    "continent": [(50, 9), (52, 0), (49, 2), (59, 18), (45, 9), (52, 21), (40, -4), (52, 5)],
    # Frankfurt, Virginia, Tokyo, Singapore, São Paulo, California, Sydney, Mumbai
    "world": [
        (50, 9),
        (39, -77),
        (36, 140),
        (1, 104),
        (-24, -47),
        (37, -122),
        (-34, 151),
        (19, 73),
    ],
}


def distances(spread: str, count: int) -> list[list[int]]:
    """Milliseconds from each validator to each other, if they take the `SITES` in turn."""
    sites = [SITES[spread][index % len(SITES[spread])] for index in range(count)]
    return [[round(_km(one, other) / KM_A_MS) for other in sites] for one in sites]


def _km(one: Site, other: Site) -> float:
    """The length of the great circle between two sites."""
    first, second, apart = map(math.radians, (one[0], other[0], one[1] - other[1]))
    across = math.cos(first) * math.cos(second) * math.cos(apart)
    return _EARTH_KM * math.acos(min(1, math.sin(first) * math.sin(second) + across))


class _DistantLinks(Links):
    def __init__(self, distances_ms: list[list[int]], randomness: random.Random) -> None:
        super().__init__(_STREAMS, randomness)
        self._distances_ms = distances_ms

    def arrivals(self, sender: int, to: int, now_ms: int) -> list[int]:
        return super().arrivals(sender, to, now_ms + self._distances_ms[sender][to])


@dataclass(slots=True)
class TimedOrder:
    """How long after `sent_ms` the first validator had an order's final block, and a checkpoint."""

    sent_ms: int
    height: int = 0
    final_ms: int = 0
    signed_ms: int = 0


class TimedWorld(World):
    """Validators of `powers`, or else of equal ones, the first of which takes all orders.

    A message takes 1 or 2 ms more than `distances_ms` says, which may be changed at any time.
    """

    def __init__(
        self,
        distances_ms: list[list[int]],
        *,
        seed: int = 1,
        epoch_ms: int = 0,
        powers: tuple[int, ...] = (),
    ) -> None:
        count = len(distances_ms)
        powers = powers or (1,) * count
        scenario = Scenario(
            seed=seed,
            nodes="agreement",
            signatures="stand-in",
            powers=powers,
            timing=Timing(),
            epoch_ms=epoch_ms,
            weather=_STREAMS,
            drifts=(Drift(0, 0),) * count,
            liars=(),
            dead=(),
            disturbances=(),
            load=(),
            heal_ms=_NEVER_MS,
            sets=SetPlan((powers,), late_ms=(0,) * count),
        )
        fleet = AgreementFleet(
            powers,
            epoch_ms=epoch_ms,
            sets=scenario.sets,
            rests=True,
            checkpoint_heights=CHECKPOINT_HEIGHTS,
        )
        super().__init__(scenario, fleet=fleet)
        self.distances_ms = distances_ms
        self.links = _DistantLinks(distances_ms, self.random)
        self._arrivals = random.Random(seed)
        self._waiting: dict[bytes, TimedOrder] = {}
        self._unsigned: list[TimedOrder] = []
        self._height = 0
        self.run_for(0)

    def delay(self, index: int, ms: int) -> None:
        """Let everything that a validator sends take so much longer from now on."""
        self.distances_ms[index] = [usual + ms for usual in self.distances_ms[index]]

    def order(self) -> TimedOrder:
        """Submit one order now."""
        name = self.submit(len(self.facts.submitted), (0,))
        return self._waiting.setdefault(name, TimedOrder(self.now_ms()))

    def trade(self, ms: int, rate: float) -> list[TimedOrder]:
        """Let time pass, with `rate` orders a second at random instants."""
        start_ms, orders = self.now_ms(), []
        for offset_ms in sorted(self._arrivals.choices(range(ms), k=round(rate * ms / 1_000))):
            self.run_for(start_ms + offset_ms - self.now_ms())
            orders.append(self.order())
        self.run_for(start_ms + ms - self.now_ms())
        return orders

    def settle(self) -> None:
        """Run until a checkpoint covers each order. Errors: `RuntimeError` if a check fails."""
        end_ms = self.now_ms() + SETTLE_MS_MAX
        while (self._waiting or self._unsigned) and self.now_ms() < end_ms:
            self.run_for(_STEP_MS)
        self.audit()
        if self.violation is not None or self._waiting or self._unsigned:
            raise RuntimeError(self.violation or "some orders have no checkpoint")

    def _flushed(self, process: Process, number: int, outgoing: Outgoing) -> None:
        super()._flushed(process, number, outgoing)
        replica = process.node.replica
        if process.index or replica is None:
            return
        if replica.height > self._height:
            for batch in process.node.history().batches[self._height :]:
                self._height += 1
                for order in map(self._waiting.pop, batch):
                    order.height, order.final_ms = self._height, self.now_ms() - order.sent_ms
                    self._unsigned.append(order)
        signed = replica.newest_checkpoint
        while signed is not None and self._unsigned and self._unsigned[0].height <= signed.height:
            order = self._unsigned.pop(0)
            order.signed_ms = self.now_ms() - order.sent_ms
