"""The base of what a validator has found out beside the chain, and reports in a link."""

from collections.abc import Mapping
from typing import Final, NamedTuple

from outcry.primitives.codec import Record


class ValidatorReport(Record):
    """A report to the feature that lists its class in `reports`. Its tag is a unique text."""


class OwedReports(NamedTuple):
    """How often each voter owed a report in an epoch, and the good ones by operator."""

    chances: int
    hits: Mapping[bytes, int]


NONE_OWED: Final = OwedReports(0, {})
