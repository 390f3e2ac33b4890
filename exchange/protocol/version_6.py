"""Version 6, a fix: no valid action takes another trader's money, or costs every block for free."""

from typing import Final

from outcry.exchange.money.sequences import BoundedSequences
from outcry.exchange.money.signed_withdrawals import SignedWithdrawals
from outcry.exchange.protocol.rules import Rules

RULES: Final = Rules(
    6,
    "sizes and amounts below their minimum are refused from every caller; "
    "an authorization's sequence jumps no further than the time; owners sign withdrawals directly",
    (BoundedSequences, SignedWithdrawals),
    is_fix=True,
)
