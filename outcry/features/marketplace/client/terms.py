"""The term sheets of purchases and listings.

A refund names units, but neither their token nor the total. A revision of a listing signs the
prices that it keeps, too.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from outcry.client.queries.term_sheets import TermSheet, number_in, token_sheet
from outcry.features.marketplace.types import queries

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer
    from outcry.features.marketplace.types.responses import PurchaseView, ShopListingView


def purchase_sheet(viewer: "Viewer", number: int, view: "PurchaseView") -> TermSheet:
    """What was paid for the purchase with this number."""
    tokens = viewer.known_tokens
    parts = tuple(filter(None, [token_sheet(tokens, tokens.find(view.token)[0])]))
    total = viewer.marketplace.money_text(view.total, view.token)
    return TermSheet(f"purchase:{number}", {"total": total}, parts=parts)


def listing_sheet(
    viewer: "Viewer",
    number: int,
    token: str,
    prices: Sequence[int],
    shipping: Sequence[int],
    arbiters: Sequence[str],
) -> TermSheet:
    """What the buyers of a listing pay, and who rules on their disputes."""
    figures = {
        name: ", ".join(viewer.marketplace.money_text(units, token) for units in each) or "none"
        for name, each in (("prices", prices), ("shipping", shipping))
    }
    figures["arbiters"] = ", ".join(arbiters) or "drawn"
    return TermSheet(f"listing:{number}", figures, can_change=True)


def shown_listing_sheet(viewer: "Viewer", number: int, view: "ShopListingView") -> TermSheet:
    """`listing_sheet` as a node tells it."""
    prices, arbiters = [one.price for one in view.variants], [one.address for one in view.arbiters]
    return listing_sheet(viewer, number, view.token, prices, view.shipping, arbiters)


async def _read_listing(viewer: "Viewer", key: str) -> TermSheet:
    number = number_in("listing", key)
    return shown_listing_sheet(viewer, number, await viewer.query(queries.LISTING, number=number))


async def _read_purchase(viewer: "Viewer", key: str) -> TermSheet:
    number = number_in("purchase", key)
    return purchase_sheet(viewer, number, await viewer.marketplace.purchase(number))


READERS = {"listing": _read_listing, "purchase": _read_purchase}
