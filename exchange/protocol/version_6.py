"""Version 6, a fix: no valid action takes another trader's money, or costs every block for free."""

from typing import Final

from outcry.exchange.money.minimums import Minimums
from outcry.exchange.protocol.rules import Rules
from outcry.exchange.staking.resolutions import ResumeVotes

RULES: Final = Rules(
    6,
    "sizes and amounts below their minimum are refused from every caller; "
    "operators resolve to end a pause",
    (Minimums, ResumeVotes),
    is_fix=True,
)
