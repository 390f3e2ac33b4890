"""The exchange matches proven orders, and follows what a quorum reports of the chain."""

import pytest
from msgspec.structs import replace

from outcry.exchange.protocol import decode_report
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import (
    CancelAfter,
    CancelAll,
    CloseAccount,
    Lifetime,
    Side,
    Together,
)
from outcry.exchange.types.events import Transferred
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.proven.rules import feature
from outcry.features.proven.types import errors
from outcry.features.proven.types.actions import CancelProven, PayProven, PlaceProven
from outcry.features.proven.types.events import (
    ProvenBlockChanged,
    ProvenClosed,
    ProvenFilled,
    ProvenMoved,
    ProvenVoided,
)
from outcry.features.proven.types.reports import (
    REPORTED_ENTRIES_MAX,
    ProvenConditionReport,
    ProvenEntry,
    ProvenInboxReport,
)
from outcry.features.proven.types.terms import (
    BLOCK_S_MAX,
    WAITING_S_MAX,
    ProvenToken,
    provers_address,
)
from outcry.features.states.types.errors import StateOrderInvalid, StateOrderUnsigned
from outcry.features.states.types.slots import Target
from outcry.primitives import codec
from tests.exchange.world import NETWORK, codes, restored, sell
from tests.features.proven.rules.world import (
    ALICE,
    BOB,
    FEE,
    LOCATION,
    MARKET,
    TERMS,
    UNITS,
    ProvenWorld,
    events_of,
)

WAITS = [errors.ProvenMarketsWait.code]


@pytest.fixture
def world():
    return ProvenWorld.opened()


def reasons(result):
    return [event.reason for event in events_of(result, ProvenClosed)]


def changes(result):
    return [(event.block, event.state) for event in events_of(result, ProvenBlockChanged)]


def test_there_are_no_proven_markets_before_a_resolution():
    result = ProvenWorld().send(ALICE, CancelProven(ALICE, None))
    assert codes(result) == [errors.NoProvenState.code]


def test_each_side_of_a_trade_pays_its_fee_out_of_what_it_gets(world):
    fills = events_of(world.trade(), ProvenFilled)
    assert [(one.buys, one.got, one.fee) for one in fills] == [(1, 495, 5), (0, 490, 10)]
    assert world.ledger.balances(BOB) == {0: UNITS - 500, 1: UNITS + 490}


def test_an_order_that_fills_a_block_names_the_block_of_each_trade(world):
    world.send(ALICE, *(world.order(ALICE, Side.SELL, 10, 1) for _ in range(9)))
    fills = events_of(world.place(BOB, Side.BUY, 10, 9), ProvenFilled)
    assert [fill.block for fill in fills[::2]] == [2] * 7 + [3] * 2


def test_a_transfer_tells_both_accounts(world):
    result = world.send(ALICE, world.payment(ALICE, 70, target=Target.PAYEE, other=BOB))
    moved = [(one.movement, one.units, one.fee) for one in events_of(result, ProvenMoved)]
    assert moved == [("sent", 70, FEE), ("received", 70, 0)]


def test_only_the_owner_sends_or_cancels_an_order(world):
    result = world.send(BOB, world.order(ALICE, Side.SELL), CancelProven(ALICE, None))
    assert codes(result) == [errors.NotProvenOwner.code] * 2


def test_an_order_needs_its_second_signature(world):
    consent = replace(world.order(ALICE, Side.SELL).consent, signature=b"\xff" * 160)
    assert codes(world.send(ALICE, PlaceProven(consent, Lifetime.GTC))) == [StateOrderUnsigned.code]


def test_orders_and_payments_cannot_pass_for_each_other(world):
    result = world.send(
        ALICE,
        PlaceProven(world.payment(ALICE, 9, target=Target.WALLET).consent, Lifetime.GTC),
        world.order(ALICE, Side.SELL, target=Target.WALLET),
        PayProven(world.order(ALICE, Side.SELL).consent),
    )
    assert codes(result) == [StateOrderInvalid.code] * 3


