"""Signed limit orders between two wallets."""

import pytest
from msgspec.structs import replace

from outcry.client.faults import Reverted
from outcry.routing.chain import to_hex
from outcry.routing.contracts.artifacts import bytecode
from outcry.routing.contracts.faults import InvalidLimitOrder
from outcry.routing.contracts.limit_orders import VALID_S_MAX, LimitOrders, SignedOrder
from outcry.routing.faults import BalanceTooLow, LimitExceeded, SwapsPaused
from outcry.routing.settings import SafeSettings, SwapLimits

pytestmark = pytest.mark.extras("anvil")


@pytest.fixture
def bob(world):
    return world.wallet(USD=10_000)


@pytest.fixture
async def maker(world):
    async with world.routing() as routing:
        yield LimitOrders(routing)


@pytest.fixture
async def taker(world, bob):
    async with world.routing(bob) as routing:
        yield LimitOrders(routing)


@pytest.fixture
async def order(maker):
    return SignedOrder.from_json((await maker.sign(1, "ETH", 3_100, "USD", valid_s=600)).to_json())


async def test_an_order_is_filled_in_parts_and_no_further(world, bob, maker, taker, order):
    await taker.fill(order, "0.25")
    assert await maker.open() == {order: world.units("0.75", "ETH")}
    with pytest.raises(Reverted, match="amount is not open"):
        await taker.fill(order, "0.76")
    await taker.fill(order, "0.75")
    assert world.balance(bob, "ETH") == order.sold
    assert world.balance(world.alice, "USD") == world.units(1_003_100, "USD")
    assert await maker.open() == {}


async def test_a_fill_is_rounded_up_for_the_maker(world, bob, taker, order):
    await taker.fill(order, "0.100000000000000001")
    assert world.balance(bob, "USD") == world.units(10_000 - 310, "USD") - 1


async def test_a_repeated_fill_trades_once(taker, order):
    assert await taker.fill(order, "0.5", fill_id="a") == await taker.fill(
        order, "0.5", fill_id="a"
    )
    assert await taker.remaining(order) == order.sold // 2


async def test_the_allowance_covers_all_open_orders(world, maker, order):
    await maker.sign(1, "ETH", 3_100, "USD")
    allowed = world.read("ETH", "allowance(address,address)", world.alice.account, maker.address)
    assert allowed == 2 * order.sold


async def test_only_the_maker_cancels(maker, taker, order):
    with pytest.raises(Reverted, match="not the maker"):
        await taker.cancel(order)
    await maker.cancel(order)
    with pytest.raises(Reverted, match="amount is not open"):
        await taker.fill(order, 1)


async def test_an_order_expires(world, taker, order):
    world.advance(3_600)
    assert await taker.remaining(order) == 0
    with pytest.raises(Reverted, match="order has expired"):
        await taker.fill(order, 1)


async def test_a_changed_order_is_refused_before_anything_is_sent(world, bob, taker, order):
    nobodys = {"maker": to_hex(bytes(20)), "signature": to_hex(bytes(65))}
    for changes in {"bought": 1}, {"salt": 1}, {"expiry": 2**40}, nobodys:
        with pytest.raises(Reverted, match="not signed by the maker"):
            await taker.fill(replace(order, **changes), 1)
    assert world.rpc("eth_getTransactionCount", bob.address, "latest") == "0x0"


async def test_a_signature_holds_for_one_contract(world, bob, order):
    copy = to_hex(world.deploy(bytecode("LimitOrders").creation))
    async with world.routing(bob, limit_orders=copy) as routing:
        with pytest.raises(Reverted, match="not signed by the maker"):
            await LimitOrders(routing).fill(order, 1)


async def test_a_maker_is_never_paid_less_by_a_tokens_fee(world, bob):
    world.mint(bob, world.add_odd_token("FEE", 1), 10**9)
    async with world.routing() as makers, world.routing(bob) as takers:
        order = await LimitOrders(makers).sign(1, "USD", 1, "FEE")
        with pytest.raises(Reverted, match="takes a fee"):
            await LimitOrders(takers).fill(order, 1)


async def test_a_pause_leaves_only_cancelling(world, maker, order):
    async with world.routing() as routing:
        routing.controls.pause()
    with pytest.raises(SwapsPaused):
        await maker.sign(1, "ETH", 3_100, "USD")
    with pytest.raises(SwapsPaused):
        await maker.fill(order, 1)
    await maker.cancel(order)


async def test_the_limits_of_swaps_hold_for_both_sides(world, bob, order):
    for changes in (
        {"limits": SwapLimits(tokens=("USD", "BTC"))},
        {"limits": SwapLimits(impact_percent_max=1)},
        {"safe": SafeSettings(bob.address, "1000", "USD")},
    ):
        async with world.routing(bob, **changes) as routing:
            with pytest.raises(LimitExceeded):
                await LimitOrders(routing).sign(3_100, "USD", 1, "ETH")
            with pytest.raises(LimitExceeded):
                await LimitOrders(routing).fill(order, 1)


async def test_an_impossible_order_is_not_signed(maker):
    for terms in (1, "GAS", 3_000, "USD"), (1, "USD", 1, "USD"), (1, "USD", 10**21, "ETH"):
        with pytest.raises(InvalidLimitOrder):
            await maker.sign(*terms)
    for valid_s in 0, "60", VALID_S_MAX + 1:
        with pytest.raises(InvalidLimitOrder):
            await maker.sign(1, "ETH", 3_100, "USD", valid_s=valid_s)
    with pytest.raises(BalanceTooLow):
        await maker.sign(1_001, "ETH", 4_000_000, "USD")


async def test_a_damaged_order_is_refused(order):
    text = order.to_json()
    for wrong in "", "[]", b"\xff", text.replace("0x", "0x0"), text.replace(str(order.sold), "0"):
        with pytest.raises(InvalidLimitOrder):
            SignedOrder.from_json(wrong)
