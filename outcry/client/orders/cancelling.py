"""Cancelling an order by the number that it was sent under, even after it has been triggered."""

from contextlib import suppress
from typing import Final, Protocol

import trio

from outcry.client.envelopes.submission import Submission
from outcry.client.faults import ClientFault
from outcry.client.views import EnvelopeView, OrderView

TRIGGERS_MAX: Final = 2  # of one order: an exit becomes a stop, and that an order in the book
LOOKUP_DEADLINE_S: Final = 10.0  # to learn an order's new number; then the rejection stands


class _Trader(Protocol):
    async def cancel(self, market: str, order: int | str) -> Submission: ...

    async def find_order(self, market: str, order: int | str) -> OrderView: ...

    async def wait_executed(self, identity: Submission) -> EnvelopeView: ...


async def cancel_current(trader: _Trader, market: str, order: int | str) -> Submission:
    """Cancel an order, and if that is rejected, what it has become. Returns the last envelope.

    The first attempt comes before any question, so that it stays sealed and needs no history.
    """
    sent = await trader.cancel(market, order)
    for _ in range(TRIGGERS_MAX):
        if isinstance(order, str) or not (await trader.wait_executed(sent)).rejections:
            break
        tried, order = order, await _live_number(trader, market, order)
        if order == tried:
            break
        sent = await trader.cancel(market, order)
    return sent


async def _live_number(trader: _Trader, market: str, order: int) -> int:
    with trio.move_on_after(LOOKUP_DEADLINE_S), suppress(ClientFault):
        found = await trader.find_order(market, order)
        if found.status in ("open", "waiting"):
            return found.current
    return order
