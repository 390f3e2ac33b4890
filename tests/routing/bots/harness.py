"""Bots from the example files on a node in this process."""

from contextlib import asynccontextmanager
from pathlib import Path

from msgspec.structs import replace

from outcry.client import Trader
from outcry.routing.bots.arbitrage import ArbitrageStrategy
from outcry.routing.bots.running import open_account
from outcry.routing.bots.settings import load_bot
from outcry.routing.bots.strategies import MakerStrategy, TrendStrategy
from tests.released.examples import editions

EXAMPLES = Path(__file__).parents[3] / "docs/examples"
MARKET = "XOM-USD"
STRATEGIES = {"maker": MakerStrategy, "trend": TrendStrategy, "arbitrage": ArbitrageStrategy}
EDITIONS = editions(*(f"{name}.toml" for name in STRATEGIES))


class Bots:
    def __init__(self, node, folder, examples):
        self.node, self.folder, self.examples, self.events = node, folder, examples, []

    @asynccontextmanager
    async def trader(self):
        wallet = self.node.wallet(USD=10_000, XOM=10_000)
        async with Trader.connect(self.node.url, wallet, sealed=False) as trader:
            await trader.confirm(await trader.authorize())
            yield trader

    @asynccontextmanager
    async def open(self, name, trader, *routing, dry_run=False, reset=False, **changes):
        """A strategy. Leaving it without `run_bot` cleans up as little as a kill does."""
        settings = replace(load_bot(self.examples / f"{name}.toml"), **changes)
        async with open_account(
            trader, settings, name, self.folder, self._report, dry_run=dry_run, reset=reset
        ) as account:
            yield STRATEGIES[name](account, settings, *routing)

    def told(self, event, field):
        return [fields.get(field) for name, fields in self.events if name == event]

    def _report(self, event, **fields):
        self.events.append((event, fields))


async def quote(trader, bid, ask, size=300):
    await trader.confirm(await trader.cancel_all())
    orders = [trader.order(MARKET, "buy", size, bid), trader.order(MARKET, "sell", size, ask)]
    await trader.confirm(await trader.batch(orders))


async def prices(trader):
    return sorted(trader.grid(MARKET).price_text(one.price) for one in await trader.orders())
