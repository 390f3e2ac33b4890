"""The invariants of docs/internals/perpetuals.md. `books` holds each event of a history against
them."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as some

from outcry.exchange import BlockInput, Exchange, Reported
from outcry.exchange.money.shares import spread
from outcry.features.perpetuals.rules.margin import SCALE, Margin
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.primitives.prices import Price
from tests.exchange.perpetual_world import BTC, MARKETS, TOKENS, PerpetualWorld
from tests.exchange.perpetuals.history import play
from tests.exchange.world import NETWORK, make_genesis
from tests.sizes import sized

SEEDS = sized([56, 57, 60, 73, 78], range(55, 300))  # these five have all that is rare
RARE = {
    "CollateralSold ", "DebtCancelled ", "InsurancePaid ", "Isolated ", "LossShared profit",
    "LossShared socialised", "PositionChanged deleveraging", "PositionChanged liquidation",
    "Closed band", "Closed liquidation", "Closed margin", "Disarmed position", "Replaced ",
    "PriceStateChanged jump", "PriceStateChanged outage", "Triggered ", "ChildPlaced ",
}  # fmt: skip


@pytest.mark.long
def test_all_invariants_hold_after_every_event_of_random_histories_and_nothing_is_rare():
    assert sum(map(play, SEEDS), Counter()).keys() >= RARE


@pytest.fixture(scope="module")
def house():
    return PerpetualWorld().perpetuals.clearing


PRICES = some.integers(9_000, 21_000)


@given(
    entries=some.lists(some.tuples(some.integers(1, 50), PRICES), min_size=1, max_size=4),
    cuts=some.sets(some.integers(1, 200)),
    side=some.sampled_from((1, -1)),
    price=PRICES,
)
def test_closing_in_parts_realises_exactly_what_closing_at_once_does(
    house, entries, cuts, side, price
):
    contract, whole = house.contracts[BTC], Margin(house.insurance)
    for lots, entry in entries:
        whole.trade(contract, side * lots, entry)
    parted, size = whole.copy(), abs(whole.size(contract))
    whole.trade(contract, -side * size, price)
    for left in sorted({0, *(cut for cut in cuts if cut < size)}, reverse=True):
        parted.trade(contract, side * left - parted.size(contract), price)
    assert (parted.cash, parted.positions) == (whole.cash, {})


@given(
    instalments=some.lists(some.integers(-3 * SCALE, 3 * SCALE), min_size=48, max_size=48),
    lots=some.sampled_from((1, 7, -3, 1_000)),
)
def test_funding_settled_48_times_costs_exactly_what_it_costs_once(house, instalments, lots):
    contract, once = house.contracts[BTC], Margin(house.insurance)
    once.trade(contract, lots, 10_000)
    often = once.copy()
    for paid in instalments:
        contract.funding += paid
        often.settle(contract)
    once.settle(contract)
    assert often.cash == once.cash == -lots * sum(instalments) // SCALE


@given(
    honest=some.lists(
        some.tuples(some.integers(1, 100), some.integers(600_000, 605_000)), min_size=3, max_size=12
    ),
    lies=some.lists(some.none() | some.integers(0, 2**40), min_size=1, max_size=4),
)
def test_less_than_a_third_can_say_anything_and_the_index_is_good_and_honest(honest, lies):
    power = sum(power for power, _ in honest)
    each = (power - 1) // 2 // len(lies)  # as much as is less than a third of all
    powers = [*(power for power, _ in honest), *[each] * len(lies)]
    exchange = Exchange(make_genesis(tokens=TOKENS, markets=MARKETS, powers=powers), NETWORK)
    exchange.apply(BlockInput(1, 0, ()))
    said = enumerate([*(price for _, price in honest), *lies])
    reports = [
        Reported(at, 0, [Price(BTC, ticks, 0, 3)]) for at, ticks in said if ticks is not None
    ]
    exchange.apply(BlockInput(2, 0, (), prices=tuple(reports)))
    reading = exchange.context.the(Oracle).read(BTC)
    assert reading.state == "good"
    assert min(price for _, price in honest) <= reading.index <= max(price for _, price in honest)


@given(amount=some.integers(0, 300), weights=some.lists(some.integers(0, 60), max_size=8))
def test_a_share_loses_no_unit_and_takes_from_nobody_more_than_the_weight(amount, weights):
    parts = spread(amount, dict(enumerate(weights)))
    assert sum(parts.values()) == min(amount, sum(weights))
    assert all(0 < part <= weights[who] for who, part in parts.items())
