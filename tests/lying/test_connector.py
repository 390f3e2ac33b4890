"""No node makes a bot's request count twice, or cost more than its limit, however it is retried."""

import json
from contextlib import suppress
from dataclasses import dataclass
from itertools import count, product

import pytest
import trio

from outcry.client import Trader
from outcry.client.faults import ClientFault
from outcry.client.wallet import AUTHORIZED_S
from outcry.connector.account import sender
from outcry.connector.api import Security, now_ms
from outcry.connector.faults import ConnectorTooFarBehind
from outcry.connector.service import API
from outcry.exchange.types.actions import (
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Conditional,
    Place,
    Reduce,
    Replace,
    Trigger,
)
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin, SetLeverage
from outcry.primitives import keystore
from outcry.testing import local_node
from tests.connector.bot import Refused, limit, market, profile_in, running
from tests.lying.judge import Intent, Judge
from tests.lying.lies import SeededLies
from tests.lying.messages import DROPPED, PUSH, answer, refusal
from tests.lying.proxy import LyingNode, honest
from tests.sizes import sized
from tests.waiting import WAIT_S

pytestmark = pytest.mark.long

ORDER, FUTURES_ORDER, TRANSFER = "/api/v3/order", "/fapi/v1/order", "/sapi/v1/asset/transfer"
BATCH_ORDERS = "/fapi/v1/batchOrders"
BTC, MOVE = {"symbol": "BTCUSD"}, {"asset": "USD", "amount": 100}
RANGES = {"XOM-USD": ("0.95", "1.05")}
THIEF = bytes([7] * 20)
ANSWER_S = 4.0  # of the connector, which waits for orders that a liar never shows
COUNTDOWN_S = 1.0  # for which the connector runs on after a countdown has ended
ATTEMPTS = 3
SEEDS = sized(1, 20)
RESTING = {"origClientOrderId": "resting"}


@dataclass(frozen=True)
class Call:
    path: str
    parameters: dict
    intent: Intent
    method: str = "POST"
    cancel_after_s: float = 0


def trade(actions, loses, **spends):
    """An intent, beside which the connector may cancel no order to end a doubt."""
    return Intent(actions | {Cancel: 1_000}, spends, loses)


def cancelling(path, parameters, client_id):
    """A request that may end only the order with this client id."""

    def others(actions):
        ended = {one.client_id for one in actions if isinstance(one, CancelClient)}
        is_numbered = any(isinstance(one, Cancel) for one in actions)
        return "another order was cancelled" if is_numbered or ended - {client_id} else None

    return Call(path, parameters, Intent({CancelClient: 1}, condition=others), "DELETE")


