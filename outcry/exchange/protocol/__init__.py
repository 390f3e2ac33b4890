"""The protocol versions, one file for each.

    NEWEST                       # the highest that this program knows
    VERSIONS[1].digest           # 32 bytes that name the rules of version 2

A network upgrades to a version with an epoch, and every block is executed by the rules of its
time. A file says what its version changes, and nothing else says so.
"""

from dataclasses import replace
from functools import reduce
from operator import or_
from typing import Any, Final

from outcry.exchange.protocol import (
    version_1,
    version_2,
    version_3,
    version_4,
    version_5,
    version_6,
    version_7,
    version_8,
    version_9,
)
from outcry.exchange.protocol.rules import Rules
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.parts.rules import RulesPart
from outcry.primitives import codec

REPORT_BYTES_MAX: Final = 1_024  # a longer answer in a link is no `ValidatorReport`


def _with_further_features(*versions: Rules) -> tuple[Rules, ...]:
    """Append to the newest version the declared classes that no version has given a place."""
    placed = {kind for rules in versions for kind in rules.features}
    further = [kind for kind in RulesPart.gather(lambda part: part.classes) if kind not in placed]
    *earlier, newest = versions
    return (*earlier, replace(newest, features=(*newest.features, *further)))


VERSIONS: Final = _with_further_features(
    version_1.RULES,
    version_2.RULES,
    version_3.RULES,
    version_4.RULES,
    version_5.RULES,
    version_6.RULES,
    version_7.RULES,
    version_8.RULES,
    version_9.RULES,
)
"""All that this program knows, ascending from 1 without a gap."""

NEWEST: Final = len(VERSIONS)

FEATURE_OF: Final = {
    action: feature
    for rules in VERSIONS
    for feature in rules.features
    for action in feature.actions
}
"""The feature that carries out each kind of action."""

_ANY_REPORT: Final[Any] = reduce(
    or_, [kind for rules in VERSIONS for feature in rules.features for kind in feature.reports]
)


def decode_report(answer: bytes) -> ValidatorReport | None:
    """The report that a link carries as its answer; None for anything else."""
    try:
        report: ValidatorReport = codec.decode(_ANY_REPORT, answer, bytes_max=REPORT_BYTES_MAX)
    except (codec.Malformed, codec.Oversized):
        return None
    return report
