"""The ledger's entries for purchases from before the node's postings, as the state has them."""

from collections.abc import Iterator
from functools import partial
from http import HTTPStatus

from outcry.answers.ledger import LedgerEntry
from outcry.client.amounts import text
from outcry.client.faults import RefusedByNode
from outcry.client.ledger.parts import LedgerOwner
from outcry.client.viewer import Viewer
from outcry.features.marketplace.client.paging import purchase_pages
from outcry.features.marketplace.types.responses import PurchaseView


async def purchase_entries(viewer: Viewer, owner: LedgerOwner) -> list[LedgerEntry]:
    """Return the entries for the owner's purchases and sales that the network still stores."""
    try:
        return [
            entry
            for address, account in owner.accounts.items()
            for purchase in (await purchase_pages(viewer, address)).purchases
            for entry in _entries(viewer, purchase, f"0x{address.hex()}", account)
        ]
    except RefusedByNode as fault:
        if fault.status >= HTTPStatus.TOO_MANY_REQUESTS:
            raise
        return []  # the network has no marketplace


def _entries(
    viewer: Viewer, purchase: PurchaseView, address: str, account: str
) -> Iterator[LedgerEntry]:
    token, reference = purchase.token, f"purchase {purchase.number} of listing {purchase.listing}"
    amount = partial(text, token=viewer.known_tokens.find(token)[1])
    entry = partial(LedgerEntry, account=account, reference=reference)
    if address == purchase.buyer.address.lower():
        if purchase.refunded:
            refund = entry(purchase.changed_ms, "shop refund", "payment")
            yield refund.with_change(amount(purchase.refunded), token)
        payment = entry(purchase.paid_ms, "shop purchase", "payment")
        yield payment.with_change(amount(-purchase.total), token)
    elif address == purchase.seller.address.lower() and purchase.proceeds:
        sale = entry(purchase.changed_ms, "shop sale", "income")
        sale = sale.with_change(amount(purchase.proceeds + purchase.commission), token)
        yield sale.with_fee(amount(purchase.commission), token)
