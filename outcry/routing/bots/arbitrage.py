"""Arbitrage between a market of Outcry and the pools on the chain.

The first leg is an order on Outcry, which costs nothing if it misses. The second one is a hedge of
the stored position, so after a partial fill, a failure or a restart it trades just what is missing.
"""

from contextlib import suppress
from decimal import Decimal
from fractions import Fraction

from outcry.client.evm.chain import COIN
from outcry.client.faults import ClientFault
from outcry.exchange.types.actions import Lifetime
from outcry.routing import faults
from outcry.routing.bots.account import BotAccount
from outcry.routing.bots.decisions import BotView, Outside, best_arbitrage, hedge_on_outcry
from outcry.routing.bots.faults import HedgeFailed, InvalidBotFile
from outcry.routing.bots.settings import ArbitrageSettings
from outcry.routing.bots.strategies import BotStrategy
from outcry.routing.chain import to_hex
from outcry.routing.execution.on_chain import APPROVALS_GAS
from outcry.routing.execution.swap import Swap
from outcry.routing.intent import Intent
from outcry.routing.quoting import SwapQuote
from outcry.routing.session import Routing
from outcry.routing.venues.base import OUTCRY

HEDGE_S = 90  # for a swap; then the hedge is chosen anew


class ArbitrageStrategy(BotStrategy):
    """Trades a price gap on Outcry, and hedges it in outside pools.

    Errors: `InvalidBotFile` if there are no outside venues.
    """

    def __init__(self, account: BotAccount, settings: ArbitrageSettings, routing: Routing) -> None:
        super().__init__(account)
        self._settings, self._routing = settings, routing
        self._venues = tuple(name for name in routing.reader.venues if name != OUTCRY)
        if not self._venues:
            raise InvalidBotFile("an arbitrage needs outside venues; add some to routing.toml")
        grid, contracts = account.grid, account.trader.known_tokens.contracts
        market = account.trader._known[grid.market]
        self._base = routing.tokens.at(contracts[market.base].address)
        self._quote = routing.tokens.at(contracts[market.quote].address)
        self._lot, self._tick = grid.size_step, grid.price_step * grid.size_step
        self._failure: HedgeFailed | None = None
        self._outside_price: Fraction | None = None

    async def view(self) -> BotView:
        """Read the market. If the chain is away, its last price limits a hedge on Outcry."""
        try:
            if price := await self._routing.price(self._base, self._quote):
                per_lot = Fraction(price) * self._units(self._lot)
                self._outside_price = per_lot / Fraction(self._tick.scaleb(self._quote.decimals))
        except ClientFault:
            if self._outside_price is None:
                raise
        return await self.account.view(self._outside_price)

    async def trade(self, view: BotView) -> None:
        """Begin an arbitrage if the last one is hedged and its own hedge works in a simulation."""
        if not self._is_exposed and not self.account.resting:
            found = best_arbitrage(view, await self._outside(), self._settings.profit_percent)
            if found is None:
                return
            gain, order = found
            await self._checked_quote(-Decimal(view.proceeds(order)[0]) * self._lot)
            expected = self.account.money_text(Decimal(gain) * self._tick)
            self.account.report("opportunity", profit=expected)
            await self.account.replace([order], Lifetime.IOC)
        await self._hedge()

    async def finish(self) -> None:
        """Cancel, and hedge."""
        await super().finish()
        await self._hedge()

    @property
    def _is_exposed(self) -> bool:
        return bool(self.account.record.swap) or abs(self.account.record.position) >= self._lot

    async def _hedge(self) -> None:
        """Close the position at the better place, once all that is under way has an outcome."""
        account, record = self.account, self.account.record
        if account.is_dry:
            return
        if record.swap:
            with suppress(faults.UnknownSwap):  # it has never begun
                self._count(await self._routing.stop(record.swap))
            record.swap = ""
        view = await self.view()
        if not self._is_exposed or record.pending or account.resting:
            return
        lots, slippage = float(-record.position / self._lot), self._settings.slippage_percent
        try:
            quote = await self._checked_quote(-record.position)
            order = hedge_on_outcry(view, lots, (await self._outside())(lots), slippage)
        except ClientFault:
            if not (order := hedge_on_outcry(view, lots, None, slippage)):
                raise
        if order:
            await account.replace([order], Lifetime.IOC)
            await account.count()
        else:
            record.swap = record.next_id()
            account.save()
            self._count(await self._routing.swap(quote, swap_id=record.swap))

    def _count(self, swap: Swap) -> None:
        """Add a swap that has ended to the record. Errors: `AlreadyRunning`, `HedgeFailed`."""
        if swap.state == "open":
            raise faults.AlreadyRunning(f"another program works on swap {swap.id}")
        account, record = self.account, self.account.record
        changes = {swap.terms.sell.address: -swap.sold, swap.terms.buy.address: swap.bought}
        base, quote = (one.decimal(changes[one.address]) for one in (self._base, self._quote))
        gas = swap.gas_wei * record.wei_price
        record.on_chain += Decimal(base)
        record.cash += Decimal(quote) - gas
        record.swap = ""
        account.save()
        fields = {"swap": swap.id, "gas": account.money_text(gas)}
        if swap.fills:
            account.report_result("traded", place="chain", base=base, quote=quote, **fields)
        else:
            account.report_result("missed", reason=swap.reason or swap.state, **fields)
        if swap.state == "failed":  # each further arbitrage would pay Outcry's fee twice
            self._failure = HedgeFailed(f"swap {swap.id} has failed: {swap.reason}")
            raise self._failure

    async def _outside(self) -> Outside:
        """The pools' prices at the newest block. Errors: `NoLiquidity` if gas has no price."""
        routing, unit = self._routing, Decimal(self._quote.decimal(1))
        price = await routing.price(routing.tokens.at(COIN), self._quote)
        if price is None:
            raise faults.NoLiquidity(
                f"no pool gives gas a price in {self._quote.symbol}; add a venue that trades both"
            )
        self.account.record.wei_price = Decimal(price) * unit
        buying = await routing.reader.snapshot(self._intent(self._lot).terms(routing.tokens))
        selling = await routing.reader.snapshot(self._intent(-self._lot).terms(routing.tokens))

        def money(lots: float) -> float | None:
            snapshot = buying if lots > 0 else selling
            route = snapshot.search(self._units(Decimal(lots) * self._lot))
            if route is None:
                return None
            gas = (route.gas + APPROVALS_GAS) * snapshot.gas_wei * price
            return ((-route.sold if lots > 0 else route.bought) - gas) * float(unit / self._tick)

        return money

    async def _checked_quote(self, amount: Decimal) -> SwapQuote:
        if self._failure:
            raise self._failure
        quote = await self._routing.quote(self._intent(amount))
        if quote.needs_approvals:
            raise faults.LimitExceeded("a hedge cannot wait for a Safe; lower the bot's size")
        await self._routing.dry_run(quote)
        return quote

    def _intent(self, amount: Decimal) -> Intent:
        """Buy so many base tokens on the chain, or sell them if the amount is negative."""
        sell, buy = (self._quote, self._base) if amount > 0 else (self._base, self._quote)
        return Intent(
            self._base.decimal(self._units(amount)),
            to_hex(sell.address),
            to_hex(buy.address),
            exact_output=amount > 0,
            slippage_percent=f"{self._settings.slippage_percent:.4f}",
            within_s=HEDGE_S,
            urgency="high",
            venues=self._venues,
        )

    def _units(self, amount: Decimal) -> int:
        return max(1, round(abs(amount).scaleb(self._base.decimals)))
