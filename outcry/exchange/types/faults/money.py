"""The errors that refuse a withdrawal, a transfer, or a report of deposits.

ActionFault
  UnknownToken            E202
  TooManyWithdrawals      E210
  FeeTooHigh              E212
  FullRollupRefused       E006
RemoteFault
  EntryMismatch           E220
"""

from outcry.exchange.types.faults.orders import ActionFault
from outcry.primitives.faults import RemoteFault


class UnknownToken(ActionFault, code="E202"):
    """The network has no such token."""

    advice = "choose one that GET /v1/tokens lists"


class TooManyWithdrawals(ActionFault, code="E210"):
    """An owner can have at most 64 withdrawals waiting for a rollup block."""

    advice = "repeat this after the next rollup block"


class FeeTooHigh(ActionFault, code="E212"):
    """The fee for the payout is more than half of the withdrawal."""

    advice = "offer a smaller fee, or withdraw more at once"


class FullRollupRefused(ActionFault, code="E006"):
    """A full rollup block cannot be had for this fee now."""

    advice = "offer the price that the message names, or wait for the next full rollup block"


class EntryMismatch(RemoteFault, code="E220"):
    """A validator's reported deposits or requests do not continue the known ones."""

    advice = "no action is needed. If the validator is yours, check its EVM endpoint"
