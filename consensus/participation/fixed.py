"""Logarithm and exponential in fixed point: integers only, the same bits everywhere.

    fixed.ln(SCORE_ONE // 2)          # -693147180559945309, in parts of FIXED_ONE
    fixed.exp(-693147180559945309)    # SCORE_ONE // 2

Both walk one table, ln(1 + 2**-k) in parts of 10**18 rounded to the nearest, with additions and
shifts (Briggs' method): a number below one is multiplied by factors 1 + 2**-k until it is one
within 2**-30, and the logarithms of the factors are added up; the other way round for `exp`. What
is left is so small that its first-order term does. A shift drops less than one part, thirty of
them are far below `ERROR_PARTS_MAX`.

Two machines that disagreed in a last digit would disagree about a set, so there are no floats.
"""

from outcry.consensus.participation.records import SCORE_ONE

FIXED_ONE = 10**18
ERROR_PARTS_MAX = 100  # of FIXED_ONE: `ln` is that close; so is what `exp` rounds, relatively
LOGARITHMS = (
    693_147_180_559_945_309,
    405_465_108_108_164_382,
    223_143_551_314_209_756,
    117_783_035_656_383_455,
    60_624_621_816_434_843,
    30_771_658_666_753_688,
    15_504_186_535_965_254,
    7_782_140_442_054_949,
    3_898_640_415_657_323,
    1_951_220_131_261_749,
    976_085_973_055_459,
    488_162_079_501_351,
    244_110_827_527_363,
    122_062_862_525_677,
    61_033_293_680_639,
    30_517_112_473_186,
    15_258_672_648_362,
    7_629_365_427_568,
    3_814_689_989_686,
    1_907_346_813_825,
    953_673_861_659,
    476_837_044_516,
    238_418_550_680,
    119_209_282_445,
    59_604_642_999,
    29_802_321_944,
    14_901_161_083,
    7_450_580_569,
    3_725_290_292,
    1_862_645_147,
    931_322_574,
)
_PARTS = FIXED_ONE // SCORE_ONE
_NOTHING_BELOW = -64 * FIXED_ONE  # e to this is far less than half a part


def ln(share: int) -> int:
    """The natural logarithm of `share`, 1 to `SCORE_ONE` parts of SCORE_ONE, in parts of FIXED_ONE.

    Never above 0, and 0 for one. Within `ERROR_PARTS_MAX` of the true value, so it is strictly
    monotone. Errors: ValueError out of range.
    """
    if not 1 <= share <= SCORE_ONE:
        raise ValueError(f"a share is 1 to {SCORE_ONE} parts, not {share}")
    number, found = share * _PARTS, 0
    for shift, logarithm in enumerate(LOGARITHMS):
        while number + (number >> shift) <= FIXED_ONE:
            number += number >> shift
            found -= logarithm
    return found + number - FIXED_ONE


def exp(power: int) -> int:
    """e to the `power`, at most 0 parts of FIXED_ONE, in parts of SCORE_ONE, rounded half up.

    Within 0.5 + 10**-6 parts of the true value, never above SCORE_ONE. Errors: ValueError above 0.
    """
    if power > 0:
        raise ValueError(f"only powers up to 0 have a share, not {power}")
    if power < _NOTHING_BELOW:
        return 0
    halvings = -(power // LOGARITHMS[0])
    rest, number = power + halvings * LOGARITHMS[0], FIXED_ONE
    for shift, logarithm in enumerate(LOGARITHMS[1:], start=1):
        if rest >= logarithm:
            rest -= logarithm
            number += number >> shift
    number += number * rest // FIXED_ONE
    unit = _PARTS << halvings
    return min(SCORE_ONE, (number + unit // 2) // unit)
