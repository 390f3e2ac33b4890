"""A request is executed once, however often it is sent and wherever the connector is killed."""

import json
import shutil
from contextlib import suppress
from functools import wraps
from inspect import iscoroutinefunction

import httpx
import pytest
import trio

from outcry.client import Trader
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submitter
from outcry.client.prices.limits import Limits
from outcry.connector.account import outbox
from outcry.connector.account.intents import Intents
from outcry.connector.account.sender import Sender
from outcry.connector.api import now_ms
from tests.connector.bot import Refused, limit, market, refusal, running
from tests.sizes import sized
from tests.waiting import WAIT_S

pytestmark = pytest.mark.long

ORDER, TRANSFER = "/api/v3/order", "/sapi/v1/asset/transfer"
BTC = {"symbol": "BTCUSD"}
MOVE = {"type": "MAIN_UMFUTURE", "asset": "USD", "amount": 100}
FIRST_STEPS = [(Intents, "note"), (Submitter, "deliver"), (Trader, "wait_executed")]
RECOVERY_STEPS = [(Trader, "send_many"), (Trader, "expire_pending"), (Intents, "end_untold")]


async def hang(*_):
    await trio.sleep_forever()


class Killer:
    """Kills a connector in this process: it sends nothing more, and its files stay as they are."""

    def __init__(self, node, profile, folder):
        self._node, self._profile, self._image = node, profile, folder / "image"

    async def kill(self, step, when, path=None, **parameters):
        """Start a connector, send it a request if one is given, and kill it at this step."""
        owner, name = step
        original, is_dead = getattr(owner, name), trio.Event()

        def reach(moment):
            if moment == when and not is_dead.is_set():
                shutil.rmtree(self._image, ignore_errors=True)
                shutil.copytree(self._profile.store.path(), self._image)
                patch.setattr(Submitter, "deliver", hang)
                is_dead.set()
                scope.cancel()

        @wraps(original)
        async def awaited(*arguments, **keywords):
            reach("before")
            await trio.lowlevel.checkpoint_if_cancelled()
            if is_dead.is_set():
                await trio.sleep_forever()
            result = await original(*arguments, **keywords)
            reach("after")
            return result

        @wraps(original)
        def called(*arguments):
            reach("before")
            original(*arguments)
            reach("after")

        def arm():
            patch.setattr(owner, name, awaited if iscoroutinefunction(original) else called)

        with pytest.MonkeyPatch.context() as patch, trio.move_on_after(WAIT_S) as scope:
            if path is None:
                arm()
            async with running(self._node.url, self._profile) as bot:
                arm()
                with suppress(httpx.TransportError):
                    await bot.post(path, **parameters)
        assert is_dead.is_set()
        shutil.rmtree(self._profile.store.path())
        shutil.copytree(self._image, self._profile.store.path())


@pytest.fixture
def killer(node, profile, tmp_path):
    return Killer(node, profile, tmp_path)


def moments(*steps):
    return [(step, when) for step in steps for when in ("before", "after")]


async def transfers(owner):
    """How many transfers the connector has made."""
    return len(await owner.perpetuals.account_margin_history(owner.address)) - 1


@pytest.mark.parametrize("client_id", sized(["given"], ["given", "none"]))
async def test_an_order_is_placed_once_wherever_the_connector_is_killed(
    killer, node, profile, maker, owner, client_id
):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    steps = moments(*FIRST_STEPS, (Intents, "end"), (Sender, "place"))
    for count, (step, when) in enumerate(steps, 1):
        same = (
            {"newClientOrderId": f"o{count}"} if client_id == "given" else {"timestamp": now_ms()}
        )
        await killer.kill(step, when, ORDER, **market("BUY", 10, **same))
        async with running(node.url, profile) as bot:
            answer = await bot.post(ORDER, **market("BUY", 10, **same))
        assert (answer["type"], answer["status"]) == ("MARKET", "FILLED"), (step, when)
        assert len(await owner.fills("XOM-USD")) == count, (step, when)


async def test_a_transfer_is_paid_once_wherever_the_connector_is_killed(
    killer, node, profile, owner
):
    steps = moments(*FIRST_STEPS, (Intents, "end"), (Sender, "transfer"))
    for count, (step, when) in enumerate(steps, 1):
        request = MOVE | {"timestamp": now_ms()}
        await killer.kill(step, when, TRANSFER, **request)
        async with running(node.url, profile) as bot:
            assert await bot.post(TRANSFER, **request) == await bot.post(TRANSFER, **request)
        assert await transfers(owner) == count, (step, when)


