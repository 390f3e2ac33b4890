"""Every escrow ends without any party, and pays what the manual's table says."""

from itertools import product

import pytest

from outcry.exchange import BlockInput, EntryKind, deadlines
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import feature_pause
from outcry.exchange.types.actions import CloseAccount
from outcry.exchange.types.faults import AccountBound, InsufficientFunds
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.errors import StepRefused
from outcry.features.marketplace.types.events import PurchaseChanged
from outcry.features.marketplace.types.terms import DAY_MS
from tests.exchange.staking.staking_world import FUNDS
from tests.exchange.world import codes, restored
from tests.features.marketplace.rules.world import BOND, PRICE, RULING, STAGES, USD, XOM, file
from tests.sizes import sized

REFUNDED, RELEASED = (0, 0, 0, 0), (-10_000, 9_800, 0, 0)
HALVED, AS_RULED = (-5_000, 4_900, 0, 0), (-2_240, 1_902, 300, 0)
WITHOUT_ANYBODY = {  # the days of each deadline, and the gains
    "paid": ([3], REFUNDED),
    "accepted": ([2 + 7], REFUNDED),
    "shipped": ([30], RELEASED),
    "disputed": ([14, 14], HALVED),
    "ruled": ([3], AS_RULED),
    "appealed": ([14], HALVED),
    "heard again": ([14], HALVED),
}


@pytest.mark.parametrize("stage", STAGES)
def test_if_everybody_is_gone_the_money_arrives_at_the_deadline_and_needs_no_review(world, stage):
    world.reach(stage)
    waits, gains = WITHOUT_ANYBODY[stage]
    for days in waits:
        world.draw()
        due_ms, state = world.purchase().changed_ms + days * DAY_MS, world.purchase().state
        assert world.shop.due_ms() == due_ms
        world.run(time_ms=due_ms - 1)
        assert world.purchase().state == state
        world.run(time_ms=due_ms)
    assert world.gains() == gains


@pytest.mark.long
@pytest.mark.parametrize(("stage", "gone"), [*product(STAGES, ("buyer", "seller", "first"))])
def test_if_one_role_is_gone_the_others_come_to_the_end(world, stage, gone):
    world.reach(stage)
    while (purchase := world.purchase()).is_open:
        world.draw()
        arbiter = "second" if purchase.dispute.first else "first"
        name, step = {
            "paid": ("seller", shop.AcceptPurchase(1)),
            "accepted": ("seller", shop.ShipPurchase(1, None, 0)),
            "shipped": ("buyer", shop.ConfirmPurchase(1)),
            "disputed": (arbiter, shop.RuleDispute(1, RULING)),
            "ruled": (gone, None),
        }[purchase.state]
        if name == gone:
            world.wait()
        else:
            world.do(getattr(world, name), step)
    unshipped = REFUNDED if gone == "seller" else RELEASED
    disputed = (-2_320, 1_882, 0, 400) if gone == "first" else AS_RULED
    upheld = (-2_240, 1_502, 300, 400)
    expected = unshipped, unshipped, RELEASED, disputed, AS_RULED, upheld, upheld
    assert world.gains() == expected[STAGES.index(stage)]


def test_digital_goods_are_paid_after_three_days(world):
    world.do(world.seller, world.offer(1, kind="digital"))
    world.reach("shipped")
    world.run(time_ms=world.exchange.time_ms + 3 * DAY_MS)
    assert world.gains() == RELEASED


def all_steps():
    amounts = product((shop.RefundPurchase, shop.ProposeSplit, shop.RuleDispute), (9_800, PRICE))
    plain = [kind(1) for kind in shop.STEPS if kind.__struct_fields__ == ("purchase",)]
    return [*plain, shop.ShipPurchase(1, None, 0), *(kind(1, units) for kind, units in amounts)]


def take(exchange, trader, step):
    """Whether a step was taken, within the present block."""
    request = ActionContext(exchange.accounts.known(trader.address), step, bytes(32), 0)
    try:
        exchange.context.act(request)
    except StepRefused:
        return False
    return True


AFTER_SHIPPING = {"buyer confirm", "buyer split", "seller split"}
ALLOWED = {
    "disputed": {"first rule"},
    "paid": {"seller accept", "seller cancel", "buyer cancel"},
    "accepted": {"seller ship"},
    "shipped": {"buyer dispute", "seller dispute"},
    "ruled": {"buyer appeal", "seller appeal"},
    "appealed": set(),
    "heard again": {"second rule"},
}


@pytest.mark.exhaustive
@pytest.mark.parametrize("stage", sized(["shipped", "ruled"], ALLOWED))
def test_any_two_steps_in_one_block_leave_one_state_and_pay_each_unit_once(world, stage):
    world.reach(stage)
    moves = list(product(("buyer", "seller", "first", "second"), all_steps()))
    taken = set()
    for name, step in moves:
        exchange = restored(world.exchange)
        if not take(exchange, getattr(world, name), step):
            continue
        taken.add(f"{name} {step.verb}")
        for other, following in moves:
            if take(exchange, getattr(world, other), following):
                finish(exchange)
                exchange = restored(world.exchange)
                take(exchange, getattr(world, name), step)
        finish(exchange)
    releases = set() if stage in ("paid", "accepted") else AFTER_SHIPPING
    assert taken == {"seller refund"} | releases | ALLOWED[stage]


def finish(exchange):
    marketplace = exchange.context.the(Marketplace)
    for days in (0, 30, 30):
        time_ms = exchange.time_ms + days * DAY_MS
        exchange.apply(BlockInput(exchange.height + 1, time_ms, ()))
    exchange.audit()
    ended = marketplace.purchases.find(1)
    assert ended.refunded + ended.proceeds + ended.commission + ended.dispute.fee == PRICE
    assert marketplace.custody.account.wallets[USD].free == 0


