"""Tokens that operators admit after genesis, and validators' reports on proposed ones.

Their ids begin one after the id that follows the genesis' tokens, which lenders' shares have in the
shielded pool. A report travels in a report link like prices do: see `primitives.prices`.
"""

from typing import Annotated, Final, Literal

import msgspec

from outcry.exchange.types.genesis import Token
from outcry.exchange.types.reports import ValidatorReport
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.evm.pool_commitment import LaterToken

FIRST_FUND_ID: Final = 192  # ids from here on stay free for funds; a token that needs one: E690
SCALE_UNITS_MAX: Final = 10**18  # a token with a larger one fails its trial
REASON_CHARS_MAX: Final = 200  # a report with a longer one says nothing

Verdict = Literal["sound", "unsound", "untried"]

PAYOUT_FEES: Final = "payout_fees"  # names the counter with those that proposals have changed


class AdmittedToken(Record):
    """A token after genesis. Deposits in pools are sized in multiples of `size_units`."""

    id: Unsigned
    token: Token
    contract: Bytes20
    scale: Unsigned
    size_units: Unsigned

    def for_vault(self) -> LaterToken:
        """What a rollup block names of it."""
        return LaterToken(self.id, self.contract, self.scale)


class TrialReport(ValidatorReport, tag="outcry/token-trial/1"):
    """One validator's trial of a proposed contract: its `scale` if sound, otherwise a `reason`."""

    proposal: Unsigned
    verdict: Verdict
    scale: Annotated[int, msgspec.Meta(ge=1, le=SCALE_UNITS_MAX)] = 1
    reason: Annotated[str, msgspec.Meta(max_length=REASON_CHARS_MAX, pattern=r"^[ -~]*\Z")] = ""
