"""A validator's report on the proof of a showing."""

from typing import Literal

from outcry.exchange.types.reports import ValidatorReport
from outcry.primitives.codec import Unsigned

ShowingVerdict = Literal["valid", "invalid", "missing", "unchecked"]


class ShowingReport(ValidatorReport, tag="outcry/showing/1"):
    """A proof is "missing" if no peer has it, and "unchecked" if the validator cannot check any."""

    showing: Unsigned
    verdict: ShowingVerdict
