"""The API's response about the cost of a takeover."""

import msgspec

from outcry.answers.texts import Number


class TakeoverView(msgspec.Struct, frozen=True):
    """An estimate of what more than a third of the power costs, and the value that it endangers.

    stake            units of `stake_token` that an outsider needs, for so many `validators`
    needs_admission  whether the operators would have to admit each of those
    stake_value      of that stake, in units of `reference` at the last trades; null without a price
    vault_value      likewise of all deposits less withdrawals, except for the `unpriced` tokens
    """

    stake_token: str
    stake: Number
    validators: int
    needs_admission: bool
    reference: str
    stake_value: Number | None
    vault_value: Number
    unpriced: list[str]
