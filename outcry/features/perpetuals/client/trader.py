"""A trader's margin and positions in perpetual markets."""

from __future__ import annotations

from decimal import Decimal
from secrets import token_hex
from typing import TYPE_CHECKING

from outcry.client import amounts
from outcry.client.amounts import Amount, Grid
from outcry.client.base_viewer import ROWS_DEFAULT
from outcry.client.envelopes.refusals import FUNDS, Removable, subaccount_option
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import AmountOffGrid
from outcry.client.genesis import find_token
from outcry.client.namespace import TraderNamespace
from outcry.client.orders.placing import exits_by_mark
from outcry.exchange.types.actions import (
    SIZE_LOTS_MAX,
    Action,
    Bracket,
    Conditional,
    Lifetime,
    ParentAction,
    Place,
    Reduce,
    SelfTrade,
    Side,
    Trigger,
    market_of,
)
from outcry.exchange.types.faults import InvalidOrder, TriggerReached
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.features.perpetuals.client.refusals import explain_margin, in_words, withdrawable
from outcry.features.perpetuals.client.undoing import place_or_undo
from outcry.features.perpetuals.client.viewer import PerpetualsViewer
from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.types import queries
from outcry.features.perpetuals.types.actions import (
    AddMargin,
    Backstop,
    Isolate,
    IsolateBracket,
    Leveraged,
    OrderAction,
    RemoveMargin,
    SetLeverage,
)
from outcry.features.perpetuals.types.errors import (
    IsolationRefused,
    LeverageTooHigh,
    NoPosition,
    PriceUncertain,
)
from outcry.features.perpetuals.types.responses import (
    MarginEntryView,
    MarginView,
    PositionView,
    PreviewView,
)
from outcry.primitives.secp256k1 import checksum_address

if TYPE_CHECKING:
    from outcry.client.prices.price_check import PriceCheck
    from outcry.client.trader import Trader

_WHOLE = "position"  # the exits of a whole position are "position-profit" and "position-stop"


