"""What owners ask for through the vault, when no validator listens to them."""

import pytest
from msgspec.structs import replace

from outcry.exchange import EntryKind
from outcry.exchange.money.inbox import REQUESTS_PER_BLOCK_ITEMS_MAX
from outcry.exchange.money.withdrawals import ROLLUP_WITHDRAWALS_MAX, WITHDRAWALS_PER_OWNER_MAX
from outcry.exchange.types.actions import (
    CancelAfter,
    CancelAll,
    Conditional,
    Offer,
    Transfer,
    Trigger,
    Withdraw,
)
from outcry.exchange.types.events import Authorized, Deposited
from outcry.exchange.types.genesis import Market, MarketRules
from outcry.features.staking.types.actions import Join, Leave
from outcry.features.staking.types.events import LeaveAnnounced
from outcry.primitives import codec
from tests.exchange.orders.test_commitments import BONDS, RULES, close, commit, run_out
from tests.exchange.staking.staking_world import VAULT, StakingWorld, make_keys
from tests.exchange.world import ALL, BASE, QUOTE, Trader, World, buy, codes, make_genesis, sell

WITHDRAW, CANCEL, CLOSE = EntryKind.WITHDRAW, EntryKind.CANCEL, EntryKind.CLOSE
ACT = EntryKind.ACT


@pytest.fixture
def world() -> World:
    world = World()
    world.run(world.alice.authorize(ALL))
    return world


def request(world, trader, kind, token=0, units=0, **block):
    return world.run(report=[world.chain.add(trader.address, token, units, kind)], **block)


def withdrawn(result):
    return [
        (event.token, event.units) for event in result.events if type(event).__name__ == "Withdrawn"
    ]


# ---- withdrawals ------------------------------------------------------------------------------


def test_free_money_is_paid_to_the_accounts_own_address(world):
    world.run(world.alice.envelope(buy(3, 100)))
    result = request(world, world.alice, WITHDRAW, QUOTE, 999_000, time_ms=9_000)
    (paid,) = result.rollup.withdrawals
    assert (paid.account, paid.token, paid.units) == (world.alice.address, QUOTE, 999_000)
    assert world.balance(world.alice, QUOTE) == (400, 600)  # the order stays


@pytest.mark.parametrize("units", [0, 999_401, 2**62])
def test_orders_give_way_when_free_money_does_not_suffice(world, units):
    world.run(world.alice.envelope(buy(3, 100), sell(9, 1)))
    result = request(world, world.alice, WITHDRAW, QUOTE, units)
    assert withdrawn(result) == [(QUOTE, 999_401 if units == 999_401 else 1_000_000)]
    assert world.exchange.account(world.alice.address).open_orders == 0


def test_nothing_comes_of_a_request_without_money_account_or_token(world):
    nobody = Trader(77)
    world.run(report=[world.chain.add(Trader(78).address, BASE, 1)])
    for trader, token in ((nobody, BASE), (world.alice, 2), (world.alice, 10**9), (Trader(78), 1)):
        assert request(world, trader, WITHDRAW, token, 5).events == ()
    for kind in (CANCEL, CLOSE):
        assert request(world, nobody, kind).events == ()
    assert world.exchange.account(nobody.address) is None
    assert world.exchange.inbox.next_index == len(world.chain.entries)


def test_requests_need_no_room_and_have_every_other_place():
    world = World(funded=False)
    traders = [Trader(number) for number in range(10, 16)]
    for trader in traders:
        world.chain.add(trader.address, BASE, 1_000)
    world.run(*(trader.authorize() for trader in traders), report=world.chain.entries)
    asked = [Withdraw(BASE, 1, trader.address) for trader in traders[:1]] * 60
    world.run(*(trader.envelope(*asked) for trader in traders), time_ms=500)
    world.run(traders[0].envelope(*asked[: WITHDRAWALS_PER_OWNER_MAX - 60]), time_ms=500)
    for _ in range(2):
        request(world, traders[0], WITHDRAW, BASE, 7, time_ms=500)
    rollup = world.run(time_ms=2_000).rollup
    assert len(rollup.withdrawals) == ROLLUP_WITHDRAWALS_MAX
    assert [item.units for item in rollup.withdrawals[:5]] == [7, 1, 7, 1, 1]


