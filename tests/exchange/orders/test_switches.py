"""Who falls silent has no open orders, as if somebody had cancelled them for him in time."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.orders.commitments import commitment
from outcry.exchange.orders.pending_auction import WAITING_OWNER_ITEMS_MAX
from outcry.exchange.orders.switches import SWITCH_MS_MIN
from outcry.exchange.types.actions import Cancel, CancelAfter, CancelAll, Commit, Lifetime, Reveal
from outcry.exchange.types.events import Closed, Filled, SwitchSet, SwitchWorked
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import BASE, NETWORK, QUOTE, World, buy, codes, sell

SALT = b"s" * 32
IOC = Lifetime.IOC


@pytest.fixture
def world() -> World:
    return World()


def cancel_at(world: World) -> int:
    view = world.exchange.account(world.alice.address)
    assert view is not None
    return view.cancel_at_ms


def test_all_orders_of_who_was_silent_are_gone_before_others_act(world):
    alice, bob = world.alice, world.bob
    orders = sell(100, 5), buy(1, 1, market=1)
    set_ = world.run(alice.envelope(*orders, CancelAfter(5_000)), time_ms=1_000)
    assert [event.at_ms for event in set_.events if isinstance(event, SwitchSet)] == [6_000]
    assert cancel_at(world) == 6_000
    world.run(time_ms=5_999)
    assert len(world.exchange.open_orders(alice.address)) == 2
    result = world.run(bob.envelope(buy(100, 5, lifetime=IOC)), time_ms=6_000)
    assert [type(event) for event in result.events[:3]] == [SwitchWorked, Closed, Closed]
    assert not [event for event in result.events if isinstance(event, Filled)]
    assert world.balance(alice, BASE) == (1_000_000, 0)
    assert cancel_at(world) == 0


def test_a_sign_of_life_begins_the_time_anew_and_0_ends_it(world):
    alice = world.alice
    world.run(alice.envelope(sell(100, 5), CancelAfter(5_000)), time_ms=1_000)
    world.run(alice.envelope(CancelAfter(10_000)), time_ms=5_000)
    world.run(alice.envelope(CancelAfter(7_000)), time_ms=6_000)
    assert cancel_at(world) == 13_000
    world.run(alice.envelope(CancelAfter(0)), time_ms=12_999)
    assert cancel_at(world) == 0
    assert world.run(time_ms=10**7).events == ()


def test_a_silence_of_a_few_blocks_is_none(world):
    early = CancelAfter(SWITCH_MS_MIN - 1)
    assert codes(world.run(world.alice.envelope(early, CancelAfter(0)))) == ["E241"]


def test_a_block_works_off_a_limited_number_of_orders(world, monkeypatch):
    monkeypatch.setattr("outcry.exchange.orders.switches.CANCELLED_PER_BLOCK_ITEMS_MAX", 3)
    alice, bob = world.alice, world.bob
    asked = [trader.envelope(*[buy(1, 1)] * 5, CancelAfter(5_000)) for trader in (bob, alice)]
    world.run(*asked, time_ms=1_000)
    world.run(time_ms=6_000)
    assert len(world.exchange.open_orders(alice.address)) == 0
    assert len(world.exchange.open_orders(bob.address)) == 5
    world.run()
    assert len(world.exchange.open_orders(bob.address)) == 0


def test_nobody_gets_out_of_an_auction_by_falling_silent_once_its_book_has_closed():
    """Nor does it keep his orders open that as much of him waits there as may."""
    rules = MarketRules(auction_ms=10_000, reveal_ms=5_000, bond_units=1)
    calls = Market("CALL", BASE, QUOTE, 10, 2, 0, 0, rules)
    world = World(markets=[calls, Market("OTHER", BASE, QUOTE, 10, 2, 0, 0)])
    alice, bob, hidden = world.alice, world.bob, buy(100, 3)
    name = commitment(NETWORK, bob.address, hidden, SALT)
    orders = sell(100, 5), sell(100, 1, market=1)
    committing = bob.envelope(Commit(0, name, (50, 50)))
    world.run(committing, alice.envelope(*orders, CancelAfter(6_000)), time_ms=5_000)
    world.run(time_ms=10_000)
    full = [alice.envelope(*[Cancel(0, 77)] * 50) for _ in range(WAITING_OWNER_ITEMS_MAX // 50)]
    world.run(*full)
    assert codes(world.run(alice.envelope(CancelAll(0)))) == ["E236"]
    silent = world.run(time_ms=11_000)
    assert [event.order for event in silent.events if isinstance(event, Closed)] == [2]
    result = world.run(bob.envelope(Reveal(hidden, SALT)))
    assert [event.size for event in result.events if isinstance(event, Filled)] == [3]
    assert world.exchange.open_orders(alice.address) == []


steps = st.one_of(
    st.builds(buy, st.integers(8, 11), st.integers(1, 5)),
    st.builds(sell, st.integers(9, 12), st.integers(1, 5)),
    st.builds(CancelAfter, st.sampled_from([0, 5_000, 6_000, 9_000])),
)
flows = st.lists(st.lists(st.tuples(st.booleans(), steps), max_size=4), max_size=20)


@given(flows)
@pytest.mark.long
def test_to_be_silent_is_to_cancel_all_in_time(flow):
    """The slow way knows who is silent since when, and cancels for him before all others act."""
    world, slow = World(), World()
    silent: dict[bool, int] = {}
    for block in flow:
        time_ms = world.exchange.time_ms + 1_000
        late = [who for who, at_ms in sorted(silent.items()) if at_ms <= time_ms]
        by_hand = [(slow.alice if who else slow.bob).envelope(CancelAll(None)) for who in late]
        for who in late:
            del silent[who]
        asked = []
        for who, action in block:
            asked.append((world.alice if who else world.bob).envelope(action))
            if isinstance(action, CancelAfter):
                silent.pop(who, None)
                silent |= {who: time_ms + action.ms} if action.ms else {}
            else:
                by_hand.append((slow.alice if who else slow.bob).envelope(action))
        world.run(*asked, time_ms=time_ms)
        slow.run(*by_hand, time_ms=time_ms)
        assert world.exchange.book(0) == slow.exchange.book(0)
        for mine, other in ((world.alice, slow.alice), (world.bob, slow.bob)):
            assert world.balance(mine, BASE) == slow.balance(other, BASE)
            assert world.balance(mine, QUOTE) == slow.balance(other, QUOTE)
        assert cancel_at(world) == silent.get(True, 0)
