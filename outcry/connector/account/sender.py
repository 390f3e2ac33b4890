"""Sends a bot's actions, and answers a repeated request with the outcome of the first.

A request whose outcome is unknown puts the sender *in doubt*, as does every start. It then takes no
new intent until the outbox has made all earlier envelopes final or void, and the mirror has reached
that block. From then on, the mirror of an honest node has every order that was or will be placed.
That no intent is executed twice rests on the outbox alone.
"""

from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager

import trio

from outcry.answers.activity import AccountFillView
from outcry.client import faults
from outcry.client.trader import Trader
from outcry.connector.account.catch_up import find_row
from outcry.connector.account.intents import Intent
from outcry.connector.account.journal import RETRY_MS
from outcry.connector.account.mirror import Mirror, Placement
from outcry.connector.account.orders import Order, off_book_height, with_ids
from outcry.connector.account.outbox import Outbox
from outcry.connector.account.signal import Signal
from outcry.connector.api import Stamp
from outcry.connector.errors import ApiError, Code
from outcry.connector.symbols import Symbol
from outcry.exchange.types.actions import Action, Replace
from outcry.exchange.types.faults import KeyNotAuthorized

ANSWER_S_MAX = 9.0  # then the outcome is unknown; ccxt gives up after ten seconds
SETTLE_PAUSE_S = 0.5  # between two attempts to end a doubt


