"""Slices follow time, volume or price, and together keep the bound of the first quote."""

import pytest

from tests.routing.execution.scene import intent
from tests.sizes import sample

pytestmark = pytest.mark.extras("anvil")
PRICE_MOVES = [(-2, range(475, 485)), (0.5, range(185, 205))]  # in percent, and the next slice


def sizes(swap):
    return [round(fill.sold / 10**6) for fill in swap.fills]


async def test_a_twap_trades_equal_slices_at_equal_intervals(scene):
    async with scene.routing() as routing:
        swap = await scene.swap(routing, intent(900, strategy="twap", slices=3, within_s=3_000))
    scene.assert_traded(swap, 3)
    assert sizes(swap) == [300] * 3
    assert [round(fill.time_s - swap.begun_s, -3) for fill in swap.fills] == [0, 1_000, 2_000]


@pytest.mark.usefixtures("_limited")
async def test_a_vwap_trades_more_after_others_have(world, scene):
    world.trade("alpha", 100, "USD", "ETH")
    scene.advance(500)
    async with scene.routing() as routing:
        wanted = intent(900, strategy="vwap", slices=3)
        swap = await scene.swap(
            routing, wanted, between=lambda _: world.trade("alpha", 100, "USD", "ETH")
        )
    assert sizes(swap) == [100, 640, 160]


@pytest.mark.parametrize(("percent", "second"), sample(PRICE_MOVES, 1))
async def test_an_adaptive_swap_trades_more_at_a_better_price(world, scene, percent, second):
    def move(swap):
        if len(swap.fills) == 1:
            world.move_price("ETH", percent)

    async with scene.routing() as routing:
        wanted = intent(900, strategy="adaptive", slices=3, slippage_percent=1)
        swap = await scene.swap(routing, wanted, between=move)
    scene.assert_traded(swap, 3)
    assert sizes(swap)[1] in second


async def test_slippage_does_not_begin_anew_with_each_slice(world, scene):
    async with scene.routing() as routing:
        swap = await scene.swap(
            routing,
            intent(strategy="twap", slices=5),
            between=lambda _: world.move_price("ETH", 0.4),
            watch=lambda swap: swap.code and scene.advance(600),
        )
    assert (swap.state, swap.code, len(swap.fills)) == ("expired", "E564", 3)
    assert swap.shortfall_ppm <= 5_000
