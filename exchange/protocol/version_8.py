"""Version 8, a fix: no price is cheap to move, and what earns a privilege has a real cost."""

from typing import Final

from outcry.exchange.protocol.rules import Rules

RULES: Final = Rules(
    8,
    "the rules of version 7",
    (),
    is_fix=True,
)
