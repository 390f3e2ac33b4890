"""The term sheet of a purchase. A refund names units, but neither their token nor the total."""

from typing import TYPE_CHECKING

from outcry.client.queries.term_sheets import TermSheet, number_in, token_sheet

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer
    from outcry.features.marketplace.types.responses import PurchaseView


def purchase_sheet(viewer: "Viewer", number: int, view: "PurchaseView") -> TermSheet:
    """What was paid for the purchase with this number."""
    tokens = viewer.known_tokens
    parts = tuple(filter(None, [token_sheet(tokens, tokens.find(view.token)[0])]))
    total = viewer.marketplace.money_text(view.total, view.token)
    return TermSheet(f"purchase:{number}", {"total": total}, parts=parts)


async def _read(viewer: "Viewer", key: str) -> TermSheet:
    number = number_in("purchase", key)
    return purchase_sheet(viewer, number, await viewer.marketplace.purchase(number))


READERS = {"purchase": _read}
