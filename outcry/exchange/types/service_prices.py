"""The genesis' table of service prices; `features.pricing` charges them."""

from typing import Annotated, Final

import msgspec

from outcry.primitives.codec import Record

DOLLAR_DECIMALS: Final = 6
DOLLAR: Final[int] = 10**DOLLAR_DECIMALS  # costs are in millionths of a dollar
MONTH_MS: Final = 30 * 86_400_000
GB: Final = 10**9
TB: Final = 10**12
COST_MAX: Final = 1_000_000 * DOLLAR

Cost = Annotated[int, msgspec.Meta(ge=1, le=COST_MAX)]


class ServicePrices(Record):
    """The prices of services, in millionths of a dollar.

    premium_listing  a year
    featured_min     the lowest bid for a week in a featured place
    featured_max     the highest
    premium_chat     a month of 30 days
    group_video      a month
    storage          a GB for a month
    downloads        a TB
    showing          one check of a credential
    """

    premium_listing: Cost = 10 * DOLLAR
    featured_min: Cost = 50 * DOLLAR
    featured_max: Cost = 500 * DOLLAR
    premium_chat: Cost = 5 * DOLLAR
    group_video: Cost = 20 * DOLLAR
    storage: Cost = 2 * DOLLAR
    downloads: Cost = 10 * DOLLAR
    showing: Cost = DOLLAR // 10

    def storage_cost(self, size: int, ms: int) -> int:
        """The cost of storing `size` bytes for a time, rounded up."""
        return -(-self.storage * size * ms // (GB * MONTH_MS))

    def download_cost(self, size: int) -> int:
        """The cost of downloading `size` bytes, rounded up."""
        return -(-self.downloads * size // TB)
