"""Assigns each stored item to a number of members, in proportion to their power.

    keepers(key, members, copies=3)

Weighted rendezvous hashing (Thaler and Ravishankar, 1998): each member draws a number from the key
and its name, and the best ones win. When a member goes, only what it had finds another keeper; and
nobody has to remember who has what.
"""

from collections.abc import Collection, Sequence
from hashlib import sha256

from outcry.consensus.participation import fixed
from outcry.consensus.participation.records import SCORE_ONE
from outcry.primitives.validator_set import Member

_DRAW = b"outcry/keeper/1"


def keepers(
    key: bytes, members: Sequence[Member], copies: int, without: Collection[bytes] = ()
) -> list[Member]:
    """The `copies` members that keep what has this `key` of 32 bytes, the first one before all.

    Each waits for -ln(u) / power, u drawn from (0, 1]: exponential times, of which the shortest is
    a member's with a probability of its part of the power. Operators in `without` are passed over.
    """
    willing = (member for member in members if member.operator not in without)
    drawn = ((chance_of(key, member.operator), member.operator, member) for member in willing)
    soonest: list[tuple[int, bytes, Member]] = []
    power_max = max(member.power for member in members)
    for chance, operator, member in sorted(drawn, reverse=True):
        # -ln(u) is at least 1 - u: from here on nobody waits for less, and logarithms take time.
        least = (SCORE_ONE - chance) * fixed.FIXED_ONE // power_max
        if len(soonest) == copies and least > soonest[-1][0]:
            break
        wait = -fixed.ln(chance) * SCORE_ONE // member.power
        soonest = sorted([*soonest, (wait, operator, member)])[:copies]
    return [member for _, _, member in soonest]


def chance_of(key: bytes, operator: bytes) -> int:
    """The number that an operator draws for a key: 1 to `SCORE_ONE`, all alike."""
    drawn = sha256(_DRAW + key + operator).digest()
    return int.from_bytes(drawn[:8], "big") % SCORE_ONE + 1
