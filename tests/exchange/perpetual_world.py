"""An exchange with perpetual markets, whose four validators report what a test says."""

from contextlib import contextmanager
from dataclasses import replace

from outcry.exchange import BlockInput, Reported
from outcry.exchange.money.system_accounts import insurance_address
from outcry.exchange.types.actions import (
    SIZE_LOTS_MAX,
    Conditional,
    Lifetime,
    Pay,
    Reduce,
    SelfTrade,
)
from outcry.exchange.types.genesis import Market, Token
from outcry.features.perpetuals.types.actions import AddMargin, SetLeverage
from outcry.primitives.prices import Price
from tests.exchange.world import FEES, NETWORK, Trader, World, buy, codes, observed, sell

XOM, USD_TOKEN, ETH_TOKEN, BTC_TOKEN = range(4)
SPOT, BTC, ETH, XOM_PERP = range(4)
USD = 10**6
BTC_LOT = 10**5  # units of the token
TOKENS = [Token("XOM", 8), Token("USD", 6), Token("ETH", 8), Token("BTC", 8)]
MARKETS = [Market("XOM-USD", XOM, USD_TOKEN, 10**6, 1, 1_000, 2_000)]
FIRST = {BTC: 600_000, ETH: 300_000, XOM_PERP: 100_000}
NEVER_MS = 10**15  # as `funding_ms`: nobody pays any
INSURANCE = insurance_address(NETWORK)
LARGE_FUND = 10**10 * USD  # with it, no open interest of a test needs the gap margin
WALLET = 1_000_000 * USD  # what each trader has beside the margin


def reduce(side, price=0, size=SIZE_LOTS_MAX, market=BTC, client_id=""):
    """A reduce-only order; without a price it is for now."""
    lifetime = Lifetime.GTC if price else Lifetime.IOC
    return Reduce(market, side, price, size, lifetime, SelfTrade.CANCEL_RESTING, client_id)


def stop(side, when, price, size=SIZE_LOTS_MAX, market=BTC, trail=0):
    """A stop-loss or take-profit."""
    return Conditional(reduce(side, 0, size, market), when, price, trail, "")


def of(results, kind):
    """The events of one kind in some blocks."""
    results = results if isinstance(results, list) else [results]
    return [event for result in results for event in result.events if type(event) is kind]


def _prices(said):
    return [Price(market, ticks, 0, 3) for market, ticks in said.items()]


class PerpetualWorld(World):
    """`prices` are what validators report with each `tick`, by market; the markets are open."""

    def __init__(self, insurance=0, *, opened=True, **changes):
        usual = {"tokens": TOKENS, "markets": MARKETS, "funding_ms": NEVER_MS}
        super().__init__(funded=False, **usual | changes)
        self.prices = dict(FIRST)
        self._people = 0
        self.run()
        if insurance:
            self.deposit(INSURANCE, USD_TOKEN, insurance)
        while opened and self.market().state != "good":
            self.tick()

    @property
    def perpetuals(self):
        return self.exchange.perpetuals

    def market(self, number=BTC):
        return self.perpetuals.market(number)

    def margin(self, trader, subaccount=0):
        return self.perpetuals.margin(trader.at(subaccount))

    def size(self, trader, market=BTC, subaccount=0):
        held = self.margin(trader, subaccount).positions
        return next((item.size for item in held if item.market == market), 0)

    @property
    def insured(self):
        return self.perpetuals.clearing.insured

    def deposit(self, address, token, units, *transactions):
        entry = self.chain.add(address, token, units)
        return self.run(*transactions, report=[entry])

    def trader(self, units=0, leverage=100):
        """Somebody new, with so many units of margin and this leverage in BTC and ETH."""
        self._people += 1
        trader = Trader(self._people)
        self.deposit(trader.address, USD_TOKEN, WALLET + units, trader.authorize())
        wanted = [SetLeverage(market, leverage) for market in (BTC, ETH) if leverage]
        if actions := [*wanted, *([AddMargin(USD_TOKEN, units)] if units else [])]:
            self.must(trader, *actions)
        return trader

    def envelope(self, trader, *actions, subaccount=0):
        last = self.exchange.height + 100
        return trader.envelope(*actions, last_valid=last, subaccount=subaccount)

    def act(self, trader, *actions, subaccount=0):
        """One block with one envelope, at the same time as the last: no price changes."""
        envelope = self.envelope(trader, *actions, subaccount=subaccount)
        return self.run(envelope, time_ms=self.exchange.time_ms)

    def must(self, trader, *actions, subaccount=0):
        result = self.act(trader, *actions, subaccount=subaccount)
        assert codes(result) == []
        return result

    def trade(self, buyer, seller, lots, price, market=BTC, *, taker=None):
        """The other one's order rests, and the taker's meets it; that is the buyer unless told."""
        orders = [
            (seller, sell(price, lots, market=market)),
            (buyer, buy(price, lots, market=market)),
        ]
        for trader, order in orders[::-1] if taker is seller else orders:
            result = self.must(trader, order)
        return result

    @contextmanager
    def large_fund(self):
        """The insurance fund has `LARGE_FUND` more, and then loses that, as if to old debts.

        So positions open at the highest leverage, and later meet a fund that cannot cover them.
        """
        now = self.exchange.time_ms
        self.run(report=[self.chain.add(INSURANCE, USD_TOKEN, LARGE_FUND)], time_ms=now)
        yield
        loss = self.chain.act(INSURANCE, Pay(USD_TOKEN, LARGE_FUND, FEES))
        assert codes(self.run(report=[loss], time_ms=self.exchange.time_ms)) == []

    def insured_trade(self, *terms):
        """A `trade` from the time of a `large_fund`."""
        with self.large_fund():
            return self.trade(*terms)

    def tick(self, *transactions, said=None, ms=1_000, report=()):
        """A block so much later, in which each validator has `said` its ticks by market, a list
        of `Price`s, or None for nothing; unless told all say `prices`."""
        time_ms = self.exchange.time_ms + ms
        said = [self.prices] * 4 if said is None else said
        reports = [
            Reported(place, time_ms, its if isinstance(its, list) else _prices(its))
            for place, its in enumerate(said)
            if its is not None
        ]
        block = BlockInput(self.exchange.height + 1, time_ms, transactions)
        seen = tuple((place, observed(list(report))) for place in range(3))
        return self.carry_out(replace(block, prices=tuple(reports), observations=seen))

    def set_price(self, ticks, market=BTC):
        """Go on until the mark is there, through a halt if it is far; all blocks on the way."""
        self.prices[market] = ticks
        results = [self.tick()]
        while self.market(market).state == "halted":
            results.append(self.tick())
        assert self.market(market).mark == ticks
        return results

    def fall_silent(self):
        """Go on until nobody's report counts."""
        while self.market().state == "good":
            self.tick(said=[])
