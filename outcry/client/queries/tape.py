"""The tape: every trade of a market, once and in order, whatever becomes of connections.

A market's trades are numbered from 1 without a gap, the same on every node. A stream that begins
anew shows the newest ones only; what is missing between these and the last one that was handed on
is read from the history, page by page.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial
from typing import TYPE_CHECKING

import msgspec
import trio

from outcry.answers.markets import TradesData, TradeView
from outcry.client.faults import StreamBroken
from outcry.client.transport.polling import patiently

if TYPE_CHECKING:
    from outcry.client.stream import Stream

PAGE_TRADES_MAX = 1_000  # as many as a node gives in one answer
READS_MAX = 8  # in a row that did not bring the next trade: `StreamBroken`
READ_PAUSE_S = 0.5  # before a node that is behind is asked again

Read = Callable[[int, int], Awaitable[list[TradeView]]]
"""Trades from a number on, as many as wanted; a node that is behind gives fewer, or older ones."""


async def whole_tape(updates: "Stream", read: Read, after: int | None) -> AsyncIterator[TradeView]:
    """The trades after number `after`, or after the newest one when the stream begins.

    Errors: `StreamBroken` when no node has the missing ones, and those of the stream.
    """
    last = after
    async for update in updates:
        trades = msgspec.convert(update.data, TradesData).trades
        trades.sort(key=lambda trade: trade.number)
        if last is None:
            last = trades[-1].number if trades else 0
        for trade in trades:
            while last + 1 < trade.number:
                for missed in await _missing(read, last + 1, trade.number):
                    yield missed
                    last = missed.number
            if last < trade.number:
                yield trade
                last = trade.number


async def _missing(read: Read, first: int, end: int) -> list[TradeView]:
    """Trades from number `first` on, below `end`: at least one, at most a page."""
    count = min(end - first, PAGE_TRADES_MAX)
    for _ in range(READS_MAX):
        page = await patiently(partial(read, first, count))
        found = [trade for trade in page if trade.number >= first]
        if found and [trade.number for trade in found] == [*range(first, first + len(found))]:
            return found
        await trio.sleep(READ_PAUSE_S)
    raise StreamBroken("trades", READS_MAX, f"no node has trade {first}")
