"""A closed account has no orders, no money and no keys, and its owner lost nothing."""

import pytest

from outcry.exchange.envelope import Scope
from outcry.exchange.money.withdrawals import WITHDRAWALS_PER_OWNER_MAX
from outcry.exchange.types import actions
from outcry.exchange.types.events import AccountClosed, Authorized, Event, Rejected, Withdrawn
from outcry.exchange.types.genesis import Market, MarketRules
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.orders.test_commitments import BONDS, RULES, close, commit, run_out
from tests.exchange.staking.staking_world import STAKER, StakingWorld
from tests.exchange.world import ALL, BASE, QUOTE, World, buy, codes, make_genesis, sell

KEY = SigningKey(b"k" * 32)

SWITCH_MS = 5_000


def ready(world: World) -> World:
    """Alice may close accounts, and has 1,000 quote units in her second subaccount."""
    world.run(world.alice.authorize(ALL))
    world.run(world.alice.envelope(actions.Transfer(QUOTE, 1_000, 2)))
    return world


@pytest.fixture
def world() -> World:
    return ready(World())


def revoked(events: tuple[Event, ...]) -> list[bytes]:
    return [event.key for event in events if isinstance(event, Authorized) and not event.scope]


def test_a_subaccount_sends_everything_home(world):
    alice = world.alice
    stop = actions.Conditional(sell(0, 1, lifetime=2), actions.Trigger.FALLS, 5, 0, "")
    world.run(alice.authorize(key=KEY, subaccount=2))
    world.run(alice.envelope(buy(10, 10), stop, actions.CancelAfter(SWITCH_MS), subaccount=2))
    events = world.run(alice.envelope(actions.CloseAccount(), subaccount=2)).events
    assert isinstance(events[-1], AccountClosed)
    assert revoked(events) == [KEY.public]
    view = world.exchange.account(alice.at(2))
    assert view.balances == ((0, 0), (0, 0))
    assert (view.open_orders, view.waiting_orders, view.cancel_at_ms) == (0, (), 0)
    assert world.balance(alice, QUOTE) == (1_000_000, 0)
    assert (
        codes(world.run(alice.envelope(actions.CancelAll(None)))) == []
    )  # the owner's key is as before


def test_a_main_account_is_withdrawn_to_its_owner(world):
    alice = world.alice
    world.run(alice.envelope(actions.CloseAccount(), subaccount=2), alice.envelope(sell(10, 10)))
    events = world.run(alice.envelope(actions.CloseAccount())).events
    paid = [event for event in events if isinstance(event, Withdrawn)]
    assert [(event.token, event.units) for event in paid] == [(BASE, 10**6), (QUOTE, 10**6)]
    assert {event.recipient for event in paid} == {alice.address}
    assert revoked(events) == [alice.key.public]
    assert world.balance(alice, QUOTE) == world.balance(alice, BASE) == (0, 0)
    assert codes(world.run(alice.envelope(actions.CancelAll(None)))) == ["E109"]


def test_a_deposit_and_a_new_authorization_open_it_again(world):
    alice = world.alice
    world.run(
        alice.envelope(actions.CloseAccount(), subaccount=2), alice.envelope(actions.CloseAccount())
    )
    world.chain.add(alice.address, QUOTE, 500)
    world.run(alice.authorize(), report=world.chain.entries[-1:])
    assert codes(world.run(alice.envelope(buy(10, 1)))) == []
    assert world.balance(alice, QUOTE) == (480, 20)


def refused(world: World, *, subaccount: int = 0) -> str:
    """The code with which closing is refused; then nothing has changed."""
    alice = world.alice
    before = world.exchange.accounts_of(alice.address)
    (code,) = codes(world.run(alice.envelope(actions.CloseAccount(), subaccount=subaccount)))
    after = world.exchange.accounts_of(alice.address)
    assert [(view.balances, view.open_orders) for view in after] == [
        (view.balances, view.open_orders) for view in before
    ]
    return code


def test_a_main_account_is_not_closed_while_a_subaccount_has_orders(world):
    world.run(world.alice.envelope(buy(10, 10), subaccount=2))
    assert refused(world) == "E251"


def test_what_lies_idle_in_subaccounts_comes_along(world):
    alice = world.alice
    world.run(alice.envelope(actions.Transfer(BASE, 1, 3)))
    events = world.run(alice.envelope(actions.CloseAccount())).events
    paid = [event for event in events if isinstance(event, Withdrawn)]
    assert [(event.token, event.units) for event in paid] == [(BASE, 10**6), (QUOTE, 10**6)]
    views = world.exchange.accounts_of(alice.address)
    assert {view.balances for view in views} == {((0, 0), (0, 0))}


