"""Version 6, a fix: no valid action takes another trader's money, or costs every block for free."""

from typing import Final

from outcry.exchange.perpetuals.safeguards import PerpetualSafeguards
from outcry.exchange.protocol.rules import Rules

RULES: Final = Rules(
    6,
    "sizes and amounts below their minimum are refused from every caller; "
    "perpetual futures trade within a band, share debts by the gain since the previous marks, "
    "count only orders that could trade, and review open orders in turns",
    (PerpetualSafeguards,),
    is_fix=True,
)
