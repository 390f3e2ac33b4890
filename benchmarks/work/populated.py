"""The state with many accounts and orders from which random histories continue."""

from functools import cache

from msgspec.structs import asdict

from benchmarks.work.world import PRICE, LargeWorld
from outcry.exchange.types import actions as core
from outcry.features.leases.types import Lease
from outcry.features.marketplace.rules.feature import Marketplace
from outcry.features.marketplace.types.actions import SetListing, Variant
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.guard import GUARDED_VERSION
from tests.all_features.scenario import scenario_of
from tests.exchange.world import buy, sell
from tests.features.marketplace.rules.world import file, order, terms

GENESIS_SEED = 8  # whose genesis has a wide price band, and no daily limit for notes
ORDER_LOTS = 100_000  # so that no trader of a history can afford to empty the book


@cache
def populated(share: float, *, has_pool: bool) -> LargeWorld:
    """A world with 20,000 accounts and resting orders, and 1,000 each of several other things.

    These are stop orders, listings, purchases and leases. Histories run on copies of it.
    """
    genesis = asdict(scenario_of(GENESIS_SEED).genesis) | ({} if has_pool else {"pool": None})
    world = LargeWorld(share, opened=False, **genesis | {"vault_version": GUARDED_VERSION})
    world.open_accounts(20_000)
    listings = world.exchange.context.the(Marketplace).listings.by_number
    stop = core.Conditional(buy(1, 1), core.Trigger.RISES, 100 * PRICE, 0, "")
    listing = SetListing(0, 0, terms(variants=[Variant(0, 10**7, 99)]), 90, False, AMOUNT_MAX)
    for number in world.many(100):
        owner, distances = world.owner(), range(PRICE // 10 + number, PRICE, 50)[:100]
        world.build(owner, (order(listings[one]) for one in list(listings)[-10:]))
        world.build(owner, (buy(PRICE - one, ORDER_LOTS) for one in distances))
        world.build(owner, (sell(PRICE + one, ORDER_LOTS) for one in distances))
        world.build(owner, [stop, listing] * 10)
        world.build(owner, (Lease(file(str(one)).cid, 100, bytes(32), 9) for one in range(10)))
    world.tick(said=[], ms=60_000)  # for the rollup block that publishes all these accounts
    return world