def test_a_group_has_no_proven_orders(world):
    assert codes(world.send(ALICE, Together(), world.order(ALICE, Side.SELL)))
    assert not world.ledger.sequencer.open_orders()


def test_a_refusal_names_the_token_as_the_exchange_does(world):
    [event] = world.place(ALICE, Side.SELL, 10, UNITS).events
    assert "of token 0" in world.exchange.context.reasons.find(event.source, 0, event.code)


def test_a_flood_of_signatures_keeps_no_other_envelope_out(world, monkeypatch):
    monkeypatch.setattr(feature, "SIGNATURES_PER_BLOCK_ITEMS_MAX", 2)
    flood = world.traders[ALICE].envelope(*(world.order(ALICE, Side.SELL) for _ in range(3)))
    result = world.run(flood, world.traders[BOB].envelope(world.order(BOB, Side.BUY)))
    assert codes(result) == [errors.TooManyProvenOrders.code]
    assert events_of(result, ProvenFilled)


@pytest.mark.parametrize(
    "action", [CancelProven(ALICE, 1), CancelAll(None), CancelAfter(5_000), CloseAccount()]
)
def test_cancellations_reach_proven_orders(world, action):
    world.place(ALICE, Side.SELL)
    assert reasons(world.send(ALICE, action)) + reasons(world.wait(5)) == ["cancelled"]


def test_the_network_may_rest_until_an_order_expires(world):
    world.place(ALICE, Side.SELL, until=100)
    assert not reasons(world.run(time_ms=world.ledger.due_ms() - 1))
    assert reasons(world.run(time_ms=world.ledger.due_ms())) == ["expired"]


def test_an_entry_needs_the_same_report_from_more_than_two_thirds(world):
    true, false = (
        ProvenInboxReport(LOCATION, 6, [world.entry(ALICE, Target.OWN, 0, units)])
        for units in (1, 9)
    )
    world.report(false, [0])
    assert not events_of(world.report(true, [1, 2, 2, 7]), ProvenMoved)
    world.report(true, [3])
    world.report(true)
    assert world.ledger.balances(ALICE)[0] == UNITS + 1


def test_the_longest_report_fits_into_a_link():
    entry = ProvenEntry(3, 2**24 - 1, bytes(20), 255, 2**63 - 1, 2**32 - 1, bytes(32))
    report = ProvenInboxReport(LOCATION, 2**40, [entry] * REPORTED_ENTRIES_MAX)
    assert decode_report(codec.encode(report)) == report


def test_a_proved_block_is_final_only_with_all_before_it(world):
    for serial in 2, 3:
        world.trade()
        assert changes(world.wait(TERMS.block_s)) == [(serial, "matched")]
        world.reach(serial, "committed")
    assert changes(world.reach(3, "proved")) == [(3, "proved")]
    assert changes(world.reach(2, "proved")) == [(2, "proved"), (2, "final"), (3, "final")]


def test_a_full_backlog_holds_up_orders_and_the_inbox_until_it_is_proved(world):
    world.send(ALICE, *(world.payment(ALICE, 0) for _ in range(TERMS.backlog_slots + 1)))
    assert codes(world.place(BOB, Side.BUY)) == WAITS
    assert not events_of(world.enter(world.entry(BOB, Target.OWN, 0, 1)), ProvenMoved)
    assert events_of(world.reach(2, "committed", "proved"), ProvenMoved)
    assert not codes(world.place(BOB, Side.BUY))


def test_the_inbox_goes_on_when_new_terms_have_made_room_in_the_backlog(world):
    world.send(ALICE, *(world.payment(ALICE, 0) for _ in range(TERMS.backlog_slots + 1)))
    assert not events_of(world.enter(world.entry(BOB, Target.OWN, 0, 1)), ProvenMoved)
    assert not codes(world.vote(replace(TERMS, backlog_slots=2 * TERMS.backlog_slots)))
    assert events_of(world.run(), ProvenMoved)