async def test_a_transfer_that_is_signed_anew_after_a_second_kill_is_paid_once(
    killer, node, profile, owner
):
    for count, (step, when) in enumerate(moments(*RECOVERY_STEPS), 1):
        await killer.kill((Submitter, "deliver"), "before", TRANSFER, **MOVE)
        await killer.kill(step, when)
        async with running(node.url, profile) as bot:
            await bot.post(TRANSFER, **MOVE)
        assert await transfers(owner) == count, (step, when)


async def test_a_stale_order_is_not_placed_after_a_restart(
    killer, node, profile, owner, monkeypatch
):
    order = limit("BUY", 10, 1, newClientOrderId="stale")
    await killer.kill((Submitter, "deliver"), "before", ORDER, **order)
    monkeypatch.setattr(outbox, "RESEND_MS_MAX", -1)
    async with running(node.url, profile) as bot:
        assert "new client id" in (await refusal(bot.post(ORDER, **order))).msg
    assert await owner.orders(closed=True) == []


async def test_an_order_that_has_provably_expired_can_be_sent_again(
    killer, outcry_node, profile, owner, monkeypatch
):
    monkeypatch.setattr(Limits, "last_valid", lambda _, __, usual: usual - LIFETIME_BLOCKS + 30)
    order = limit("BUY", 10, 1, newClientOrderId="expired")
    await killer.kill((Submitter, "deliver"), "before", ORDER, **order)
    outcry_node.advance(40, step=1)
    async with running(outcry_node.url, profile) as bot:
        assert await owner.orders() == []
        assert (await bot.post(ORDER, **order))["status"] == "NEW"


async def test_equal_transfers_are_paid_each_and_a_repeated_one_once(bot, owner):
    answers, first_ms = [], now_ms()

    async def transfer(time_ms):
        answers.append((await bot.post(TRANSFER, **MOVE, timestamp=time_ms))["tranId"])

    async with trio.open_nursery() as nursery:
        for time_ms in 3 * [first_ms, first_ms - 1]:
            nursery.start_soon(transfer, time_ms)
    await transfer(first_ms - 2)
    assert await transfers(owner) == len(set(answers)) == 3


async def test_a_repeated_batch_places_each_of_its_equal_orders_once(bot, owner):
    request = {"batchOrders": json.dumps(2 * [limit("BUY", "0.1", "59000", **BTC)])}
    request["timestamp"] = now_ms()
    first, second = [await bot.post("/fapi/v1/batchOrders", **request) for _ in range(2)]
    assert (first, len(await owner.orders())) == (second, 2)


async def test_a_repeated_amendment_does_not_undo_a_later_one(bot):
    placed = await bot.post("/fapi/v1/order", **limit("BUY", 1, 59_000, **BTC))
    terms = BTC | {"orderId": placed["orderId"], "side": "BUY", "quantity": 1}
    earlier = terms | {"price": 59_100, "timestamp": now_ms()}
    for request in earlier, terms | {"price": 59_200}, earlier:
        amended = await bot.put("/fapi/v1/order", **request)
    assert float(amended["price"]) == 59_200


async def test_a_rejected_order_leaves_its_client_id_only_to_other_terms(bot, maker):
    await maker.confirm(await maker.sell("XOM-USD", 10, 1))
    order = limit("BUY", 10, 1, type="LIMIT_MAKER", timeInForce=None, newClientOrderId="maker")
    assert "immediately match" in (await refusal(bot.post(ORDER, **order))).msg
    await maker.confirm(await maker.cancel_all())
    assert "new client id" in (await refusal(bot.post(ORDER, **order))).msg
    assert (await bot.post(ORDER, **order | {"price": "0.9"}))["status"] == "NEW"


async def test_an_order_is_not_signed_after_its_recv_window(bot, owner, monkeypatch):
    earlier = Sender._earlier

    async def slowly(*arguments):
        monkeypatch.setattr("outcry.connector.api.now_ms", lambda: now_ms() + 61_000)
        return await earlier(*arguments)

    monkeypatch.setattr(Sender, "_earlier", slowly)
    with pytest.raises(Refused, match="-1021"):
        await bot.post(ORDER, **limit("BUY", 10, 1))
    assert await owner.orders() == []
