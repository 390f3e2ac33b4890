"""The execution order of pairs of orders that all honest validators saw in one order.

count = count_pairs(scene, said, order)
count.reversed_across, count.across
"""

from dataclasses import dataclass

import numpy as np

from outcry.devnet.lab.attacks.reports import HONEST, NEVER, Order
from outcry.devnet.lab.attacks.scene import CROWD_ITEMS, Scene, Times

PAIRED_ITEMS = HONEST + 1 + CROWD_ITEMS  # all but traps and baits


@dataclass(frozen=True, slots=True)
class PairCount:
    """Pairs in different components, and within one; and how many execute the wrong way round."""

    across: int = 0
    reversed_across: int = 0
    inside: int = 0
    reversed_inside: int = 0

    def __add__(self, other: "PairCount") -> "PairCount":
        return PairCount(
            self.across + other.across,
            self.reversed_across + other.reversed_across,
            self.inside + other.inside,
            self.reversed_inside + other.reversed_inside,
        )


def count_pairs(scene: Scene, reported: Times, order: Order) -> PairCount:
    """The pairs of one run. An order that has no place comes after one that has."""
    seen = reported[:, : scene.loyal, :PAIRED_ITEMS]
    agreed = (seen[:, :, :, None] < seen[:, :, None, :]).all(axis=1)
    agreed &= seen.max(axis=1)[:, None, :] < NEVER
    rank, component = order.rank[:, :PAIRED_ITEMS], order.component[:, :PAIRED_ITEMS]
    agreed &= np.minimum(rank[:, :, None], rank[:, None, :]) < NEVER
    together = agreed & (component[:, :, None] == component[:, None, :])
    apart = agreed & ~together
    wrong = rank[:, :, None] > rank[:, None, :]
    return PairCount(
        int(apart.sum()),
        int((apart & wrong).sum()),
        int(together.sum()),
        int((together & wrong).sum()),
    )