class PerpetualsTrader(PerpetualsViewer, TraderNamespace):
    """The SDK's methods for margin and positions. docs/trading/perpetuals.md has the rules."""

    async def add_margin(self, token: str, amount: Amount) -> Submission:
        """Move dollars, or whole lots of a collateral token, from the free balance to margin."""
        number, parameters = find_token(self._client.genesis, token)
        return await self._client.batch([AddMargin(number, amounts.units(amount, parameters))])

    async def remove_margin(self, token: str, amount: Amount | None = None) -> Submission:
        """Move tokens from margin to the free balance. `amount` defaults to the maximum allowed."""
        number, parameters = find_token(self._client.genesis, token)
        units = 0 if amount is None else amounts.units(amount, parameters)
        return await self._client.batch([RemoveMargin(number, units)])

    async def margin(self) -> MarginView:
        """Return the account's cross margin, which excludes isolated positions."""
        return (await self.account_margins(self._client.address))[0]

    async def margin_history(
        self, market: str | None = None, *, limit: int = ROWS_DEFAULT, before: int | None = None
    ) -> list[MarginEntryView]:
        """Return every change to an account's margin, newest first.

        This includes trades, funding payments and liquidations.
        """
        return await self.account_margin_history(
            self._client.address, market=market, limit=limit, before=before
        )

    async def positions(self) -> list[PositionView]:
        """Return the account's cross-margin positions, followed by its isolated positions.

        Short positions have a negative size.
        """
        margins = await self.account_margins(self._client.address)
        return [position for margin in margins for position in margin.positions]

    async def position(self, market: str) -> PositionView | None:
        """Return the account's position in a market, or None if it has none.

        A cross-margin position takes precedence over an isolated one.
        """
        symbol = self._symbol(market)
        return next((item for item in await self.positions() if item.market == symbol), None)

    async def holder_of(self, market: str) -> Trader:
        """Return the trader whose account holds the `position` in a market.

        That is either this trader or the trader of an isolated subaccount.

        Errors: `NoPosition`.
        """
        return (await self._held(market))[0]

    async def isolated(self, market: str) -> Trader | None:
        """Return a trader for the account's isolated subaccount in a market, if there is one."""
        symbol = self._symbol(market)
        margins = await self.account_margins(self._client.address)
        return next((self._of(margin) for margin in margins if margin.isolated == symbol), None)

    async def holder_of_order(self, market: str, identity: bytes | str) -> Trader | None:
        """Return a trader for the subaccount where an executed `isolate` placed its order, if
        any.
        """
        client = self._client
        holders = [await self.isolated(market)]
        if holders == [None]:  # it has not traded, and its subaccount is free again
            holders = [client.subaccount(it.subaccount) for it in (await client.accounts())[1:]]
        for holder in filter(None, holders):
            if await holder.placed_by(identity):
                return holder
        return None

    async def set_leverage(self, market: str, leverage: int) -> Submission:
        """Set the account's leverage in a market.

        Its position and orders then require margin of at least their value divided by `leverage`.

        Errors: `LeverageTooHigh`.
        """
        number, terms = self._client._known.find_perpetual(market)
        return await self._client.batch([SetLeverage(number, _allowed(terms, leverage))])

    async def has_atomic_orders(self) -> bool:
        """Return true: one action can combine an order with its leverage, margin or exits."""
        return True

    async def place(
        self, order: OrderAction, leverage: int, margin: Amount | None = None
    ) -> Submission:
        """Atomically add `margin` from the free dollar balance, set `leverage` and place `order`.

        For a parent order, this waits for execution and rolls back the margin and leverage if the
        order is rejected. It can then raise the same errors as `confirm`, with a note about
        anything that was not rolled back.

        Errors: `LeverageTooHigh`.
        """
        if (market := market_of(order)) is None:
            raise InvalidOrder("this action is not an order; make one with order, bracket or when")
        grid = self._client.grid(self._client._known[market].symbol)
        units = 0 if margin is None else amounts.units(margin, grid.quote)
        action = Leveraged(order, units, _allowed(self.terms(grid.symbol), leverage))
        # The exchange accepts a parent order without margin, and refuses only its first child.
        if not isinstance(order, ParentAction):
            return await self._client.batch([action])
        return await place_or_undo(self._client, grid, action)

    async def close_position(
        self, market: str, size: Amount | None = None, price: Amount | None = None
    ) -> Submission:
        """Close the `position` in a market, fully or in part.

        `size` is an amount or a percentage such as "50%". The order trades immediately, at `price`
        or better and within 5% of the mark price. Any part that the book cannot fill stays open.
        Positions in the owner's other accounts are not affected; see `all_accounts`.

        Errors: `NoPosition`.
        """
        holder, position = await self._held(market)
        grid = self._client.grid(market)
        ticks = 0 if price is None else grid.price(price)
        return await holder.batch([_closing(grid, position, size, ticks)])

    async def check_closing(
        self, market: str, size: Amount | None = None, price: Amount | None = None
    ) -> PriceCheck | None:
        """Compare the order of `close_position` with the index, as `check_price` does.

        Errors: `NoPosition`.
        """
        _, position = await self._held(market)
        grid = self._client.grid(market)
        order = _closing(grid, position, size, 0)
        closed = grid.size_text(min(order.size, abs(position.size)))
        return await self._client.check_price(market, order.side.name, closed, price)

    async def protect(
        self,
        market: str,
        take_profit: Amount | None = None,
        stop_loss: Amount | None = None,
        size: Amount | None = None,
    ) -> Submission:
        """Set a take-profit or stop-loss (TP/SL) for the `position` in a market.

        Both are triggered by the mark price, and are cancelled when the position closes.

        If you omit `size`, the orders cover the whole position even as it changes, and replace
        earlier orders of that kind. Their client ids are "position-profit" and "position-stop". If
        you pass `size`, they are added to the existing orders, and whichever triggers first cancels
        the other.

        Errors: `NoPosition`, `TriggerReached`.
        """
        if take_profit is None and stop_loss is None:
            raise InvalidOrder("nothing protects the position; give a take-profit or a stop-loss")
        holder, position = await self._held(market)
        grid = self._client.grid(market)
        name = _WHOLE if size is None else token_hex(4)
        closing = _closing(grid, position, size, 0)
        exits = exits_by_mark(grid, closing, name, take_profit, stop_loss)
        for item in exits:
            _check_waits(grid, item, position)
        if size is not None:
            return await holder.batch(exits)
        waiting = await holder.waiting_orders()
        old = {item.client_id: item.order for item in waiting if item.market == grid.symbol}
        # They name no other: if the book takes only a part of one, the other protects the rest.
        return await holder.batch(
            [
                Conditional(it.order, it.when, it.price, 0, "", old.get(it.order.client_id, 0))
                for it in exits
            ]
        )

    async def isolate(
        self,
        order: Place,
        margin: Amount,
        leverage: int | None = None,
        *,
        take_profit: Amount | None = None,
        stop_loss: Amount | None = None,
    ) -> Submission:
        """Place `order` with isolated margin, in a subaccount that can lose at most `margin`.

        The margin comes from the main account's free dollars, and is returned once the subaccount
        has no position and no orders.

        `leverage` defaults to that of the isolated position in this market, or else to that of the
        main account. `take_profit` and `stop_loss` work as in `bracket`.

        Errors: `LeverageTooHigh`.
        """
        terms = self.terms(self._client.symbol_of(order))
        if isinstance(order, Reduce):
            raise InvalidOrder(
                "an isolated order cannot be reduce-only; close the position instead"
            )
        units = amounts.units(margin, self._client.grid(terms.market.symbol).quote)
        times = await self._isolating(terms, leverage)
        bracket = self._client.bracket(order, take_profit, stop_loss)
        if isinstance(bracket, Bracket):
            return await self._client.batch([IsolateBracket(order, units, times, bracket.exits)])
        return await self._client.batch([Isolate(order, units, times)])

    async def backstop(
        self, market: str, side: Side | str, size: Amount, price: Amount | None = None
    ) -> Submission:
        """Offer to take over up to `size` of liquidated positions that the book cannot absorb.

        You trade at the liquidation discount, and never at a worse price than `price`. Use `margin`
        to see the offer and `cancel` to withdraw it.
        """
        symbol = self._symbol(market)
        return await self._client.batch(
            [Backstop(self._client.order(symbol, side, size, price, Lifetime.GTC))]
        )

    async def preview(
        self, order: Place, leverage: int | None = None, isolated: Amount | None = None
    ) -> PreviewView:
        """Preview the margin and liquidation price that would result from filling `order`.

        Pass `leverage` to try a different leverage, or a dollar amount as `isolated` to preview
        `isolate`. Nothing is signed or submitted.

        Errors: `LeverageTooHigh`.
        """
        terms = self.terms(self._client.symbol_of(order))
        units = None
        if isolated is not None:
            units = amounts.units(isolated, self._client.grid(terms.market.symbol).quote)
            leverage = await self._isolating(terms, leverage)
        times = None if leverage is None else _allowed(terms, leverage)
        whose = subaccount_option(self._client._number)
        found = await self._preview(order, times, units)
        return in_words(self._client.grid(terms.market.symbol), order, found, units or 0, whose)

    async def _preview(self, order: Place, leverage: int | None, units: int | None) -> PreviewView:
        return await self._query(
            queries.PREVIEW,
            address=checksum_address(self._client.address),
            market=self._client.symbol_of(order),
            side=order.side.name.lower(),
            size=order.size,
            price=order.price or None,
            leverage=leverage,
            isolated=units,
            reduce_only="true" if isinstance(order, Reduce) else None,
        )

    async def _explain(self, action: Action, code: str) -> tuple[str, str] | None:
        client = self._client
        if code == FUNDS and isinstance(action, AddMargin):
            return await client._shortfall(action.token, action.units, into=self)
        if code == FUNDS and isinstance(action, Leveraged):
            return await client._shortfall((await self.margin()).token, action.units, into=self)
        if code == FUNDS and isinstance(action, Isolate):
            return await client._shortfall(client._known[action.order.market].quote, action.units)
        whose = subaccount_option(client._number)
        return await explain_margin(client, client._known, self._preview, action, code, whose)

    async def _removable(self, token: int) -> Removable | None:
        units = withdrawable(await self.margin(), token) if self.symbols() else 0
        return Removable(units, "the margin", "outcry margin remove") if units else None

    async def _trigger_price(self, grid: Grid) -> int | None:
        if not grid.is_perpetual:
            return None
        mark = (await self.market(grid.symbol)).mark
        if mark is None:
            raise PriceUncertain(f"{grid.symbol} has no mark yet; {PriceUncertain.advice}")
        return mark

    async def _bond_witnesses(self, account: bytes) -> set[str]:
        path, _ = queries.MARGINS.request({"address": checksum_address(account)})
        responses = await self._client._nodes.get_each(path, queries.MARGINS.response)
        return {
            endpoint
            for endpoint, response in responses.items()
            if any(own.equity > own.maintenance for own in response.margins[:1])
        }

    async def _isolating(self, terms: Terms, leverage: int | None) -> int:
        """The leverage of an isolated order."""
        if leverage is None:
            symbol = terms.market.symbol
            margins = await self.account_margins(self._client.address)
            own = next((item for item in margins if item.isolated == symbol), margins[0])
            leverage = own.leverage.get(symbol, terms.leverage_default)
        return _allowed(terms, leverage)

    async def _held(self, market: str) -> tuple[Trader, PositionView]:
        """The position that `position` finds, and who has it."""
        symbol = self._symbol(market)
        for margin in await self.account_margins(self._client.address):
            for position in margin.positions:
                if position.market == symbol:
                    return self._of(margin), position
        raise NoPosition(f"the account has no position in {symbol}; {NoPosition.advice}")

    def _of(self, margin: MarginView) -> Trader:
        """The trader for this account, or for one of its isolated subaccounts."""
        if margin.address.lower() == "0x" + self._client.address.hex():
            return self._client
        if self._client._is_insisting:
            raise IsolationRefused(
                f"the position is in subaccount {margin.subaccount}, and the vault speaks for the "
                "main account only; send this through a node"
            )
        holder = self._client._submitter.holder
        address = subaccount_address(self._client.network, holder, margin.subaccount)
        return self._client._beside(address, holder, margin.subaccount)


