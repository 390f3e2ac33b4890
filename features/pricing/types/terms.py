"""The names of paid services, and the arithmetic that validators and clients share."""

from typing import Literal

Plan = Literal["premium_chat", "group_video"]
PaidService = Literal[
    Plan, "storage", "downloads", "showing", "premium_listing", "featured", "commission"
]


def units_for(cost: int, price: int, decimals: int) -> int:
    """The units that pay a `cost` if a whole token is worth `price`, rounded up."""
    return -(-cost * int(10**decimals) // price)
