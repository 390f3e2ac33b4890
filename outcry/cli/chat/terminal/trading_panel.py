"""Trading from a room: a preview of each order, and its result."""

from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final

from outcry.cli.chat.terminal.orders import describe, traded
from outcry.client.amounts import plain, text
from outcry.client.faults import ClientFault
from outcry.client.markets.words import side_of
from outcry.client.orders.unfilled import CODES, left_unfilled
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import OrderView, StatisticsView, Trader, Viewer
    from outcry.exchange.types.actions import Lifetime


ALERTS_ITEMS_MAX: Final = 20  # prices to watch; then the first is forgotten


class TradingPanel:
    """A chat room's trading panel: one market, and the orders of one trader there."""

    def __init__(self, viewer: "Viewer", market: str) -> None:
        self.market = market
        self._viewer = viewer
        self._grid = viewer.grid(market)
        self._now: StatisticsView | None = None
        self._mark: int | None = None
        self._alerts: list[tuple[int, bool]] = []  # (ticks, whether the market has to rise)

    @property
    def is_perpetual(self) -> bool:
        """Whether the market's price is its mark, which moves without trades too."""
        return self._grid.is_perpetual

    def follow(self, statistics: "StatisticsView") -> list[str]:
        """Take new statistics; the watched prices that the market has reached."""
        self._now = statistics
        return self._reached()

    def follow_mark(self, mark: int | None) -> list[str]:
        """Take a new mark; the watched prices that it has reached."""
        self._mark = mark
        return self._reached()

    def _latest(self) -> int | None:
        return self._mark if self.is_perpetual or self._now is None else self._now.last

    def _reached(self) -> list[str]:
        last = self._latest()
        reached = [
            (ticks, rises)
            for ticks, rises in self._alerts
            if last is not None and (last >= ticks if rises else last <= ticks)
        ]
        self._alerts = [item for item in self._alerts if item not in reached]
        return [self._price(ticks) for ticks, _ in reached]

    def alert(self, price: str) -> str:
        """Watch a price; a sentence about it. Errors: `AmountOffGrid`."""
        ticks = self._grid.price(price)
        last = self._latest()
        rises = last is None or ticks > last
        self._alerts = [*self._alerts, (ticks, rises)][-ALERTS_ITEMS_MAX:]
        return f"you will be notified when {self.market} {'rises' if rises else 'falls'} to {price}"

    def price_line(self) -> str:
        """The market in a line."""
        now, last = self._now, self._latest()
        if now is None:
            return self.market
        if last is None:
            return f"{self.market}: no {'mark' if self.is_perpetual else 'trade'} yet"
        change = f" {last / now.open - 1:+.2%}" if now.open else ""
        bid = "-" if now.bid is None else self._price(now.bid[0])
        ask = "-" if now.ask is None else self._price(now.ask[0])
        name = f"{self.market} mark" if self.is_perpetual else self.market
        return f"{name} {self._price(last)}{change}  bid {bid}  ask {ask}"

    def preview(self, side: str, size: str, price: str | None) -> str:
        """The order in words, before it is signed. Errors: `AmountOffGrid`."""
        size, price = self._plain(size, price)
        if price is None:
            return f"{side} {size} {traded(self._grid)} at the market ({self.price_line()})"
        total = f"{plain(Decimal(size) * Decimal(price))} {self._grid.quote.symbol}"
        worth = f"worth {total}" if self._grid.is_perpetual else f"{total} before fees"
        return f"{side} {size} {traded(self._grid)} at {price}: {worth}"

    async def worst_price(self, trader: "Trader", side: str) -> str:
        """The limit of a market order, for the user to confirm. Errors: E209 without any price."""
        return self._grid.price_text(await trader._limits.shown_price(self._grid, side_of(side)))

    async def place(
        self, trader: "Trader", side: str, size: str, price: str, lifetime: "Lifetime"
    ) -> tuple[bytes, str]:
        """Place an order; its envelope, and its result.

        Errors: those of `Trader.buy`; `RefusedByNode` if it was refused.
        """
        act = trader.buy if side == "buy" else trader.sell
        sent = await act(self.market, size, price, lifetime=lifetime)
        done = await trader.wait_executed(sent.id)
        trader.check_actions(done, sent.actions)
        try:
            placed = await trader.placed_by(sent.id)
        except ClientFault as fault:  # it is executed all the same
            return sent.id, f"executed; no node shows the result now ({fault.code})"
        stopped = ["; ".join(left_unfilled(self._grid, it)) for it in placed if it.status in CODES]
        return sent.id, ", ".join([*map(self.describe, placed), *stopped]) or "done"

    async def shortage(self, trader: "Trader", side: str, size: str, price: str | None) -> str:
        """A remark if the account has too little for an order, if that is known before; or nothing.
        In a perpetual market it names the margin and the liquidation price.

        Errors: those of `Viewer.account` and `Trader.preview`.
        """
        if self._grid.is_perpetual:
            return await self._margin(trader, side, size, price)
        is_buying = side == "buy"
        if is_buying and price is None:
            return ""
        size, price = self._plain(size, price)
        needed = Decimal(size) * (Decimal(price) if is_buying and price else 1)
        token = self._grid.quote if is_buying else self._grid.base
        number, _ = trader.known_tokens.find(token.symbol)
        has = text((await trader.account(trader.address)).free(number), token)
        return "" if Decimal(has) >= needed else f"; you have only {has} {token.symbol} free"

    def _plain(self, size: str, price: str | None) -> tuple[str, str | None]:
        """Size and price as they are understood. Errors: `AmountOffGrid`."""
        grid = self._grid
        return grid.size_text(grid.size(size)), price and grid.price_text(grid.price(price))

    async def _margin(self, trader: "Trader", side: str, size: str, price: str | None) -> str:
        preview = await trader.perpetuals.preview(trader.order(self.market, side, size, price))
        grid, after = self._grid, preview.after
        description = f"; takes {grid.money_text(preview.needed)} of margin"
        for held in after.positions:
            if held.market == grid.symbol and held.liquidation_price is not None:
                description += f", liquidation at {self._price(held.liquidation_price)}"
        if preview.refusal is not None:
            description += harmless(
                f"; it would be refused, {preview.refusal.code}: {preview.refusal.message}"
            )
        return description

    def describe(self, order: "OrderView") -> str:
        """An order in a line."""
        return describe(self._viewer, order, self.market)

    def traded(self, event: dict[str, Any]) -> str:
        """A trade of the account, from its stream."""
        verb = "bought" if event["side"] == "buy" else "sold"
        size, price = self._grid.size_text(event["size"]), self._price(event["price"])
        return f"you {verb} {size} {traded(self._grid)} at {price}"

    def closed(self, event: dict[str, Any]) -> str:
        """A change of the account's position that the exchange has forced, from its stream."""
        causes = {"counterparty": "another's deleveraging", "end": "the end of the market"}
        cause = causes.get(event["cause"], event["cause"])
        size, price = self._grid.size_text(abs(event["lots"])), self._price(event["price"])
        return f"{cause} closed {size} {traded(self._grid)} of your position at {price}"

    def _price(self, ticks: int) -> str:
        return self._grid.price_text(ticks)
