"""A block says what was held as its day began, of all that it is the first to change."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import CancelAll, Withdraw
from outcry.storage import DAY_MS as STORED_DAY_MS
from tests.exchange.world import BASE, QUOTE, World, buy, sell

ACTIONS = st.one_of(
    st.builds(buy, st.integers(90, 110), st.integers(1, 50)),
    st.builds(sell, st.integers(90, 110), st.integers(1, 50)),
    st.just(CancelAll(None)),
    st.builds(Withdraw, st.sampled_from([BASE, QUOTE]), st.integers(1, 500), st.just(b"r" * 20)),
)
BLOCKS = st.lists(
    st.tuples(
        st.sampled_from([0, 1_000, DAY_MS // 3, DAY_MS - 1, DAY_MS, 3 * DAY_MS]),
        st.lists(st.tuples(st.booleans(), ACTIONS), max_size=4),
    ),
    max_size=12,
)


def held(world):
    """What everybody has of everything, free and reserved."""
    return {
        (account.address, token): wallet.free + wallet.reserved
        for account in world.exchange.accounts.by_index
        for token, wallet in enumerate(account.wallets)
    }


@given(blocks=BLOCKS)
@pytest.mark.long
def test_the_first_change_of_a_day_tells_how_the_day_began(blocks):
    world = World()
    day, at_dawn, told = world.exchange.time_ms // DAY_MS, {}, {}
    for pause_ms, asked in blocks:
        before, time_ms = held(world), world.exchange.time_ms + pause_ms
        if time_ms // DAY_MS != day:
            day, at_dawn, told = time_ms // DAY_MS, before, {}
        signed = [(world.alice if first else world.bob).envelope(action) for first, action in asked]
        result = world.run(*signed, time_ms=time_ms)
        for item in result.opening_balances:
            key = item.account, item.token
            assert key not in told, "once a day is enough"
            told[key] = item.units
        if at_dawn:
            after = held(world)
            assert {key: at_dawn[key] for key in told} == told
            assert {key for key, units in after.items() if units != at_dawn.get(key, 0)} <= set(
                told
            )


def test_what_only_rests_in_the_book_changes_nothing():
    world = World()
    world.run(time_ms=5 * DAY_MS)
    assert world.run(world.alice.envelope(buy(100, 5))).opening_balances == ()
    traded = world.run(world.bob.envelope(sell(100, 5))).opening_balances
    assert {(item.account, item.units) for item in traded} >= {
        (world.alice.address, 1_000_000),
        (world.bob.address, 1_000_000),
    }


def test_the_index_has_the_same_days():
    assert DAY_MS == STORED_DAY_MS