def test_an_order_that_waits_in_an_empty_subaccount_binds_the_main_one(world):
    """Or it would trade with whatever comes later, and nobody has a key to cancel it."""
    alice = world.alice
    stop = actions.Conditional(sell(0, 1, lifetime=2), actions.Trigger.FALLS, 5, 0, "")
    world.run(alice.envelope(actions.CloseAccount(), stop, subaccount=2))
    assert refused(world) == "E251"
    assert codes(world.run(alice.envelope(actions.CancelAll(None), subaccount=2))) == []
    assert codes(world.run(alice.envelope(actions.CloseAccount()))) == []


@pytest.mark.parametrize("cancels_first", [False, True])
def test_what_a_revoked_key_has_signed_is_not_executed_behind_the_closing(cancels_first):
    """Also where all envelopes of a block are judged before anybody acts."""
    first, second = make_genesis().markets
    rules = MarketRules(cancels_first=cancels_first)
    world = World(markets=[Market(first.symbol, 0, 1, 10, 2, 0, 0, rules), second])
    alice = world.alice
    world.run(alice.authorize(Scope.TRADE, key=KEY, broker=world.bob.address))
    stop = actions.Conditional(sell(0, 1, lifetime=2), actions.Trigger.FALLS, 5, 0, "")
    late = alice.envelope(stop, key=KEY)
    result = world.run(alice.envelope(actions.CloseAccount()), late)
    assert [event for event in result.events if hasattr(event, "code")] == [
        Rejected(late.id, "E109")
    ]
    assert world.exchange.account(alice.address).waiting_orders == ()


def test_it_is_refused_when_not_all_could_be_withdrawn(world):
    alice = world.alice
    world.run(alice.envelope(actions.CloseAccount(), subaccount=2))
    count = WITHDRAWALS_PER_OWNER_MAX - 1
    asked = [actions.Withdraw(QUOTE, 1, alice.address)] * count
    assert codes(world.run(alice.envelope(*asked), time_ms=world.exchange.time_ms)) == []
    assert refused(world) == "E210"


def test_a_commitment_binds_the_account(world):
    first, second = make_genesis().markets
    world = ready(World(markets=[Market(first.symbol, 0, 1, 10, 2, 0, 0, RULES), second]))
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(actions.Transfer(BASE, BONDS[1], 2)))
    world.run(alice.envelope(commit(alice, buy(10, 1)), subaccount=2))
    assert refused(world, subaccount=2) == "E251"
    close(world)
    run_out(world)  # nobody revealed it
    world.run(alice.envelope(buy(9, 1), subaccount=2), bob.envelope(commit(bob, sell(9, 5))))
    close(world)
    assert world.exchange.book(0).closed
    assert refused(world, subaccount=2) == "E251"  # nobody leaves now
    run_out(world)
    assert codes(world.run(alice.envelope(actions.CloseAccount(), subaccount=2))) == []


def test_a_validator_binds_the_account():
    world = StakingWorld()
    operator, outsider = world.operators[0], world.outsiders[0]
    world.run(operator.authorize(STAKER | ALL), outsider.authorize(STAKER | ALL))
    assert world.registration(operator)
    assert codes(world.ask(operator, actions.CloseAccount())) == ["E251"]
    assert codes(world.ask(outsider, actions.CloseAccount())) == []
    assert world.stake(outsider) == (0, 0, 0)


def test_whoever_only_trades_closes_nothing(world):
    alice = world.alice
    for scope in (
        Scope.TRADE | Scope.WITHDRAW,
        Scope.TRADE,
        Scope.TRANSFER | Scope.TRADE,
        Scope.TRANSFER | Scope.WITHDRAW,
    ):
        world.run(alice.authorize(scope))
        assert codes(world.run(alice.envelope(actions.CloseAccount(), subaccount=2))) == ["E109"]


def test_what_stands_behind_it_in_the_envelope_finds_nothing(world):
    alice = world.alice
    then: list[actions.Place | actions.Pay] = [buy(1, 1), actions.Pay(QUOTE, 1, world.bob.address)]
    asked = alice.envelope(actions.CloseAccount(), *then, subaccount=2)
    assert codes(world.run(asked)) == ["E105", "E105"]
