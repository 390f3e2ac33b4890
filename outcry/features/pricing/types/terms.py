"""The names of paid services, and the arithmetic that validators and clients share."""

from typing import Final, Literal

from outcry.exchange.types.service_prices import DOLLAR_DECIMALS, MONTH_MS, ServicePrices
from outcry.primitives.amounts import format_units

LEASE_BYTES_MIN: Final = 10_000_000  # a smaller file costs as much: places are scarce, too

Plan = Literal["premium_chat", "group_video"]
PaidService = Literal[
    Plan, "storage", "showing", "premium_listing", "featured", "commission", "crosschain"
]


def units_for(cost: int, price: int, decimals: int) -> int:
    """The units that pay a `cost` if a whole token is worth `price`, rounded up."""
    return -(-cost * int(10**decimals) // price)


def dollars(cost: int) -> str:
    """A cost as a decimal number of dollars."""
    return format_units(cost, DOLLAR_DECIMALS)


def lease_cost(table: ServicePrices, size: int, days: int) -> int:
    """The cost of a paid lease."""
    return table.storage_cost(max(size, LEASE_BYTES_MIN), days * MONTH_MS // 30)
