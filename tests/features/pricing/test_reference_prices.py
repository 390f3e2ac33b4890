"""Moving a reference price, or reaching a fee tier, costs fees in proportion."""

import pytest

from outcry.devnet.creation import TOKENS
from outcry.devnet.markets import FEES, STANDARD
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import Market
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.amm.rules import Amm
from outcry.features.amm.types.actions import RemoveLiquidity
from outcry.features.pricing.rules.reference_prices import HOURS, ReferencePrices
from outcry.primitives.liquidity.arithmetic import Q96, root_of, tick_at
from outcry.primitives.sections import Section, encode
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange import perpetual_world
from tests.exchange.world import World, buy, codes, restored, sell
from tests.features.amm.rules.world import add, fills, take

XOM, USD, COIN = 0, 1, 10**8
ONE_DOLLAR, THOUSAND = 10_000, 100_000  # as a price in ticks; XOM as a size in lots
FREE = 1  # the market in which, as with one's own position, no fee is paid in dollars
MOST_HOURS = HOURS // 2 + 1


class Markets(World):
    """A devnet's tokens and fees, with a second market without fees."""

    def __init__(self):
        markets = [STANDARD, Market("FREE", XOM, USD, 10**6, 1, 0, 0)]
        super().__init__(tokens=TOKENS, markets=markets, fees=FEES)
        owners = self.alice.address, self.bob.address
        self.run(report=[self.chain.add(one, it, 10**17) for one in owners for it in (XOM, USD)])

    def do(self, trader, *actions):
        result = self.run(trader.envelope(*actions, last_valid=999))
        assert codes(result) == []
        return result

    def trade(self, ticks, lots, market=0):
        self.do(self.alice, sell(ticks, lots, market=market))
        self.do(self.bob, buy(ticks, lots, market=market))

    def price_after(self, hours, *trades):
        for _ in range(hours):
            for trade in trades:
                self.trade(*trade)
            self.run(time_ms=self.exchange.time_ms + HOUR_MS)
        return restored(self.exchange).context.the(ReferencePrices).of(XOM) / DOLLAR

    def buy_from_own_position(self, ticks, lots):
        lower = tick_at(root_of(ticks, 10**6)) // 60 * 60 + 60
        position = add(lower, lower + 60, 2_000 * COIN, 0, price=ticks)
        return self.do(self.bob, position, take(Side.BUY, lots), RemoveLiquidity(1))

    @property
    def volume(self):
        bob = self.exchange.accounts.known(self.bob.address)
        return self.exchange.fees.standing(bob).volume / DOLLAR


def test_a_price_counts_once_it_has_held_for_most_hours():
    world = Markets()
    assert world.price_after(MOST_HOURS - 1, (15_000, THOUSAND)) == 1
    assert world.price_after(1, (15_000, THOUSAND)) == 1.5


@pytest.mark.long
@pytest.mark.parametrize("absurd", [(10**11, 1), (1, 1_000 * THOUSAND)], ids=["high", "low"])
def test_an_absurd_price_weighs_only_as_much_as_its_cheaper_side(absurd):
    assert Markets().price_after(MOST_HOURS, (11_000, THOUSAND), (*absurd, FREE)) == 1.1


def test_small_trades_in_a_quiet_market_end_no_period():
    assert Markets().price_after(MOST_HOURS, (10**11, 1, FREE)) == 1


@pytest.mark.parametrize(("ticks", "price"), [(10**6, 2), (100, 0.5)])
def test_the_price_at_most_doubles_or_halves_in_that_time(ticks, price):
    assert Markets().price_after(MOST_HOURS, (ticks, 100 * THOUSAND)) == price


def test_a_price_that_is_far_too_low_recovers_by_trades_that_pay_fees():
    assert Markets().price_after(MOST_HOURS, (10_000 * ONE_DOLLAR, 20)) == 2


def test_the_oracle_decides_while_it_has_an_index():
    symbols = [token.symbol for token in perpetual_world.TOKENS]
    ether, dollar = symbols.index("ETH"), perpetual_world.USD_TOKEN
    spot = Market("ETH-USD", ether, dollar, 10**5, 10, 0, 0)
    world = perpetual_world.PerpetualWorld(markets=[spot, *perpetual_world.MARKETS[1:]])
    context = world.exchange.context
    prices, pool = context.the(ReferencePrices), context.the(Amm).pool(0)
    terms = world.perpetuals.clearing.contracts[perpetual_world.ETH].terms
    index = world.prices[perpetual_world.ETH] * terms.tick * DOLLAR
    per_unit = prices.convert(10**12, ether, dollar) / 10**12
    assert prices.of(ether) == index
    assert (pool.reference_root / Q96) ** 2 == pytest.approx(per_unit)
    world.run(time_ms=world.exchange.time_ms + 2 * HOUR_MS)
    assert (prices.of(ether), prices.is_external(ether), pool.reference_root) == (index, False, Q96)
    world.prices[perpetual_world.ETH] *= 3
    world.tick()
    assert restored(world.exchange).context.the(ReferencePrices).of(ether) == 3 * index


def test_a_lot_from_ones_own_position_does_not_count_at_its_price():
    world = Markets()
    world.buy_from_own_position(10**10, 1)
    assert world.volume == pytest.approx(0.04, rel=0.02)


def test_volume_in_a_market_without_fees_does_not_count():
    world = Markets()
    world.trade(ONE_DOLLAR, THOUSAND, FREE)
    assert world.volume == 0


def test_trades_that_pay_the_usual_fees_count_in_full_up_to_the_top_tier():
    world = Markets()
    world.trade(ONE_DOLLAR, 1_000 * THOUSAND)
    world.trade(15_000, THOUSAND)
    traded = fills(world.buy_from_own_position(15_000, THOUSAND))
    from_position = sum(price * lots for price, lots, _ in traded) / DOLLAR
    assert from_position > 1_500
    assert world.volume == pytest.approx(1_001_500 + from_position, abs=0.1)


def test_a_token_without_a_history_keeps_the_price_of_its_stored_hours():
    earlier = [*[DOLLAR] * MOST_HOURS, *[5 * DOLLAR] * (HOURS - MOST_HOURS)]
    hours = XOM, earlier, 7, 10 * COIN, 30 * DOLLAR  # the last one decides the median
    stored = {"reference_prices": [{}], "pricing": [[hours], [], [], 0, 0]}
    sections = {name: Section(name, 1, encode(fields)) for name, fields in stored.items()}
    world = Markets()
    world.exchange.context.the(ReferencePrices).restore(ReferencePrices.form.unpack(sections))
    assert world.price_after(0) == 3