def _allowed(terms: Terms, leverage: int) -> int:
    """Return `leverage` after checking that the market allows it.

    Errors: `AmountOffGrid`, `LeverageTooHigh`.
    """
    if type(leverage) is not int or leverage < 1:
        raise AmountOffGrid(
            f"the leverage cannot be {leverage!r}; give a whole number of at least 1"
        )
    if leverage > terms.leverage_max:
        raise LeverageTooHigh(
            f"{terms.market.symbol} does not allow a leverage of {leverage}; choose "
            f"{terms.leverage_max} or less"
        )
    return leverage


def _closing(grid: Grid, position: PositionView, size: Amount | None, ticks: int) -> Reduce:
    """The order that closes a position, or `size` of it."""
    side = Side.SELL if position.size > 0 else Side.BUY
    lots = _lots(grid, abs(position.size), _without_side(grid, position, size))
    return Reduce(grid.market, side, ticks, lots, Lifetime.IOC, SelfTrade.CANCEL_RESTING, "")


def _without_side(grid: Grid, position: PositionView, size: Amount | None) -> Amount | None:
    """The number in a size such as "long 0.5". Errors: `AmountOffGrid` for the other side."""
    side, _, rest = str(size).strip().partition(" ")
    if not rest or side.lower() not in ("long", "short"):
        return size
    held = grid.position_text(position.size)
    if not held.startswith(side.lower()):
        raise AmountOffGrid(f"the position is {held}, not {side}; give the size without a side")
    return rest


