"""A market that is opened later has a pool, which ends with it."""

from outcry.features.amm.rules import Amm
from outcry.features.amm.types.actions import FundReward, OpenMarketWithPoolFee, SetCover
from outcry.features.listings.types import CloseMarket, MarketRefused, OpenMarket
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import codes, restored
from tests.features.amm.rules.world import add

LISTING = OpenMarket("BASE-QUOTE2", 0, 1, 1_000, 1, 1_000, 2_000)


def test_a_listing_names_its_pools_fee_and_closing_it_returns_all_money():
    world = StakingWorld()
    trader, amm = world.outsiders[0], world.exchange.context.the(Amm)
    for token in (0, 1):
        world.chain.add(trader.address, token, 10**9)
    world.run(trader.authorize(), report=world.chain.entries)
    before = world.balance(trader, 1)[0]
    listings = [OpenMarketWithPoolFee(LISTING, ppm) for ppm in (7, 500)]
    position = add(-9_000, 9_000, 10**8, 10**8, market=2, wants_cover=True)
    envelope = trader.envelope(*listings, SetCover(2, 10**8), FundReward(2, 0, 10**8, 9), position)
    assert codes(world.run(envelope)) == [MarketRefused.code]
    assert amm.pool(2).curve.fee_ppm == 500
    for _ in range(world.exchange.genesis.staking.unbonding_epochs + 1):
        world.begin()
    assert codes(world.run(trader.envelope(CloseMarket(2)))) == []
    assert world.exchange.book(2).asks == []
    twin = restored(world.exchange)
    assert world.run() == twin.apply(world.blocks[-1])
    assert amm.pools == {}
    assert before - world.balance(trader, 1)[0] in (0, 1)
