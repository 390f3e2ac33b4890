"""Version 4: private notes, in networks whose vault can pay them; and what operators resolve."""

from typing import Final

from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.protocol.rules import Rules
from outcry.features.notes.rules import Notes

RULES: Final[Rules] = Rules(
    4,
    "with the second vault, money can be held and paid as private notes, which rollup blocks "
    "publish in an annex; operators resolve to open their pool, and to move to another network",
    (Notes, Resolutions),
)