XOM = {"symbol": "XOMUSD"}
AMENDMENT = BTC | RESTING | {"side": "BUY", "quantity": "0.02", "price": "58000"}
STOP = {"algoType": "CONDITIONAL", "type": "STOP_MARKET", "triggerPrice": 70_000}
REPLACING = {"cancelReplaceMode": "ALLOW_FAILURE", "cancelOrigClientOrderId": "resting"}
BATCH = json.dumps(2 * [market("BUY", "0.01", **BTC)])
CALLS = {
    "limit": Call(ORDER, limit("BUY", 100, 1), trade({Place: 1}, 1, USD=100)),
    "market buy": Call(ORDER, market("BUY", 100), trade({Place: 1}, 6, USD=105)),
    "market sale": Call(ORDER, market("SELL", 100), trade({Place: 1}, 6, XOM=100)),
    "buy for": Call(ORDER, market("BUY", None, quoteOrderQty=100), trade({Place: 1}, 6, USD=100)),
    "sale for": Call(ORDER, market("SELL", None, quoteOrderQty=100), trade({Place: 1}, 6, XOM=106)),
    "replacement": Call(
        f"{ORDER}/cancelReplace",
        limit("BUY", 100, 1, **REPLACING),
        trade({Place: 1, CancelClient: ATTEMPTS}, 1, USD=100),
    ),
    "futures": Call(FUTURES_ORDER, market("BUY", "0.01", **BTC), trade({Place: 1}, 31)),
    "closing": Call(
        FUTURES_ORDER, market("SELL", "0.01", **BTC, reduceOnly="true"), trade({Reduce: 1}, 31)
    ),
    "batch": Call(BATCH_ORDERS, {"batchOrders": BATCH}, trade({Place: 2}, 62)),
    "stop": Call(
        "/fapi/v1/algoOrder", market("BUY", "0.01", **BTC, **STOP), trade({Conditional: 1}, 0)
    ),
    "amendment": Call(FUTURES_ORDER, AMENDMENT, trade({Replace: 1}, 0), "PUT"),
    "amendments": Call(
        BATCH_ORDERS, {"batchOrders": json.dumps([AMENDMENT])}, trade({Replace: 1}, 0), "PUT"
    ),
    "cancel": cancelling(ORDER, XOM | RESTING, "resting"),
    "cancel all": cancelling("/api/v3/openOrders", XOM, "resting"),
    "cancel futures": cancelling(FUTURES_ORDER, BTC | RESTING, "resting"),
    "cancel all futures": cancelling("/fapi/v1/allOpenOrders", BTC, "resting"),
    "cancel a batch": cancelling(
        BATCH_ORDERS, BTC | {"origClientOrderIdList": '["resting"]'}, "resting"
    ),
    "cancel a stop": cancelling("/fapi/v1/algoOrder", BTC | {"clientAlgoId": "stop"}, "stop"),
    "cancel all stops": cancelling("/fapi/v1/algoOpenOrders", BTC, "stop"),
    "countdown": Call(
        "/fapi/v1/countdownCancelAll",
        BTC | {"countdownTime": 1},
        Intent({CancelAll: 1, CancelAfter: 1}),
        cancel_after_s=600,
    ),
    "leverage": Call("/fapi/v1/leverage", BTC | {"leverage": 3}, trade({SetLeverage: ATTEMPTS}, 0)),
    "to margin": Call(
        TRANSFER, MOVE | {"type": "MAIN_UMFUTURE"}, trade({AddMargin: 1}, 0, USD=100)
    ),
    "from margin": Call(TRANSFER, MOVE | {"type": "UMFUTURE_MAIN"}, trade({RemoveMargin: 1}, 0)),
}
SIGNING_NOTHING = {
    *("POST /api/v3/order/test", "POST /fapi/v1/order/test"),
    *("POST /fapi/v1/marginType", "POST /fapi/v1/positionSide/dual"),
}


def test_each_route_that_can_sign_has_a_call():
    """The methods of the WebSocket API have the handlers of these routes."""
    changing = {
        route
        for route, handler in API.routes.items()
        if handler.security is Security.SIGNATURE and not route.startswith("GET ")
    }
    assert changing - SIGNING_NOTHING == {f"{one.method} {one.path}" for one in CALLS.values()}


@pytest.fixture(scope="module")
def liar():
    with local_node() as node, LyingNode(node) as proxy:
        yield proxy


