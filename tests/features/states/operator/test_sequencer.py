"""Whatever the sequencer accepts can be proved."""

from contextlib import suppress
from random import Random
from typing import Any

import pytest

from outcry.exchange.types.actions import Side
from outcry.exchange.types.faults.orders import NotFillable
from outcry.features.states.api import SignedStateOrder, StateCancellation
from outcry.features.states.operator.desk import check_cancellation
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.types import errors as faults
from outcry.features.states.types.blocks import EXTRAS_MAX
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target
from outcry.primitives.faults import RemoteFault
from tests.features.states.operator.traffic import DOMAIN, FEE, MARKET, START_S, Traffic, key
from tests.sizes import sized

pytestmark = pytest.mark.long
BUY, SELL = Side.BUY, Side.SELL


def random_order(traffic: Traffic, random: Random, account: int) -> StateOrder:
    if random.random() < 0.12:
        token, units, target = random.randrange(2), random.randrange(400), random.randrange(3)
        payee = random.randrange(5) if target == Target.PAYEE else 0
        order = traffic.order(account, token, token, units + FEE, units, target=target, other=payee)
    else:
        amounts = MARKET.amounts(random.choice([*Side]), random.randint(5, 8), random.randint(1, 7))
        order = traffic.order(account, *amounts)
    changes = {
        "most": order.most + random.randrange(40),
        "least": order.least + random.randrange(40),
        "number": max(0, order.number + random.choice([-2, -1, 1_022, 1_023])),
        "fence": max(0, order.fence + random.choice([-1, 1])),
        "since": traffic.netting.time_s,
        "until": traffic.netting.time_s + random.randint(-1, 3),
        "whole": 1,
        "target": Target.WALLET,
    }
    return order._replace(**{name: new for name, new in changes.items() if random.random() < 0.08})


def random_step(traffic: Traffic, random: Random) -> None:
    account, token, draw = random.randint(1, 3), random.randrange(2), random.random()
    sequencer = traffic.sequencer
    sequencer.advance(traffic.netting.time_s + random.randrange(2))
    if draw < 0.02:
        traffic.rekey(account, random.randrange(9), may_move=random.random() < 0.7)
    elif draw < 0.06:
        traffic.force(account, token)
    elif draw < 0.14:
        sequencer.enter(Slot(Source.INBOX, account=account, buys=token, got=900), 0)
    elif draw < 0.3:
        taken = TakenOrder.registered(random_order(traffic, random, account), DOMAIN)
        taken.wallet = 3
        sequencer.submit(taken)
    else:
        lifetime = random.choice(["gtc"] * 6 + ["ioc", "post_only"])
        traffic.send(random_order(traffic, random, account), lifetime)


@pytest.mark.parametrize("seed", sized([1], range(40)))
def test_every_block_of_random_traffic_satisfies_circuit_and_sums(seed: int) -> None:
    traffic, random = Traffic((40, 6)[seed % 2], units=1_500), Random(seed)
    while traffic.sequencer.engine.books[0].trades < 20:
        with suppress(RemoteFault):
            random_step(traffic, random)
    assert traffic.proved()


def test_the_signed_amounts_give_back_price_and_size() -> None:
    for limit in [(side, price, lots) for side in Side for price in (1, 9_973) for lots in (1, 53)]:
        assert MARKET.limit(StateOrder(1, *MARKET.amounts(*limit), 1, 0)) == limit


def test_fills_are_netted_at_the_first_with_each_fee_rounded_down() -> None:
    traffic = Traffic()
    traffic.place(1, SELL, 9, 3)
    for _ in range(3):
        traffic.place(2, BUY, 9, 1)
    (block,) = traffic.proved()
    assert [(one.slot.sold, one.slot.got) for one in block.slots] == [(111, 186), *[(63, 35)] * 3]


def test_a_sweep_spreads_over_blocks_but_all_or_none_does_not() -> None:
    traffic = Traffic(slots_max=6)
    for _ in range(12):
        traffic.place(1, SELL, 5, 1)
    traffic.place(2, BUY, 5, 8)
    with pytest.raises(faults.StateOrderTooWide):
        traffic.place(2, BUY, 5, 3, whole=1)
    traffic.place(2, BUY, 5, 2, whole=1)
    assert [len(block.slots) for block in traffic.proved()] == [6, 4, 3]


def test_second_words_stay_within_the_contracts_limit() -> None:
    traffic = Traffic(slots_max=752)
    for _ in range(EXTRAS_MAX + 1):
        traffic.rekey(1, 1)
    assert [len(block.slots) for block in traffic.blocks()] == [EXTRAS_MAX, 1]


def test_a_fill_after_a_forced_withdrawal_is_not_netted_before_it() -> None:
    traffic = Traffic()
    selling, buying = traffic.place(1, SELL, 5, 2), traffic.place(1, BUY, 4, 1)
    traffic.place(2, BUY, 5, 1)
    traffic.force(1, 1)
    traffic.place(2, BUY, 5, 1)
    assert (selling.reason, buying.reason) == ("filled", "forced withdrawal")
    traffic.proved()


