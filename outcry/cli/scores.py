"""Formats scores, powers and rates for display."""

SCORE_PARTS = 10**9  # a whole score, quality, share or cost, as in the API
_PPM_PER_PERCENT = 10_000


def percent(parts: int, digits: int = 2) -> str:
    """`parts` of `SCORE_PARTS` in percent."""
    return f"{100 * parts / SCORE_PARTS:.{digits}f}%"


def ppm_percent(ppm: int) -> float:
    """Millionths as a percentage."""
    return ppm / _PPM_PER_PERCENT


def factor_text(score: int) -> str:
    """The factor by which a score multiplies power: (3 + Q) / 4."""
    return f"{(3 * SCORE_PARTS + score) / (4 * SCORE_PARTS):.4f}"