def _lots(grid: Grid, held: int, size: Amount | None) -> int:
    """`size` in lots. A percentage of those `held` is rounded down. Errors: `AmountOffGrid`."""
    if size is None or not str(size).strip().endswith("%"):
        return SIZE_LOTS_MAX if size is None else grid.reduction(size)
    part = amounts.number(str(size).strip().removesuffix("%"), "percentage") / Decimal(100)
    if part > 1:
        raise AmountOffGrid(f"{size} is more than the position; give 100% or less")
    if held * part < 1:
        raise AmountOffGrid(
            f"{size} of {grid.size_text(held)} {grid.base.symbol} is less than the step of "
            f"{grid.size_text(1)}; give a larger part"
        )
    return SIZE_LOTS_MAX if part == 1 else int(held * part)


def _check_waits(grid: Grid, waiting: Conditional, position: PositionView) -> None:
    """Raise `TriggerReached` if an exit would trigger immediately. Called before any is sent."""
    rises = waiting.when is Trigger.RISES
    if waiting.price > position.mark if rises else waiting.price < position.mark:
        return
    is_long = position.size > 0
    raise TriggerReached(
        f"the {'take-profit' if rises == is_long else 'stop-loss'} of a "
        f"{'long' if is_long else 'short'} position cannot be at {grid.price_text(waiting.price)}; "
        f"choose a price {'above' if rises else 'below'} the mark, {grid.price_text(position.mark)}"
    )
