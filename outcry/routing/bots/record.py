"""A bot's memory: the sums of its own trades, and what it has under way."""

from collections.abc import Sequence
from decimal import Decimal

import msgspec

from outcry.client.amounts import Grid
from outcry.client.views import OrderView
from outcry.primitives.amounts import to_tokens


class BotRecord(msgspec.Struct, kw_only=True):
    """Amounts are in whole tokens, after fees and gas."""

    purpose: str  # strategy and market
    prefix: str  # of its client ids and swap ids
    height: int  # its orders from lower blocks have ended, and are counted
    sequence: int = 0
    on_outcry: Decimal = Decimal(0)
    on_chain: Decimal = Decimal(0)
    cash: Decimal = Decimal(0)
    loss_at_stop: Decimal = Decimal(0)
    counted: dict[int, tuple[Decimal, Decimal]] = {}  # base and quote, of the later orders
    pending: list[str] = []  # client ids that were sent, and not seen yet
    pending_until_ms: int = 0
    averages: tuple[float, float] | None = None
    swap: str = ""  # not counted yet
    wei_price: Decimal = Decimal(0)  # for that swap's gas

    @property
    def position(self) -> Decimal:
        """The base tokens that it has bought, less those that it has sold."""
        return self.on_outcry + self.on_chain

    def next_id(self) -> str:
        """A new id for an order or a swap."""
        self.sequence += 1
        return f"{self.prefix}{self.sequence}"

    def count(self, orders: Sequence[OrderView], grid: Grid) -> list[OrderView]:
        """Add what is new in the account's orders back to `height`; return the bot's open ones."""
        recent = [one for one in orders if one.height >= self.height]
        own = [one for one in recent if one.client_id.startswith(self.prefix)]
        resting = [one for one in own if one.status == "open"]
        self.height = min((one.height for one in resting or recent[:1]), default=self.height)
        for order in own:
            before = self.counted.pop(order.order, (Decimal(0), Decimal(0)))
            now = max(before, _traded(order, grid), key=lambda one: abs(one[0]))  # nodes may lag
            self.on_outcry += now[0] - before[0]
            self.cash += now[1] - before[1]
            if order.height >= self.height:
                self.counted[order.order] = now
            if order.client_id in self.pending:
                self.pending = []
        return resting


def _traded(order: OrderView, grid: Grid) -> tuple[Decimal, Decimal]:
    base, unit = order.filled * grid.size_step, to_tokens(1, grid.quote.decimals)
    if order.side == "buy":
        return base - to_tokens(order.fee, grid.base.decimals), -order.quote_volume * unit
    return -base, (order.quote_volume - order.fee) * unit
