"""Only a part of a fund's shares is redeemed in a day."""

import pytest

from outcry.exchange.money import daily_limits
from outcry.exchange.money.conservation import DAY_MS
from outcry.features.funds.rules import Funds
from outcry.features.funds.service.views import fund_view
from outcry.features.funds.types.errors import FundLimitReached
from tests.exchange.world import restored
from tests.features.funds.rules.world import FUND, SHARES, FundWorld


@pytest.fixture
def world(monkeypatch):
    """A fund that has had 20 times `SHARES` for two days. The floor is worth 2.5 times `SHARES`."""
    monkeypatch.setattr(daily_limits, "DEVELOPMENT_FLOOR_SIZES", SHARES // 20)
    world = FundWorld()
    world.buy(20 * SHARES)
    world.wait(2 * DAY_MS)
    return world


def test_a_quarter_is_redeemed_in_a_day_and_then_only_small_parts(world):
    assert fund_view(world.exchange.context, world.fund).redeemable == 5 * SHARES
    world.redeem(5 * SHARES)
    world.refuses(world.bob, world.redemption(SHARES // 100), FundLimitReached)
    world.redeem(SHARES // 200)
    assert restored(world.exchange).context.the(Funds).find(FUND).limit() == world.fund.limit()


@pytest.mark.parametrize("held_ms", [0, DAY_MS])
def test_buying_and_redeeming_in_turns_uses_no_room(world, held_ms):
    world.buy(50 * SHARES)
    world.wait(held_ms)
    world.redeem(50 * SHARES)
    assert world.fund.limit().room == 5 * SHARES


def test_the_floor_lets_the_last_shares_out(world):
    for part in 5, *[2] * 7, 1:
        world.redeem(part * SHARES)
        world.wait(DAY_MS)
    assert (world.fund.shares, world.fund.limit()) == (0, None)
