"""Valid actions that tempt a parent order to place a child of a negative size.

A stop of the same owner trades between the children of two orders that follow the volume.
"""

from outcry.exchange.types.actions import Conditional, Lifetime, Participate, Trigger, Withdraw
from outcry.exchange.types.genesis import Market
from tests.exchange.world import BASE, FEES, QUOTE, Trader, World, buy, codes, sell

IOC = Lifetime.IOC


def stop_between_children(price, size, stop_size):
    """The second child would buy up to `size` lots at `price`."""
    return (
        Participate(sell(100, 1, lifetime=IOC), 500_000, 60_000),
        Participate(buy(price, size, lifetime=IOC), 500_000, 60_000),
        Conditional(sell(99, stop_size, lifetime=IOC), Trigger.FALLS, 100, 0, ""),
    )


def must(world, trader, *actions):
    result = world.run(trader.envelope(*actions, last_valid=world.exchange.height + 100))
    assert codes(result) == []
    return result


def before_the_halt(world):
    """The envelope whose trade would then take more from Bob than he has free."""
    must(world, world.bob, buy(100, 1), buy(99, 200), sell(101, 2), sell(110, 10))
    must(world, world.bob, Withdraw(QUOTE, world.balance(world.bob, QUOTE)[0], world.bob.address))
    must(world, world.alice, *stop_between_children(110, 500, 200))
    return world.newcomer().envelope(buy(101, 2, lifetime=IOC))


def before_the_theft():
    """A world in which Bob offers one lot, and the envelope whose trade would then make him buy."""
    world = World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 1_000, 2_000)])
    friend, other = world.newcomer(), Trader(4)
    world.run(report=[world.chain.add(FEES, token, 10_000) for token in (BASE, QUOTE)])
    must(world, world.bob, sell(2_000, 1))
    must(world, friend, buy(100, 1), buy(99, 480))
    must(world, world.alice, *stop_between_children(2_000, 1, 480))
    world.run(other.authorize(), report=[world.chain.add(other.address, BASE, 1_000)])
    must(world, friend, buy(101, 2))
    return world, other.envelope(sell(101, 2, lifetime=IOC))
