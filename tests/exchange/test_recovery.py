"""A block that fails is executed with the least pause that helps, and everything else goes on."""

import os
import signal
from dataclasses import replace

import pytest

from outcry.exchange import BlockInput, EntryKind, Observation, acceptance
from outcry.exchange.hooks import SCHEDULED, has_hook
from outcry.exchange.loops import steps
from outcry.exchange.money.deposits import Deposits
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.owners import Owners
from outcry.exchange.money.rollups import UNSETTLED_ITEMS_MAX
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.orders import parents
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.protocol import FEATURES
from outcry.exchange.recovery import OWNER_PAUSES_MAX
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import (
    Cancel,
    CancelAll,
    Conditional,
    Lifetime,
    Participate,
    Pay,
    PlaceUntil,
    Together,
    Transfer,
    Trigger,
    Withdraw,
)
from outcry.exchange.types.events import ChildPlaced, Closed, Disarmed, Filled, Withdrawn
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import Budget, Market, MarketRules
from outcry.exchange.types.pauses import Paused, Resumed
from outcry.exchange.types.resolutions import Resume
from outcry.exchange.types.tokens import TrialReport
from outcry.features.staking.rules.convictions import Convictions
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.events import Slashed
from outcry.node.execution.rehearsal import is_failure_of_block, rehearse
from outcry.node.faults import TrialLost
from tests.exchange.loan_world import LoanWorld
from tests.exchange.perpetual_world import of
from tests.exchange.recovering import Planted, Recovering, plant, plant_fatal_price
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import BASE, QUOTE, Trader, buy, codes, restored, sell
from tests.sizes import sample

TRANSFER = Transfer(QUOTE, 5, 1)
PAYMENT = Pay(QUOTE, 5, Trader(101).address)  # unlike a transfer, it is no exit
FATAL_PRICE = 666
SECOND = 1  # the other market
RULES = {
    "continuous": MarketRules(),
    "with a band": MarketRules(band_ppm=900_000, halt_ms=20),
    "auctions": MarketRules(auction_ms=100),
}


class Governed(StakingWorld, Recovering):
    def resume(self):
        """Let the operators end the first pause, and return the block in which it ends."""
        for operator in self.operators:
            self.ask(operator, Resume(self.exchange.pauses.in_force[0].height))
        return self.begin()


class Network(Governed):
    """Two markets, in which Alice and Bob trade."""

    def __init__(self, rules=RULES["continuous"]):
        first = Market("BASE-QUOTE", BASE, QUOTE, 1_000, 2, 1_000, 2_000, rules)
        self.markets = [first, Market("BASE-QUOTE2", BASE, QUOTE, 1_000, 2, 0, 0)]
        super().__init__()
        self.endow(self.alice, self.bob)

    def make_exchange(self, **changes):
        return super().make_exchange(markets=self.markets, **changes)

    def trade(self, market=0):
        """The trades within a second after two orders that meet."""
        orders = sell(100, 1, market=market), buy(100, 1, market=market)
        results = [self.run(self.alice.envelope(orders[0]), self.bob.envelope(orders[1]))]
        results += [self.run(time_ms=self.exchange.time_ms + 500) for _ in range(2)]
        return len(of(results, Filled))

    def withdraw(self, trader):
        return self.run(trader.envelope(Withdraw(QUOTE, 10, trader.address)))

    def crowd(self, count):
        found = [Trader(number) for number in range(10, 10 + count)]
        deposits = [self.chain.add(trader.address, QUOTE, 100) for trader in found]
        self.run(*(trader.authorize() for trader in found), report=deposits)
        return found


@pytest.fixture
def fatal_price(monkeypatch):
    plant_fatal_price(monkeypatch, FATAL_PRICE)


@pytest.mark.exhaustive
def test_an_action_that_raises_is_paused_and_what_it_did_is_gone(monkeypatch):
    network = Network()
    plant(monkeypatch, Transfers, "act")
    result = network.run(network.alice.envelope(TRANSFER, sell(100, 1)))
    assert [(event.kind, event.name) for event in of(result, Paused)] == [("action", "Transfer")]
    assert codes(result) == ["E277"]
    assert network.balance(network.alice, QUOTE) == (1_000_000, 0)
    assert network.balance(network.alice, BASE) == (999_000, 1_000)


@pytest.mark.long
def test_repeating_the_trigger_costs_no_second_recovery(monkeypatch):
    network = Network()
    plant(monkeypatch, Transfers, "act")
    for trader in (network.alice, network.alice, network.bob):
        assert codes(network.run(trader.envelope(PAYMENT))) == ["E277"]
    assert codes(network.run(report=[network.chain.act(network.bob.address, PAYMENT)])) == ["E277"]
    assert network.recoveries == 1


