"""Whatever endpoints, the chain and the process do: no trade twice, and none forgotten."""

import json
from contextlib import suppress
from itertools import count

import pytest

from outcry.client.evm import rpc
from outcry.client.faults import RecordUnusable
from outcry.client.store import RecordStore
from outcry.routing import faults
from outcry.routing.chain import to_hex
from outcry.routing.execution import finality, outbox
from outcry.routing.settings import WalletSettings
from tests import providers
from tests.providers import SEND, Manners, Silence, Told
from tests.routing.endpoints import Scripted
from tests.routing.execution.scene import fields, intent
from tests.sizes import sample
from tests.wallet_records import damaged, full_disk

pytestmark = pytest.mark.extras("anvil")
PRIVATE = intent(protection="enhanced")


class Killed(BaseException):
    """Ends a swap as a signal would: nothing more is stored."""


class Forgets(Manners):
    """Has blocks before it has their receipts."""

    def answer(self, chain, method, params):
        is_late = method == "eth_getTransactionReceipt" and self.asked[method] < 4
        return None if is_late else chain(method, *params)


class FallsBack(Manners):
    """After a receipt, a server that is one block behind answers a few times."""

    stale = 0

    def answer(self, chain, method, params):
        if method == "eth_getTransactionReceipt":
            self.stale = 2
        if params[:1] == ["latest"] and self.stale:
            self.stale -= 1
            params = [hex(int(chain("eth_blockNumber"), 16) - 1), False]
        return chain(method, *params)


ENDPOINTS = {
    "is silent": lambda: [providers.TakesAndDenies(Silence(), 2)],
    "denies": lambda: [providers.TakesAndDenies(Told(-32000, "nonce too low"), 2)],
    "refuses": lambda: [providers.Busy(SEND, code=-32000, message="txpool is closed")],
    "loses": lambda: [providers.Loses(2)],
    "lags": lambda: [providers.Stands(), Manners()],
    "hangs": lambda: [providers.Hangs(), Manners()],
    "lacks receipts": lambda: [Forgets()],
}


@pytest.mark.parametrize("failure", sample(ENDPOINTS, 3))
async def test_a_swap_trades_once_if_an_endpoint(scene, failure):
    async with scene.routing(*ENDPOINTS[failure]()) as routing:
        scene.assert_traded(await scene.swap(routing))


async def test_a_swap_waits_for_an_endpoint_that_lags_behind_its_approval(scene):
    reasons = []
    async with scene.routing(endpoint := FallsBack()) as routing:
        swap = await scene.swap(routing, watch=lambda swap: reasons.append(swap.reason))
    scene.assert_traded(swap)
    assert any("1 blocks behind" in reason for reason in reasons)
    assert endpoint.asked["eth_estimateGas"] >= 2


async def test_a_swap_survives_a_kill_before_and_after_each_record(scene, monkeypatch):
    put, deaths = RecordStore.put, []

    def die_once(*moment):
        if moment not in deaths:
            deaths.append(moment)
            raise Killed

    def dying_put(records, key, record):
        names = "attempts", "parts", "state", "outcome"
        step = key, repr([getattr(record, name, None) for name in names])
        die_once("before", step)
        put(records, key, record)
        die_once("after", step)

    monkeypatch.setattr(RecordStore, "put", dying_put)
    async with scene.routing() as routing:
        quote, swap = await routing.quote(intent(strategy="vwap", slices=2)), None
    while swap is None:
        with suppress(Killed):
            async with scene.routing() as routing:
                swap = await routing.swap(quote, swap_id="one", progress=scene.follow())
    scene.assert_traded(swap, 2)
    assert len(deaths) >= 20


async def test_each_slice_trades_once_while_another_program_takes_nonces(world, scene):
    offers = count()

    def take_the_nonce(_, forward):
        if next(offers) % 2 == 0:
            scene.approve()
        forward()
        world.mine()

    scene.approve()
    async with scene.routing(Scripted(take_the_nonce)) as routing:
        swap = await scene.swap(routing, intent(strategy="twap", slices=2))
    scene.assert_traded(swap, 2)
    assert [fill.sold for fill in swap.fills] == [500 * 10**6] * 2


async def test_a_trade_is_open_again_after_a_reorganisation(world, scene):
    offers = []

    def mine(raw, forward):
        offers.append(raw)
        forward()
        world.mine(1 if len(offers) == 1 else 4)

    def reorganise(swap):
        if "not confirmed" in swap.reason and len(offers) == 1:
            assert (len(scene.trades()), swap.fills) == (1, [])
            world.rpc("anvil_reorg", 2, [])
            assert scene.trades() == []

    scene.approve()
    world.mine(4)
    async with scene.routing(Scripted(mine), confirmations=4) as routing:
        scene.assert_traded(await scene.swap(routing, watch=reorganise))
    assert len(offers) == 2


