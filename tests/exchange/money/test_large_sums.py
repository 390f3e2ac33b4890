"""Wash trades take sums beyond 64 bits; snapshots are written and read all the same."""

from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Lifetime, Participate
from outcry.exchange.types.genesis import FeeRules, FeeTier, Market
from tests.exchange.world import BASE, QUOTE, World, buy, codes, restored, sell

PRICE = LOTS = 2**31
FREE = Market("BASE-QUOTE", BASE, QUOTE, 1, 1, 0, 0)


def test_a_volume_beyond_64_bits_is_in_the_snapshot():
    world = World(markets=[FREE], fees=FeeRules(QUOTE, [FeeTier(1, 0, 0)]))
    one, two = world.alice, world.bob
    money = world.chain.add(one.address, BASE, LOTS), world.chain.add(two.address, QUOTE, 2**62)
    waiting = Participate(buy(1, 1, lifetime=Lifetime.IOC), 1, 60_000)
    world.run(one.envelope(waiting), report=money)
    for seller, buyer in [(one, two), (two, one)] * 3:
        trade = seller.envelope(sell(PRICE, LOTS)), buyer.envelope(buy(PRICE, LOTS))
        assert codes(world.run(*trade)) == []
    twin = restored(world.exchange)
    assert twin.fees.volumes.of(twin.accounts.known(one.address)) == 6 * 2**62
    assert take(twin) == take(world.exchange)