class Sender:
    """Acts for the account while `run` runs. Errors of its other methods: `ApiError`."""

    def __init__(
        self, trader: Trader, mirror: Mirror, outbox: Outbox, warn: Callable[[str], None]
    ) -> None:
        self._trader = trader
        self._mirror = mirror
        self._outbox = outbox
        self._warn = warn
        self._changed = Signal()
        self._is_in_doubt = True
        self._sending: set[str] = set()  # the names of intents
        self._trouble = ""  # the code of the fault that keeps the doubt from ending

    async def run(self) -> None:
        """End each doubt, until cancelled."""
        while True:
            await self._changed.until(lambda: self._is_in_doubt and not self._sending)
            try:
                await self._reach(await self._outbox.finish())
            except faults.ClientFault as fault:
                if fault.code != self._trouble:
                    self._warn(f"cannot place orders, still trying: {fault.code} {fault}")
                self._trouble = fault.code
                self._changed.notify()
                await trio.sleep(SETTLE_PAUSE_S)
                continue
            self._is_in_doubt, self._trouble = False, ""
            self._changed.notify()

    async def wait_ready(self) -> None:
        """Wait until orders can be placed."""
        await self._changed.until(lambda: not self._is_in_doubt)

    async def place(
        self, symbol: Symbol, request: Order, build: Callable[[], Awaitable[Action]]
    ) -> tuple[Order, list[AccountFillView]]:
        """Place an order, and return it with its first fills. A retry gets the `earlier` one."""
        mirror, key = self._mirror, (request.market, request.client_id)
        with _deadline(Code.OUTCOME_UNKNOWN):
            if earlier := await self._earlier(symbol, request):
                return earlier, []
            mirror.placements[key] = placement = Placement(request)
            try:
                with self._under_way(intent := Intent.of_order(request)):
                    action = await build()
                    await self._outbox.send(action, intent, is_futures=symbol.grid.is_perpetual)
                    return await mirror.changed.until(lambda: placement.order), placement.fills
            finally:
                del mirror.placements[key]

    async def earlier(self, symbol: Symbol, request: Order) -> Order | None:
        """Return the order that this request has placed before. Refuse another one's client id."""
        with _deadline(Code.OUTCOME_UNKNOWN):
            return await self._earlier(symbol, request)

    async def cancel(self, symbol: Symbol, order: Order, action: Action) -> Order:
        """Cancel an order, and return it as it has ended."""
        mirror, is_futures = self._mirror, symbol.grid.is_perpetual
        with _deadline(Code.OUTCOME_UNKNOWN):
            await self._reach(await self._outbox.send(action, None, is_futures=is_futures))
            await mirror.changed.until(lambda: order.number not in mirror.open)  # after an auction
        return mirror.find(order.number, [symbol.market]) or order

    async def amend(self, symbol: Symbol, order: Order, action: Replace, stamp: Stamp) -> Order:
        """Amend an order once, and return it as it is afterwards."""
        with _deadline(Code.OUTCOME_UNKNOWN):
            await self._reach(await self._once(action, stamp, "", is_futures=True))
        return self._mirror.find(order.number, [symbol.market]) or order

    async def transfer(self, action: Action, stamp: Stamp) -> None:
        """Move money once. After an unknown outcome, an equal transfer counts as its retry."""
        with _deadline(Code.OUTCOME_UNKNOWN):
            await self._once(action, stamp, repr(action), is_futures=False)

    async def execute(self, action: Action, *, is_futures: bool) -> None:
        """Have an action executed that does no harm if that happens twice."""
        with _deadline(Code.OUTCOME_UNKNOWN):
            await self._outbox.send(action, None, is_futures=is_futures)

    async def find(self, name: int | str, markets: Sequence[str]) -> Order | None:
        """Return an order by number or client id. None means that it is not under way either."""
        mirror = self._mirror
        with _deadline(Code.DISCONNECTED):
            await mirror.changed.until(lambda: mirror.is_live)
            order = mirror.find(name, markets)
            if isinstance(name, str) and (order is None or order.end):
                await self._wait_certain(name, markets)
                order = mirror.find(name, markets)
            for market in () if order else markets:
                if past := await self._find_in_history(name, market):
                    return past
            return order

    async def open_orders(self) -> list[Order]:
        """Return the open and waiting orders, oldest first."""
        with _deadline(Code.DISCONNECTED):
            await self._changed.until(lambda: not self._is_in_doubt or self._trouble)
            await self._mirror.changed.until(lambda: self._mirror.is_live)
        return list(self._mirror.open.values())

    async def _find_in_history(self, name: int | str, market: str) -> Order | None:
        trader = self._trader
        if isinstance(name, str) or not (height := off_book_height(name)):
            row = await find_row(trader, trader.address, market, name)
            return Order.of_row(row) if row else None
        # Such a number is unique only in its market, and the journal keeps one order for it.
        fills = await trader.account_fills(trader.address, market, after=height - 1, limit=1)
        for fill in with_ids(fills):
            if fill.order == name and (symbol := self._mirror.symbol_of(market)):
                order = Order.for_fill(fill)
                order.count(fill, symbol.tick_units)
                return order
        return None

    async def _earlier(self, symbol: Symbol, request: Order) -> Order | None:
        await self._wait_certain(request.client_id, [request.market])
        order = self._mirror.find(request.client_id, [request.market])
        if order is None or (order.end and order.updated_ms + RETRY_MS < self._mirror.time_ms):
            return None
        if not order.answers(request):
            is_futures = symbol.grid.is_perpetual
            raise ApiError(Code.DUPLICATE_CLIENT_ID if is_futures else Code.DUPLICATE_ORDER)
        return order

    async def _wait_certain(self, client_id: str, markets: Sequence[str]) -> None:
        """Wait until no order with this client id can be under way."""
        keys, under_way = [(market, client_id) for market in markets], self._mirror.placements
        await self._wait_until(lambda: under_way.keys().isdisjoint(keys))

    async def _wait_until(self, is_free: Callable[[], bool]) -> None:
        if self._trouble == KeyNotAuthorized.code:
            raise ApiError(Code.BAD_API_KEY)
        await self._changed.until(lambda: not self._is_in_doubt and is_free())

    async def _once(self, action: Action, stamp: Stamp, topic: str, *, is_futures: bool) -> int:
        """Return the block in which a request has succeeded, now or before."""
        intent = Intent(stamp.id, topic)
        await self._wait_until(lambda: intent.name not in self._sending)
        if height := self._outbox.intents.resume(intent):
            return height
        stamp.check_time()
        with self._under_way(intent):
            return await self._outbox.send(action, intent, is_futures=is_futures)

    @contextmanager
    def _under_way(self, intent: Intent) -> Iterator[None]:
        """Make repetitions wait. Unless the body ends with a certain outcome, fall in doubt."""
        self._sending.add(intent.name)
        is_certain = False
        try:
            yield
            is_certain = True
        except ApiError as error:
            is_certain = error.code is not Code.OUTCOME_UNKNOWN
            raise
        finally:
            self._sending.remove(intent.name)
            self._is_in_doubt |= not is_certain
            self._changed.notify()

    async def _reach(self, height: int) -> None:
        await self._mirror.changed.until(lambda: self._mirror.height >= height)


@contextmanager
def _deadline(code: Code) -> Iterator[None]:
    with trio.move_on_after(ANSWER_S_MAX):
        yield
        return
    raise ApiError(code)
