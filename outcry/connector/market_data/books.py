"""Order books: snapshots, their differences, and the best levels.

A bot applies the differences of a stream to a snapshot that it has fetched separately. That is only
correct if the stream covers every state that a snapshot can show, including an order that came and
went between two events. So both pass through one `_Book`, whose update ids are block heights.
"""

from collections.abc import Iterator
from contextlib import AsyncExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from weakref import WeakKeyDictionary

import trio

from outcry.answers.markets import BookView, Level
from outcry.client.background import beside
from outcry.connector.api import Api, Context, Json, Send, now_ms
from outcry.connector.market_data.formats import AnyLimit, event, levels, selected
from outcry.connector.symbols import Symbol

LEVELS_ITEMS_MAX = 100  # of each side, whatever the `limit`: a node streams no deeper ones

API = Api()
_SPEED = r"(@(?P<speed_ms>0|100|250|500|1000)ms)?"


@dataclass(eq=False)
class _Changes:
    """The levels that have changed since a stream's last event, in lots by price."""

    bids: dict[int, int] = field(default_factory=dict)
    asks: dict[int, int] = field(default_factory=dict)
    pending: trio.Event = field(default_factory=trio.Event)

    def take(self) -> tuple[list[Level], list[Level]]:
        taken = sorted(self.bids.items(), reverse=True), sorted(self.asks.items())
        self.bids, self.asks, self.pending = {}, {}, trio.Event()
        return taken


class _Book:
    """The newest state of a market's book that any bot was shown."""

    def __init__(self) -> None:
        self.update_id = 0  # the height at which the last change was seen
        self.bids: list[Level] = []
        self.asks: list[Level] = []
        self._height = 0
        self._streams: set[_Changes] = set()

    def advance(self, view: BookView) -> None:
        """Adopt a node's view, unless a newer one has overtaken it."""
        if view.height <= self._height:
            return
        self._height = view.height
        bids, asks = _difference(self.bids, view.bids), _difference(self.asks, view.asks)
        if bids or asks or not self.update_id:
            self.update_id, self.bids, self.asks = view.height, view.bids, view.asks
            for changes in self._streams:
                changes.bids |= bids
                changes.asks |= asks
                changes.pending.set()

    @contextmanager
    def watch(self) -> Iterator[_Changes]:
        self._streams.add(changes := _Changes())
        try:
            yield changes
        finally:
            self._streams.remove(changes)


_BOOKS: WeakKeyDictionary[Symbol, _Book] = WeakKeyDictionary()  # each connector has its own symbols


@API.public("GET /api/v3/depth", "GET /fapi/v1/depth", method="depth")
async def depth(context: Context, *, symbol: Symbol, limit: AnyLimit = LEVELS_ITEMS_MAX) -> Json:
    book = await _current_book(context, symbol)
    return _snapshot(symbol, book, limit) | _times(context)


@API.stream(rf"(?P<symbol>\w+)@depth(?P<top>5|10|20)?{_SPEED}")
async def depth_stream(
    context: Context, send: Send, *, symbol: Symbol, top: int = 0, speed_ms: int | None = None
) -> None:
    """Send the levels that have changed, or with `top` the best ones."""
    if speed_ms is None:
        speed_ms = 250 if context.is_futures else 1_000
    book = await _current_book(context, symbol) if top else _BOOKS.setdefault(symbol, _Book())

    async def follow() -> None:
        throttle = {"interval": "100ms"} if speed_ms else {}
        async with context.trader.stream("book", market=symbol.market, **throttle) as updates:
            async for update in updates:
                assert update.book is not None
                book.advance(update.book)

    with book.watch() as changes:
        sent_id = book.update_id
        if top:
            changes.pending.set()
        async with beside(follow):
            while True:
                await changes.pending.wait()
                bids, asks = changes.take()
                if top:
                    bids, asks = book.bids[:top], book.asks[:top]
                previous_id, sent_id = sent_id, book.update_id
                if top and not context.is_futures:
                    await send(_snapshot(symbol, book, top))
                else:
                    sides = {"b": levels(symbol, bids), "a": levels(symbol, asks)}
                    ids = _update_ids(context, previous_id, sent_id)
                    await send(event("depthUpdate", symbol) | _times(context) | ids | sides)
                await trio.sleep(speed_ms / 1_000)


@API.public("GET /api/v3/ticker/bookTicker", "GET /fapi/v1/ticker/bookTicker", method="ticker.book")
async def book_ticker(
    context: Context, *, symbol: Symbol | None = None, symbols: list[Symbol] | None = None
) -> Json | list[Json]:
    rows = []
    for one in selected(context, symbol, symbols):
        view = await context.trader.book(one.market, 1)
        row: Json = {"symbol": one.name}
        best = _best(one, view.bids, view.asks)
        row |= zip(("bidPrice", "bidQty", "askPrice", "askQty"), best, strict=True)
        if context.is_futures:
            row |= {"time": now_ms(), "lastUpdateId": view.height}
        rows.append(row)
    return rows[0] if symbol else rows


@API.stream(r"(?P<symbol>\w+)@bookTicker")
async def book_ticker_stream(context: Context, send: Send, *, symbol: Symbol) -> None:
    kind = {"e": "bookTicker"} if context.is_futures else {}
    sent = _best(symbol, [], [])
    async with context.trader.stream("book", market=symbol.market) as updates:
        async for update in updates:
            assert update.book is not None
            if (best := _best(symbol, update.book.bids, update.book.asks)) != sent:
                fields = dict(zip("bBaA", sent := best, strict=True))
                await send(_times(context) | kind | {"u": update.height, "s": symbol.name} | fields)


@API.stream("!bookTicker", spot=False)
async def all_book_tickers_stream(context: Context, send: Send) -> None:
    async with AsyncExitStack() as stack:
        for symbol in context.symbols:
            follow = partial(book_ticker_stream, context, send, symbol=symbol)
            await stack.enter_async_context(beside(follow))
        await trio.sleep_forever()


async def _current_book(context: Context, symbol: Symbol) -> _Book:
    book = _BOOKS.setdefault(symbol, _Book())
    book.advance(await context.trader.book(symbol.market, LEVELS_ITEMS_MAX))
    return book


def _snapshot(symbol: Symbol, book: _Book, limit: int) -> Json:
    return {
        "lastUpdateId": book.update_id,
        "bids": levels(symbol, book.bids[:limit]),
        "asks": levels(symbol, book.asks[:limit]),
    }


def _update_ids(context: Context, previous_id: int, last_id: int) -> Json:
    """An event must cover the id after a spot client's snapshot, and a futures client's own id."""
    if context.is_futures:
        return {"U": previous_id, "u": last_id, "pu": previous_id}
    return {"U": previous_id + 1, "u": last_id}


def _times(context: Context) -> Json:
    return dict.fromkeys("ET", now_ms()) if context.is_futures else {}


def _best(symbol: Symbol, bids: list[Level], asks: list[Level]) -> tuple[str, ...]:
    """Return the price and size of the best bid and the best ask, with zeros for an empty side."""
    bid, ask = levels(symbol, [side[0] if side else (0, 0) for side in (bids, asks)])
    return *bid, *ask


def _difference(before: list[Level], after: list[Level]) -> dict[int, int]:
    old, new = set(before), set(after)
    return {ticks: 0 for ticks, _ in old - new} | dict(new - old)