@pytest.mark.exhaustive
@pytest.mark.usefixtures("fatal_price")
@pytest.mark.parametrize("rules", RULES)
def test_an_order_that_raises_pauses_its_market_until_operators_resume_it(rules):
    network = Network(RULES[rules])
    [order] = [one.order for one in network.run(network.alice.envelope(sell(900, 1))).events]
    network.run(network.bob.envelope(buy(FATAL_PRICE, 1)))
    assert network.paused == ["market BASE-QUOTE"]
    assert (network.trade(), network.trade(SECOND)) == (0, 1)
    assert of(network.run(network.alice.envelope(Cancel(0, order))), Closed)
    assert of(network.withdraw(network.bob), Withdrawn)
    assert [event.name for event in of(network.resume(), Resumed)] == ["BASE-QUOTE"]
    assert (network.trade(), network.paused, network.recoveries) == (1, [], 1)


@pytest.mark.usefixtures("fatal_price")
def test_a_triggered_order_that_raises_pauses_its_market_and_not_all_stops():
    network = Network()
    network.run(network.bob.envelope(Conditional(buy(FATAL_PRICE, 1), Trigger.RISES, 100, 0, "")))
    assert network.trade() == 0
    assert network.paused == ["market BASE-QUOTE"]


def test_waiting_orders_are_cancelled_if_they_cannot_follow_trades(monkeypatch):
    network = Network()
    network.run(network.bob.envelope(Conditional(buy(200, 1), Trigger.RISES, 150, 0, "")))
    plant(monkeypatch, Triggers, "look")
    assert [event.reason for event in of(network.run(), Disarmed)] == ["cancelled"]
    assert network.paused == ["feature fills"]
    assert network.trade() == 1
    network.exchange.audit()


@pytest.mark.long
@pytest.mark.usefixtures("fatal_price")
def test_actions_that_belong_together_are_refused_together():
    network = Network()
    both = Together(), buy(5, 1, market=SECOND), buy(FATAL_PRICE, 1)
    network.run(network.bob.envelope(both[2]))
    assert codes(network.run(network.bob.envelope(*both))) == ["E277", "E277"]
    assert network.balance(network.bob, QUOTE) == (1_000_000, 0)


@pytest.mark.usefixtures("fatal_price")
@pytest.mark.long
def test_two_failures_in_one_block_get_a_pause_each(monkeypatch):
    network = Network()
    plant(monkeypatch, Transfers, "act")
    fatal = buy(FATAL_PRICE, 1, market=SECOND)
    network.run(network.alice.envelope(PAYMENT), network.bob.envelope(fatal))
    assert (network.paused, network.recoveries) == (["action Pay", "market BASE-QUOTE2"], 1)


def test_scheduled_work_that_raises_pauses_its_feature(monkeypatch):
    network = Network()
    plant(monkeypatch, Expiries, "begin_block")
    assert network.trade() == 1
    assert network.paused == ["feature expiries"]
    assert codes(network.run(network.bob.envelope(PlaceUntil(buy(5, 1), 10**6)))) == ["E277"]


@pytest.mark.parametrize("rules", RULES.values(), ids=RULES)
def test_work_that_fails_after_trades_is_paused_and_not_their_markets(monkeypatch, rules):
    network = Network(rules)
    plant(monkeypatch, Fees, "end_block", lambda fees: fees.context.engine.fills())
    assert (network.trade(), network.trade(SECOND)) == (1, 1)
    assert network.paused == ["feature fees"]


def test_a_loop_that_would_never_end_fails_at_its_bound(monkeypatch):
    network = Network()
    monkeypatch.setattr(Expiries, "begin_block", lambda _: list(steps(1_000, "expiring")))
    network.run()
    assert network.paused == ["feature expiries"]


@pytest.mark.long
def test_money_out_of_nowhere_shows_at_the_end_and_pauses_the_action_that_made_it(monkeypatch):
    network = Network()
    monkeypatch.setattr(
        Transfers, "act", lambda transfers, asked: transfers.context.money.give(asked.account, 0, 1)
    )
    network.run(network.bob.envelope(buy(5, 1)), network.alice.envelope(PAYMENT))
    assert network.paused == ["action Pay"]


@pytest.mark.long
def test_a_parent_order_that_raises_pauses_only_orders_of_its_kind(monkeypatch):
    network = Network()
    carol = network.newcomer()
    following = Participate(buy(110, 5, lifetime=Lifetime.IOC), 500_000, 60_000)
    network.run(network.alice.envelope(following), network.bob.envelope(sell(101, 9)))
    with monkeypatch.context() as patch:
        plant(patch, parents, "ChildPlaced")
        result = network.run(carol.envelope(buy(101, 2)))
    assert network.paused == ["action Participate"]
    assert [fill.size for fill in of(result, Filled)] == [2]
    network.resume()
    assert of(network.run(carol.envelope(buy(101, 2))), ChildPlaced)
    assert (network.paused, network.recoveries) == ([], 1)