def test_nobody_holds_up_others_by_many_withdrawals():
    world = World(funded=False)
    traders = [Trader(number) for number in range(10, 16)]
    for trader in traders:
        world.chain.add(trader.address, BASE, 1_000)
    world.run(*(trader.authorize() for trader in traders), report=world.chain.entries)
    *many, late = traders
    for trader in many:
        dust = [Withdraw(BASE, 1, trader.address)] * WITHDRAWALS_PER_OWNER_MAX
        assert codes(world.run(trader.envelope(*dust), time_ms=500)) == []
    world.run(late.envelope(Withdraw(BASE, 900, late.address)), time_ms=500)
    rollup = world.run(time_ms=2_000).rollup
    assert len(rollup.withdrawals) == ROLLUP_WITHDRAWALS_MAX
    assert late.address in {item.account for item in rollup.withdrawals}


def test_a_block_serves_a_limited_number_of_requests(world):
    asked = [
        world.chain.add(world.alice.address, QUOTE, 1, WITHDRAW)
        for _ in range(REQUESTS_PER_BLOCK_ITEMS_MAX + 1)
    ]
    paid = world.chain.add(world.alice.address, QUOTE, 5)
    assert len(withdrawn(world.run(report=[*asked, paid]))) == REQUESTS_PER_BLOCK_ITEMS_MAX
    result = world.run()
    assert len(withdrawn(result)) == 1
    assert isinstance(result.events[0], Deposited)


# ---- cancelling and closing -------------------------------------------------------------------


def full_of_orders(world):
    """Alice has an order of every kind, money in a subaccount and orders there, and a switch."""
    alice = world.alice
    stop = Conditional(sell(0, 1, lifetime=2), Trigger.FALLS, 5, 0, "")
    world.run(alice.envelope(Transfer(QUOTE, 1_000, 2), Transfer(BASE, 1_000, 2)))
    asked = buy(3, 10), sell(9, 10), stop, CancelAfter(5_000), Offer(sell(9, 5), b"b" * 20, 0)
    assert codes(world.run(alice.envelope(*asked))) == []
    assert codes(world.run(alice.envelope(*asked, subaccount=2))) == []


def test_cancelling_ends_all_orders_and_keys_of_an_owner(world):
    full_of_orders(world)
    late = world.alice.envelope(buy(3, 10))
    entry = world.chain.add(world.alice.address, 0, 0, CANCEL)
    result = world.run(late, report=[entry])
    assert codes(result) == ["E109"]
    assert any(isinstance(event, Authorized) and not event.scope for event in result.events)
    for view in world.exchange.accounts_of(world.alice.address):
        assert (view.open_orders, view.waiting_orders, view.cancel_at_ms) == (0, (), 0)
        assert all(reserved == 0 for _, reserved in view.balances)
    assert withdrawn(result) == []


def test_a_key_authorized_in_the_same_block_may_act_in_it(world):
    entry = world.chain.add(world.alice.address, 0, 0, CANCEL)
    again, order = world.alice.authorize(ALL), world.alice.envelope(buy(3, 10))
    assert codes(world.run(again, order, report=[entry])) == []


def test_closing_brings_everything_home(world):
    full_of_orders(world)
    result = request(world, world.alice, CLOSE, time_ms=9_000)
    assert withdrawn(result) == [(BASE, 1_000_000), (QUOTE, 1_000_000)]
    assert {item.account for item in result.rollup.withdrawals} == {world.alice.address}
    for view in world.exchange.accounts_of(world.alice.address):
        assert view.balances == ((0, 0), (0, 0))
    assert codes(world.run(world.alice.envelope(buy(1, 1)))) == ["E109"]


def test_nobody_leaves_a_closed_book_but_all_else_comes_home():
    first, second = make_genesis().markets
    world = World(markets=[Market(first.symbol, 0, 1, 10, 2, 0, 0, RULES), second])
    alice, bob = world.alice, world.bob
    world.run(alice.authorize(ALL), alice.envelope(buy(5, 10), sell(9, 1, market=1)))
    world.run(bob.envelope(commit(bob, sell(9, 5))))
    close(world)
    assert withdrawn(request(world, alice, CLOSE)) == [(BASE, 1_000_000), (QUOTE, 999_900)]
    assert world.balance(alice, QUOTE) == (0, 100)
    run_out(world)
    assert world.balance(alice, QUOTE) == (100, 0)  # cancelled after the auction
    assert withdrawn(request(world, alice, WITHDRAW, QUOTE)) == [(QUOTE, 100)]


