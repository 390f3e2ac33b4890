"""Limits, the allowlist, stop, pause and the circuit breaker."""

import pytest

from outcry.routing import faults
from outcry.routing.settings import SwapLimits
from tests.routing.endpoints import Scripted
from tests.routing.execution.scene import intent

pytestmark = pytest.mark.extras("anvil")
TWAP = intent(strategy="twap", slices=2)


async def test_a_swap_beyond_a_limit_does_not_begin(scene):
    limits = SwapLimits(impact_percent_max=1, tokens=("usd", "ETH"), receivers=("0x" + "11" * 20,))
    refused = {
        "slippage_percent_max": intent(slippage_percent=4),
        "impact_percent_max": intent(900_000),
        "limits.tokens": intent(buy="BTC"),
        "limits.receivers": intent(receiver=b"\x22" * 20),
    }
    async with scene.routing(limits=limits) as routing:
        for reason, wanted in refused.items():
            with pytest.raises(faults.LimitExceeded, match=reason):
                await scene.swap(routing, wanted)
        assert routing.swaps() == []
        swap = await scene.swap(routing, intent(receiver=b"\x11" * 20))
    assert scene.world.balance(b"\x11" * 20, "ETH") == swap.bought > 0


async def test_an_impossible_intent_is_refused(scene):
    wrong = [
        intent(buy="USD"),
        intent(1, "GAS", "WGAS"),
        intent(strategy="fast"),
        intent(within_s=0),
        intent(strategy="twap", slices=601),
        intent(venues=("nowhere",)),
        intent(receiver=bytes(20)),
    ]
    async with scene.routing() as routing:
        for wanted in wrong:
            with pytest.raises(faults.InvalidIntent):
                await routing.quote(wanted)
        with pytest.raises(faults.NoLiquidity):
            await routing.quote(intent(10**9, exact_output=True))
        with pytest.raises(faults.UnknownSwap):
            await routing.resume("../pause")


async def test_nothing_is_signed_while_gas_is_above_its_cap(scene):
    limits = SwapLimits(fee_gwei_max=0.001)
    async with scene.routing(endpoint := Scripted(), limits=limits) as routing:
        swap = await scene.swap(routing, watch=lambda swap: swap.code and scene.advance(600))
    assert (swap.state, swap.code, endpoint.sent) == ("expired", faults.GasBeyondLimit.code, [])


async def test_another_program_stops_a_swap_between_its_slices(scene):
    async with scene.routing() as routing, scene.routing() as other:
        swap = await scene.swap(routing, TWAP, between=other.controls.stop)
    assert (swap.state, swap.left, len(scene.trades())) == ("stopped", 500 * 10**6, 1)


async def test_a_stop_after_the_approval_keeps_the_swap_from_being_signed(scene):
    def stop(_, forward):
        routing.controls.stop(routing.status("one"))
        forward()

    async with scene.routing(Scripted(stop)) as routing:
        swap = await scene.swap(routing)
        with pytest.raises(faults.SwapEnding):
            routing.controls.check_signing(swap, 0)
    assert (swap.state, scene.trades()) == ("stopped", [])
    assert swap.gas_wei > 0


async def test_the_circuit_breaker_pauses_after_three_reverted_transactions(world, scene):
    def sandwich(_, forward):
        bought = world.trade("alpha", 50_000, "USD", "ETH")
        forward()
        world.mine()
        world.trade("alpha", bought / 10 ** world.decimals[world.tokens["ETH"]], "ETH", "USD")

    scene.approve()
    codes = set()
    async with scene.routing(endpoint := Scripted(sandwich)) as routing:
        with pytest.raises(faults.SwapsPaused, match="3 failures"):
            await scene.swap(routing, intent(venues=("alpha",)), watch=lambda s: codes.add(s.code))
    assert (len(endpoint.sent), scene.trades()) == (3, [])
    assert faults.TradeFailed.code in codes


@pytest.mark.long
async def test_the_amount_that_a_refused_quote_names_is_quoted_with_a_warning(scene):
    async with scene.routing() as routing:
        with pytest.raises(faults.NoLiquidity, match="; try ") as refused:
            await routing.quote(intent(10**9, exact_output=True))
        amount = refused.value.told()[1].split()[1]
        check = await routing.check_price(await routing.quote(intent(amount, exact_output=True)))
    assert (check.is_bad, check.has_index) == (True, False)
