"""The interface of a strategy, and the two that trade only on Outcry."""

from abc import ABC, abstractmethod
from dataclasses import dataclass

from outcry.exchange.types.actions import Lifetime
from outcry.routing.bots import decisions
from outcry.routing.bots.account import BotAccount
from outcry.routing.bots.decisions import BotView
from outcry.routing.bots.settings import MakerSettings, TrendSettings


@dataclass
class BotStrategy(ABC):
    """Carries out the decisions of one strategy."""

    account: BotAccount

    async def view(self) -> BotView:
        """Count, and read the market. Errors: those of `BotAccount.view`."""
        return await self.account.view()

    @abstractmethod
    async def trade(self, view: BotView) -> None:
        """Do one round. No order is pending, and the loss is within its limit."""

    async def finish(self) -> None:
        """Leave nothing open, because the bot ends."""
        await self.account.cancel()


@dataclass
class MakerStrategy(BotStrategy):
    """Market making with inventory skew."""

    settings: MakerSettings

    async def trade(self, view: BotView) -> None:
        """Replace the quotes if they have changed or expire soon."""
        old, new = self.account.resting, decisions.maker_quotes(self.settings, view)
        if set(old) != set(new) or self.account.expires_soon:
            await self.account.replace(decisions.replacements(view, old, new), Lifetime.POST_ONLY)


@dataclass
class TrendStrategy(BotStrategy):
    """Trend following."""

    settings: TrendSettings

    async def trade(self, view: BotView) -> None:
        """Update the averages, and follow them unless an order still waits for an auction."""
        record = self.account.record
        record.averages = decisions.moving_averages(self.settings, record.averages, view.price)
        order = decisions.trend_order(self.settings, view, *record.averages)
        if order.lots and not self.account.resting:
            await self.account.replace([order], Lifetime.IOC)
