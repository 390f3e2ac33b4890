"""An exchange of three tokens with pools: Alice provides, Bob takes, Carol does the rest."""

from outcry.exchange.types.actions import PRICE_TICKS_MAX, Lifetime
from outcry.exchange.types.events import Filled
from outcry.exchange.types.genesis import Market, MarketRules, Token
from outcry.features.amm.rules import Amm
from outcry.features.amm.types.actions import AddLiquidity
from outcry.features.amm.types.events import LiquidityAdded, PoolTransfer
from outcry.primitives.liquidity.arithmetic import root_of, tick_at
from tests.exchange.world import Trader, World, codes, place

A, USD, B = range(3)
LOT, PRICE = 10_000, 10_000  # so a unit costs a unit, at pool tick 0
FUNDS, DEPOSIT = 2**60, 10**9
HALTING = MarketRules(band_ppm=50_000, halt_ms=1_000)


class LiquidityWorld(World):
    def __init__(self, rules=None, lot=LOT, tick=1, taker_ppm=2_000, **changes):
        pairs = ("A-USD", A, USD), ("B-USD", B, USD), ("A-B", A, B)
        terms = lot, tick, taker_ppm // 2, taker_ppm, rules or MarketRules()
        super().__init__(
            funded=False,
            tokens=[Token(name, 6, 1) for name in ("A", "USD", "B")],
            markets=[Market(*pair, *terms) for pair in pairs],
            **changes,
        )
        self.carol = Trader(3)
        traders = self.alice, self.bob, self.carol
        for trader in traders:
            for token in (A, USD, B):
                self.chain.add(trader.address, token, FUNDS)
        self.run(*(trader.authorize() for trader in traders), report=self.chain.entries)
        self.amm = self.exchange.context.the(Amm)

    @property
    def pool(self):
        return self.amm.pool(0)

    def send(self, trader, *actions, **options):
        return self.run(trader.envelope(*actions, last_valid=self.exchange.height + 9, **options))

    def do(self, trader, *actions, **options):
        result = self.send(trader, *actions, **options)
        assert codes(result) == []
        return result

    def refusals(self, trader, *actions, **options):
        """The codes of an envelope that has to change nothing."""
        before = self.free(trader), self.amm.record()
        result = self.send(trader, *actions, **options)
        assert (self.free(trader), self.amm.record()) == before
        return set(codes(result))

    def provide(self, *terms, **changes):
        (added,) = events(self.do(self.alice, add(*terms, **changes)), LiquidityAdded)
        return self.amm.positions.by_number[added.position]

    def wait(self, ms):
        return self.run(time_ms=self.exchange.time_ms + ms)

    def free(self, trader):
        return [self.balance(trader, token)[0] for token in (A, USD, B)]

    def gains(self, trader):
        return [units - FUNDS for units in self.free(trader)]

    def bound_at(self, price):
        book, spacing = self.pool.book, self.pool.curve.spacing
        return tick_at(root_of(price * book.tick_units, book.lot_units)) // spacing * spacing


def add(lower=-1_200, upper=1_200, base=DEPOSIT, quote=DEPOSIT, market=0, price=0, **flags):
    return AddLiquidity(
        market, lower, upper, base, quote, price or 1, price or PRICE_TICKS_MAX, **flags
    )


def take(side, lots, price=0, **changes):
    return place(side, price, lots, **{"lifetime": Lifetime.IOC} | changes)


def events(result, kind):
    return [event for event in result.events if type(event) is kind]


def fills(result):
    """(price, lots, whether the pool made it) of each trade."""
    return [(one.price, one.size, not one.maker) for one in events(result, Filled)]


def paid(result, reason):
    return sum(one.units for one in events(result, PoolTransfer) if one.reason == reason)
