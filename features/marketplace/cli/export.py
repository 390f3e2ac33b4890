"""The rows of `outcry export` for money that goes into an escrow or comes out of it."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from functools import partial
from http import HTTPStatus

from outcry.cli.export.ledger import Entry, History, Owner
from outcry.cli.extensions import export_histories
from outcry.cli.output import say
from outcry.client import RefusedByNode, Viewer, text
from outcry.features.marketplace.client.paging import purchase_pages
from outcry.features.marketplace.types.responses import PurchaseView


@export_histories.add
def escrow_histories(owner: Owner) -> Iterator[History]:
    """Each account's purchases, refunds and sales."""
    for address, account in owner.accounts.items():
        yield History(_entries(owner.viewer, address, account))


async def _entries(viewer: Viewer, address: bytes, account: str) -> AsyncIterator[Entry]:
    try:
        found = await purchase_pages(viewer, address)
    except RefusedByNode as fault:
        if fault.status >= HTTPStatus.TOO_MANY_REQUESTS:
            raise
        return  # this node or network has no marketplace
    if found.forgotten:
        say(f"the network no longer stores {found.forgotten} of your purchases and sales")
    me = "0x" + address.hex()
    rows = [row for one in found.purchases for row in _rows(viewer, one, me, account)]
    for row in sorted(rows, key=lambda row: -row.time_ms):
        yield row


def _rows(viewer: Viewer, purchase: PurchaseView, me: str, account: str) -> Iterator[Entry]:
    """The rows of one purchase, newest first."""
    token, reference = purchase.token, f"purchase {purchase.number} of listing {purchase.listing}"
    amount = partial(text, token=viewer.known_tokens.find(token)[1])
    row = partial(Entry, account=account, reference=reference)

    def income(kind: str, units: int) -> Entry:
        return row(purchase.changed_ms, kind, received=amount(units), received_token=token)

    if me == purchase.buyer.address.lower():
        if purchase.refunded:
            yield income("shop refund", purchase.refunded)
        yield row(purchase.paid_ms, "shop purchase", sent=amount(purchase.total), sent_token=token)
    elif me == purchase.seller.address.lower() and purchase.proceeds:
        sale = income("shop sale", purchase.proceeds + purchase.commission)
        yield replace(sale, fee=amount(purchase.commission), fee_token=token)
