"""Version 8, a fix: no price is cheap to move, and what earns a privilege has a real cost."""

from typing import Final

from outcry.exchange.pauses import PausesByCause
from outcry.exchange.protocol.rules import Rules
from outcry.features.amm.rules.feature import GuardedQuotes
from outcry.features.staking.rules.pause_votes import PauseVotes

RULES: Final = Rules(
    8,
    "a pool that would cross its book takes those orders first, "
    "and one that cannot be left does not quote; "
    "a recovery pauses the action at which its block fails, and exits last; "
    "operators resolve pauses",
    (
        GuardedQuotes,
        PausesByCause,
        PauseVotes,
    ),
    is_fix=True,
)
