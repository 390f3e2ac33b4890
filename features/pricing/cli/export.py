"""The rows of `outcry export` for paid services, arbitration and lost bonds."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace

from outcry.cli.export.ledger import PAGE_ROWS, Entry, History, Owner
from outcry.cli.extensions import export_histories
from outcry.client import Viewer, text
from outcry.features.marketplace.types.events import SIDE_PAYMENT_SIGNS


@export_histories.add
def service_histories(owner: Owner) -> Iterator[History]:
    """Each account's payments for services."""
    for address, account in owner.accounts.items():
        yield History(_entries(owner.viewer, address, account))


async def _entries(viewer: Viewer, address: bytes, account: str) -> AsyncIterator[Entry]:
    before = None
    while page := await viewer.pricing.payments(address, limit=PAGE_ROWS, before=before):
        for item in page:
            token = viewer.known_tokens[item.token]
            amount, symbol = text(item.units, token), token.symbol
            name, sign = item.service.replace("_", " "), SIDE_PAYMENT_SIGNS.get(item.service, 0)
            reference = f"{name} in block {item.height}"
            row = Entry(item.time_ms, "service fee", account, reference=reference)
            if sign > 0:
                yield replace(row, kind=name, received=amount, received_token=symbol)
            elif sign < 0:
                yield replace(row, kind=name, sent=amount, sent_token=symbol)
            elif item.service == "downloads_sold":
                yield replace(row, kind="service income", received=amount, received_token=symbol)
            elif item.service != "commission":  # that is the fee in the row of its sale
                yield replace(row, sent=amount, sent_token=symbol, fee=amount, fee_token=symbol)
        before = page[-1].number
