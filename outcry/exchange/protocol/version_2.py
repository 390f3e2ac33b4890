"""Version 2: markets after genesis, fees that never exceed their rate, and orders that follow
others only.
"""

from typing import Final

from outcry.exchange.money.rounding import RoundedDown
from outcry.exchange.orders.parents import FollowingOthers
from outcry.exchange.protocol.rules import Rules
from outcry.features.listings.rules import Listings

RULES: Final[Rules] = Rules(
    2,
    "people open and close markets, which an action may name; fees are rounded down; "
    "orders that follow the volume do not follow their own owner",
    (Listings, RoundedDown, FollowingOthers),
)
