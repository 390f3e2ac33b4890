"""What changed parameters do to orders, positions, withdrawals and snapshots."""

import pytest

from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.events import Filled
from outcry.exchange.types.genesis import HANDED_BACK_MAX_PPM, FeeRules
from outcry.exchange.work.allowances import Allowances
from outcry.features.governance.rules import Governance
from outcry.features.governance.types.actions import CHANGES_ITEMS_MAX, parameter_label
from outcry.features.perpetuals.types.events import Liquidating
from outcry.features.pricing.rules.feature import Pricing
from outcry.features.rooms.rules import Rooms
from outcry.features.staking.types.actions import Join
from outcry.features.staking.types.errors import StakeTooSmall
from tests.exchange.perpetual_world import BTC, FIRST, USD, PerpetualWorld, of
from tests.exchange.staking.staking_world import STAKE_MIN, make_keys
from tests.exchange.world import BASE, QUOTE, buy, codes, restored, sell
from tests.features.governance.world import Governed

RULES = FeeRules(referral_ppm=100_000, referred_ppm=50_000, fund=b"f" * 20, fund_ppm=200_000)


def values(exchange):
    declared = exchange.context.the(Governance).declared()
    return {key: (one.value, one.bounds) for key, one in declared.items()}


@pytest.mark.parametrize("end", [0, 1])
def test_all_parameters_can_be_at_a_bound_together_and_a_snapshot_keeps_them(end):
    world = Governed(rules=RULES)
    world.begin()  # the first epoch names its length
    first = values(world.exchange)
    assert all(value is None or low <= value <= high for value, (low, high) in first.values())
    wanted = [(parameter_label(*key), bounds[end]) for key, (_, bounds) in first.items()]
    for at in range(0, len(wanted), CHANGES_ITEMS_MAX):
        world.change(dict(wanted[at : at + CHANGES_ITEMS_MAX]))
    world.ask(world.outsiders[0], sell(5, 1_000))
    world.ask(world.outsiders[1], buy(5, 1_000))
    twin = restored(world.exchange)
    twin.audit()
    assert values(twin) == {key: (bounds[end], bounds) for key, (_, bounds) in first.items()}
    assert take(twin) == take(world.exchange)
    assert twin.fees.rules.referral_ppm + twin.fees.rules.referred_ppm <= HANDED_BACK_MAX_PPM


def test_the_lowest_bid_for_a_featured_place_cannot_pass_the_highest():
    bounds = {one.name: one.bounds for one in Governed().exchange.context.the(Pricing).parameters()}
    assert bounds["featured_min_price"][1] <= bounds["featured_max_price"][0]


def test_a_resting_order_pays_the_new_fee_and_new_shares_leave_earlier_fees_alone():
    world = Governed(rules=RULES)
    maker, taker = world.outsiders[:2]
    world.ask(maker, sell(5, 2_000))
    [before] = of([world.ask(taker, buy(5, 1_000))], Filled)
    world.change({"maker_fee:BASE-QUOTE": 10_000, "validators_share": 900_000})
    [after] = of([world.ask(taker, buy(5, 1_000))], Filled)
    assert (before.maker_fee, after.maker_fee) == (10, 100)
    fees = world.exchange.fees.statistics()
    assert (fees.validators[QUOTE], fees.fund[QUOTE], fees.company[QUOTE]) == (7 + 90, 2 + 10, 1)


def test_a_withdrawal_causes_a_rollup_block_only_with_the_payout_fee_in_force():
    world = Governed()
    world.change({"payout_fee:BASE": 50})
    owner = world.outsiders[0]
    for fee, urgent in (49, 0), (50, 1):
        assert codes(world.ask(owner, Withdraw(BASE, 1_000, owner.address, fee))) == []
        assert restored(world.exchange).withdrawals.urgent == urgent
        assert world.exchange.withdrawals.urgent == urgent


def test_the_minimum_stake_applies_to_registrations_but_not_to_bonds():
    world = Governed()
    bond, newcomer = world.exchange.context.the(Rooms).bond, world.outsiders[0]
    world.change({"minimum_stake": 2 * STAKE_MIN})
    joined = world.ask(newcomer, Join(make_keys(11, newcomer), STAKE_MIN))
    assert codes(joined) == [StakeTooSmall.code]
    assert restored(world.exchange).context.the(Rooms).bond == bond


def test_allowances_refill_at_the_new_rate():
    world = Governed()
    table = world.exchange.context.the(Allowances).table
    allowance = table.of(world.exchange.accounts.known(world.outsiders[0].address))
    before = allowance.refill(1_000)
    world.governance.declared()["work_refill", ""].apply(2 * table.refill_per_s)
    assert allowance.refill(1_000) // 2 == before > 0


class Leveraged(PerpetualWorld):
    """A market whose parameters are set directly, so that snapshots would not have them."""

    def carry_out(self, block):
        return self.exchange.apply(block)

    def set(self, name, value):
        declared = {(one.name, one.subject): one for one in self.perpetuals.parameters()}
        declared[name, "BTC-PERP"].apply(value)


def test_a_higher_margin_liquidates_a_position_at_an_unchanged_price():
    world = Leveraged()
    weak, strong = world.trader(90 * USD), world.trader(1_000 * USD)
    world.trade(weak, strong, 100, FIRST[BTC])
    assert of([world.tick()], Liquidating) == []
    world.set("initial_margin", 50_000)
    assert [one.account for one in of([world.tick()], Liquidating)] == [weak.address]
    assert world.market().terms.leverage_max == 20


def test_a_perpetual_market_has_the_fees_and_the_cap_in_force():
    world = Leveraged()
    buyer, seller, cap = world.trader(900 * USD), world.trader(900 * USD), world.market().limits.cap
    for name, value in ("maker_fee", 0), ("taker_fee", 2_500), ("open_interest_cap", 500_000):
        world.set(name, value)
    [fill] = of([world.trade(buyer, seller, 100, FIRST[BTC])], Filled)
    assert (fill.maker_fee, fill.taker_fee, world.market().limits.cap) == (0, 15 * USD, cap // 2)
