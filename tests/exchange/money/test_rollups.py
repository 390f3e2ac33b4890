"""When rollup blocks are cut, and what they say of everybody's money."""

import pytest

from outcry.exchange import EntryKind
from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.exchange.money.system_accounts import fee_collector_address
from outcry.exchange.money.withdrawals import DUST_TOKEN_PARTS, ROLLUP_WITHDRAWALS_MAX
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Transfer, Withdraw
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import Token
from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.balances import balance_leaf
from tests.exchange.staking.staking_world import FUNDS, StakingWorld
from tests.exchange.world import (
    ALL,
    BASE,
    FEES,
    FREE_PAYOUTS,
    NETWORK,
    QUOTE,
    Trader,
    World,
    buy,
    restored,
)

TO = b"\x77" * 20
ABOVE_DUST = 10**6 // DUST_TOKEN_PARTS + 1


def leaf_of(world, address):
    return world.balances.leaf(world.exchange.accounts.known(address).index)


def cut(world):
    """Cause a rollup block by a withdrawal, and return it."""
    withdrawal = world.alice.envelope(Withdraw(QUOTE, ABOVE_DUST, TO))
    return world.run(withdrawal, time_ms=world.exchange.time_ms + 1_000).rollup


def test_the_first_block_of_an_epoch_cuts_one():
    world = StakingWorld()
    assert world.run().rollup is None
    assert world.begin().rollup.number == 1
    assert world.run().rollup is None
    assert world.begin().rollup.number == 2


def test_a_long_silence_ends_with_one():
    world = World()
    assert world.run(time_ms=SILENCE_MS_MAX - 1).rollup is None
    assert world.run(time_ms=SILENCE_MS_MAX).rollup.withdrawals == []
    assert world.run(time_ms=2 * SILENCE_MS_MAX - 1).rollup is None
    assert world.run(time_ms=2 * SILENCE_MS_MAX).rollup.number == 2


def test_a_leaf_counts_all_that_an_account_has():
    world = StakingWorld()
    trader = world.operators[0]
    world.ask(trader, buy(3, 100))
    world.begin()
    owner, units = leaf_of(world, trader.address)
    assert owner == trader.address
    assert world.exchange.account(trader.address).bonded == 10_000
    assert world.exchange.account(trader.address).balances[QUOTE][1] == 600
    assert units == (FUNDS, FUNDS)


def test_the_money_of_subaccounts_is_their_owners():
    world = World()
    world.run(world.alice.authorize(ALL), world.alice.envelope(Transfer(QUOTE, 500, 2)))
    cut(world)
    assert leaf_of(world, world.alice.at(2)) == (world.alice.address, (0, 500))
    assert world.balances.of_owner(world.alice.address) == [3, 5]


def test_the_owner_of_a_subaccount_that_was_paid_into_before_becomes_known():
    world, alice = World(), Trader(1)
    world.run(report=[world.chain.add(alice.at(3), BASE, 7)])
    cut(world)
    assert leaf_of(world, alice.at(3)) == (alice.at(3), (7, 0))
    world.run(world.alice.authorize(ALL), world.alice.envelope(Transfer(BASE, 1, 3)))
    cut(world)
    assert leaf_of(world, alice.at(3)) == (alice.address, (8, 0))


def test_what_belongs_to_nobody_is_the_companys():
    world = StakingWorld(reserve=50_000)
    world.begin()
    staking = world.exchange.staking
    for address in (fee_collector_address(NETWORK), staking.rewards.pool.address):
        assert leaf_of(world, address)[0] == FEES
    assert leaf_of(world, staking.rewards.reserve.address) == (FEES, (50_000, 0))


def test_withdrawals_that_wait_for_a_later_rollup_block_are_still_in_the_leaf():
    traders = [Trader(number) for number in range(10, 16)]
    world = World(funded=False, tokens=FREE_PAYOUTS)
    for trader in traders:
        world.chain.add(trader.address, BASE, 100)
    world.run(*(trader.authorize() for trader in traders), report=world.chain.entries)
    asked = [Withdraw(BASE, 1, TO)] * 60
    first = world.run(*(trader.envelope(*asked) for trader in traders), time_ms=1_000)
    assert len(first.rollup.withdrawals) == ROLLUP_WITHDRAWALS_MAX
    assert first.askers[:7] == tuple(traders[place % 6].address for place in range(7))
    for place, trader in enumerate(traders):  # in turns
        taken = len(range(place, ROLLUP_WITHDRAWALS_MAX, len(traders)))
        assert leaf_of(world, trader.address)[1] == (100 - taken, 0)
    world.run(time_ms=2_000)
    assert leaf_of(world, traders[5].address)[1] == (40, 0)


def test_the_leaf_is_proved_against_the_rollup_blocks_root():
    world = World()
    root, index = cut(world).balance_root, world.exchange.account(world.alice.address).index
    leaf = balance_leaf(index, world.alice.address, (1_000_000, 1_000_000 - ABOVE_DUST))
    assert keccak_tree.verify(root, leaf, index, world.balances.proof(index))


def test_the_state_root_binds_the_balances():
    world = World()
    cut(world)
    data = take(world.exchange)
    assert restored(world.exchange, data).rollups.balance_root == world.balances.root
    account = world.exchange.accounts.known(world.alice.address)
    account.published = (world.bob.address, account.published[1])
    with pytest.raises(Exception, match="state root"):
        restored(world.exchange)


def test_balances_that_do_not_add_up_are_never_published():
    world = World()
    world.exchange.rollups._owed[BASE] += 1
    with pytest.raises(StateCorrupt, match="the vault owes"):
        cut(world)


def test_the_audit_finds_what_no_rollup_block_would_tell():
    world = World()
    cut(world)
    account = world.exchange.accounts.known(world.alice.address)
    for wrong in ((world.bob.address, account.published[1]), (account.address, (1, 2))):
        right, account.published = account.published, wrong
        with pytest.raises(StateCorrupt):
            world.exchange.rollups.audit()
        account.published = right


@pytest.mark.parametrize(
    ("payout_fee", "units", "rollup_blocks"), [(None, 500, 0), (None, 501, 3), (0, 1, 3)]
)
def test_dust_of_a_token_without_a_payout_fee_causes_none(payout_fee, units, rollup_blocks):
    world = World(tokens=[Token("BASE", 6), Token("QUOTE", 6, 10, payout_fee)])
    for time_ms in 2_000, 4_000, 6_000:
        world.run(world.alice.envelope(Withdraw(QUOTE, units, TO)), time_ms=time_ms)
    assert world.exchange.rollups.number == rollup_blocks


def test_dust_leaves_with_the_next_one():
    world = World()
    cut(world)
    world.run(world.alice.envelope(Withdraw(QUOTE, 2, TO)))
    assert world.run(time_ms=5_000).rollup is None
    assert restored(world.exchange).withdrawals.urgent == 0
    request = world.chain.add(world.bob.address, QUOTE, 1, EntryKind.WITHDRAW)
    assert [one.units for one in world.run(report=[request]).rollup.withdrawals] == [1, 2]
    assert world.run(time_ms=10_000).rollup is None