def test_a_commitment_keeps_its_bond_until_the_auction():
    first, second = make_genesis().markets
    world = World(markets=[Market(first.symbol, 0, 1, 10, 2, 0, 0, RULES), second])
    alice = world.alice
    world.run(alice.authorize(ALL), alice.envelope(commit(alice, buy(10, 1))))
    reserved = [world.balance(alice, token)[1] for token in (BASE, QUOTE)]
    assert any(reserved)
    assert any(BONDS)
    request(world, alice, CLOSE)
    assert [world.balance(alice, token) for token in (BASE, QUOTE)] == [(0, n) for n in reserved]


def test_a_halted_market_lets_everybody_go():
    first, second = make_genesis().markets
    rules = MarketRules(opening_ms=60_000)
    world = World(markets=[Market(first.symbol, 0, 1, 10, 2, 0, 0, rules), second])
    world.run(world.alice.envelope(buy(5, 10)))
    assert withdrawn(request(world, world.alice, WITHDRAW, QUOTE)) == [(QUOTE, 1_000_000)]


def test_a_validator_leaves_and_its_stake_can_be_asked_for_later():
    world = StakingWorld()
    trader, rest = world.operators[0], [item.address for item in world.operators[1:]]
    result = request(world, trader, CLOSE)
    assert LeaveAnnounced(trader.address, "leave") in result.events
    assert world.stake(trader) == (0, 10_000, 0)
    assert withdrawn(request(world, trader, CLOSE)) == []  # it is leaving already
    for _ in range(4):
        world.begin(holders=[*rest, b""])
    assert withdrawn(request(world, trader, WITHDRAW, BASE)) == [(BASE, 10_000)]


# ---- everything else --------------------------------------------------------------------------


def act(world, trader, *actions, **block):
    return world.run(report=[world.chain.act(trader.address, *actions)], **block)


def test_an_order_can_come_through_the_vault(world):
    world.run(world.alice.envelope(sell(10, 5)))
    result = act(world, world.bob, buy(10, 3))  # who has no key at all
    assert [type(event).__name__ for event in result.events] == ["Placed", "Filled", "Closed"]
    assert result.events[0].source == world.chain.entries[-1].accumulator
    assert result.told == (world.chain.entries[-1].accumulator,)
    assert world.balance(world.bob, BASE) == (1_000_030, 0)  # the fee is less than a unit


def test_what_comes_through_the_vault_is_before_all_transactions_of_its_block(world):
    world.run(world.bob.authorize(ALL))
    world.run(world.alice.envelope(sell(10, 5)))
    entry = world.chain.act(world.alice.address, buy(9, 1), CancelAll(None))
    result = world.run(world.bob.envelope(buy(10, 5)), report=[entry])
    assert [event for event in result.events if type(event).__name__ == "Filled"] == []


def test_each_action_is_refused_on_its_own(world):
    result = act(world, world.alice, Withdraw(9, 1, b"a" * 20), buy(10, 1), buy(10, 10**9))
    assert codes(result) == ["E202", "E105"]
    assert world.exchange.account(world.alice.address).open_orders == 1


def test_what_is_no_action_is_refused_and_consumed(world):
    said = [b"", b"\x00", codec.encode([]), codec.encode([buy(10, 1)])[:-1], bytes(2_048)]
    entries = [world.chain.add(world.alice.address, 0, 0, ACT, one) for one in said]
    result = world.run(report=entries)
    assert codes(result) == ["E101"] * len(said)
    assert codes(act(world, Trader(77), buy(10, 1))) == ["E108"]
    assert world.exchange.inbox.next_index == len(world.chain.entries)


def test_a_validator_can_join_and_leave_where_no_validator_can_refuse_it():
    world = StakingWorld()
    operator, other = world.outsiders[:2]
    keys = make_keys(50, operator)
    joined = act(world, operator, Join(keys, 5_000))
    assert [type(event).__name__ for event in joined.events] == ["Joined", "StakeChanged"]
    forged = replace(make_keys(51, other), anchor_proof=bytes(96))
    assert codes(act(world, other, Join(forged, 5_000))) == ["E221"]
    left = act(world, operator, Leave())
    assert [type(event).__name__ for event in left.events] == ["LeaveAnnounced"]


def test_what_is_said_through_the_vault_is_done_in_its_order(world):
    """Who cancels everything there has no order left, whatever he had said before."""
    alice = world.alice.address
    said = [world.chain.act(alice, buy(10, 1)), world.chain.add(alice, 0, 0, CANCEL)]
    world.run(report=[*said, world.chain.act(alice, buy(9, 1))])
    assert world.exchange.account(alice).open_orders == 1


def test_nobody_withdraws_to_the_vault():
    world = StakingWorld()
    assert codes(world.ask(world.outsiders[0], Withdraw(BASE, 1, VAULT))) == ["E252"]
