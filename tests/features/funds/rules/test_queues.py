"""Tickets wait for enough owners, and the treasury pays their fees and their wait."""

from types import SimpleNamespace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.types.actions import CloseAccount, Transfer
from outcry.exchange.types.block import BlockInput
from outcry.exchange.types.events import Transferred
from outcry.exchange.types.faults import InsufficientFunds
from outcry.exchange.types.pauses import Pause
from outcry.features.funds.rules.tickets import largest_batch
from outcry.features.funds.types import errors, terms
from outcry.features.funds.types.actions import Allocate, AppointTreasury, CancelTicket
from outcry.features.funds.types.events import TicketEnded, TicketFilled
from outcry.features.notes.rules import publishing
from outcry.features.pricing.rules import Pricing
from outcry.primitives.notes.entries import decode_entry
from tests.exchange.pool_world import FEE
from tests.exchange.world import BASE, QUOTE, codes
from tests.features.amm.rules.world import events
from tests.features.funds.rules.world import FUND, SHARES, WEALTH, FundWorld


@pytest.fixture
def world():
    return FundWorld()


@pytest.fixture
def treasury(world):
    (owner,) = world.providers(1)
    assert codes(world.vote(AppointTreasury(owner.address))) == []
    return owner


def reasons(result):
    return [event.reason for event in events(result, TicketEnded)]


def test_the_tenth_owner_makes_a_batch_and_each_pays_the_same(world):
    providers, (base, quote) = world.providers(10), world.fund.assets().cost(SHARES)
    world.join(providers[:9], spare=500)
    assert events(world.batch(), TicketFilled) == []
    world.join(providers[9:])
    world.batch()
    for provider, entry in zip(
        providers, map(decode_entry, world.notes.entries[-10:]), strict=True
    ):
        assert (entry.account, entry.token, entry.units) == (provider.address, FUND, SHARES)
        assert world.free(provider) == [WEALTH - base, WEALTH - quote - FEE]
    assert world.fund.shares == 10 * SHARES


@given(st.lists(st.integers(0, 60), min_size=3, max_size=3), st.randoms(use_true_random=True))
def test_a_batch_is_the_largest_set_that_meets_all_its_levels(counts, random):
    levels = [one for one, count in zip(terms.LEVELS, counts, strict=True) for _ in range(count)]
    largest = max((size for size, level in enumerate(levels, 1) if level <= size), default=0)
    random.shuffle(levels)
    batch = largest_batch(SimpleNamespace(terms=SimpleNamespace(level=one)) for one in levels)
    assert len(batch) == min(largest, terms.BATCH_TICKETS_MAX)
    assert all(ticket.terms.level <= len(batch) for ticket in batch)


def test_subaccounts_cannot_fill_a_queue_around_a_provider(world):
    world.join([world.alice, world.bob])
    for number in range(1, 10):
        world.do(world.bob, *(Transfer(token, 2 * SHARES, number) for token in (BASE, QUOTE)))
        joining = world.bob.envelope(world.ticket(), subaccount=number)
        assert codes(world.run(joining)) == [errors.TicketRefused.code]
    assert events(world.batch(), TicketFilled) == []


