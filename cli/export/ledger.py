"""Everything that changed an owner's balances: trades, fees, futures, deposits and withdrawals,
and what went into private notes or came out of them.

    async for entry in newest_first(streams): ...

Each stream reads one page at a time, and only as far as its reader goes. So one page for each
market and account is in memory, however long the history is. Only the pool's log is read whole.
"""

from collections.abc import AsyncIterator, Iterator, Sequence
from dataclasses import dataclass, replace
from heapq import heapify, heappop, heapreplace
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from outcry.client import FillView, Grid, MarginEntryView, PrivateTradeView, Viewer
    from outcry.client.evm.moves import ChainMove
    from outcry.primitives.notes.entries import PoolEntry

PAGE_ROWS = 200  # of one page of a market and account
_MARGIN_KINDS = {  # the type of a line if money came, and if it went; all others are trades
    "funding": ("funding received", "funding paid"),
    "debt": ("debt cancelled",) * 2,
    "profit share": ("shared loss",) * 2,
    "socialised": ("shared loss",) * 2,
}


@dataclass(frozen=True, slots=True)
class Entry:
    """One line. The fee is a part of the amount that a trade brought, or that a withdrawal sent."""

    time_ms: int
    kind: str
    account: str
    market: str = ""
    side: str = ""
    price: str = ""
    received: str = ""
    received_token: str = ""
    sent: str = ""
    sent_token: str = ""
    fee: str = ""
    fee_token: str = ""
    reference: str = ""


async def own_trades(
    viewer: "Viewer", address: bytes, account: str, market: str
) -> AsyncIterator[Entry]:
    """The trades of an account in the book of a market, newest first."""
    grid, before = viewer.grid(market), None
    while page := await viewer.account_trades(address, market, limit=PAGE_ROWS, before=before):
        for fill in page:
            fee, _, token = grid.fee_text(fill.side, fill.fee).partition(" ")
            entry = _traded(grid, fill, "trade", account)
            reference = f"trade {fill.number}"
            yield replace(entry, fee=fee, fee_token=token, reference=reference)
        before = page[-1].number


async def private_trades(viewer: "Viewer", address: bytes, account: str) -> AsyncIterator[Entry]:
    """The trades of an account by private offers, newest first; nodes do not keep their fees."""
    before = None
    while page := await viewer.account_private_trades(address, limit=PAGE_ROWS, before=before):
        for trade in page:
            grid = viewer.grid(trade.market)
            if grid.is_perpetual:  # no tokens changed hands; see `margin_entries`
                continue
            entry = _traded(grid, trade, "private trade", account)
            yield replace(entry, reference=f"offer {trade.offer} with {trade.other}")
        before = page[-1].position


def _traded(grid: "Grid", trade: "FillView | PrivateTradeView", kind: str, account: str) -> Entry:
    base = grid.size_text(trade.size), grid.base.symbol
    quote = grid.value_text(trade.price, trade.size), grid.quote.symbol
    received, sent = (base, quote) if trade.side == "buy" else (quote, base)
    price = grid.price_text(trade.price)
    told = trade.time_ms, kind, account, grid.symbol, trade.side, price
    return Entry(*told, *received, *sent)


async def margin_entries(viewer: "Viewer", address: bytes, account: str) -> AsyncIterator[Entry]:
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


def _of_margin(viewer: "Viewer", item: "MarginEntryView", account: str) -> Iterator[Entry]:
    """The lines for an entry in the history of a margin."""
    if item.units and item.kind != "margin":
        gained, lost = _MARGIN_KINDS.get(item.kind, ("realised profit", "realised loss"))
        yield _moved(viewer, item, account, gained if item.units > 0 else lost, item.units)
    if item.fee:
        entry = _moved(viewer, item, account, "futures fee", -item.fee)
        yield replace(entry, fee=entry.sent, fee_token=entry.sent_token)


def _moved(viewer: "Viewer", item: "MarginEntryView", account: str, kind: str, units: int) -> Entry:
    """A line for `units` of the entry's token that came, or below 0 went."""
    from outcry.client import text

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


