"""What validators report to the marketplace in their links."""

from outcry.exchange.types.reports import ValidatorReport
from outcry.primitives.codec import Bytes32, Unsigned


class ReviewKeyReport(ValidatorReport, tag="outcry/review-key/1"):
    """The key of a review that is due, from the box that its author sealed to this validator."""

    purchase: Unsigned
    key: Bytes32
