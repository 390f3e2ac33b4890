"""Counts the voters' reports on one feed."""

from collections import Counter
from collections.abc import Mapping
from typing import Final, NamedTuple

from outcry.exchange.governance.quorum import is_quorum
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.perpetuals.rules.oracle import median

OFF_PERCENT_MAX: Final = 1  # a number further from the median misses the duty


class FeedCount(NamedTuple):
    """The leading `value`, which is None for a cancelled event, and who has met the duty."""

    value: int | None
    has_quorum: bool
    dutiful: list[bytes]


def count_reports(
    terms: FeedTerms, reports: Mapping[bytes, int | None], powers: Mapping[bytes, int]
) -> FeedCount:
    """Count the reports of these operators. All numbers support their median by power.

    Reports near the value meet the duty if they have more than half of the power. Otherwise none
    does, or it would pay to invent one while the source is down.
    """
    numbers = sorted((one, powers[voter]) for voter, one in reports.items() if one is not None)
    middle = median(numbers) if numbers else None
    support = Counter[int | None]({None: 0})
    for voter, reported in reports.items():
        support[reported if terms.choices or reported is None else middle] += powers[voter]
    (value, power), total = support.most_common(1)[0], sum(powers.values())
    near = [voter for voter, reported in reports.items() if _is_near(reported, value)]
    has_majority = 2 * sum(powers[voter] for voter in near) > total
    return FeedCount(value, is_quorum(power, total), near if has_majority else [])


def _is_near(reported: int | None, value: int | None) -> bool:
    """Positions of choices are so small that only equal ones are near each other."""
    if reported is None or value is None:
        return reported == value
    return 100 * abs(reported - value) <= OFF_PERCENT_MAX * abs(value)