def test_a_ticket_that_does_not_cover_the_cost_counts_for_no_level(world):
    providers = world.providers(10)
    world.join(providers[:9], spare=SHARES)
    world.join(providers[9:], spare=SHARES // 100)
    world.trade(10_000)
    assert events(world.batch(), TicketFilled) == []
    world.trade(-10_000)
    assert len(events(world.batch(), TicketFilled)) == 10


def test_a_batch_waits_while_the_vault_lacks_too_much_of_the_log(world, monkeypatch):
    world.join(world.providers(10))
    with monkeypatch.context() as patched:
        patched.setattr(publishing, "BACKLOG_ITEMS_MAX", 0)
        assert events(world.batch(), TicketFilled) == []
    assert len(events(world.batch(), TicketFilled)) == 10


def test_a_ticket_ends_at_no_cost(world):
    cancelling, closing, waiting = providers = world.providers(3)
    world.join(providers)
    world.refuses(waiting, CancelTicket(1), errors.UnknownTicket)
    assert reasons(world.do(cancelling, CancelTicket(1))) == ["cancelled"]
    assert reasons(world.do(closing, CloseAccount())) == ["closed"]
    assert reasons(world.wait(terms.TICKET_MS)) == ["expired"]
    assert world.free(cancelling) == world.free(waiting) == [WEALTH, WEALTH]


def test_a_ticket_needs_the_money_for_its_shares(world):
    world.refuses(world.bob, world.ticket(spare=-1), errors.CostAboveBound)
    world.refuses(world.bob, world.ticket(spare=WEALTH), InsufficientFunds)


def test_only_the_treasury_allocates_and_it_is_no_part_of_a_crowd(world, treasury):
    world.refuses(world.bob, Allocate(FUND, SHARES, 1, 1), errors.NotTreasury)
    world.refuses(treasury, Allocate(FUND, SHARES, 1, WEALTH + 1), InsufficientFunds)
    world.refuses(treasury, world.ticket(), errors.TicketRefused)
    assert set(codes(world.vote(AppointTreasury(b"x" * 20)))) == {errors.NotTreasury.code}


def test_an_allocation_pays_fees_and_interest_as_far_as_it_goes(world, treasury):
    providers, cost = world.providers(10), enumerate(world.fund.assets().cost(SHARES))
    worth = sum(world.exchange.context.the(Pricing).value(*part) for part in cost)
    interest = worth * 5 // 100 // (365 * 48)  # for half an hour
    world.do(treasury, Allocate(FUND, SHARES, 3 * FEE + 1, 2 * interest + 5))
    world.join(providers)
    result = world.wait(1_800_000)
    assert [event.fee for event in events(result, TicketFilled)] == [0] * 3 + [FEE] * 7
    assert [event.units for event in events(result, Transferred)] == [interest, interest, 5]
    world.wait(1_800_000)
    assert world.free(treasury) == [WEALTH - 3 * FEE, WEALTH - 2 * interest - 5]


def test_an_allocation_returns_if_it_expires_or_is_released_or_the_treasury_changes(
    world, treasury
):
    for end in (
        lambda: world.wait(terms.ALLOCATION_MS),
        lambda: world.do(treasury, Allocate(FUND, SHARES, 0, 0)),
        lambda: world.vote(AppointTreasury(world.bob.address)),
    ):
        world.do(treasury, *[Allocate(FUND, SHARES, WEALTH, 7)] * 2)
        assert world.free(treasury) == [0, WEALTH - 7]
        end()
        assert world.free(treasury) == [WEALTH, WEALTH]


@pytest.mark.parametrize("feature", ["treasury", "fund_queues"])
def test_a_ticket_can_be_cancelled_while_queues_are_paused(world, feature):
    world.join([world.bob])
    now = world.exchange.height + 1, world.exchange.time_ms
    world.carry_out(BlockInput(*now, (), pauses=(Pause("feature", feature),)))
    world.do(world.bob, CancelTicket(1))
    assert world.free(world.bob) == [WEALTH, WEALTH]


def test_the_tickets_of_a_new_treasury_end(world):
    world.join([world.alice, world.bob])
    world.vote(AppointTreasury(world.bob.address))
    assert [ticket.owner for ticket in world.tickets.values()] == [world.alice.address]


def test_a_ticket_that_is_sent_again_after_its_batch_buys_nothing(world):
    ticket = world.ticket(spare=SHARES)
    world.do(world.alice, ticket)
    world.join(world.providers(9))
    world.batch()
    world.refuses(world.alice, ticket, errors.TicketRefused)
    world.do(world.bob, ticket)  # else a copy of its address could keep a ticket out
