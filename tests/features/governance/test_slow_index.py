"""A market with a slow index needs fewer sources, and more margin."""

from outcry.exchange.types.genesis import Token
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.features.perpetuals.types.actions import SetLeverage
from outcry.features.perpetuals.types.errors import LeverageTooHigh, MarginShort
from outcry.features.perpetuals.types.events import Liquidating
from outcry.primitives.prices import Price
from tests.exchange.perpetual_world import BTC, ETH, FIRST, USD, of
from tests.exchange.world import buy, codes, restored
from tests.features.governance.test_changes import Leveraged
from tests.features.governance.world import NOTICE_MS, Governed


class WithDollars(Governed):
    def make_exchange(self, **changes):
        return super().make_exchange(tokens=[Token("BASE", 0), Token("USD", 4)], **changes)


def leverage(exchange):
    return exchange.perpetuals.markets()[0].terms.leverage_max


def test_the_leverage_falls_after_the_notice_and_stays_down_while_the_index_is_slow():
    world = WithDollars()
    world.schedule({"slow_index:BTC-PERP": 1})
    assert leverage(world.exchange) == 100
    world.begin(after_ms=NOTICE_MS)
    world.change({"initial_margin:BTC-PERP": 20_000})
    for exchange in world.exchange, restored(world.exchange):
        assert (leverage(exchange), len(exchange.context.the(Oracle).slow_markets)) == (5, 1)
    world.change({"slow_index:BTC-PERP": 0})
    assert leverage(world.exchange) == leverage(restored(world.exchange)) == 50


def test_one_source_counts_only_in_a_slow_market():
    world = Leveraged(chain_id=1, funding_ms=60_000)
    said = [[Price(market, FIRST[market], 0, 1) for market in (BTC, ETH)]] * 4
    for value, state in (1, "good"), (0, "stale"):
        world.set("slow_index", value)
        world.tick(said=said)
        assert (world.market(BTC).state, world.market(ETH).state) == (state, "stale")


def test_positions_and_leverages_from_before_need_the_new_margin():
    world = Leveraged()
    weak, strong, late = (world.trader(dollars * USD) for dollars in (500, 700, 1_100))
    world.trade(weak, strong, 100, FIRST[BTC])
    world.set("slow_index", 1)
    assert codes(world.act(late, SetLeverage(BTC, 6))) == [LeverageTooHigh.code]
    assert codes(world.act(late, buy(FIRST[BTC], 100, market=BTC))) == [MarginShort.code]
    assert [one.account for one in of([world.tick()], Liquidating)] == [weak.address]


def test_two_accounts_that_foresee_a_move_within_the_margin_leave_no_debt():
    world = Leveraged(100_000 * USD)
    world.set("slow_index", 1)
    long, short = world.trader(1_210 * USD, 5), world.trader(1_210 * USD, 5)
    world.trade(long, short, 100, FIRST[BTC])
    world.set_price(FIRST[BTC] * 81 // 100)
    funds = world.perpetuals.funds()
    assert world.size(long) < 100
    assert (funds.insurance_paid, funds.shared) == (0, 0)
