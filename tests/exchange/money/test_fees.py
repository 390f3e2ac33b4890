"""What accounts pay by their volume, who gets a part of it, and how the rest is split."""

import pytest

from outcry.exchange import Exchange
from outcry.exchange.money.system_accounts import fee_collector_address
from outcry.exchange.money.volumes import DAYS
from outcry.exchange.types.actions import Refer, Transfer
from outcry.exchange.types.events import Filled, Referred, TierChanged
from outcry.exchange.types.faults import InvalidGenesis, StateCorrupt
from outcry.exchange.types.genesis import FeeTier, Market, MarketRules
from tests.exchange.money.fee_world import DAY_MS, FUND, TIERS, FeeWorld, make_rules, shared
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import (
    BASE,
    FEES,
    NETWORK,
    QUOTE,
    Trader,
    World,
    buy,
    codes,
    make_genesis,
    sell,
)

FEE_COLLECTOR = fee_collector_address(NETWORK)


def fee(result) -> tuple[int, int]:
    """(maker's, taker's) of the one trade in a block."""
    (fill,) = [event for event in result.events if isinstance(event, Filled)]
    return fill.maker_fee, fill.taker_fee


# ---- tiers ------------------------------------------------------------------------------------


def test_a_new_tier_counts_from_the_next_block_on():
    world = FeeWorld()
    first = world.trade(world.alice, world.bob, 50, 1_000)  # 100,000 quote units
    assert fee(first) == (100, 20)
    assert [event for event in first.events if isinstance(event, TierChanged)] == [
        TierChanged(world.alice.address, 1),
        TierChanged(world.bob.address, 1),
    ]
    assert fee(world.trade(world.alice, world.bob, 50, 1_000)) == (80, 18)


@pytest.mark.parametrize(("price", "tier"), [(49_999, 0), (50_000, 1)])
def test_one_tick_less_is_no_tier(price, tier):
    world = FeeWorld()
    world.trade(world.alice, world.bob, price, 1)
    assert world.tier(world.alice) == tier


def test_volume_counts_for_thirty_days_of_block_time():
    world = FeeWorld()
    world.trade(world.alice, world.bob, 50, 1_000)
    world.run(time_ms=DAYS * DAY_MS - 1)
    assert world.tier(world.alice) == 1
    world.run(time_ms=DAYS * DAY_MS)
    assert world.tier(world.alice) == world.tier(world.bob) == 0
    assert fee(world.trade(world.alice, world.bob, 50, 1_000)) == (100, 20)


def test_what_an_owners_accounts_trade_adds_up_and_all_pay_by_the_same_tier():
    world = FeeWorld()
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(Transfer(BASE, 20_000, 2)))
    world.run(
        alice.envelope(sell(50, 500)),
        alice.envelope(sell(50, 500), subaccount=2),
        bob.envelope(buy(50, 1_000)),
    )
    assert world.tier(alice) == 1
    again = world.run(alice.envelope(sell(50, 1_000), subaccount=2), bob.envelope(buy(50, 1_000)))
    assert fee(again) == (80, 18)


def test_what_an_owners_accounts_trade_with_each_other_is_no_volume():
    """Or he would reach a tier for half of what it costs two."""
    world = FeeWorld()
    alice = world.alice
    world.run(alice.envelope(Transfer(BASE, 20_000, 2)))
    world.run(alice.envelope(sell(50, 1_000), subaccount=2), alice.envelope(buy(50, 1_000)))
    assert world.tier(alice) == 0
    assert codes(world.run(alice.envelope(Refer(world.bob.address)))) == ["E261"]  # it is a trade


def test_a_market_without_the_volume_token_counts_nothing_and_either_side_does():
    markets = [
        Market("BASE-QUOTE", BASE, QUOTE, 10, 2, 1_000, 2_000),
        Market("QUOTE-BASE", QUOTE, BASE, 10, 2, 1_000, 2_000),
    ]
    world = FeeWorld(make_rules(volume_token=BASE), markets=markets)
    world.trade(world.alice, world.bob, 50, 1_000)  # 10,000 base units
    volumes = world.exchange.fees.volumes
    account = world.exchange.accounts.known(world.alice.address)
    assert volumes.of(account) == 10_000
    world.run(
        world.alice.envelope(sell(3, 7_000, market=1)), world.bob.envelope(buy(3, 7_000, market=1))
    )  # 42,000 base units
    assert volumes.of(account) == 52_000