def test_a_late_block_holds_up_neither_cancellations_nor_other_markets(world):
    world.trade()
    world.place(ALICE, Side.SELL)
    world.wait(WAITING_S_MAX + 1)
    result = world.send(ALICE, world.order(ALICE, Side.SELL), CancelProven(ALICE, None), sell(9, 1))
    assert (codes(result), reasons(result)) == (WAITS, ["cancelled"])


def test_markets_go_on_while_a_long_block_waits_for_ethereums_finality(world):
    proving_s, finality_s = 300, 3 * 32 * 12
    world.trade()
    world.wait(BLOCK_S_MAX + proving_s + finality_s)
    assert not codes(world.trade())


def test_a_revert_undoes_trades_and_keeps_the_inbox(world):
    world.trade()
    world.wait(TERMS.block_s)
    world.enter(world.entry(ALICE, Target.OWN, 0, 7), world.entry(BOB, Target.WALLET, 1))
    world.place(ALICE, Side.SELL)
    result = world.reach(2, "committed", "void")
    assert (changes(result), reasons(result)) == ([(2, "void"), (3, "void")], ["revert"])
    assert [event.orders for event in events_of(result, ProvenVoided)] == [[1], [2]]
    assert [(one.block, one.units) for one in events_of(result, ProvenMoved)] == [
        (4, 7),
        (4, UNITS),
    ]
    assert world.ledger.balances(ALICE) == {0: UNITS + 7, 1: UNITS}
    assert world.ledger.backlog.open.draft.number == 2
    assert events_of(world.trade(), ProvenFilled)


@pytest.mark.parametrize(("condition", "later"), [("foreign_block", []), ("closed", WAITS)])
def test_markets_go_on_after_a_foreign_block_but_not_after_closing(world, condition, later):
    world.place(ALICE, Side.SELL)
    assert reasons(world.report(ProvenConditionReport(LOCATION, condition)))
    assert codes(world.place(ALICE, Side.SELL)) == WAITS
    world.report(ProvenConditionReport(LOCATION, "running"))
    assert codes(world.place(ALICE, Side.SELL)) == later


def test_the_senders_of_commit_and_proof_share_the_provers_account(world):
    world.trade()
    world.wait(TERMS.block_s)
    operators = [operator.address for operator in world.operators[:2]]
    for operator, state in zip(operators, ["committed", "proved"], strict=True):
        world.reach(
            2, state, sender=world.exchange.context.registry.registration(operator).node.evm
        )
    world.run(report=[world.chain.add(provers_address(NETWORK), 1, 101)])
    paid = [(one.recipient, one.units) for one in events_of(world.begin(), Transferred)]
    assert sorted(paid) == sorted((operator, 50) for operator in operators)


def test_new_terms_cancel_orders_and_keep_balances(world):
    world.trade()
    world.place(ALICE, Side.SELL)
    before = world.ledger.balances(ALICE)
    result = world.vote(replace(TERMS, markets=[replace(MARKET, taker_ppm=30_000)]))
    assert (reasons(result), world.ledger.balances(ALICE)) == (["new terms"], before)
    assert events_of(world.trade(), ProvenFilled)[1].fee == 15


def test_terms_that_break_a_rule_are_refused(world):
    for wrong in [
        {"location": replace(LOCATION, state=2)},
        {"tokens": TERMS.tokens[::-1]},
        {"tokens": TERMS.tokens * 2},
        {"tokens": [ProvenToken(1, 0), ProvenToken(0, 1)]},
        {"markets": [replace(MARKET, lot_units=7)]},
        {"markets": [MARKET, replace(MARKET, symbol="OTHER")]},
        {"markets": [MARKET, replace(MARKET, symbol="OTHER", base=2)]},
        {"backlog_slots": 1},
    ]:
        assert set(codes(world.vote(replace(TERMS, **wrong)))) == {MotionRefused.code}


def test_a_restored_exchange_nets_into_the_same_slots(world):
    world.place(ALICE, Side.SELL, 10, 9)
    world.place(BOB, Side.BUY)
    twin = restored(world.exchange)
    assert world.place(BOB, Side.BUY) == twin.apply(world.blocks[-1])
    assert take(twin) == take(world.exchange)
    assert world.ledger.backlog.slots == 3
