"""An exit that falls due in a market which was just closed is refused."""

import pytest

from outcry.exchange.types import actions
from outcry.exchange.types.events import Unplaced
from outcry.exchange.types.genesis import Market, MarketRules
from outcry.features.listings.types import CloseMarket, OpenMarket
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import ALL, buy, codes, sell

BANDED = Market("BASE-QUOTE", 0, 1, 1_000, 2, 1_000, 2_000, MarketRules(band_ppm=10**5, halt_ms=1))
LISTED = 1
AT_MARKET = actions.Reduce(
    LISTED, actions.Side.SELL, 0, 10, actions.Lifetime.IOC, actions.SelfTrade.CANCEL_RESTING, ""
)
EXITS = {
    "at the market": AT_MARKET,
    "with a limit": sell(120, 10, market=LISTED),
    "stop": actions.Conditional(AT_MARKET, actions.Trigger.FALLS, 99, 0, ""),
}


class Banded(StakingWorld):
    def make_exchange(self, **changes):
        return super().make_exchange(markets=[BANDED], **changes)


@pytest.mark.parametrize("kind", EXITS)
def test_an_event_refuses_the_exit(kind):
    world = Banded()
    one, two = world.outsiders[:2]
    world.run(one.authorize(ALL), two.authorize(ALL))
    world.ask(one, OpenMarket("BASE-QUOTE2", 0, 1, 1_000, 2, 1_000, 2_000))
    world.ask(one, actions.Bracket(buy(100, 10, market=LISTED, client_id="in"), [EXITS[kind]]))
    world.ask(two, sell(100, 5, market=LISTED))
    for _ in range(3):
        world.begin()
    result = world.ask(one, CloseMarket(LISTED), actions.CancelClient(LISTED, "in"))
    assert codes(result) == ["E201"]
    assert [event.reason for event in result.events if type(event) is Unplaced] == ["E201"]