def test_a_day_that_is_over_is_worked_off_a_few_accounts_at_a_time(monkeypatch):
    monkeypatch.setattr("outcry.exchange.money.volumes.FORGOTTEN_PER_BLOCK_ITEMS_MAX", 1)
    world = FeeWorld()
    world.trade(world.alice, world.bob, 50, 1_000)
    world.run(time_ms=DAYS * DAY_MS)
    assert sorted([world.tier(world.alice), world.tier(world.bob)]) == [0, 1]
    world.run()
    assert world.tier(world.alice) == world.tier(world.bob) == 0


# ---- rebates and referrals --------------------------------------------------------------------


def test_a_maker_of_the_last_tier_gets_a_part_of_the_takers_fee():
    world = FeeWorld()
    world.trade(world.alice, world.carol, 500, 1_000)  # a million quote units
    result = world.trade(world.alice, world.bob, 50, 1_000)
    assert fee(result) == (0, 20)
    assert shared(result) == [(world.alice.address, BASE, 2, "rebate")]


def test_nobody_takes_in_an_auction_so_there_are_no_rebates():
    market = Market("CALL", BASE, QUOTE, 10, 2, 1_000, 2_000, MarketRules(auction_ms=1_000))
    world = FeeWorld(markets=[market])
    world.trade(world.alice, world.carol, 500, 1_000, after_ms=1_000)
    assert world.tier(world.alice) == 2
    result = world.trade(world.alice, world.bob, 50, 1_000, after_ms=1_000)
    assert fee(result) == (0, 10)
    assert shared(result) == []


def test_who_brought_an_account_gets_a_part_of_its_fees_and_so_does_the_account():
    world = FeeWorld()
    alice, bob, carol = (trader.address for trader in world.traders)
    result = world.run(world.alice.envelope(Refer(carol)))
    assert Referred(result.events[0].source, alice, carol) in result.events
    result = world.trade(world.alice, world.bob, 50, 1_000)
    assert shared(result) == [(carol, QUOTE, 10, "referral"), (alice, QUOTE, 5, "referred")]
    view = world.exchange.account(alice)
    assert (view.fees.tier, view.fees.volume, view.fees.referrer) == (1, 100_000, carol)
    assert world.exchange.account(bob).fees.referrer is None


def test_parts_of_units_are_paid_when_they_have_become_whole():
    world = FeeWorld(make_rules(tiers=[]))
    world.run(world.alice.envelope(Refer(world.carol.address)))
    told = []
    for _ in range(20):  # each trade costs Alice one unit, of which Carol earns a tenth
        told += shared(world.trade(world.alice, world.bob, 500, 1))
    carol, alice = world.carol.address, world.alice.address
    assert told == [
        (carol, QUOTE, 1, "referral"),
        (carol, QUOTE, 1, "referral"),
        (alice, QUOTE, 1, "referred"),
    ]


def test_a_referral_is_said_once_before_the_first_trade_and_names_somebody_else():
    world = FeeWorld()
    alice, bob, carol = world.traders
    assert codes(world.run(alice.envelope(Refer(alice.address)))) == ["E262"]
    world.run(alice.envelope(Transfer(BASE, 1, 2)))
    assert codes(world.run(alice.envelope(Refer(alice.at(2))))) == ["E262"]
    assert codes(world.run(alice.envelope(Refer(b"\x77" * 20)))) == ["E262"]
    asked = [Refer(bob.address), Refer(carol.address)]
    assert codes(world.run(alice.envelope(*asked))) == ["E261"]
    world.trade(bob, carol, 1, 1)
    assert codes(world.run(bob.envelope(Refer(carol.address)))) == ["E261"]
    plain = FeeWorld(make_rules(referral_ppm=0, referred_ppm=0))
    assert codes(plain.run(alice.envelope(Refer(bob.address), nonce=99))) == ["E260"]