def test_a_withdrawal_that_raises_is_paused_for_its_owner_alone(monkeypatch):
    network = Network()
    alice = network.alice
    plant(monkeypatch, WithdrawalQueue, "act", lambda _, one: one.account.address == alice.address)
    assert codes(network.withdraw(alice)) == codes(network.withdraw(alice)) == ["E277"]
    assert network.paused == [f"action Withdraw of 0x{alice.address.hex()}"]
    assert of(network.withdraw(network.bob), Withdrawn)


@pytest.mark.parametrize("is_one_block", [True, False])
@pytest.mark.long
def test_after_a_few_owners_it_is_paused_for_all_and_the_vault_still_serves(
    monkeypatch, is_one_block
):
    network = Network()
    traders = network.crowd(3 * OWNER_PAUSES_MAX)
    plant(monkeypatch, WithdrawalQueue, "act")
    envelopes = [trader.envelope(Withdraw(QUOTE, 10, trader.address)) for trader in traders]
    for block in [envelopes] if is_one_block else zip(envelopes):
        network.run(*block)
    assert network.paused[-1] == "action Withdraw"
    assert network.recoveries == (1 if is_one_block else OWNER_PAUSES_MAX + 1)
    request = network.chain.add(traders[0].address, QUOTE, 0, EntryKind.WITHDRAW)
    assert of(network.run(report=[request]), Withdrawn)


@pytest.mark.long
def test_a_request_through_the_vault_that_raises_does_not_hold_up_the_inbox(monkeypatch):
    network = Network()
    alice, bob = network.alice.address, network.bob.address
    plant(monkeypatch, Owners, "serve", lambda _, entry: entry.account == alice)
    result = network.run(
        report=[network.chain.add(one, 0, 0, EntryKind.CLOSE) for one in (alice, bob)]
    )
    assert (network.paused, codes(result)) == ([f"action Request of 0x{alice.hex()}"], ["E166"])
    assert {event.account for event in of(result, Withdrawn)} == {bob}


def test_a_deposit_that_raises_stays_in_the_inbox_and_is_credited_after_the_pause(monkeypatch):
    network = Network()
    deposit = network.chain.add(network.bob.address, QUOTE, 7)
    with monkeypatch.context() as patch:
        plant(patch, Deposits, "credit")
        network.run(report=[deposit])
    assert (network.paused, network.exchange.inbox.next_index) == (["feature inbox"], deposit.index)
    network.resume()
    network.run(report=[deposit])
    assert network.balance(network.bob, QUOTE) == (1_000_007, 0)


def test_an_authorization_that_raises_is_refused_for_its_owner(monkeypatch):
    network = Network()
    plant(monkeypatch, acceptance, "Authorized")
    assert codes(network.run(network.bob.authorize())) == ["E166"]
    assert network.paused == [f"action Authorization of 0x{network.bob.address.hex()}"]


def test_a_pause_is_in_the_snapshot_and_a_state_without_one_has_no_such_part(monkeypatch):
    network = Network()
    assert b"pauses" not in take(network.exchange)
    plant(monkeypatch, Expiries, "begin_block")
    network.run()
    twin, block = restored(network.exchange), next_block(network)
    assert twin.apply(block) == network.exchange.apply(block)


class Complete(LoanWorld, Recovering):
    """A network with every feature."""

    def make_exchange(self, **changes):
        return super().make_exchange(
            budgets=[Budget("reserve", "company", b"r" * 20, 1)], **changes
        )


def test_an_upgrade_ends_every_pause(monkeypatch):
    network = Network()
    plant(monkeypatch, Expiries, "begin_block")
    network.run()
    assert network.paused == ["feature expiries"]
    monkeypatch.undo()
    exchange = network.exchange
    block = BlockInput(exchange.height + 1, exchange.time_ms, (), is_upgrade=True)
    assert of(network.carry_out(block), Resumed)
    assert network.paused == []


def test_a_resolution_ends_a_pause_with_the_next_epoch(monkeypatch):
    network = Governed()
    with monkeypatch.context() as patch:
        plant(patch, Expiries, "begin_block")
        height = network.run().height
    assert codes(network.ask(network.operators[0], Resume(height + 1))) == ["E196"]
    assert codes(network.ask(network.outsiders[0], Resume(height))) == ["E195"]
    for operator in network.operators[:3]:
        network.ask(operator, Resume(height))
    assert not of(network.begin(), Resumed)
    network.ask(network.operators[3], Resume(height))
    assert network.paused == ["feature expiries"]
    assert of(network.begin(), Resumed)
    assert network.paused == []


