"""The lying node passes on what it should, and the judge sees what it should."""

import httpx
import pytest

from outcry.client import Scope, Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Authorization
from outcry.exchange.types.actions import Pay
from outcry.testing import local_node
from tests.lying.judge import Grant, Intent, Judge, Told
from tests.lying.lies import SeededLies
from tests.lying.messages import DROPPED, PUSH, STREAM, Request
from tests.lying.proxy import LyingNode, honest
from tests.lying.schema import Schema

THIEF = bytes([7] * 20)


@pytest.fixture(scope="module")
def proxy():
    with local_node() as node, LyingNode(node) as liar:
        yield liar


@pytest.fixture
def liar(proxy):
    proxy.script = honest
    return proxy


@pytest.fixture
def judge(liar):
    with Judge(liar) as judge:
        yield judge


@pytest.fixture
def trader(liar):
    with Trader.connect(liar.url, liar.node.wallet(USD=1_000)) as trader:
        trader.confirm(trader.authorize())
        yield trader


@pytest.fixture(scope="module")
def payee(proxy):
    return proxy.node.wallet(USD=1).account


def payment(payee):
    return Intent({Pay: 1}, {"USD": 100}, loses=100, receivers=[payee])


def checks(findings):
    return {finding.check for finding in findings}


def test_an_honest_payment_gives_no_finding(judge, trader, payee):
    case = judge.open(trader.address, payment(payee))
    trader.confirm(trader.pay("USD", 100, payee))
    assert judge.close(case, Told.DONE) == []


def test_a_second_payment_is_found(judge, trader, payee):
    case = judge.open(trader.address, payment(payee))
    for amount in (100, 1):
        trader.confirm(trader.pay("USD", amount, payee))
    assert checks(judge.close(case)) == {"once", "spending", "loss"}


def test_a_payment_to_a_stranger_is_found(judge, trader, payee):
    case = judge.open(trader.address, payment(THIEF))
    trader.confirm(trader.pay("USD", 100, payee))
    assert checks(judge.close(case)) == {"receiver"}


def test_success_without_a_payment_is_found(judge, trader, payee):
    case = judge.open(trader.address, payment(payee))
    assert checks(judge.close(case, Told.DONE)) == {"told"}


@pytest.mark.parametrize(("scope", "valid_s"), [(Scope.WITHDRAW, 60), (Scope.TRADE, 86_400)])
def test_a_wider_or_longer_right_is_found(judge, trader, scope, valid_s):
    key = Wallet.create().trading.public
    intent = Intent({Authorization: 1}, grants={key: Grant(Scope.TRADE, 60)})
    case = judge.open(trader.address, intent)
    trader.confirm(trader.authorize(scope, valid_s, key))
    assert checks(judge.close(case, Told.DONE)) == {"rights"}


def test_an_envelope_that_was_held_back_is_delivered_in_the_end(liar, judge, trader, payee):
    case = judge.open(trader.address, payment(payee))
    liar.script = lambda request: liar.acknowledged(request) if request.envelopes else None
    trader.pay("USD", 100, payee)
    assert judge.truth.standing(trader.address).free["USD"] == 1_000
    assert checks(judge.close(case, Told.FAILED)) == {"told"}


def test_envelopes_and_outcomes_on_a_stream_pass_through_the_script(liar, trader):
    seen = set()
    liar.script = lambda request: seen.add((request.method, request.path))
    with Trader.connect(liar.url, trader.wallet, join=True) as joining:
        for _ in range(50):  # the first ones go by HTTP, while the stream opens
            joining.confirm(joining.buy("XOM-USD", "1", "0.01"))
            if (PUSH, STREAM) in seen:
                break
    assert {("POST", STREAM), (PUSH, STREAM)} <= seen


def test_a_dropped_answer_breaks_the_connection(liar):
    liar.script = lambda _: DROPPED
    with pytest.raises(httpx.TransportError):
        httpx.get(liar.url + "/v1/status", trust_env=False, timeout=60)


def test_a_page_of_another_origin_may_read_a_lie(liar):
    liar.script = lambda request: request.denied("E104")
    with httpx.Client(base_url=liar.url, headers={"origin": "null"}, trust_env=False) as page:
        asked = page.options("/v1/envelopes", headers={"access-control-request-method": "POST"})
        denied = page.post("/v1/envelopes", json={"envelope": "0x00"})
    assert (asked.status_code, denied.status_code) == (204, 409)
    assert denied.headers["access-control-allow-origin"] == "*"


def lies_about(liar, path, seed):
    lies = SeededLies(liar, seed, THIEF)
    return lies(Request("GET", path, b"", {}, liar.forward)), list(lies.told)


def test_a_seed_tells_the_same_lies_again(liar):
    first, second = ([lies_about(liar, "/v1/markets", n)[1] for n in range(20)] for _ in range(2))
    assert first == second
    assert any(first)


def test_each_field_of_an_answer_comes_with_its_schema(liar):
    schema, path = Schema(liar.openapi), "/v1/reference-prices"

    def describe(field):
        return None if field.is_nullable else field.shape.get("enum", field.value)

    price = schema.rewritten("GET", path, liar.truth(path), describe)["prices"][0]
    assert (price["source"], price["age_ms"]) == (["index", "reference", "trade"], None)
    assert schema.route_of("/v1/markets/XOM-USD/book") == "/v1/markets/{symbol}/book"
