"""Validators' nodes and the traders of other features get the work that they need."""

from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.exchange.types.events import Closed, Filled
from outcry.exchange.work.allowances import Allowances
from outcry.features.perpetuals.rules import plan
from outcry.features.proven.types.events import ProvenFilled
from tests.exchange.loan_world import lent
from tests.exchange.perpetual_world import BTC, ETH, USD, PerpetualWorld
from tests.exchange.staking.staking_world import OPERATORS, VALIDATORS
from tests.exchange.work.world import of
from tests.exchange.world import buy, sell
from tests.features.proven.rules.world import ProvenWorld


def allowance(world, address):
    return world.exchange.context.the(Allowances).table.of(world.exchange.accounts.known(address))


def test_money_in_the_proven_state_counts_from_its_deposit_on():
    world = ProvenWorld.opened()
    table, owner = world.exchange.context.the(Allowances).table, world.ledger.owners[1]
    in_wallets = [sum(one) for one in world.exchange.account(owner).balances]
    amounts = [*enumerate(in_wallets), *world.ledger.balances(1).items()]
    assert world.ledger.balances(1)
    for _ in range(2):
        assert allowance(world, owner).funds == sum(table.value(*one) for one in amounts)
        assert world.run(time_ms=world.exchange.time_ms + SILENCE_MS_MAX).rollup


def test_fees_in_the_proven_state_bring_work():
    world = ProvenWorld.opened()
    world.exchange.context.the(Allowances).table.cent_units = [1, 1]
    _, taker = of(world.trade(), ProvenFilled)
    assert allowance(world, taker.account).spent < 0


def test_a_validators_stake_counts_for_the_account_of_its_node():
    world, node = ProvenWorld(), VALIDATORS[0].evm
    world.run(report=[world.chain.add(node, 0, 1)])
    before = allowance(world, node).funds
    world.run(time_ms=world.exchange.time_ms + SILENCE_MS_MAX)
    stake = world.exchange.accounts.known(OPERATORS[0]).bonded
    table, token = world.exchange.context.the(Allowances).table, world.exchange.staking.token
    assert allowance(world, node).funds - before == table.value(token, stake) > 0


def test_a_valid_liquidation_round_is_not_charged():
    world = lent()
    world.borrower(2_000, ETH=1)
    world.set_price(240_000, ETH)
    before = world.exchange.engine.meter.prepaid
    world.liquidate()
    assert world.exchange.engine.meter.prepaid - before > 100


def test_a_perpetual_order_meets_a_limited_number_of_makers(monkeypatch):
    monkeypatch.setattr(plan, "MAKERS_MAX", 3)
    world = PerpetualWorld()
    maker, taker, mark = world.trader(1_000 * USD), world.trader(1_000 * USD), world.market().mark
    world.must(maker, *[sell(mark, 1, market=BTC)] * 5)
    result = world.act(taker, buy(mark, 5, market=BTC))
    assert (len(of(result, Filled)), of(result, Closed)[-1].reason) == (3, "steps")