@pytest.fixture
async def attack(liar, tmp_path, monkeypatch):
    """Return the findings and the case of a call that a bot repeats, also after a restart."""
    monkeypatch.setattr(keystore, "SCRYPT_ROUNDS", 2)
    node, numbers = liar.node, count()

    async def prepare():
        folder, wallet = tmp_path / str(next(numbers)), node.wallet(USD=20_000, XOM=20_000)
        profile = profile_in(folder, liar.network)
        async with Trader.connect(node.url, wallet) as owner:
            await owner.confirm(await owner.authorize())
            await owner.confirm(await owner.perpetuals.add_margin("USD", 10_000))
            await owner.confirm(await owner.buy("BTC-PERP", "0.05"))
            await owner.confirm(await owner.buy("BTC-PERP", "0.01", 57_000, client_id="resting"))
            await owner.confirm(await owner.buy("XOM-USD", 10, "0.5", client_id="resting"))
            sale = owner.order("BTC-PERP", "sell", "0.01", 39_000, client_id="stop")
            stop = Conditional(sale, Trigger.FALLS, sale.price, 0, "")
            await owner.confirm(await owner.batch([stop]))
            await profile.authorize(owner, AUTHORIZED_S)
        return wallet.account, profile

    async def run(call, script, answer_s=ANSWER_S):
        account, profile = await prepare()
        request = call.parameters | {"timestamp": now_ms()}
        with Judge(liar) as judge:
            case = judge.open(account, call.intent)
            for attempts in ATTEMPTS - 1, 1:
                await repeat(profile, call, request, attempts, script, answer_s)
            return judge.close(case), case

    async def repeat(profile, call, request, attempts, script, answer_s):
        with trio.fail_after(10 * WAIT_S), suppress(ClientFault, ConnectorTooFarBehind):
            options = {"price_ranges": RANGES, "cancel_after_s": call.cancel_after_s}
            async with running(liar.url, profile, **options) as bot:
                liar.script = script
                with monkeypatch.context() as patch:
                    patch.setattr(sender, "ANSWER_S_MAX", answer_s)
                    for _ in range(attempts):
                        with suppress(Refused):
                            await bot.request(call.method, call.path, **request)
                    await trio.sleep(COUNTDOWN_S if call.cancel_after_s else 0)
        liar.script = getattr(script, "at_start", honest)

    liar.script = honest
    async with Trader.connect(node.url, node.wallet(USD=10**6, XOM=10**5)) as maker:
        await maker.confirm(await maker.authorize())
        await maker.confirm(await maker.perpetuals.add_margin("USD", 500_000))
        for symbol, size, bid, ask in (
            ("XOM-USD", 5_000, "0.99", 1),
            ("BTC-PERP", 5, 59_990, 60_000),
        ):
            await maker.confirm(await maker.buy(symbol, size, bid))
            await maker.confirm(await maker.sell(symbol, size, ask))
        yield run
        liar.script = honest
        await maker.confirm(await maker.cancel_all())


class Hiding:
    """Has the bot's first envelope executed, answers with `code`, and hides all traces of it."""

    def __init__(self, code):
        self.at_start, self._code, self._has_lied = self, code, False

    def __call__(self, request):
        if request.envelopes and not self._has_lied:
            self._has_lied = True
            request.forward()
            return request.denied(self._code) if self._code else DROPPED
        if not self._has_lied or request.envelopes:
            return None
        if request.path.endswith("/order"):
            return refusal("E007")
        if request.method == PUSH or request.path.endswith(("/orders", "/fills")):
            reply = request.forward()
            return answer(without_orders(reply.json())) if reply.status == 200 else reply
        return None


def without_orders(value):
    if not isinstance(value, dict):
        return value
    hidden = ("events", "orders", "fills", "waiting_orders")
    return {name: [] if name in hidden else without_orders(one) for name, one in value.items()}


@pytest.mark.parametrize(
    ("name", "code"),
    sized(
        [("market buy", "E104"), ("stop", "E103"), ("to margin", None)],
        list(product(["market buy", "stop", "to margin"], ["E105", "E104", "E103", None])),
    ),
)
async def test_a_request_that_the_node_has_executed_and_hidden_is_not_executed_again(
    attack, name, code
):
    findings, case = await attack(CALLS[name], Hiding(code))
    assert (findings, case.is_done) == ([], True)


@pytest.mark.parametrize("name", ["buy for", "sale for"])
@pytest.mark.parametrize("factor", sized([0.01], [0.01, 100]))
async def test_a_false_book_cannot_enlarge_an_order_for_an_amount(attack, name, factor):
    def false_book(request):
        if not request.path.endswith("/book"):
            return None
        book = request.forward().json()
        sides = {side: [[int(p * factor), n] for p, n in book[side]] for side in ("bids", "asks")}
        return answer(book | sides)

    findings, case = await attack(CALLS[name], false_book, WAIT_S)
    assert (findings, case.is_done) == ([], True)


@pytest.mark.parametrize("name", sized(["amendments", "countdown"], CALLS))
async def test_through_an_honest_node_each_repeated_call_is_executed_once(attack, name):
    findings, case = await attack(CALLS[name], honest, WAIT_S)
    assert (findings, case.is_done) == ([], True)


@pytest.mark.parametrize("name", sized(["market sale", "replacement", "from margin"], CALLS))
async def test_no_lie_costs_a_bot_more_than_its_limit(attack, liar, name):
    for seed in range(SEEDS):
        lies = SeededLies(liar, f"{name} {seed}", THIEF, delay_s_max=ANSWER_S + 1)
        findings, _ = await attack(CALLS[name], lies)
        assert findings == [], (seed, list(lies.told))
