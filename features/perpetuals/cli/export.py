"""The rows of `outcry export` for perpetual futures: profits, losses, funding and fees."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace

from outcry.cli.export.ledger import PAGE_ROWS, Entry, History, Owner, newest_first
from outcry.cli.extensions import export_histories
from outcry.client import MarginEntryView, Viewer, text

_MARGIN_KINDS = {  # the type of a line if money came, and if it went; all others are trades
    "funding": ("funding received", "funding paid"),
    "debt": ("debt cancelled",) * 2,
    "profit share": ("shared loss",) * 2,
    "socialised": ("shared loss",) * 2,
}


@export_histories.add
def margin_histories(owner: Owner) -> Iterator[History]:
    """The history of each account's margin."""
    if owner.viewer.perpetuals.symbols():
        accounts = owner.accounts.items()
        entries = [_margin_entries(owner.viewer, address, account) for address, account in accounts]
        yield History(newest_first(entries))


async def _margin_entries(viewer: Viewer, address: bytes, account: str) -> AsyncIterator[Entry]:
    """What perpetual futures have brought and cost an account, newest first.

    A trade there buys no token: it has a line for its fee, and one for what it has realised. Money
    that moves between the balance and the margin stays the owner's, and has none.
    """
    before = None
    half: Entry | None = None  # of a sale of collateral, which has two entries
    while page := await viewer.perpetuals.account_margin_history(
        address, limit=PAGE_ROWS, before=before
    ):
        for item in page:
            if item.kind != "collateral":
                for entry in _of_margin(viewer, item, account):
                    yield entry
            elif half is None:
                half = _moved(viewer, item, account, "collateral sale", item.units)
            else:
                other = _moved(viewer, item, account, half.kind, item.units)
                sale, proceeds = (half, other) if half.sent else (other, half)
                yield replace(
                    sale, received=proceeds.received, received_token=proceeds.received_token
                )
                half = None
        before = page[-1].number
    if half is not None:  # the node has deleted the other one
        yield half


def _of_margin(viewer: Viewer, item: MarginEntryView, account: str) -> Iterator[Entry]:
    """The lines for an entry in the history of a margin. A forced close has one even at 0."""
    is_forced = item.size and item.kind != "trade"
    if is_forced or (item.units and item.kind != "margin"):
        gained, lost = _MARGIN_KINDS.get(item.kind, ("realised profit", "realised loss"))
        yield _moved(viewer, item, account, gained if item.units >= 0 else lost, item.units)
    if item.fee:
        entry = _moved(viewer, item, account, "futures fee", -item.fee)
        yield replace(entry, fee=entry.sent, fee_token=entry.sent_token)


def _moved(viewer: Viewer, item: MarginEntryView, account: str, kind: str, units: int) -> Entry:
    """A line for `units` of the entry's token that came, or below 0 went."""
    token, reference = viewer.genesis.exchange.tokens[item.token], f"margin entry {item.number}"
    if item.market and item.size:
        grid = viewer.grid(item.market)
        size, price = grid.size_text(abs(item.size)), grid.price_text(item.price)
        reference += f": {item.kind}, {'buy' if item.size > 0 else 'sell'} {size} at {price}"
    entry = Entry(item.time_ms, kind, account, item.market or "", reference=reference)
    amount = text(abs(units), token)
    if units < 0:
        return replace(entry, sent=amount, sent_token=token.symbol)
    return replace(entry, received=amount, received_token=token.symbol)