def test_a_refund_that_is_sent_twice_is_paid_once_and_counts_towards_a_ruling(world):
    world.reach("disputed")
    refund = shop.RefundPurchase(1, 5_000)
    assert codes(world.ask(world.seller, refund, refund)) == [StepRefused.code]
    world.do(world.first, shop.RuleDispute(1, 5_000))
    world.wait()
    assert world.gains() == (-5_000, 4_753, 150, 0)


def test_a_seller_who_refunds_all_but_the_fee_keeps_nothing(world):
    world.reach("ruled")
    world.do(world.seller, shop.RefundPurchase(1, PRICE - 300))
    assert world.gains() == (-300, 0, 300, 0)


def test_a_refund_during_an_appeal_does_not_make_it_fail(world):
    world.reach("ruled")
    world.do(world.buyer, shop.AppealRuling(1))
    world.draw()
    world.do(world.seller, shop.RefundPurchase(1, 9_000))
    world.do(world.second, shop.RuleDispute(1, 9_000))
    assert world.gains() == (-1_000, 941, 0, 40)


def test_nobody_can_give_more_than_was_paid(world):
    world.reach("disputed")
    world.reach("paid")
    assert world.refused(world.seller, shop.RefundPurchase(1, PRICE + 1)) == StepRefused.code
    assert world.refused(world.first, shop.RuleDispute(1, PRICE + 1)) == StepRefused.code


def test_a_split_needs_equal_offers_in_the_same_state(world):
    world.reach("shipped")
    world.do(world.seller, shop.ProposeSplit(1, 5_000), shop.DisputePurchase(1))
    world.do(world.buyer, shop.ProposeSplit(1, 5_000))
    world.do(world.seller, shop.ProposeSplit(1, 4_999))
    assert world.purchase().state == "disputed"
    world.do(world.seller, shop.ProposeSplit(1, 5_000))
    assert (world.purchase().state, world.gains()) == ("split", HALVED)


@pytest.mark.parametrize(
    ("ruling", "gains"), [(0, (-10_000, 9_408, 0, 400)), (PRICE, (0, -400, 0, 400))]
)
def test_a_changed_ruling_earns_nothing_and_only_a_failed_appeal_costs_its_side(
    world, ruling, gains
):
    world.reach("heard again")
    world.do(world.second, shop.RuleDispute(1, ruling))
    assert world.gains() == gains


def test_an_appeal_needs_its_deposit(world):
    world.do(world.seller, world.offer(1, variants=[shop.Variant(7, FUNDS, 1)]))
    world.reach("ruled")
    assert world.refused(world.buyer, shop.AppealRuling(1)) == InsufficientFunds.code


def test_without_a_second_arbiter_an_appeal_gains_nothing(world):
    world.do(world.second, shop.RetireArbiter())
    world.reach("heard again")
    world.wait()
    assert world.gains() == AS_RULED


def test_each_party_hears_whose_turn_it_is(world):
    world.reach("shipped")
    events = world.do(world.buyer, shop.DisputePurchase(1)).events
    turns = {one.account: one.is_your_turn for one in events if type(one) is PurchaseChanged}
    parties = world.buyer, world.seller, world.first
    assert turns == {one.address: one is world.first for one in parties}


def test_a_step_is_late_at_the_deadline_even_if_other_deadlines_come_first(world, monkeypatch):
    monkeypatch.setattr(deadlines, "DUE_PER_BLOCK_ITEMS_MAX", 1)
    world.reach("paid")
    world.reach("paid")
    late = world.seller.envelope(shop.AcceptPurchase(2))
    assert codes(world.run(late, time_ms=4 * DAY_MS)) == [StepRefused.code]
    assert world.purchase(2).state == "paid"
    world.run()
    assert world.gains() == REFUNDED


def test_after_a_pause_the_buyer_still_has_time_to_dispute(world):
    world.reach("shipped")
    height = world.exchange.height + 1
    world.carry_out(BlockInput(height, DAY_MS, (), pauses=(feature_pause(Marketplace),)))
    world.exchange.pauses.end_with_epoch(height)
    world.begin(after_ms=40 * DAY_MS)
    assert world.shop.due_ms() == world.exchange.time_ms + 3 * DAY_MS
    world.do(world.buyer, shop.DisputePurchase(1))


def test_no_party_takes_an_escrow_or_a_bond_along_by_leaving(world):
    world.reach("disputed")
    for party in world.buyer, world.seller, world.first:
        assert world.refused(party, CloseAccount()) == AccountBound.code
        world.run(report=[world.chain.add(party.address, 0, 0, EntryKind.CLOSE)])
    assert world.balance(world.first, XOM) == (0, BOND)
    world.wait()
    world.wait()
    assert world.balance(world.buyer, USD) == (5_000, 0)
    world.unbond()
    assert world.balance(world.first, XOM) == (BOND - 200, 0)


def test_the_address_is_stored_until_the_end_and_what_was_bought_until_reviews_close(world):
    world.reach("accepted")
    world.do(world.seller, shop.ShipPurchase(1, file("key"), 0), world.offer(1, bundle=file("new")))

    def stored():
        return {lease.file for lease in world.exchange.leases.all()}

    assert stored() == set(map(file, ("new", "lamp", "key", "note")))
    world.wait()
    assert stored() == set(map(file, ("new", "lamp", "key")))
    world.wait()
    assert stored() == {file("new")}
