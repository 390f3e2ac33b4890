"""The base of what a validator has found out beside the chain, and reports in a link."""

from outcry.primitives.codec import Record


class ValidatorReport(Record):
    """A report to the feature that lists its class in `reports`. Its tag is a unique text."""
