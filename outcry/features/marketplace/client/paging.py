"""Reads all pages of an owner's purchases. It imports little, because balances use it."""

from typing import TYPE_CHECKING, Final

from outcry.features.marketplace.types.queries import PAGE_ITEMS_MAX, PURCHASES
from outcry.features.marketplace.types.responses import PurchaseList

if TYPE_CHECKING:
    from outcry.client import Viewer

PAGES_ITEMS_MAX: Final = 2_000  # hold all purchases that a network stores; more are not read


async def purchase_pages(viewer: "Viewer", address: bytes, **filters: str | None) -> PurchaseList:
    """All pages as one."""
    found, before, owner = [], None, "0x" + address.hex()
    for _ in range(PAGES_ITEMS_MAX):
        page = await viewer.query(
            PURCHASES, address=owner, before=before, limit=PAGE_ITEMS_MAX, **filters
        )
        found += page.purchases
        if (before := page.next) is None:
            break
    return PurchaseList(found, before, page.forgotten)
