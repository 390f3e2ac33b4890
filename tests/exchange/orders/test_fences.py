"""Once a fence has its place, nothing that its key signed before can bring an order back."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange import admit, unsealed
from outcry.exchange.envelope import Scope
from outcry.exchange.exchange import LIFETIME_HEIGHTS_MAX
from outcry.exchange.money.accounts import KEYS_PER_ACCOUNT_MAX, UNDER_WAY_MS_MAX
from outcry.exchange.money.nonces import NonceWindow
from outcry.exchange.orders.commitments import commitment
from outcry.exchange.types.actions import Commit, Fence, Lifetime, Reveal
from outcry.exchange.types.events import Closed, Fenced, Filled
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.test_sealed import opened, sealed
from tests.exchange.world import BASE, DOMAIN, NETWORK, QUOTE, World, buy, codes, sell

SALT = b"s" * 32
OTHER = SigningKey(b"o" * 32)


def make(**rules) -> World:
    return World(markets=[Market("A-B", BASE, QUOTE, 10, 2, 0, 0, MarketRules(**rules))])


@pytest.fixture(params=[False, True], ids=["in turn", "cancels first"])
def world(request) -> World:
    """Where cancels come first, a block's envelopes are all judged before anybody acts."""
    return make(cancels_first=request.param)


def numbers(world: World) -> list[int]:
    return [view.order for view in world.exchange.open_orders(world.alice.address)]


def test_older_envelopes_are_void_from_the_place_of_the_fence_on(world):
    alice = world.alice
    world.run(alice.envelope(buy(1, 1), nonce=0))
    result = world.run(
        alice.envelope(buy(1, 2), nonce=3),
        alice.envelope(Fence(), buy(1, 3), nonce=5),
        alice.envelope(buy(1, 4), nonce=4),
        alice.envelope(buy(1, 5), nonce=6),
    )
    assert codes(result) == ["E104"]
    assert [event.nonce for event in result.events if isinstance(event, Fenced)] == [5]
    assert [event.order for event in result.events if isinstance(event, Closed)] == [1, 2]
    assert numbers(world) == [3, 4]
    assert codes(world.run(*(alice.envelope(buy(1, 1), nonce=n) for n in (1, 2, 7)))) == [
        "E104",
        "E104",
    ]


def test_other_keys_of_the_account_go_on(world):
    alice = world.alice
    world.run(alice.authorize(key=OTHER), alice.envelope(Fence(), nonce=50))
    assert codes(world.run(alice.envelope(buy(1, 1), nonce=0, key=OTHER))) == []


def test_a_sealed_fence_counts_from_its_own_place(world):
    """Nobody knows before it is opened, so envelopes that stand before it are executed."""
    alice = world.alice
    hidden = admit(sealed(world, Fence(), nonce=5), DOMAIN)
    fence = unsealed(hidden, opened(hidden))
    early, late = (alice.envelope(buy(1, 1), nonce=nonce) for nonce in (1, 2))
    assert codes(world.run(early, fence, late)) == ["E104"]
    assert numbers(world) == []


def test_a_fence_stands_while_a_fenced_envelope_may_live(world):
    """A key that was forgotten and authorized anew would have all its nonces again."""
    alice = world.alice
    late = alice.envelope(buy(1, 1), nonce=1, last_valid=LIFETIME_HEIGHTS_MAX)
    world.run(alice.envelope(Fence(), nonce=2, last_valid=10), alice.authorize(Scope(0)))
    others = [SigningKey(bytes([100 + n]) * 32) for n in range(KEYS_PER_ACCOUNT_MAX)]
    world.run(*(alice.authorize(key=key) for key in others[:-1]))
    while world.exchange.height < 12:
        world.run(time_ms=world.exchange.time_ms + UNDER_WAY_MS_MAX)
    assert codes(world.run(alice.authorize(key=others[-1]))) == ["E109"]
    world.run(alice.authorize())
    assert codes(world.run(late)) == ["E104"]


def test_where_a_book_has_closed_a_fence_cancels_after_the_auction():
    world = make(auction_ms=10_000, reveal_ms=REVEAL_MS_MIN, bond_units=1)
    alice, bob, hidden = world.alice, world.bob, buy(100, 3)
    name = commitment(NETWORK, bob.address, hidden, SALT)
    world.run(alice.envelope(sell(100, 5), nonce=0), bob.envelope(Commit(0, name, (50, 50))))
    world.run(time_ms=10_000)
    waiting, fence = alice.envelope(sell(1, 1), nonce=1), alice.envelope(Fence(), nonce=9)
    assert world.run(waiting, fence).waiting == {waiting.id, fence.id}
    assert codes(world.run(alice.envelope(sell(1, 1), nonce=2))) == ["E104"]
    result = world.run(bob.envelope(Reveal(hidden, SALT)))
    assert [event.size for event in result.events if isinstance(event, Filled)] == [3]
    assert numbers(world) == []


def test_a_maker_who_fences_where_cancels_come_first_is_gone_before_others_act():
    world = make(cancels_first=True)
    world.run(world.alice.envelope(sell(100, 5)))
    take = world.bob.envelope(buy(100, 5, lifetime=Lifetime.IOC))
    result = world.run(take, world.alice.envelope(Fence()))
    assert not [event for event in result.events if isinstance(event, Filled)]


@given(st.lists(st.tuples(st.integers(0, 40), st.booleans()), max_size=40))
def test_a_fence_closes_exactly_the_nonces_below_it(asked):
    window, used = NonceWindow(), set()
    for nonce, closes in asked:
        assert window.is_free(nonce) is (nonce not in used)
        if nonce in used:
            continue
        window.use(nonce)
        used.add(nonce)
        if closes:
            window.close(nonce)
            used |= set(range(nonce))
