"""Snapshots: the same bytes for the same blocks, and nothing but an exchange comes out of them.

That a restored exchange goes on as the old one would is part of every test: see `World.carry_out`.
"""

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange import BlockInput, Exchange
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import AllOrNone, CancelAll, Lifetime
from outcry.exchange.types.faults import SnapshotUnreadable
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.orders.test_trigger_invariants import MARKET, play, random_flow
from tests.exchange.world import NETWORK, World, buy, make_genesis, restored, sell


def played(seed: int = 3) -> World:
    world = World(markets=[MARKET])
    play(world, random_flow(seed))
    return world


PLAYED = played().exchange
SNAPSHOT = take(PLAYED)


def test_whoever_executed_the_same_blocks_has_the_same_snapshot():
    world = played()
    asked, other = world.exchange, Exchange(world.exchange.genesis, NETWORK)
    for block in world.blocks:
        other.apply(block)
        for trader in (world.alice, world.bob):  # no question leaves a trace
            asked.open_orders(trader.address, 0)
            asked.account(trader.address)
            asked.offers(trader.address)
        asked.book(0)
        asked.statistics()
    assert take(asked) == take(other) == SNAPSHOT
    assert take(restored(PLAYED)) == SNAPSHOT


def test_counting_again_leaves_no_trace_either():
    world = World()
    whole = AllOrNone(buy(5, 1, market=1, lifetime=Lifetime.FOK))
    asked = BlockInput(2, 20, (world.alice.envelope(whole),))
    world.exchange.apply(asked)
    before = take(world.exchange)
    world.exchange.audit()
    assert take(world.exchange) == before


def test_a_snapshot_of_genesis_is_a_network_that_begins():
    exchange = restored(Exchange(make_genesis(), NETWORK))
    assert (exchange.height, exchange.root) == (0, Exchange(make_genesis(), NETWORK).root)


def test_numbers_beyond_sixty_four_bits_survive():
    world = World()
    world.run(world.alice.envelope(buy(1, 1), nonce=900))
    window = restored(world.exchange).account(world.alice.address).keys[0]
    assert window == world.exchange.account(world.alice.address).keys[0]
    assert world.exchange.accounts.known(world.alice.address).keys[window.key].nonces.gaps > 2**64


@given(st.integers(0, len(SNAPSHOT) - 1), st.integers(1, 255))
def test_a_damaged_snapshot_is_refused_or_an_exchange(place, change):
    data = bytearray(SNAPSHOT)
    data[place] ^= change
    with suppress(SnapshotUnreadable):
        assert isinstance(restored(PLAYED, bytes(data)), Exchange)


@pytest.mark.parametrize("data", [b"", b"\x93\x90\xc4\x00\x90", SNAPSHOT[:-1], SNAPSHOT + b"\x00"])
def test_what_is_no_snapshot_is_refused(data):
    with pytest.raises(SnapshotUnreadable):
        restored(PLAYED, data)


def test_money_that_the_state_root_does_not_bind_is_refused():
    world = World()
    world.run(world.alice.envelope(sell(5, 5)))
    world.exchange.accounts.known(world.bob.address).wallets[0].free += 1
    with pytest.raises(SnapshotUnreadable, match="do not match its state root"):
        restored(world.exchange)


def test_an_order_that_waited_for_an_auction_is_forgotten_when_it_is_cancelled():
    """Also by who began with a snapshot in between: the next one can be read again."""
    auctions = Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, MarketRules(auction_ms=3_600_000))
    world = World(markets=[auctions])
    world.run(world.alice.envelope(buy(5, 1, lifetime=Lifetime.IOC)))
    twin = restored(world.exchange)
    world.run(world.alice.envelope(CancelAll(0)))
    twin.apply(world.blocks[-1])
    assert take(restored(twin)) == take(world.exchange)
