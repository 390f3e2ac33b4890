"""The invariants of tiers, rebates, referrals and the split, over random histories."""

from collections import Counter

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.exchange.money.system_accounts import fee_collector_address
from outcry.exchange.money.volumes import DAYS
from outcry.exchange.types.actions import Refer
from outcry.exchange.types.events import FeeShared, Filled
from outcry.exchange.types.genesis import PPM, FeeTier, Market, rates
from tests.exchange.money.fee_world import DAY_MS, FUND, FeeWorld, make_rules
from tests.exchange.world import BASE, FEES, NETWORK, QUOTE
from tests.sizes import sized

MARKET = Market("A-B", BASE, QUOTE, 7, 3, 1_237, 23_456)
FEE_COLLECTOR = fee_collector_address(NETWORK)

traders = st.integers(0, 2)
trades = st.lists(
    st.tuples(
        traders,
        traders,
        st.integers(1, 50),
        st.integers(1, 400),
        st.sampled_from([10, DAY_MS // 2, 7 * DAY_MS, 40 * DAY_MS]),
    ).filter(lambda trade: trade[0] != trade[1]),
    min_size=1,
    max_size=25,
)
volumes = st.lists(st.integers(1, 60_000), min_size=1, max_size=4, unique=True).map(sorted)
shares = st.lists(st.integers(0, PPM), min_size=4, max_size=4).map(sorted)


@st.composite
def rules(draw):
    """Any that a genesis may have."""
    steps, makers, takers = draw(volumes), draw(shares), draw(shares)
    rebate, referral, referred = (draw(st.integers(0, 160_000)) for _ in range(3))
    tiers = [
        FeeTier(volume, makers[place], takers[place], rebate if place else 0)
        for place, volume in enumerate(steps)
    ]
    parts = {"tiers": tiers, "referral_ppm": referral, "referred_ppm": referred}
    return make_rules(**parts, fund_ppm=draw(st.integers(1, PPM)))


def run(rules, brought, trades, market=MARKET):
    """The world after all that, and its trades block by block as (day, tiers before, trade)."""
    world, told = FeeWorld(rules, markets=[market]), []
    for trader, referrer in zip(world.traders, brought, strict=True):
        world.run(trader.envelope(Refer(world.traders[referrer].address)))
    for maker, taker, price, lots, after_ms in trades:
        tiers = {trader.address: world.tier(trader) for trader in world.traders}
        people = world.traders[maker], world.traders[taker]
        result = world.trade(*people, price, lots, after_ms=after_ms)
        told.append((world.exchange.time_ms // DAY_MS, tiers, result.events))
    return world, told


@settings(max_examples=sized(15, 500))
@given(rules(), st.tuples(traders, traders, traders), trades)
def test_who_trades_with_himself_loses_half_of_the_fees_at_least(rules, brought, trades):
    """One owner has all three accounts, which name each other as they like."""
    world, _ = run(rules, brought, trades)
    fees = world.exchange.fees.statistics()
    for token in (BASE, QUOTE):
        held = sum(world.free(trader.address)[token] for trader in world.traders)
        lost = 3 * 10**12 - held
        assert lost == fees.collected[token] - fees.traders[token]
        assert 2 * lost >= fees.collected[token]


@settings(max_examples=sized(15, 500))
@given(rules(), st.tuples(traders, traders, traders), trades)
def test_everybody_gets_the_floor_of_what_he_earned(rules, brought, trades):
    world, told = run(rules, brought, trades)
    address = [trader.address for trader in world.traders]
    referrers = {address[who]: address[other] for who, other in enumerate(brought) if who != other}
    earned, paid = Counter(), Counter()
    for _, tiers, events in told:
        for event in events:
            if isinstance(event, FeeShared):
                paid[event.account, event.token, event.reason] += event.units
            if not isinstance(event, Filled):
                continue
            maker, taker = event.maker_account, event.taker_account
            rebate = [0, *(tier.rebate_ppm for tier in rules.tiers)][tiers[maker]]
            earned[maker, BASE, "rebate"] += event.taker_fee * rebate
            for payer, token, fee in (
                (taker, BASE, event.taker_fee),
                (maker, QUOTE, event.maker_fee),
            ):
                if payer in referrers:
                    earned[referrers[payer], token, "referral"] += fee * rules.referral_ppm
                    earned[payer, token, "referred"] += fee * rules.referred_ppm
    assert paid == Counter({name: due // PPM for name, due in earned.items() if due >= PPM})


@given(rules(), trades)
@pytest.mark.long
def test_the_tier_sets_the_rate(rules, trades):
    _, told = run(rules, (0, 1, 2), trades)
    makers = rates(MARKET.maker_ppm, [tier.maker_discount_ppm for tier in rules.tiers])
    takers = rates(MARKET.taker_ppm, [tier.taker_discount_ppm for tier in rules.tiers])
    for _, tiers, events in told:
        (fill,) = [event for event in events if isinstance(event, Filled)]
        quote, base = fill.size * fill.price * 3, fill.size * 7
        assert fill.maker_fee == quote * makers[tiers[fill.maker_account]] // PPM
        assert fill.taker_fee == base * takers[tiers[fill.taker_account]] // PPM


@given(volumes, trades)
@pytest.mark.long
def test_the_tier_is_that_of_thirty_days(steps, trades):
    """Volume counts as far as it has paid fees, and in this market each trade pays for all."""
    market = Market("A-B", BASE, QUOTE, 7, 10, 100_000, 100_000)
    rules = make_rules(tiers=[FeeTier(3 * volume, 0, 0) for volume in steps])
    world, told = run(rules, (0, 1, 2), trades, market)
    traded = []
    for day, tiers, events in told:
        for trader in world.traders:
            volume = sum(units for on, who, units in traded if who == trader.address)
            # `tiers` are from before this block: those of the day of the trade before it
            assert tiers[trader.address] == sum(tier.volume <= volume for tier in rules.tiers)
        (fill,) = [event for event in events if isinstance(event, Filled)]
        quote = fill.size * fill.price * market.tick_units
        traded += [(day, who, quote) for who in (fill.maker_account, fill.taker_account)]
        traded = [item for item in traded if item[0] > day - DAYS]


@given(rules(), st.tuples(traders, traders, traders), trades)
@pytest.mark.long
def test_no_unit_of_a_fee_is_lost(rules, brought, trades):
    world, _ = run(rules, brought, trades)
    fees = world.exchange.fees.statistics()
    for token in (BASE, QUOTE):
        net = fees.collected[token] - fees.traders[token] - fees.waiting[token]
        assert world.free(FEE_COLLECTOR)[token] == fees.waiting[token] <= 9
        assert world.free(FUND)[token] == fees.fund[token] == net * rules.fund_ppm // PPM
        assert world.free(FEES)[token] == fees.company[token] == net - fees.fund[token]
