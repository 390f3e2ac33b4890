"""The rows of `outcry export`: trades, deposits, withdrawals, and the postings of events.

    async for entry in newest_first(streams): ...

Each stream reads one page at a time, and only as far as its reader goes. So one page for each
market and account is in memory, however long the history is.
"""

import re
from collections.abc import AsyncIterator, Iterator, Sequence
from dataclasses import dataclass, replace
from heapq import heapify, heappop, heapreplace
from itertools import zip_longest
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from outcry.client import FillView, Grid, PrivateTradeView, Viewer
    from outcry.client.evm.moves import ChainMove
    from outcry.exchange.types.events import Event

PAGE_ROWS = 200  # of one page of a market and account
_WORD = re.compile("(?<=[a-z])(?=[A-Z])")  # where the next one begins


@dataclass(frozen=True, slots=True)
class Entry:
    """One line of the export.

    The fee is a part of the amount that a trade brought, or that a withdrawal sent.
    """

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


class Owner(NamedTuple):
    """The owner whose history is exported: the numbers of its `accounts`, by address.

    Settings lie beside the file `wallet`.
    """

    viewer: "Viewer"
    accounts: dict[bytes, str]
    wallet: Path | None = None


class History(NamedTuple):
    """A source of rows, newest first."""

    entries: AsyncIterator[Entry]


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
            if grid.is_perpetual:  # no tokens changed hands
                continue
            entry = _traded(grid, trade, "private trade", account)
            yield replace(entry, reference=f"offer {trade.offer} with {trade.other}")
        before = page[-1].position


def _traded(grid: "Grid", trade: "FillView | PrivateTradeView", kind: str, account: str) -> Entry:
    base = grid.size_text(trade.size), grid.base.symbol
    quote = grid.value_text(trade.price, trade.size), grid.quote.symbol
    received, sent = (base, quote) if trade.side == "buy" else (quote, base)
    price = grid.price_text(trade.price)
    fields = trade.time_ms, kind, account, grid.symbol, trade.side, price
    return Entry(*fields, *received, *sent)


async def chain_entries(
    viewer: "Viewer", moves: "AsyncIterator[ChainMove]", accounts: dict[bytes, str]
) -> AsyncIterator[Entry]:
    """Deposits and withdrawals; `accounts` are the owner's, by address."""
    from outcry.client import text
    from outcry.primitives.secp256k1 import checksum_address

    async for move in moves:
        token = viewer.known_tokens[move.token]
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


def posted_entries(
    owner: Owner, event: "Event", time_ms: int, reference: str, kind: str = ""
) -> Iterator[Entry]:
    """The rows for the postings of any event to the owner's accounts.

    What an account got and what it gave share a row, as in a trade. The rows' type is `kind`, or
    else the event's name: "pool swapped" for `PoolSwapped`.
    """
    from outcry.client import text
    from outcry.exchange.types.events.base import PostingContext

    rules, tokens = owner.viewer.genesis.exchange, owner.viewer.known_tokens
    postings = event.postings(PostingContext.of(rules, owner.viewer.network))
    kind = kind or _WORD.sub(" ", type(event).__name__).lower()
    for address, account in owner.accounts.items():
        own = [(units, tokens[token]) for to, token, units in postings if to == address]
        got = [(text(units, token), token.symbol) for units, token in own if units > 0]
        gave = [(text(-units, token), token.symbol) for units, token in own if units < 0]
        for (received, bought), (sent, sold) in zip_longest(got, gave, fillvalue=("", "")):
            row = Entry(time_ms, kind, account, reference=reference)
            yield replace(row, received=received, received_token=bought, sent=sent, sent_token=sold)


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
