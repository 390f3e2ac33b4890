"""The sender does not choose what is paused, and operators can resolve it."""

import pytest

from outcry.exchange.due import NOW
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.recovery import OWNER_PAUSES_MAX
from outcry.exchange.types.actions import (
    Conditional,
    Lifetime,
    Pay,
    Together,
    Transfer,
    Trigger,
    Twap,
    Withdraw,
)
from outcry.exchange.types.events import Withdrawn
from outcry.exchange.types.pauses import Paused, Resumed
from outcry.exchange.types.resolutions import Resume, Suspend
from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.features.staking.rules.pause_votes import PauseVotes
from outcry.primitives.text.intervals import HOUR_MS
from tests.exchange.perpetual_world import of
from tests.exchange.recovering import plant, plant_fatal_price
from tests.exchange.test_recovery import FATAL_PRICE, SECOND, TRANSFER, Governed, Network
from tests.exchange.world import BASE, QUOTE, buy, codes, restored, sell

FATAL = buy(FATAL_PRICE, 1, market=SECOND, lifetime=Lifetime.IOC)
MARKET = Suspend("market", "BASE-QUOTE", 2)


@pytest.fixture(autouse=True)
def _fatal_price(monkeypatch):
    plant_fatal_price(monkeypatch, FATAL_PRICE)


@pytest.mark.exhaustive
def test_a_payment_that_funds_a_failing_order_is_not_paused():
    network = Network()
    [poor] = network.crowd(1)
    network.run(network.alice.envelope(Pay(QUOTE, 10_000, poor.address)), poor.envelope(FATAL))
    assert network.paused == ["market BASE-QUOTE2"]


@pytest.mark.long
def test_a_market_whose_trade_funds_a_failing_order_goes_on():
    network = Network()
    [poor] = network.crowd(1)
    network.run(network.alice.envelope(Pay(BASE, 1_000, poor.address), buy(5_000, 1)))
    network.run(poor.envelope(sell(5_000, 1), FATAL, TRANSFER))
    assert network.paused == ["market BASE-QUOTE2"]


def test_a_stop_order_that_funds_a_failing_order_is_not_paused():
    network = Network()
    [poor] = network.crowd(1)
    network.run(network.alice.envelope(Pay(BASE, 1_000, poor.address), buy(5_000, 2)))
    stop = Conditional(sell(5_000, 1), Trigger.FALLS, 5_000, 0, "")
    network.run(poor.envelope(stop), network.bob.envelope(sell(5_000, 1)), poor.envelope(FATAL))
    assert network.paused == ["market BASE-QUOTE2"]


def test_an_action_that_funds_a_failing_child_order_goes_on():
    network = Network()
    [poor] = network.crowd(1)
    network.run(network.bob.envelope(sell(600, 9, market=SECOND)))
    parent = Twap(buy(FATAL_PRICE, 2, market=SECOND, lifetime=Lifetime.IOC), 2, 1_000)
    network.run(poor.envelope(parent), network.alice.envelope(Pay(QUOTE, 10_000, poor.address)))
    assert network.paused == ["action Twap"]


def test_a_failing_group_pauses_none_of_its_actions():
    network = Network()
    payment = Pay(QUOTE, 1, network.bob.address)
    network.run(network.alice.envelope(Together(), buy(FATAL_PRICE, 1), payment))
    assert network.paused == [f"action Together of 0x{network.alice.address.hex()}"]


@pytest.mark.long
def test_an_exit_is_paused_for_everybody_only_after_it_has_failed_for_several(monkeypatch):
    network = Network()
    *first, last = network.crowd(OWNER_PAUSES_MAX + 1)
    plant(monkeypatch, Transfers, "act")
    network.run(*(one.envelope(TRANSFER) for one in first))
    assert network.paused == [f"action Transfer of 0x{one.address.hex()}" for one in first]
    network.run(last.envelope(TRANSFER))
    assert network.paused[OWNER_PAUSES_MAX:] == ["action Transfer"]


@pytest.mark.long
def test_scheduled_work_and_an_order_that_fail_in_one_block_get_a_pause_each(monkeypatch):
    network = Network()
    plant(monkeypatch, Expiries, "begin_block")
    network.run(network.bob.envelope(FATAL))
    assert (network.paused, network.recoveries) == (["feature expiries", "market BASE-QUOTE2"], 1)


def resolve(network, motion):
    for operator in network.operators[:4]:
        assert codes(network.ask(operator, motion)) == []


def test_a_resolved_pause_lasts_from_the_next_block_to_the_first_epoch_after_its_time():
    network = Governed()
    resolve(network, MARKET)
    assert (network.paused, network.exchange.due_ms()) == ([], NOW)
    network.exchange = restored(network.exchange)
    result = network.ask(network.outsiders[0], buy(1, 1))
    assert ([one.name for one in of(result, Paused)], codes(result)) == (["BASE-QUOTE"], ["E277"])
    assert not of(network.begin(), Resumed)
    network.exchange = restored(network.exchange)
    assert not of(network.run(time_ms=network.exchange.time_ms + 2 * HOUR_MS), Resumed)
    assert of(network.begin(), Resumed)
    assert codes(network.ask(network.outsiders[0], buy(1, 1))) == []


@pytest.mark.long
def test_operators_can_extend_their_pause_and_end_it_early():
    network = Governed()
    resolve(network, MARKET)
    height = network.run(time_ms=network.exchange.time_ms + 3 * HOUR_MS).height
    resolve(network, MARKET)
    assert not of(network.begin(), Resumed)
    resolve(network, Resume(height))
    assert of(network.begin(), Resumed)
    assert not of(network.run(), Paused)


@pytest.mark.parametrize(
    "name", ["action Withdraw", "action Resume", "action Envelope", "feature inbox", "market NONE"]
)
def test_exits_votes_and_unknown_parts_cannot_be_paused_by_a_vote(name):
    network = Governed()
    assert codes(network.ask(network.operators[0], Suspend(*name.split(), 1))) == ["E196"]


def test_a_vote_cannot_put_an_end_to_the_pause_of_a_failed_block():
    network = Governed()
    network.ask(network.outsiders[0], buy(FATAL_PRICE, 1))
    assert codes(network.ask(network.operators[0], MARKET)) == ["E196"]


def test_free_balances_leave_while_all_is_paused_that_operators_can_pause():
    network = Governed()
    for pause in network.exchange.context.the(PauseVotes).allowed():
        network.exchange.pauses.schedule(pause, network.exchange.time_ms + HOUR_MS)
    owner = network.outsiders[0]
    network.run(owner.authorize(SCOPE_ALL))
    result = network.ask(owner, Transfer(QUOTE, 1, 1), Withdraw(QUOTE, 10, owner.address))
    assert (codes(result), len(of(result, Withdrawn))) == ([], 1)
    assert "feature marketplace" in network.paused
