"""A trader's orders: placing them at once or later, changing and cancelling them."""

from abc import abstractmethod
from collections.abc import Sequence
from fractions import Fraction
from secrets import token_hex

import msgspec

from outcry.client.amounts import Amount, Grid, milliseconds, number, ppm
from outcry.client.envelopes.expiry import ORDER_TIME_AHEAD_MS_MAX, bounded_time_ms
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission
from outcry.client.faults import NoPrice
from outcry.client.markets.words import side_of
from outcry.client.orders.own_account import OwnAccountQueries
from outcry.client.orders.scaling import scale
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    SLICES_MAX,
    SPAN_MS_MAX,
    Action,
    AllOrNone,
    Bracket,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Conditional,
    Fence,
    Iceberg,
    Lifetime,
    Participate,
    Place,
    PlaceUntil,
    Reduce,
    Replace,
    SelfTrade,
    Side,
    Together,
    Trigger,
    Twap,
)
from outcry.exchange.types.faults import InvalidOrder
from outcry.exchange.types.genesis import PPM

SLICE_S_DEFAULT = 10  # default time between slices; longer if they would be too many


class Orders(OwnAccountQueries):
    """The methods of `Trader` that place orders. docs/trading/orders.md describes each kind."""

    @abstractmethod
    async def batch(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> Submission:
        """Have actions accepted in one envelope."""

    async def buy(
        self,
        market: str,
        size: Amount,
        price: Amount | None = None,
        *,
        lifetime: Lifetime | None = None,
        client_id: str = "",
        good_for_s: float | None = None,
        self_trade: SelfTrade = SelfTrade.CANCEL_RESTING,
        take_profit: Amount | None = None,
        stop_loss: Amount | None = None,
    ) -> Submission:
        """Place an order to buy or sell `size` base tokens at `price` or better.

        Omit `price` to place a market order, which trades at once up to `worst_price`.
        `take_profit` and `stop_loss` attach exit orders at those prices; see `bracket`.

        Errors: those of `worst_price`, for a market order.
        """
        order = self.order(market, Side.BUY, size, price, lifetime, client_id, self_trade)
        entry = await self.timed(order, good_for_s)
        return await self.batch([self.bracket(entry, take_profit, stop_loss)])

    async def sell(
        self,
        market: str,
        size: Amount,
        price: Amount | None = None,
        *,
        lifetime: Lifetime | None = None,
        client_id: str = "",
        good_for_s: float | None = None,
        self_trade: SelfTrade = SelfTrade.CANCEL_RESTING,
        take_profit: Amount | None = None,
        stop_loss: Amount | None = None,
    ) -> Submission:
        """See `buy`."""
        order = self.order(market, Side.SELL, size, price, lifetime, client_id, self_trade)
        entry = await self.timed(order, good_for_s)
        return await self.batch([self.bracket(entry, take_profit, stop_loss)])

    async def worst_price(self, market: str, side: Side | str) -> str:
        """Return the limit that a market order gets now: 5% from the price that validators signed.

        That price is the mark of a perpetual market, also for the spot markets of its token. On a
        development chain, a market without one uses its last trade.

        Errors: `LimitNeeded` if there is no such price. Then give the order a price of your own,
        and `Lifetime.IOC`.
        """
        grid = self.grid(market)
        return grid.price_text(await self._limits.worst_price(grid, side_of(side)))

    def order(
        self,
        market: str,
        side: Side | str,
        size: Amount,
        price: Amount | None = None,
        lifetime: Lifetime | None = None,
        client_id: str = "",
        self_trade: SelfTrade = SelfTrade.CANCEL_RESTING,
        *,
        reduce_only: bool = False,
    ) -> Place:
        """Build an order action without sending it.

        In a spot market, `reduce_only` limits a sell order to the free balance at the time of
        execution. In a perpetual market, a reduce-only order on either side can only shrink the
        position, and its `size` can be "all".
        """
        grid = self.grid(market)
        ticks = 0 if price is None else grid.price(price)
        chosen = lifetime or (Lifetime.IOC if price is None else Lifetime.GTC)
        lots = grid.reduction(size) if reduce_only else grid.size(size)
        kind = Reduce if reduce_only else Place
        return kind(grid.market, side_of(side), ticks, lots, chosen, self_trade, client_id)

    def symbol_of(self, order: Place) -> str:
        """Return the market symbol of an action built by `order`."""
        return self._known[order.market].symbol

    async def timed(self, order: Place, good_for_s: float | None) -> Place | PlaceUntil:
        """Build an action that places `order` with an expiry `good_for_s` seconds from now.

        If `good_for_s` is None, the order never expires.
        """
        if good_for_s is None:
            return order
        return PlaceUntil(order, await self.after(good_for_s))

    async def after(self, seconds: float) -> int:
        """Return the current block time plus `seconds`, as a timestamp in milliseconds."""
        told_ms = (await self.status()).time_ms
        return bounded_time_ms(self.genesis, told_ms, ORDER_TIME_AHEAD_MS_MAX) + milliseconds(
            seconds
        )

    def bracket(
        self,
        entry: Place | PlaceUntil,
        take_profit: Amount | None = None,
        stop_loss: Amount | None = None,
    ) -> Place | PlaceUntil | Bracket:
        """Build a bracket order: `entry`, followed by exit orders once the entry is done.

        The take-profit is a limit order at `take_profit`, and the stop-loss is a market order that
        triggers at `stop_loss`. Whichever executes first cancels the other. In a perpetual market,
        both are reduce-only market orders triggered by the mark price.

        The exits use the entry's client id, or a random id, followed by "-profit" or "-stop".
        """
        if take_profit is None and stop_loss is None:
            return entry
        order = entry.order if isinstance(entry, PlaceUntil) else entry
        name = order.client_id or token_hex(4)
        market = self._known[order.market].symbol
        grid, mode, exits = self.grid(market), order.self_trade, list[Place | Conditional]()
        made = order.market, order.side.opposite
        if grid.is_perpetual:
            closing = Reduce(*made, 0, order.size, Lifetime.IOC, mode, "")
            exits += exits_by_mark(grid, closing, name, take_profit, stop_loss)
            return Bracket(entry, exits)
        if take_profit is not None:
            price = grid.price(take_profit)
            exits.append(Place(*made, price, order.size, Lifetime.GTC, mode, f"{name}-profit"))
        if stop_loss is not None:
            stop = Place(*made, 0, order.size, Lifetime.IOC, mode, f"{name}-stop")
            happens = _turns_against(stop.side)
            other = f"{name}-profit" if exits else ""
            exits.append(Conditional(stop, happens, grid.price(stop_loss), 0, other))
        return Bracket(entry, exits)

    def scale(
        self,
        market: str,
        side: Side | str,
        size: Amount,
        first: Amount,
        last: Amount,
        orders: int = 10,
        growth: Amount = 1,
        client_id: str = "",
        lifetime: Lifetime = Lifetime.GTC,
        self_trade: SelfTrade = SelfTrade.CANCEL_RESTING,
    ) -> list[Place]:
        """Build a scaled order: 2 to 64 limit orders priced from `first` to `last`.

        Their sizes add up to `size`, and the last order is `growth` times as large as the first.
        Their client ids end in "-1", "-2" and so on.
        """
        grid, times = self.grid(market), Fraction(number(growth, "growth"))
        prices = grid.price(first), grid.price(last)
        made = scale(
            grid, side_of(side), grid.size(size), prices, orders, times, client_id, lifetime
        )
        return [msgspec.structs.replace(order, self_trade=self_trade) for order in made]

    def when(
        self,
        order: Place,
        happens: Trigger,
        price: Amount,
        *,
        trail: Amount | None = None,
        other: str = "",
        instead_of: int | str = 0,
    ) -> Conditional:
        """Create a stop order that places `order` once the market trades at or beyond `price`.

        `when` builds the action, and `place_when` also sends it. A market order is limited to 10%
        beyond `price`, unless the market's band limits it.

        If you set `trail`, the trigger follows the market's best price at that distance. `other` is
        the client id of an order to link with this one, so that one cancels the other. `instead_of`
        identifies a waiting order to replace, which is kept if the new order is rejected.

        In a perpetual market, the order is triggered by the mark price, and can open a position
        unless it is reduce-only.
        """
        grid = self.grid(self._known[order.market].symbol)
        distance = 0 if trail is None else grid.price(trail)
        if order.side is Side.SELL and not grid.is_perpetual:
            order = Reduce(*msgspec.structs.astuple(order))
        return Conditional(order, happens, grid.price(price), distance, other, instead_of)

    async def place_when(
        self,
        order: Place,
        happens: Trigger,
        price: Amount,
        *,
        trail: Amount | None = None,
        other: str = "",
        instead_of: int | str = 0,
    ) -> Submission:
        """See `when`."""
        waiting = self.when(order, happens, price, trail=trail, other=other, instead_of=instead_of)
        return await self.batch([waiting])

    async def trail(
        self, market: str, side: Side | str, size: Amount, distance: Amount, *, client_id: str = ""
    ) -> Submission:
        """Place a trailing stop order.

        It triggers a market order when the price retraces by `distance` from its best level. Give
        `distance` in quote tokens, or as a percentage such as "3%". In a perpetual market, the stop
        follows the mark price and is reduce-only.

        Errors: `LimitNeeded` if no signed price supports the node's; then use `place_when`.
        """
        side, grid = side_of(side), self.grid(market)
        price = await self._followed(grid, side)
        if isinstance(distance, str) and distance.endswith("%"):
            ticks = max(1, price * ppm(distance.removesuffix("%")) // PPM)
        else:
            ticks = grid.price(distance)
        if ticks >= price:
            raise InvalidOrder(
                f"the distance is not below the price, {grid.price_text(price)}; make it smaller, "
                "or write a percentage such as 3%"
            )
        await self._limits.check_start(grid, side, price, ticks)
        happens = _turns_against(side)
        trigger = price - ticks if side is Side.SELL else price + ticks
        order = self.order(market, side, size, client_id=client_id, reduce_only=grid.is_perpetual)
        prices = grid.price_text(trigger), grid.price_text(ticks)
        return await self.place_when(order, happens, prices[0], trail=prices[1])

    async def _followed(self, grid: Grid, side: Side) -> int:
        """The price at which a trailing stop begins. Errors: `NoPrice`, `PriceUncertain`."""
        for namespace in self._namespaces():
            if (price := await namespace._trigger_price(grid)) is not None:
                return price
        book = await self.book(grid.symbol, depth=1)
        best = book.bids if side is Side.SELL else book.asks
        if not best:
            raise NoPrice(grid.symbol)
        return best[0][0]

    def one_cancels_other(
        self,
        market: str,
        side: Side | str,
        size: Amount,
        price: Amount,
        stop: Amount,
        *,
        client_id: str = "",
    ) -> list[Action]:
        """Build a one-cancels-the-other (OCO) pair of orders.

        One is a limit order at `price`, and the other is a market order that triggers at `stop`. In
        a perpetual market, they behave like the exits of a `bracket`.
        """
        grid, name, side = self.grid(market), client_id or token_hex(4), side_of(side)
        if (grid.price(price) > grid.price(stop)) != (side is Side.SELL):
            raise InvalidOrder(
                "price and stop are swapped; the price is above the stop to sell, below it to buy"
            )
        if grid.is_perpetual:
            lots, mode = grid.reduction(size), SelfTrade.CANCEL_RESTING
            closing = Reduce(grid.market, side, 0, lots, Lifetime.IOC, mode, "")
            return [Together(), *exits_by_mark(grid, closing, name, price, stop)]
        order = self.order(market, side, size, price, client_id=name)
        turned = self.order(market, side, size, client_id=f"{name}-stop")
        happens = _turns_against(side)
        return [Together(), order, self.when(turned, happens, stop, other=name)]

    def iceberg(self, order: Place | PlaceUntil, visible: Amount) -> Iceberg:
        """Build an iceberg order, which shows only `visible` base tokens of `order` at a time."""
        grid = self.grid(self._known[order.market].symbol)
        return Iceberg(order, grid.size(visible))

    def twap(self, order: Place, seconds: float, slices: int | None = None) -> Twap:
        """Build a TWAP order, which trades `order` in equal slices over `seconds`.

        `order` must have a limit price, and the duration can be at most a day. By default, a slice
        is traded every 10 seconds.
        """
        wanted = slices or min(int(seconds / SLICE_S_DEFAULT) + 1, SLICES_MAX)
        order = msgspec.structs.replace(order, lifetime=Lifetime.IOC)
        return Twap(order, max(wanted, 2), milliseconds(seconds))

    def participate(
        self, order: Place, percent: Amount, seconds: float = SPAN_MS_MAX / 1_000
    ) -> Participate:
        """Build a percentage-of-volume order, which trades `percent` of the market's other volume.

        `order` must have a limit price, and the duration can be at most a day.
        """
        order = msgspec.structs.replace(order, lifetime=Lifetime.IOC)
        return Participate(order, ppm(percent), milliseconds(seconds))

    def all_or_none(self, order: Place) -> AllOrNone:
        """Build an all-or-none order, which waits until `order` can be filled completely.

        `order` must have a limit price.
        """
        return AllOrNone(msgspec.structs.replace(order, lifetime=Lifetime.FOK))

    async def replace(
        self,
        market: str,
        order: int | str,
        size: Amount,
        price: Amount,
        *,
        post_only: bool = False,
        self_trade: SelfTrade = SelfTrade.CANCEL_RESTING,
    ) -> Submission:
        """Amend the size and price of an open order.

        `size` includes the part that is already filled. The old order is kept if the new one cannot
        be placed, or if `post_only` is true and the new one would trade immediately.
        """
        grid = self.grid(market)
        wanted = grid.price(price), grid.size(size)
        return await self.batch([Replace(grid.market, order, *wanted, post_only, self_trade)])

    async def cancel(self, market: str, order: int | str) -> Submission:
        """Cancel an open or waiting order.

        For a stop that may have been triggered, pass its client id, or use `cancel_order`.
        """
        number, _ = self._known.find(market)
        if isinstance(order, str):
            return await self.batch([CancelClient(number, order)])
        return await self.batch([Cancel(number, order)])

    async def cancel_scaled(self, market: str, client_id: str) -> Submission:
        """Cancel the open orders that `scale` placed under this client id."""
        number, _ = self._known.find(market)
        names = {f"{client_id}-{place + 1}" for place in range(ACTIONS_ITEMS_MAX)}
        orders = await self.account_orders(
            self.address, market=market, limit=OPEN_ORDERS_PER_ACCOUNT_MAX
        )
        found = [order.client_id for order in orders if order.client_id in names]
        return await self.batch([CancelClient(number, name) for name in found or [client_id]])

    async def cancel_all(self, market: str | None = None) -> Submission:
        """Cancel this account's open and waiting orders, in one market or in all markets.

        Orders of isolated positions and other subaccounts are not affected; use `all_accounts` to
        reach them.
        """
        number = None if market is None else self._known.find(market)[0]
        return await self.batch([CancelAll(number)])

    async def fence(self) -> Submission:
        """Cancel all orders, and invalidate everything that the trading key has signed so far.

        This includes envelopes that are still in flight. To stop a program that is still running,
        revoke its key.
        """
        return await self.batch([Fence()])

    async def cancel_after(self, seconds: float) -> Submission:
        """Set a dead man's switch that cancels all orders unless you call this again in time.

        The timeout can range from 5 seconds to a day. Pass 0 to disable the switch.
        """
        return await self.batch([CancelAfter(milliseconds(seconds))])


def exits_by_mark(
    grid: Grid, closing: Reduce, name: str, take_profit: Amount | None, stop_loss: Amount | None
) -> list[Conditional]:
    """The actions that place `closing` once the mark reaches one of these prices, as "NAME-profit"
    and "NAME-stop". The first one ends the other."""
    exits, other = [], ""
    for price, kind, side in (
        (take_profit, "profit", closing.side.opposite),
        (stop_loss, "stop", closing.side),
    ):
        if price is not None:
            order = msgspec.structs.replace(closing, client_id=f"{name}-{kind}")
            exits.append(Conditional(order, _turns_against(side), grid.price(price), 0, other))
            other = order.client_id
    return exits


def _turns_against(side: Side) -> Trigger:
    """The direction in which the market turns against a trader who has yet to trade on this
    side.
    """
    return Trigger.FALLS if side is Side.SELL else Trigger.RISES
