"""Version 4: private notes, in networks whose vault can pay them."""

from typing import Final

from outcry.exchange.notes import Notes
from outcry.exchange.protocol.rules import Rules

RULES: Final = Rules(
    4,
    "with the second vault, money can be held and paid as private notes, which rollup blocks "
    "publish in an annex",
    (Notes,),
)
