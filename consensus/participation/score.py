"""A validator's quality in one epoch, and the score that accumulates it.

    q = quality({"vote": Tally(95, 100), "propose": Tally(9, 10)})
    score = risen(score, q)

The quality of an epoch is a weighted geometric mean: a duty that is left undone cannot be bought
back with another. The score follows it slowly upwards and fast downwards.

See docs/internals/participation.md.
"""

from collections.abc import Collection, Mapping

from outcry.consensus.participation import fixed
from outcry.consensus.participation.records import SCORE_ONE, Tally
from outcry.consensus.participation.weights import DUTY_WEIGHTS, duty_of_slot
from outcry.primitives.election.scores import FALL_DIVISOR as FALL_DIVISOR
from outcry.primitives.election.scores import RISE_DIVISOR as RISE_DIVISOR
from outcry.primitives.election.scores import SCORE_START as SCORE_START
from outcry.primitives.election.scores import SHARE_FLOOR as SHARE_FLOOR
from outcry.primitives.election.scores import risen as risen


def quality(duties: Mapping[str, Tally], convicted: Collection[int] = ()) -> int:
    """The quality q of one epoch, `SHARE_FLOOR` to `SCORE_ONE` parts.

    `exp(sum(w ln u) / sum(w))` over the duties that had a chance, u the share done and w from
    `DUTY_WEIGHTS`. `convicted` are the slots in which a contradiction was proved: their duties
    count as not done at all, whether there were chances or not. No duty at all: SCORE_ONE.
    Shares are rounded down, the mean of the logarithms too, the result to the nearest part.
    Errors: ValueError for an unknown duty or slot, or a tally of more hits than chances.
    """
    shares = {name: share_done(name, tally) for name, tally in duties.items() if tally.chances}
    shares |= {duty_of_slot(slot): SHARE_FLOOR for slot in convicted}
    if unknown := shares.keys() - DUTY_WEIGHTS.keys():
        raise ValueError(f"no weight for {sorted(unknown)}")
    if not shares:
        return SCORE_ONE
    total = sum(DUTY_WEIGHTS[name] * fixed.ln(share) for name, share in shares.items())
    return fixed.exp(total // sum(DUTY_WEIGHTS[name] for name in shares))


def share_done(name: str, tally: Tally) -> int:
    """How much of a duty was done, in parts, rounded down, never below `SHARE_FLOOR`.

    "propose" is Beta-smoothed, (hits + 1) / (chances + 2): a validator leads seldom, and one bad
    round among few may be another's fault. "store" is (hits + 1) / (chances + 1): who is asked for
    one piece and does not show it has done half, who shows it all. Errors: ValueError.
    """
    if not 0 <= tally.hits <= tally.chances or not tally.chances:
        raise ValueError(f"{tally.hits} hits in {tally.chances} chances of {name}")
    if name == "propose":
        share = (tally.hits + 1) * SCORE_ONE // (tally.chances + 2)
    elif name == "store":
        share = (tally.hits + 1) * SCORE_ONE // (tally.chances + 1)
    else:
        share = tally.hits * SCORE_ONE // tally.chances
    return max(share, SHARE_FLOOR)
