"""The ordering rules that are compared, and the two that are not our own.

    leader_order(scene, seen, omit=False)
    median_order(scene, seen, lying=True)

`seen` (trial, validator, item) is when each validator has an item, in ms. Our own rule is that of
`devnet.lab.attacks.reports`.
"""

from dataclasses import dataclass

import numpy as np

from outcry.devnet.lab.attacks.reports import BACKS, FRONT, NEVER, VICTIM, Order
from outcry.devnet.lab.attacks.scene import Scene, Times

_BESIDE = 1e-3  # ms: directly before or after, with nothing between


@dataclass(frozen=True, slots=True)
class Rule:
    """One way to order: `by` leader, median or reports; `sealed`: unread until that is done."""

    name: str
    by: str
    sealed: bool


FIFO = Rule("FIFO", "leader", sealed=False)
MEDIAN = Rule("median", "median", sealed=False)
THEMIS = Rule("Themis", "reports", sealed=False)
SEALED = Rule("seals", "leader", sealed=True)
OURS = Rule("Outcry", "reports", sealed=True)
RULES = (FIFO, MEDIAN, THEMIS, SEALED, OURS)


def leader_order(scene: Scene, seen: Times, *, colluding: bool = True, omit: bool = False) -> Order:
    """Leaders in turn execute what they have, in the order in which it came.

    With `colluding`, those of the attacker put its orders around the victim's instead; with `omit`
    they leave the victim's out.
    """
    had = np.take_along_axis(seen, scene.leaders[:, :, None], axis=1)  # trial, block, item
    if colluding:
        theirs = scene.leaders >= scene.loyal
        # A leader that has the attacker's answer also knows the victim's order.
        victim = np.minimum(had[:, :, VICTIM], had[:, :, FRONT])
        had[:, :, VICTIM] = np.where(theirs, NEVER if omit else victim, had[:, :, VICTIM])
        if not omit:
            had[:, :, FRONT] = np.where(theirs, victim - _BESIDE, had[:, :, FRONT])
            for place, item in enumerate(BACKS, 1):
                behind = victim + place * _BESIDE
                had[:, :, item] = np.where(theirs, behind, had[:, :, item])
    there = had <= scene.blocks[:, :, None]
    block = np.where(there.any(axis=1), there.argmax(axis=1), NEVER)
    within = np.take_along_axis(
        had, np.minimum(block, had.shape[1] - 1).astype(np.int64)[:, None], axis=1
    )[:, 0]
    return Order(_ranks(block, within), block, np.full(block.shape, NEVER))


def median_order(scene: Scene, seen: Times, *, lying: bool = True) -> Order:
    """The median of the times at which validators say that they saw an item decides.

    With `lying`, colluders say that they saw the attacker's first order before everything else,
    and the victim's after everything else. Blocks only cut the time line into pieces.
    """
    reported = seen.copy()
    if lying:
        reported[:, scene.loyal :, FRONT] = -NEVER
        reported[:, scene.loyal :, VICTIM] = NEVER
    times = np.median(reported, axis=1)
    block = (scene.blocks[:, :, None] < times[:, None]).sum(axis=1).astype(np.float64)
    return Order(_ranks(block, times), block, np.full(block.shape, NEVER))


def _ranks(block: Times, within: Times) -> Times:
    """Places by block, then by `within`; what no block has comes never."""
    order = np.lexsort((within, block), axis=1)
    ranks = order.argsort(axis=1).astype(np.float64)
    ranks[block >= NEVER] = NEVER
    return ranks
