"""Markets and rooms that require a claim."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.types import actions as core
from outcry.exchange.types.events import Filled
from outcry.exchange.types.pauses import ActionPaused, Pause
from outcry.features.amm.types import actions as amm
from outcry.features.credentials.rules import Restrictions
from outcry.features.credentials.types.actions import (
    OpenRestrictedMarket,
    OpenRestrictedRoom,
    RemoveIssuer,
)
from outcry.features.credentials.types.errors import ClaimMissing, RoomExists, UnknownIssuer
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.listings.types import OpenMarket
from outcry.features.rooms.types import CloseRoom, SetRoom
from tests.exchange.world import BASE, QUOTE, buy, codes, restored, sell
from tests.features.credentials.world import ADULT, IssuerWorld

ROOM = SetRoom("adults", "", 0, 0, [])


@pytest.fixture
def world():
    """With the restricted `market`, for which alice has a claim."""
    world = IssuerWorld()
    first = world.exchange.markets[0]
    opening = OpenMarket("XOM-USD2", BASE, QUOTE, 1_000, 1, first.maker_ppm, first.taker_ppm)
    assert codes(world.ask(world.alice, OpenRestrictedMarket(opening, ADULT))) == []
    world.market = len(world.exchange.markets) - 1
    world.grant(world.alice)
    return world


def ways_in(market, other):
    order = buy(100, 10, market=market)
    return [
        order,
        core.Reduce(market, core.Side.SELL, 200, 1, order.lifetime, order.self_trade, ""),
        core.PlaceUntil(order, 2**50),
        core.Iceberg(core.PlaceUntil(order, 2**50), 2),
        core.Replace(market, 1, 100, 10, False, order.self_trade),
        core.Conditional(order, core.Trigger.RISES, 300, 0, ""),
        core.Bracket(order, [sell(200, 10, market=market)]),
        core.Twap(order, 2, 10_000),
        core.Participate(order, 1_000, 10_000),
        core.AllOrNone(order),
        core.Offer(order, other, 0),
        core.Accept(market, 1, 1),
        amm.Convert(QUOTE, [market], 1_000, 1, False),
        amm.ConvertAndPay(BASE, [0, market], 1_000, 1, False, other),
        amm.AddLiquidity(market, -60, 60, 10**6, 10**6, 1, 10**6),
        amm.FundReward(market, QUOTE, 10**6, 1),
        amm.SetCover(market, 10**6),
    ]


def test_every_way_into_the_market_takes_a_claim_also_after_a_restore(world):
    world.exchange = restored(world.exchange)
    ways = ways_in(world.market, world.operators[0].address)
    assert codes(world.ask(world.bob, *ways)) == [ClaimMissing.code] * len(ways)
    assert ClaimMissing.code not in codes(world.ask(world.alice, *ways))


def test_a_group_fails_whole_without_the_claim(world):
    before = world.balance(world.bob, QUOTE)
    group = core.Together(), buy(100, 1), buy(100, 1, market=world.market)
    assert set(codes(world.ask(world.bob, *group))) == {ClaimMissing.code}
    assert world.balance(world.bob, QUOTE) == before


def test_other_markets_take_no_claim(world):
    assert codes(world.ask(world.bob, buy(100, 1))) == []


def test_an_owner_can_leave_after_the_end_of_the_claim(world):
    market = world.market
    world.run(report=[world.chain.add(world.alice.address, it, 10**8) for it in (BASE, QUOTE)])
    orders = [buy(100, 1, market=market, client_id=name) for name in "abc"]
    position = amm.AddLiquidity(market, -60, 60, 10**7, 10**7, 1_000, 1_000)
    assert codes(world.ask(world.alice, position, amm.SetCover(market, 10**7), *orders)) == []
    world.vote(RemoveIssuer(1))
    assert codes(world.ask(world.alice, buy(100, 1, market=market))) == [ClaimMissing.code]
    ways_out = [
        core.Cancel(market, world.exchange.engine.placed),
        core.CancelClient(market, "a"),
        core.CancelAll(market),
        amm.RemoveLiquidity(1),
        amm.SetCover(market, 0),
        core.Withdraw(QUOTE, 1_000, world.alice.address),
    ]
    assert codes(world.ask(world.alice, *ways_out)) == []


def test_without_the_claim_a_position_can_shrink_but_not_grow(world):
    world.run(report=[world.chain.add(world.alice.address, it, 10**9) for it in (BASE, QUOTE)])
    limits = 10**8, 10**8, 1_000, 1_000
    assert codes(world.ask(world.alice, amm.AddLiquidity(world.market, -60, 60, *limits))) == []
    world.vote(RemoveIssuer(1))
    increase = amm.IncreaseLiquidity(world.market, 1, *limits)
    assert codes(world.ask(world.alice, increase)) == [ClaimMissing.code]
    assert codes(world.ask(world.alice, amm.DecreaseLiquidity(1, 500_000))) == []


def test_an_accepted_order_goes_on_after_the_end_of_the_claim(world):
    stop = core.Conditional(sell(90, 2, market=world.market), core.Trigger.FALLS, 100, 0, "")
    assert codes(world.ask(world.alice, stop, buy(100, 1, market=world.market))) == []
    world.move_to(world.claims(world.alice)[0].until_ms)
    world.grant(world.bob)
    orders = buy(95, 2, market=world.market), sell(100, 1, market=world.market)
    events = world.ask(world.bob, *orders).events
    assert [event.price for event in events if isinstance(event, Filled)] == [100, 95]


def test_an_open_room_gets_no_requirement(world):
    assert codes(world.ask(world.alice, ROOM, OpenRestrictedRoom(ROOM, ADULT))) == [RoomExists.code]


def test_a_requirement_names_only_admitted_issuers(world):
    opening = OpenRestrictedRoom(ROOM, ClaimRequirement(0, [], [2]))
    assert codes(world.ask(world.alice, opening)) == [UnknownIssuer.code]


def test_a_requirement_lasts_as_long_as_its_room(world):
    world.ask(world.alice, OpenRestrictedRoom(ROOM, ADULT), ROOM)
    assert restored(world.exchange).context.the(Restrictions).of_room(ROOM.name) == ADULT
    world.ask(world.alice, CloseRoom(ROOM.name), ROOM)
    assert world.exchange.context.the(Restrictions).of_room(ROOM.name) is None


def test_no_restricted_market_opens_while_openings_are_paused(world):
    first, now = world.exchange.markets[0], (world.exchange.height + 1, world.exchange.time_ms)
    world.carry_out(BlockInput(*now, (), pauses=(Pause("action", "OpenMarket"),)))
    opening = OpenMarket("XOM-USD3", BASE, QUOTE, 1_000, 1, first.maker_ppm, first.taker_ppm)
    assert codes(world.ask(world.alice, OpenRestrictedMarket(opening, ADULT))) == [
        ActionPaused.code
    ]