def test_the_main_account_says_who_brought_its_owner():
    """Or a key for one subaccount would decide for all of them."""
    world = FeeWorld()
    alice, bob, _ = world.traders
    asked = alice.envelope(Refer(bob.address), subaccount=2)
    assert codes(world.run(alice.envelope(Transfer(BASE, 1, 2)), asked)) == ["E261"]
    assert codes(world.run(alice.envelope(Refer(bob.address)))) == []


# ---- the split --------------------------------------------------------------------------------


def test_validators_fund_and_company_get_seventy_ten_and_twenty_percent():
    world = StakingWorld(rules=make_rules(tiers=[], referral_ppm=0, referred_ppm=0))
    maker, taker = world.outsiders[:2]
    world.run(maker.envelope(sell(5, 10_000)), taker.envelope(buy(5, 10_000)))
    accounts = world.exchange.accounts
    pool = world.exchange.staking.rewards.pool
    found = [
        [wallet.free for wallet in account.wallets]
        for account in (pool, accounts.known(FUND), accounts.fees)
    ]
    assert found == [[140, 70], [20, 10], [40, 20]]
    told = world.exchange.fees.statistics()
    assert (told.validators, told.fund, told.company) == ((140, 70), (20, 10), (40, 20))


def test_without_stakes_the_company_gets_what_the_fund_leaves():
    world = FeeWorld(make_rules(tiers=[]))
    world.trade(world.alice, world.bob, 50, 1_000)
    assert world.free(FUND) == [2, 10]
    assert world.free(FEES) == [18, 90]
    assert world.free(FEE_COLLECTOR) == [0, 0]


def test_an_audit_finds_a_unit_that_went_astray():
    world = FeeWorld()
    world.trade(world.alice, world.bob, 50, 1_000)
    accounts = world.exchange.accounts
    accounts.fees.wallets[QUOTE].free -= 1
    accounts.known(FEE_COLLECTOR).wallets[QUOTE].free += 1
    with pytest.raises(StateCorrupt, match="fee collector"):
        world.exchange.fees.audit()


def test_an_audit_finds_a_wrong_tier():
    world = FeeWorld()
    world.exchange.accounts.known(world.alice.address).tier = 1
    with pytest.raises(StateCorrupt, match="tier"):
        world.exchange.audit()


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"volume_token": 2}, "token 2"),
        ({"tiers": [TIERS[1], TIERS[0]]}, "more volume"),
        ({"tiers": [TIERS[0], FeeTier(200_000, 0, 100_000)]}, "no less"),
        ({"referral_ppm": 400_000}, "550000 ppm"),
        ({"fund_ppm": 1_000_001}, "all fees"),
        ({"fund": FEES}, "account of its own"),
        ({"fund": bytes(20)}, "account of its own"),
    ],
)
def test_rules_that_make_no_sense_are_refused(changes, why):
    with pytest.raises(InvalidGenesis, match=why):
        Exchange(make_genesis(fees=make_rules(**changes)), NETWORK)


def test_a_stranger_may_give_money_to_the_fee_collector():
    """It goes where lost bonds go."""
    world = FeeWorld()
    world.run(report=[world.chain.add(FEE_COLLECTOR, QUOTE, 7)])
    assert world.free(FEES)[QUOTE] == 7


@pytest.mark.long
def test_all_fees_since_genesis_can_be_more_than_an_amount():
    """The company's fees come back to it, so it can trade with itself for ever."""
    whole, lot = 2**62, 10**12
    market = Market("BASE-QUOTE", BASE, QUOTE, lot, 1, 0, 100_000)
    company = Trader(1)
    world = World(funded=False, markets=[market], fee_account=company.address)
    deposits = [world.chain.add(company.address, token, whole) for token in (BASE, QUOTE)]
    world.run(company.authorize(), report=deposits)
    world.run(company.envelope(Transfer(QUOTE, whole // 2, 1)))
    lots = whole // lot // 2
    there = sell(1, lots), buy(1, lots)
    back = buy(1, lots // 2), sell(1, lots // 2)
    while world.exchange.fees.statistics().collected[BASE] < 2**64:
        for main, other in (there, back):
            world.run(
                company.envelope(main, last_valid=1_000),
                company.envelope(other, last_valid=1_000, subaccount=1),
            )
