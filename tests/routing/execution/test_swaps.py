"""A swap pays its quote or keeps its bound, and reports what the balances show."""

import pytest

from outcry.routing import faults
from outcry.routing.execution.outbox import RETRIES_MAX
from tests.routing.endpoints import Scripted
from tests.routing.execution.scene import fields, intent, signed_swap
from tests.routing.real import RealVenues

pytestmark = pytest.mark.extras("anvil")


@pytest.mark.parametrize(
    "wanted", [intent(50_000), intent(2, "GAS", "BTC"), intent(1, "XOM", "GAS", exact_output=True)]
)
async def test_a_swap_pays_its_quote_to_the_unit(world, scene, wanted):
    for token in "USD", "XOM":  # after an approval's block, gas may favour another split
        world.approve(world.alice, token, 10**30)
    changes = {token: -world.balance(world.alice, token) for token in world.tokens}
    async with scene.routing() as routing:
        swap = await scene.swap(routing, wanted)
    scene.assert_traded(swap)
    assert (swap.sold, swap.bought) == (swap.quoted_sold, swap.quoted_bought)
    changes["GAS"] += swap.gas_wei
    changes = {token: world.balance(world.alice, token) + rest for token, rest in changes.items()}
    assert (changes.pop(wanted.sell), changes.pop(wanted.buy)) == (-swap.sold, swap.bought)
    assert not any(changes.values())


@pytest.mark.parametrize("pair", [("FEE", "USD"), ("USD", "FEE")])
async def test_a_token_that_takes_a_fee_is_refused_before_anything_is_signed(world, scene, pair):
    world.add_odd_token("FEE", fee_percent=1)
    world.fund(world.alice, FEE=1_000)
    async with scene.routing(endpoint := Scripted()) as routing:
        with pytest.raises(faults.SimulationFailed, match="takes a fee"):
            await routing.dry_run(await routing.quote(intent(100, *pair)))
        swap = await scene.swap(routing, intent(100, *pair))
    assert (swap.state, swap.code, endpoint.sent) == ("failed", "E567", [])


async def test_an_allowance_that_was_left_over_passes_zero(world, scene):
    world.add_odd_token("USDT")
    world.fund(world.alice, USDT=1_000)
    world.approve(world.alice, "USDT", 1)
    async with scene.routing() as routing:
        scene.assert_traded(await scene.swap(routing, intent(100, "USDT", "USD")))
    owner = world.alice.account
    assert world.read("USDT", "allowance(address,address)", owner, world.aggregator) == 0


async def test_three_retries_have_one_nonce_and_the_bound_of_the_first_quote(world, scene):
    offers = []

    def drop_and_raise_the_price(raw, forward):
        offers.append(raw)
        if len(offers) == 1:
            world.move_price("ETH", 0.2)
        if len(offers) > RETRIES_MAX + 2:
            forward()

    scene.approve()
    async with scene.routing(endpoint := Scripted(drop_and_raise_the_price)) as routing:
        swap = await scene.swap(routing)
    scene.assert_traded(swap)
    least = -(-swap.quoted_bought * 995 // 1_000)
    assert [signed_swap(raw).bought_min for raw in endpoint.sent] == [least] * 4
    assert len({fields(raw)["nonce"] for raw in endpoint.sent}) == 1
    fees = [fields(raw)["maxFeePerGas"] for raw in endpoint.sent]
    assert fees == sorted(set(fees))


@pytest.mark.parametrize("wanted", [intent(), intent(1, exact_output=True)])
async def test_the_report_is_from_the_balances_if_the_price_has_moved(world, scene, wanted):
    usd, eth = (world.balance(world.alice, token) for token in ("USD", "ETH"))
    scene.approve()
    endpoint = Scripted(lambda _, forward: (world.move_price("ETH", 0.3), forward()))
    async with scene.routing(endpoint, retry_s=60) as routing:
        swap = await scene.swap(routing, wanted)
    scene.assert_traded(swap)
    assert world.balance(world.alice, "USD") == usd - swap.sold
    assert world.balance(world.alice, "ETH") == eth + swap.bought
    assert 2_900 < swap.shortfall_ppm < 3_100


async def test_a_swap_waits_for_its_price_until_its_deadline(world, scene):
    async with scene.routing(endpoint := Scripted()) as routing:
        quote = await routing.quote(intent())
        world.move_price("ETH", 1)
        swap = await routing.swap(quote, progress=lambda swap: swap.code and scene.advance(300))
    assert (swap.state, swap.code, endpoint.sent) == ("expired", "E564", [])


async def test_a_swap_changes_its_venue_if_a_pool_fails_in_the_simulation(world, scene):
    async with scene.routing() as routing:
        quote = await routing.quote(intent(10, slippage_percent=1))
        (hop,) = quote.route.hops
        pool = "0x" + hop.pool.address.hex()  # its reserves stay, and its tokens go
        data = f"0xa9059cbb{1:064x}{world.balance(hop.pool.address, 'ETH'):064x}"
        world.rpc("anvil_setBalance", pool, hex(10**18))
        taking = {"from": pool, "to": "0x" + world.tokens["ETH"].hex(), "data": data}
        world.rpc("eth_sendUnsignedTransaction", taking)
        world.mine()
        swap = await routing.swap(quote)
    scene.assert_traded(swap)
    assert quote.order.bound <= swap.bought < quote.route.bought


async def test_a_dry_run_needs_no_allowance_and_signs_nothing(scene):
    async with scene.routing(endpoint := Scripted()) as routing:
        quote = await routing.quote(intent())
        simulated = await routing.dry_run(quote)
        assert (simulated.route.bought, len(simulated.approvals)) == (quote.route.bought, 1)
        assert (endpoint.sent, routing.swaps()) == ([], [])


@pytest.mark.extras("anvil", "venues")
async def test_a_swap_succeeds_if_ticks_are_added_after_its_estimate(world, scene):
    real, estimates = RealVenues(world), []
    pool = real.concentrated(500, [2_000], ETH=100, USD=300_000)

    def add_ticks(raw, forward):
        call = signed_swap(raw).at(world.aggregator)
        estimates.append(int(world.rpc("eth_estimateGas", call.request(world.alice.account)), 16))
        real.provide(pool, *((-width, width, 10**9) for width in range(10, 90, 10)))
        forward()

    scene.approve()
    async with scene.routing(Scripted(add_ticks), venues=real.venues, retry_s=60) as routing:
        scene.assert_traded(await scene.swap(routing, intent(30_000)))
    (estimate,) = estimates
    used = int(world.rpc("eth_getTransactionReceipt", *scene.trades())["gasUsed"], 16)
    assert used > 1.5 * estimate
