"""Value at risk, Sharpe ratio, maximum drawdown: pure functions of daily figures.

A measure that too little is known for has no figure and a reason. The sources of the formulas are:

    daily return      https://spauldinggrp.com/a-case-for-a-mixed-cash-flow-treatment-policy/
    value at risk     historical simulation; banks must use a year, http://ifci.ch/138530.htm
    Sharpe ratio      Sharpe 1994, https://doi.org/10.3905/jpm.1994.409501
    maximum drawdown  https://uk.mathworks.com/help/finance/maxdrawdown.html
"""

from collections.abc import Sequence
from math import sqrt
from statistics import fmean, stdev
from typing import Final, NamedTuple

DAYS_MIN: Final = 20  # with fewer there is no figure: of so many days one is the worst 5%
YEAR_DAYS: Final = 365  # markets never close


class Measure(NamedTuple):
    """A figure and the number of days that it rests on, or why there is none."""

    figure: float | None
    days: int
    reason: str = ""


class Day(NamedTuple):
    """A day of an account, in units of the reference token; the last one may still run.

    `opening` is its value when the day began, `closing` at its end; `inflow` and `outflow` came
    and left other than by trading.
    """

    start_ms: int
    opening: float
    inflow: float
    outflow: float
    closing: float

    @property
    def gain(self) -> float | None:
        """Its time-weighted return, None when there was nothing to gain with.

        What comes in counts from the beginning of the day, what leaves up to its end.
        """
        invested = self.opening + self.inflow
        return (self.closing + self.outflow) / invested - 1 if invested else None


def value_at_risk(changes: Sequence[float]) -> Measure:
    """The loss that was reached or exceeded on 5% of the days, at least 0.

    `changes` say how present holdings would have changed on each, as parts of their value.
    """
    days = len(changes)
    if days < DAYS_MIN:
        return Measure(None, days, f"needs {DAYS_MIN} days with prices, has {days}")
    return Measure(max(0.0, -sorted(changes)[days // DAYS_MIN - 1]), days)


def sharpe_ratio(gains: Sequence[float]) -> Measure:
    """Mean over standard deviation of daily returns, for a year, above a risk-free rate of 0."""
    days = len(gains)
    if days < DAYS_MIN:
        return Measure(None, days, f"needs {DAYS_MIN} days with a balance, has {days}")
    deviation = stdev(gains)
    if not deviation:
        return Measure(None, days, "needs returns that differ from day to day")
    return Measure(fmean(gains) / deviation * sqrt(YEAR_DAYS), days)


def maximum_drawdown(gains: Sequence[float]) -> Measure:
    """The deepest fall below an earlier peak, as a part of the peak, of one unit kept invested."""
    if not gains:
        return Measure(None, 0, "needs a balance that has a price")
    worth = peak = 1.0
    deepest = 0.0
    for gain in gains:
        worth *= 1 + gain
        peak = max(peak, worth)
        deepest = max(deepest, 1 - worth / peak)
    return Measure(deepest, len(gains))
