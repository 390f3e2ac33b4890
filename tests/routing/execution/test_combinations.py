"""Where the features of swaps meet."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
import trio

from outcry.devnet.outside.pools import TOKEN_LIST
from outcry.routing import faults
from outcry.routing.execution import outbox
from outcry.routing.execution.swap import SwapFill
from outcry.routing.settings import SafeSettings
from outcry.routing.venues.base import OUTCRY
from outcry.routing.venues.faults import InvalidTokenList
from outcry.routing.venues.uniswap_v2 import ProductPool
from outcry.routing.wallets.faults import WouldLink
from tests.routing.endpoints import Scripted
from tests.routing.execution.scene import fields, intent

pytestmark = pytest.mark.extras("anvil")


class CheapOutcry:
    """Stands in for the venue and its executor. While it `is_open`, ETH costs 2,500 USD."""

    name, is_open = OUTCRY, True

    def __init__(self, routing):
        routing.add_venue(self)
        routing._controller.executors[OUTCRY] = self

    async def pools(self, tokens, _):
        pool = ProductPool(OUTCRY, bytes(20), tuple(tokens[:2]), (50_000 * 10**6, 20 * 10**18))
        pool.call = None
        return [pool] * self.is_open

    def has_signed(self, _):
        return False

    async def trade(self, context):
        if not self.is_open:
            raise faults.NoLiquidity("the offers are gone")
        return SwapFill(OUTCRY, b"", context.part.order.amount, context.part.order.bound, b"", 0)


class WithoutAccessLists(Scripted):
    """Those of anvil have a random order."""

    def answer(self, chain, method, params):
        return None if method == "eth_createAccessList" else chain(method, *params)


class NeverMines(Scripted):
    """Says that all transactions wait in its mempool."""

    def answer(self, chain, method, params):
        if params[1:] == ["pending"]:
            return hex(len(self.sent))
        is_lookup = method == "eth_getTransactionByHash"
        return {"hash": params[0]} if is_lookup else super().answer(chain, method, params)


async def sign_without_sending(scene, routing, wanted, monkeypatch):
    scene.approve()
    with monkeypatch.context() as patch:
        patch.setattr(outbox, "PATIENCE_S", 0)
        with pytest.raises(faults.TradePending):
            await scene.swap(routing, wanted)


async def test_no_slice_trades_below_the_limit_price(world, scene):
    wanted = intent(1, "ETH", "USD", strategy="twap", slices=2, slippage_percent=3)
    async with scene.routing() as routing:
        swap = await scene.swap(
            routing,
            replace(wanted, limit_price=2_940),
            between=lambda _: world.move_price("ETH", -2.5),
            watch=lambda swap: swap.code and scene.advance(600),
        )
    assert (swap.state, swap.code, len(swap.fills)) == ("expired", "E564", 1)


async def test_a_split_keeps_its_bound_if_the_better_part_fails(scene):
    def close(swap):
        outcry.is_open = not swap.attempts
        if swap.code:
            scene.advance(600)

    async with scene.routing() as routing:
        outcry = CheapOutcry(routing)
        swap = await scene.swap(routing, intent(10_000), watch=close)
    assert (swap.state, swap.attempts) == ("expired", 1)
    assert swap.shortfall_ppm <= 5_000


async def test_a_swap_with_its_money_on_outcry_waits_for_offers_there(world, scene):
    def close_once(swap):
        outcry.is_open = bool(swap.code or swap.attempts)

    world.move_price("ETH", -20)
    async with scene.routing(wallet=world.wallet()) as routing:
        outcry = CheapOutcry(routing)
        swap = await scene.swap(routing, watch=close_once)
    assert swap.state == "filled", swap.reason


async def test_swaps_at_once_do_not_undo_each_others_approvals(world, scene):
    world.approve(world.alice, "USD", 1)
    async with scene.routing(endpoint := Scripted(), retry_s=1) as routing:
        quotes = [await routing.quote(intent(amount)) for amount in (100, 200, 300)]
        async with trio.open_nursery() as nursery:
            for quote in quotes:
                nursery.start_soon(routing.swap, quote)
        results = [(swap.state, swap.attempts) for swap in routing.swaps()]
    assert (len(endpoint.sent), results) == (7, [("filled", 1)] * 3)


async def test_two_equal_swaps_do_not_count_one_transaction(world, scene, monkeypatch):
    now_s, wanted = world.time_s() + 100, intent()
    scene.now_s = lambda: now_s
    async with scene.routing(WithoutAccessLists()) as routing:
        await sign_without_sending(scene, routing, wanted, monkeypatch)
        swaps = await routing.swap(await routing.quote(wanted)), await routing.resume("one")
    assert ([swap.state for swap in swaps], len(scene.trades())) == (["filled"] * 2, 2)


async def test_no_approval_is_signed_again_during_a_pause(scene):
    offers = []

    def pause(raw, forward):
        routing.controls.pause()
        offers.append(raw)
        if len(offers) > 1:
            forward()

    async with scene.routing(endpoint := Scripted(pause)) as routing:
        with pytest.raises(faults.SwapsPaused):
            await scene.swap(routing)
    assert len(endpoint.sent) == 1


async def test_time_goes_on_if_the_chain_is_ahead_of_the_clock(world):
    world.advance(3_600)
    async with world.reader() as chain:
        await chain.head()
        await trio.sleep(0.05)
        assert (await chain.head()).time_s + 0.04 < chain.now_s()


async def test_a_safe_is_not_passed_off_as_a_stealth_address(scene):
    async with scene.routing(safe=SafeSettings("0x" + "11" * 20, "1", "USD")) as routing:
        with pytest.raises(faults.InvalidIntent, match="Safe"):
            await routing.quote(intent(protection="maximum"))


async def test_a_safe_pays_no_stealth_address(scene):
    async with scene.routing(safe=SafeSettings("0x" + "11" * 20, "1", "USD")) as routing:
        stealth = routing.wallets.addresses.keys.stealth(0).address
        with pytest.raises(WouldLink):
            await scene.swap(routing, intent(receiver=stealth))


async def test_no_swap_pays_a_contract_that_would_keep_the_money(world, scene):
    vault = b"\x33" * 20
    async with scene.routing() as routing:
        routing.trader = SimpleNamespace(genesis=SimpleNamespace(vault=vault))
        for receiver in vault, world.tokens["ETH"]:
            with pytest.raises(faults.InvalidIntent, match="is lost"):
                await scene.swap(routing, intent(receiver=receiver))


async def test_wrong_decimals_in_a_list_do_not_multiply_the_amount(world, scene):
    listed = world.folder / TOKEN_LIST
    listed.write_text(listed.read_text().replace('"decimals": 6', '"decimals": 9'))
    async with scene.routing() as routing:
        with pytest.raises(InvalidTokenList):
            await scene.swap(routing, intent(1))


@pytest.mark.parametrize("option", [{"label": 7}, {"label": "\udcff"}, {"exact_output": 1}])
async def test_no_swap_begins_whose_record_would_be_unreadable(scene, option):
    async with scene.routing() as routing:
        with pytest.raises(faults.InvalidIntent):
            await scene.swap(routing, intent(1, **option))


async def test_the_waiting_approval_of_a_killed_swap_blocks_no_later_one(scene):
    async with scene.routing(endpoint := NeverMines(lambda *_: None), retry_s=60) as routing:
        with trio.CancelScope() as kill:
            await scene.swap(routing, watch=lambda _: endpoint.sent and kill.cancel())
        await routing.stop("one")
        scene.advance(200)
        with trio.CancelScope() as kill:
            quote = await routing.quote(intent())
            await routing.swap(quote, progress=lambda _: endpoint.sent[1:] and kill.cancel())
    assert [fields(raw)["nonce"] for raw in endpoint.sent] == [0, 0]


async def test_a_protected_swap_uses_the_public_account_only_if_asked_to(scene):
    async with scene.routing() as routing:
        CheapOutcry(routing)
        for venues in (), (OUTCRY,):
            quote = await routing.quote(intent(protection="basic", venues=venues))
            assert bool(quote.route.on_outcry.hops) == bool(venues)
