"""A validator's score, which follows the quality of its work slowly upwards and fast downwards."""

SCORE_ONE = 1_000_000_000  # scores and shares of duties are counted in these parts
SCORE_START = SCORE_ONE // 2  # of a newcomer
SHARE_FLOOR = SCORE_ONE // 100  # no duty counts as done worse: ln(0) would end everything
RISE_DIVISOR = 10  # a tenth of the way up to the quality in each epoch
FALL_DIVISOR = 2  # half of the way down


def risen(score: int, measured: int) -> int:
    """The score after an epoch of quality `measured`: a tenth of the way up, or half of it down.

    The step is rounded away from `score`, so that it arrives; it never passes `measured`, so a
    score that starts in [SHARE_FLOOR, SCORE_ONE] stays there.
    """
    if measured >= score:
        return score - (score - measured) // RISE_DIVISOR
    return score + (measured - score) // FALL_DIVISOR


def weight_of(stake: int, score: int) -> int:
    """The weight of a ballot: its stake times 0.75 + 0.25 score, rounded down."""
    return stake * (3 * SCORE_ONE + score) // (4 * SCORE_ONE)