def test_number_fence_key_and_time_end_orders() -> None:
    traffic = Traffic()
    orders = [traffic.place(account, SELL, 5, 1) for account in (1, 1, 2, 3)]
    with pytest.raises(faults.StateNumberUsed):
        traffic.place(1, SELL, 5, 1, number=1_025)
    traffic.send(traffic.order(1, 0, 0, FEE, 0, number=1_025))
    assert traffic.sequencer.account(1).next_rank() == 1_027
    traffic.send(traffic.order(1, 0, 0, FEE, 0, fence=1))
    traffic.rekey(2, 9)
    traffic.sequencer.advance(orders[3].order.until)
    assert orders[3].lots
    traffic.sequencer.advance(orders[3].order.until + 1)
    assert [one.reason for one in orders] == ["cancelled", "fence", "new key", "expired"]
    traffic.proved()


def test_a_cancellation_needs_its_own_signature_and_costs_no_slot() -> None:
    traffic = Traffic()
    taken = traffic.place(1, SELL, 5, 1)
    signed = SignedStateOrder.of(taken.order, key(1), DOMAIN)
    replayed = StateCancellation(signed.head, signed.terms, signed.signature)
    for wrong in replayed, StateCancellation.of(taken.order, key(2), DOMAIN):
        with pytest.raises(faults.StateOrderUnsigned):
            check_cancellation(traffic.sequencer, wrong)
    traffic.sequencer.cancel(taken)
    with pytest.raises(faults.StateNumberUsed):
        traffic.send(taken.order)
    assert (taken.reason, traffic.blocks()) == ("cancelled", [])


def test_a_broker_trades_but_moves_no_money() -> None:
    traffic = Traffic()
    traffic.rekey(1, 9, may_move=False)
    with pytest.raises(faults.StateOrderUnsigned):
        traffic.place(1, SELL, 5, 1, target=Target.WALLET)
    traffic.place(1, SELL, 5, 1)
    assert traffic.place(2, BUY, 5, 1, target=Target.WALLET).reason == "filled"
    traffic.proved()


@pytest.mark.parametrize(("wallet", "credited"), [(3, [135]), (2, [])])
def test_only_a_listed_wallet_gets_its_share(wallet: int, credited: list[int]) -> None:
    traffic = Traffic()
    traffic.place(1, SELL, 5, 100)
    taken = TakenOrder.registered(traffic.order(2, *MARKET.amounts(BUY, 5, 100)), DOMAIN)
    taken.wallet = wallet
    traffic.sequencer.submit(taken)
    assert [one.slot.got for one in traffic.proved()[0].slots[2:]] == credited


def test_a_high_limit_does_not_excuse_dust() -> None:
    traffic = Traffic()
    traffic.place(1, SELL, 1, 100)
    with pytest.raises(faults.StateOrderTooSmall):
        traffic.place(2, BUY, 1_000, 1)


@pytest.mark.parametrize(
    ("fields", "fault"),
    [
        ({"buys": 9}, faults.StateOrderInvalid),
        ({"sells": 9, "buys": 9}, faults.StateOrderInvalid),
        ({"other": 2}, faults.StateOrderInvalid),
        ({"target": Target.REKEY}, faults.StateOrderInvalid),
        ({"target": Target.PAYEE, "other": 2}, faults.StateOrderInvalid),
        ({"target": Target.PAYEE, "other": 4, "buys": 0}, faults.StateOrderInvalid),
        ({"until": START_S - 1}, faults.StateOrderUntimely),
        ({"since": START_S + 1}, faults.StateOrderUntimely),
        ({"least": 0}, faults.StateOrderTooSmall),
        ({"most": 0}, faults.StateOrderTooSmall),
        ({"buys": 0, "most": 0, "least": 0}, faults.StateOrderTooSmall),
        ({"most": 2**63 - 1}, faults.StateBalanceShort),
        ({"buys": 0, "most": 100_001}, faults.StateBalanceShort),
    ],
)
def test_a_refused_order_changes_nothing(fields: dict[str, Any], fault: type[RemoteFault]) -> None:
    traffic = Traffic()
    with pytest.raises(fault):
        traffic.send(traffic.order(1, *MARKET.amounts(SELL, 5, 1))._replace(**fields))
    assert (traffic.proved(), traffic.sequencer.drain()) == ([], [])


def test_all_or_none_meets_no_more_registered_orders_than_one_block_takes() -> None:
    traffic = Traffic(slots_max=752)

    def register(account: int, side: Side, lots: int, **fields: Any) -> None:
        order = traffic.order(account, *MARKET.amounts(side, 5, lots), **fields)
        traffic.sequencer.submit(TakenOrder.registered(order, DOMAIN))

    for _ in range(EXTRAS_MAX):
        register(1, SELL, 1)
    with pytest.raises(NotFillable):
        register(2, BUY, EXTRAS_MAX, whole=1)
