"""When a validator sees a divergence, and which exits it pays for."""

from itertools import islice
from types import SimpleNamespace

import pytest

from outcry.features.proven.service.duties.views import LedgerPosition
from outcry.features.proven.service.retirement import exits, payments
from outcry.features.proven.service.retirement.divergence import (
    LOST_BLOCK_S_MAX,
    DivergenceWatch,
    lacks_entries,
)
from outcry.features.proven.service.retirement.payments import LastPayment, last_payments
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.history import StateEntry, StateHistory
from outcry.features.states.types.blocks import AGE_S_MAX
from outcry.features.states.types.slots import Slot, Source, Target
from outcry.settlement.faults import TransactionReverted
from tests.features.proven.duties.test_decisions import SENDERS, Duties, head

DEPLOYMENT = SimpleNamespace(needs_exit_key=False)
FEES = [5, 1_000]


def deposit(account, token, units):
    return Slot(Source.INBOX, Target.OWN, account, buys=token, got=units)


def closed(*balances):
    history = StateHistory(0)
    history.is_closed = True
    for balance in balances:
        history.ledger.apply(deposit(*balance), 0)
    return history


def has_diverged(view, final=0, position=None):
    view = view._replace(outline=view.outline._replace(final=final))
    return DivergenceWatch().has_diverged(position or view.position, 0, head(0, final=final), view)


def test_a_foreign_block_is_a_divergence_only_once_it_is_final():
    world = Duties()
    own, foreign = world.cut
    assert not has_diverged(world.view(foreign))
    assert not has_diverged(world.view(own), final=1)
    assert has_diverged(world.view(foreign), final=1)


def test_a_lost_entry_is_a_divergence_once_its_block_is_too_old():
    world = Duties()
    assert not has_diverged(world.view(age_s=AGE_S_MAX))
    assert not has_diverged(world.view()._replace(lacks_entries=True))
    assert has_diverged(world.view(age_s=AGE_S_MAX)._replace(lacks_entries=True))


def test_entries_are_compared_without_the_amounts_of_forced_withdrawals():
    history, forced = closed((1, 0, 7)), StateEntry(Slot(Source.INBOX, Target.WALLET, 1), 0)
    drafts = [BlockDraft(1, 0, [forced.authorized(history.ledger)])]
    assert lacks_entries(history, drafts)
    history.inbox.append(forced)
    assert not lacks_entries(history, drafts)


def test_a_lost_block_is_a_divergence_but_an_endpoint_that_lags_is_not():
    watch, late_s = DivergenceWatch(), LOST_BLOCK_S_MAX + 1
    first, second = (LedgerPosition(final, 0, ()) for final in (1, 2))
    assert not watch.has_diverged(first, 0, head(0), None)
    assert not watch.has_diverged(first, 9 * late_s, head(0), None)
    assert watch.has_diverged(first, late_s, head(0, time_s=late_s), None)
    assert not watch.has_diverged(second, late_s, head(0, final=1, time_s=late_s), None)


@pytest.mark.parametrize("accounts", [10, 100])
def test_dust_and_unlisted_tokens_add_no_payment(accounts):
    dust = [(at, *held) for at in range(3, 3 + accounts) for held in ((0, 49), (2, 10**9))]
    history = closed((1, 1, 10_000), *dust)
    for units in 49, 55:
        history.inbox.append(StateEntry(deposit(2, 0, units), 0))
    assert last_payments(history, FEES).exits == [(2, 0, 55, 1), (1, 1, 10_000, None)]


def test_only_the_largest_payments_are_sent(monkeypatch):
    monkeypatch.setattr(payments, "PAYMENTS_ITEMS_MAX", 2)
    history = closed((1, 0, 50), (2, 0, 500), (3, 0, 70))
    assert [one.account for one in last_payments(history, FEES).exits] == [2, 3]


def test_validators_take_different_shares_in_each_turn_and_each_reaches_all():
    due, senders = list(range(11)), SENDERS[:4]
    turns = [list(payments.shares_in_turn(due, senders, own)) for own in senders]
    for shares in *turns, *zip(*turns, strict=True):
        assert sorted(one for share in shares for one in share) == due


@pytest.mark.parametrize(("gas", "mined"), [(1, exits.FAILED_CALLS_MAX), (10**7, 0)])
def test_receivers_that_waste_gas_cost_a_bounded_number_of_transactions(gas, mined):
    def revert(call):
        sent.append(call)
        raise TransactionReverted("the receiver refuses")

    sent, sender = [], exits.ExitSender()
    chain = SimpleNamespace(gas_of=lambda _: gas, send=revert, deployment=DEPLOYMENT)
    state = SimpleNamespace(chain=chain, number=1, has_exited=lambda *_: False)
    for payment in (LastPayment(account, 0, 50) for account in range(30)):
        if sender.is_due(state, payment):
            sender.send(state, payment, StateCall(None, b""))
    assert len(sent) == mined
    assert sender.is_due(state, LastPayment(1, 1, 50))


def test_a_refund_may_take_less_gas_than_an_exit_because_deposits_are_cheap_to_repeat():
    sent = []
    chain = SimpleNamespace(
        gas_of=lambda _: exits.EXIT_GAS_MAX, send=sent.append, deployment=DEPLOYMENT
    )
    state = SimpleNamespace(chain=chain, number=1, entry=lambda _: 1)
    for entry in 0, None:
        exits.ExitSender().send(state, LastPayment(1, 0, 50, entry), StateCall(None, b""))
    assert len(sent) == 1


@pytest.mark.parametrize("count", [700, 7_000])
def test_validators_seldom_send_the_same_payment_of_an_absent_one(count):
    """In each block of the chain, six of seven validators send their next unpaid payment."""
    senders, paid, sent = SENDERS[:7], set(), 0
    shares = [payments.shares_in_turn(range(count), senders, own) for own in senders[1:]]
    queues = [(one for share in own for one in share if one not in paid) for own in shares]
    while block := [one for queue in queues for one in islice(queue, 1)]:
        paid.update(block)
        sent += len(block)
    assert len(paid) == count
    assert sent - count < 30


def test_a_block_that_was_cut_during_a_long_read_of_the_logs_is_not_foreign():
    world = Duties()
    view = world.view(world.cut[0])
    read = view._replace(built=[], position=view.position._replace(serials=()))
    assert has_diverged(read, final=1)
    assert not has_diverged(read, final=1, position=view.position)