@pytest.mark.exhaustive
@pytest.mark.parametrize("kind", [Staking, Convictions])
def test_epochs_that_a_paused_feature_misses_excuse_no_double_signature(monkeypatch, kind):
    network = Governed()
    with monkeypatch.context() as patch:
        plant(patch, kind, "end_block")
        network.run()
    network.begin()
    assert of(network.resume(), Resumed)
    assert network.exchange.context.the(Convictions).record().reused == []


def test_a_verdict_waits_for_the_end_of_a_pause_of_stakes(monkeypatch):
    network = Governed()
    guilty = network.operators[0].address
    with monkeypatch.context() as patch:
        plant(patch, Staking, "begin_epoch")
        paused = network.begin(slashes={guilty: 500_000}, jailed=(guilty,))
    assert (network.paused, of(paused, Slashed)) == (["feature stakes"], [])
    assert [event.operator for event in of(network.resume(), Slashed)] == [guilty]
    assert network.registration(network.operators[0]).jailed
    assert not of(network.begin(), Slashed)


def test_withdrawals_reach_the_vault_while_the_inbox_is_paused(monkeypatch):
    network = Network()
    plant(monkeypatch, Deposits, "credit")
    network.run(report=[network.chain.add(network.bob.address, QUOTE, 7)])
    for number in range(1, 2 * UNSETTLED_ITEMS_MAX):
        seen = Observation(7, bytes(32), 0, bytes(32), [], network.exchange.rollups.number)
        withdrawal = network.bob.envelope(Withdraw(QUOTE, 1_000, network.bob.address))
        block = replace(next_block(network), time_ms=number * 10**7, transactions=(withdrawal,))
        result = network.carry_out(replace(block, observations=tuple(enumerate([seen] * 3))))
        assert len(result.rollup.withdrawals) == 1


SCHEDULED_WORK = [(kind, hook) for kind in FEATURES for hook in SCHEDULED if has_hook(kind, hook)]


@pytest.mark.parametrize(("kind", "hook"), sample([*SCHEDULED_WORK, (Triggers, "look")], 8))
@pytest.mark.long
def test_any_scheduled_work_can_fail_and_money_still_comes_out(monkeypatch, kind, hook):
    network = Complete()
    plant(monkeypatch, kind, hook)
    network.begin_epoch(0, 1, 2, 3)
    network.tick()
    network.carry_out(replace(next_block(network), reports=((0, TrialReport(1, "sound")),)))
    owner = network.carrier
    assert of(network.act(owner, CancelAll(None), Withdraw(1, 5, owner.address)), Withdrawn)
    assert network.recoveries == 1


# ---- trials, and what no pause mends ------------------------------------------------------------


def next_block(network):
    exchange = network.exchange
    return BlockInput(exchange.height + 1, exchange.time_ms, ())


@pytest.mark.long
def test_trials_in_child_processes_find_the_pause_and_leave_the_exchange_as_it_is(monkeypatch):
    network = Network()
    plant(monkeypatch, Expiries, "begin_block")
    exchange = restored(network.exchange)
    before = take(exchange)
    assert list(map(str, rehearse(exchange, next_block(network)))) == ["feature expiries"]
    assert take(exchange) == before


def test_a_block_that_executes_in_its_trial_gets_no_pause():
    network = Network()
    before = take(network.exchange)
    assert rehearse(network.exchange, next_block(network)) == ()
    assert take(network.exchange) == before


@pytest.mark.long
def test_a_node_stops_if_the_accounting_fails_whatever_is_paused():
    network = Network()
    network.exchange.context.supply[QUOTE] += 1
    with pytest.raises(StateCorrupt, match="whatever is paused"):
        rehearse(network.exchange, next_block(network))


def lack_memory(_):
    raise MemoryError


@pytest.mark.parametrize("fail", [lack_memory, lambda _: os.kill(os.getpid(), signal.SIGKILL)])
def test_a_failure_of_the_machine_in_a_trial_stops_the_node_and_pauses_nothing(monkeypatch, fail):
    network = Network()
    monkeypatch.setattr(Expiries, "begin_block", fail)
    network.exchange = restored(network.exchange)
    with pytest.raises(TrialLost):
        rehearse(network.exchange, next_block(network))


def test_memory_and_disk_are_the_machines_and_all_else_is_the_blocks():
    assert not any(map(is_failure_of_block, [MemoryError(), OSError(28, "full"), TrialLost()]))
    assert all(map(is_failure_of_block, [Planted(), KeyError(), StateCorrupt(), RecursionError()]))