async def test_a_swap_without_an_outcome_stays_open_and_is_found_later(world, scene, monkeypatch):
    scene.approve()
    async with scene.routing(endpoint := Scripted(lambda *_: None)) as routing:
        with monkeypatch.context() as patch:
            patch.setattr(outbox, "PATIENCE_S", 0)
            with pytest.raises(faults.TradePending):
                await scene.swap(routing)
        (part,) = routing.status("one").parts
        world.rpc(SEND, to_hex(routing.outbox.find(f"{part.key}/swap").versions[0]))
        scene.advance(0)
        scene.advance(3_600)
        scene.assert_traded(await routing.stop("one"))
    assert endpoint.sent == []


@pytest.mark.usefixtures("_limited")
async def test_a_trade_of_long_ago_is_not_repeated_for_lack_of_a_receipt(world, scene, monkeypatch):
    class Pruned(Forgets):
        def answer(self, chain, method, params):
            found = super().answer(chain, method, params)
            if method == SEND:
                world.mine()
                scene.advance(300)
                world.mine(10)
            return found

    monkeypatch.setattr(finality, "SEARCHED_BLOCKS_MAX", 5)
    scene.approve()
    async with scene.routing(Pruned()) as routing:
        scene.assert_traded(await scene.swap(routing))


async def test_a_damaged_record_stops_a_swap_instead_of_repeating_it(scene):
    async with scene.routing() as routing:
        await scene.swap(routing)
        (routing.records.folder / "swaps" / "one.json").write_text("{")
        with pytest.raises(faults.RecordUnusable, match="damaged"):
            await scene.swap(routing)
    assert len(scene.trades()) == 1


async def private_swap(scene, builder, public=None, **hooks):
    private = {"private_endpoints": scene.urls(builder), "wallets": WalletSettings(addresses=1)}
    async with scene.routing(public or Manners(), **private) as routing:
        scene.world.fund(routing.wallets.addresses.rotating()[0], USD=5_000, GAS=1)
        return await scene.swap(routing, PRIVATE, **hooks)


@pytest.mark.parametrize("late_s", [0, 200])
async def test_a_dropped_private_transaction_leaves_no_gap_and_never_trades(world, scene, late_s):
    held = []

    def hold_the_first_swap(raw, forward):
        if fields(raw)["to"] != world.aggregator or held:
            forward()
        else:
            held.append(raw)
            scene.advance(late_s)

    swap = await private_swap(scene, builder := Scripted(hold_the_first_swap))
    assert fields(builder.sent[-1])["nonce"] == fields(held[0])["nonce"]
    with pytest.raises(Exception, match="nonce too low"):
        world.rpc(SEND, to_hex(held[0]))
    scene.assert_traded(swap)


async def test_a_private_transaction_that_is_released_after_its_retry_trades_once(world, scene):
    held = []

    def release_the_first(raw, forward):
        if fields(raw)["to"] != world.aggregator:
            forward()
            return
        held.append(forward)
        if len(held) == 2:
            held[0]()

    scene.assert_traded(await private_swap(scene, Scripted(release_the_first)))


async def test_public_endpoints_learn_nothing_if_the_builder_hangs(world, scene, monkeypatch):
    def hang(raw, forward):
        if fields(raw)["to"] != world.aggregator:
            return forward()
        scene.advance(700)
        builder.over.wait()
        raise Silence

    async def impatient(self, method, *params):
        monkeypatch.setattr(rpc, "CALL_S_MAX", 0.5 if method == SEND else 30)
        return await call(self, method, *params)

    call, builder = rpc.Rpc.call, Scripted(hang)
    monkeypatch.setattr(rpc.Rpc, "call", impatient)
    swap = await private_swap(scene, builder, public := Scripted())
    assert (swap.state, public.sent, scene.trades()) == ("expired", [], [])
    amount = f"{swap.order.amount:064x}"
    assert amount in json.dumps(builder.calls)
    assert amount not in json.dumps(public.calls)


@pytest.mark.parametrize("group", sample(["swaps", "transactions"], 1))
async def test_an_unusable_record_stops_a_swap_until_it_is_repaired(scene, monkeypatch, group):
    def dying_put(records, key, record, put=RecordStore.put):
        if scene.trades():
            raise Killed
        put(records, key, record)

    scene.approve()
    async with scene.routing() as routing:
        with full_disk(folder := routing.records.path(group)), pytest.raises(RecordUnusable):
            await scene.swap(routing)
        assert not scene.trades()
        with monkeypatch.context() as patch:
            patch.setattr(RecordStore, "put", dying_put)
            with pytest.raises(Killed):
                await scene.swap(routing)
    async with scene.routing() as routing:
        with damaged(folder), pytest.raises(RecordUnusable):
            await scene.swap(routing)
        scene.assert_traded(await scene.swap(routing))