async def chain_entries(
    viewer: "Viewer", moves: "AsyncIterator[ChainMove]", accounts: dict[bytes, str]
) -> AsyncIterator[Entry]:
    """Deposits and withdrawals; `accounts` are the owner's, by address."""
    from outcry.client import text
    from outcry.primitives.secp256k1 import checksum_address

    async for move in moves:
        token = viewer.genesis.exchange.tokens[move.token]
        units = text(move.units, token)
        account = accounts.get(move.account, "")
        entry = Entry(move.time_ms, move.kind, account, reference=move.tx)
        if move.kind == "deposit":
            yield replace(entry, received=units, received_token=token.symbol)
            continue
        if not account:
            entry = replace(entry, reference=f"{move.tx} to {checksum_address(move.account)}")
        if move.fee:
            entry = replace(entry, fee=text(move.fee, token), fee_token=token.symbol)
        yield replace(entry, sent=units, sent_token=token.symbol)


async def pool_entries(viewer: "Viewer", accounts: dict[bytes, str]) -> AsyncIterator[Entry]:
    """What these accounts have shielded, got out of notes, earned as relayers and liquidators, and
    bought of seized pledges; newest first."""
    from outcry.client import text
    from outcry.primitives.notes.entries import decode_entry

    pool, tokens = await viewer.notes.pool(), viewer.genesis.exchange.tokens
    log = await viewer.notes.log() if pool.entries else []
    for number in reversed(range(len(log))):
        item = decode_entry(log[number])
        for kind, address, sides in _pool_moves(item, [one.fee for one in pool.tokens]):
            if address not in accounts or not any(units for _, units in sides.values()):
                continue
            entry = Entry(item.time_ms, kind, accounts[address], reference=f"pool entry {number}")
            told: dict[str, Any] = {}
            for side, (token, units) in sides.items():
                told |= {side: text(units, tokens[token]), f"{side}_token": tokens[token].symbol}
            yield replace(entry, **told)


def _pool_moves(
    item: "PoolEntry", fees: Sequence[int]
) -> Iterator[tuple[str, bytes, dict[str, tuple[int, int]]]]:
    """(type, account, token and units by the field of `Entry`) for an entry of the pool's log."""
    from outcry.primitives.notes.entries import Dealing, Purchase, Reward, Shielding, Spending

    if isinstance(item, Shielding):
        fee = fees[item.token]
        sides = {"sent": (item.token, item.units + fee), "fee": (item.token, fee)}
        yield "shielding", item.account, sides
    elif isinstance(item, Spending):
        token = item.fee_token if isinstance(item, Dealing) else item.token
        yield "unshielding", item.recipient, {"received": (token, item.out - item.fee)}
        yield "carrier fee", item.carrier, {"received": (token, item.fee - fees[token])}
    elif isinstance(item, Purchase):
        sides = {"received": (item.token, item.units), "sent": (item.paid_in, item.paid)}
        yield "pledge purchase", item.account, sides
    elif isinstance(item, Reward):
        yield "liquidation reward", item.account, {"received": (item.token, item.units)}


async def newest_first(streams: Sequence[AsyncIterator[Entry]]) -> AsyncIterator[Entry]:
    """The entries of all streams by time, if each has its newest first."""
    heads = []
    for place, stream in enumerate(streams):
        entry = await anext(stream, None)
        if entry is not None:
            heads.append((-entry.time_ms, place, entry))
    heapify(heads)  # places differ, so entries are never compared
    while heads:
        _, place, entry = heads[0]
        yield entry
        following = await anext(streams[place], None)
        if following is None:
            heappop(heads)
        else:
            heapreplace(heads, (-following.time_ms, place, following))


async def forgotten_until(viewer: "Viewer", market: str) -> int | None:
    """The time of the oldest trade of a market that the node still has, if it has deleted older
    ones."""
    newest = await viewer.trades(market, limit=1)
    if not newest or await viewer.trades(market, limit=1, before=2):
        return None
    missing, kept = 1, newest[0]  # trades are numbered without gaps
    while kept.number - missing > 1:
        middle = (missing + kept.number) // 2
        found = await viewer.trades(market, limit=1, before=middle + 1)
        if found:
            kept = found[0]
        else:
            missing = middle
    return kept.time_ms
