"""`outcry lend` and `outcry loan`, as people type them, on a network of one validator."""

from functools import partial

import httpx
import pytest
import trio

from outcry.client.synchronous import Viewer
from outcry.features.notes.client.faults import (
    AmountUnfit,
    NoSuchPosition,
    NotCovered,
    NotOpened,
    Overtaken,
)
from outcry.features.notes.client.relayers import NodeRelayer
from outcry.node.api.application import DOCUMENT
from outcry.node.api.route import JSON
from tests.node.api.api_promise import LOAN_PATHS, breaches
from tests.waiting import wait_until

pytestmark = [pytest.mark.process, pytest.mark.usefixtures("_forged_proofs")]


@pytest.fixture
def run(outcry_node, command, monkeypatch):
    """The command for a wallet that has USD and ETH.

    The node's clock stands, so it never falls behind its own blocks and stops carrying proofs.
    """
    monkeypatch.setenv("OUTCRY_NODE", outcry_node.url)
    assert command("lend status --json")["yours"] is None
    outcry_node.set_price("ETH", 3_000)
    outcry_node.wallet(USD=100_000, ETH=10).save("outcry-wallet.json", "secret", light=True)
    command("wallet authorize")
    return command


def advance_until(node, find):
    """Let time pass until `find(viewer)` is true."""
    with Viewer.connect(node.url) as viewer:
        wait_until(lambda: node.advance(1) or find(viewer))


async def liquidate(node, price):
    def is_sold(viewer):
        return any(one.sale for one in viewer.loans.rounds())

    node.set_price("ETH", price)
    await trio.to_thread.run_sync(advance_until, node, is_sold)


def check_shape(url, path):
    declared = DOCUMENT["paths"][path]["get"]["responses"]["200"]["content"][JSON]["schema"]
    told = httpx.get(url + path, trust_env=False).json()
    assert list(breaches(declared, told, DOCUMENT["components"]["schemas"])) == []


def after_its_first_proof(monkeypatch, then):
    carry, done = NodeRelayer.carry, []

    async def carrying(carrier, spend):
        await carry(carrier, spend)
        if not done:
            done.append(spend)
            await then()

    monkeypatch.setattr(NodeRelayer, "carry", carrying)


async def interrupt():
    raise KeyboardInterrupt


def refused(run, words, fault, *parts):
    said = run(words, code=2 if fault in ("E460", "E461") else 1).err
    assert all(part in said for part in (getattr(fault, "code", fault), "next:", *parts)), said


REFUSED_WITH_ONE_ETHER = (
    ("add 1 XOM", "E461", "BTC, ETH"),
    ("add 5 ETH", "E190", "ETH"),
    ("add 1 ETH --position 2", NoSuchPosition, "no position 2"),
    ("borrow 2100", NotCovered, "at most 2080 USD"),
    ("borrow all", AmountUnfit, "name its amount"),
    ("borrow 1,500", "E460", "two numbers"),
    ("repay 1", AmountUnfit, "owes nothing"),
    ("take-out all BTC", AmountUnfit, "holds no BTC"),
    ("take-out 1.1 ETH", AmountUnfit, "holds 1 ETH"),
    ("bid ETH 100 --discount 100", "E460", "too large"),
    ("bid ETH 1 --discount 0", "E144", "bid 10 USD or more"),
)


def test_money_is_lent_borrowed_liquidated_and_taken_back(outcry_node, run, monkeypatch):
    run("private shield 3 ETH")
    refused(run, "loan open", NotOpened, "nobody has lent")
    refused(run, "lend redeem all", AmountUnfit, "lent nothing")
    run("private shield 12000 USD")
    refused(run, "lend 0.5", AmountUnfit, "first lender")
    assert [run(f"lend {words} --json")["amount"] for words in ("3000", "add 3000", "3000")] == [
        "3000"
    ] * 3
    refused(run, "loan borrow 10", NoSuchPosition, "outcry loan open")

    assert run("loan open --json")["position"] == 1
    refused(run, "loan borrow 10", NotCovered, "is empty")
    refused(run, "lend 0.001", AmountUnfit, "would cost")
    assert run("loan add 1 eth --json")["position"]["borrowable"] == "2080"
    for words, fault, part in REFUSED_WITH_ONE_ETHER:
        refused(run, f"loan {words}", fault, part)

    after_its_first_proof(monkeypatch, interrupt)
    assert "the same command" in run("loan borrow 1700", code=130).err
    again = run("loan borrow 1700 --json")
    assert ([one["amount"][:3] for one in again["movements"]], bool(again["begun_ms"])) == (
        ["100", "500", "200"],
        True,
    )
    assert float(again["position"]["debt"]) == pytest.approx(1_700)
    refused(run, "loan take-out 0.5 ETH", NotCovered, "take out at most 0.18")
    refused(run, "lend redeem all", "E136", "not lent out")

    run("loan bid ETH 5000 --discount 2%")
    assert run("loan bids --json")["bids"][0]["discount_percent"] == 2
    after_its_first_proof(monkeypatch, partial(liquidate, outcry_node, 1_500))
    refused(run, "loan repay 30", Overtaken)
    assert "1, disclosed" in run("loan rounds").out
    (held,) = run("loan rounds --json")["rounds"]
    assert (held["seized"][1], held["health_percent"]) == (
        {"token": "ETH", "amount": "1", "price": "1500"},
        71,
    )
    assert float(held["sale"]["lenders_loss"]) == pytest.approx(1_680 - 1_470, abs=0.01)
    assert "once" in run("loan list").out
    for path in LOAN_PATHS:
        check_shape(outcry_node.url, path)
    assert run("loan rounds --before 1 --json")["rounds"] == []

    run("loan add 1 ETH")
    run("loan borrow 500")
    assert run("loan repay all --json")["position"]["debt"] == "0"
    assert run("loan take-out all ETH --json")["position"]["pledges"] == {}
    run("loan unbid ETH")
    assert run("loan liquidate --json") == {"liquidated": 0}
    assert "SHARES" in run("private balance").out
    advance_until(outcry_node, lambda viewer: not viewer.loans().are_lenders_waiting)
    yours, redeemed = run("lend status --json")["yours"], run("lend redeem all --json")
    assert len(redeemed["movements"]) == 2  # three notes of shares
    assert float(redeemed["amount"]) == pytest.approx(float(yours), abs=1e-5)
    assert float(yours) == pytest.approx(8_999 - 210, abs=0.1)
    assert all(
        kind in run("private history").out for kind in ("liquidated", "position 1", "repaid")
    )
