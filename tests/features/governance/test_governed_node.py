"""Proposals on a running node: by commands, in the chat, and as traders' programs see them."""

import json

import pytest
from msgspec.structs import replace

from outcry.client.synchronous import Trader, Viewer
from outcry.exchange.types.scopes import Scope
from outcry.features.governance import service
from outcry.node.genesis.document import agreement
from outcry.node.validators.participation import Participation
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.tokens.journey import operators
from tests.waiting import wait_until

pytestmark = pytest.mark.long

EPOCH_S = 86_400


@pytest.fixture
def node(tmp_path):
    with local_node(tmp_path / "network", realtime=True) as started:
        yield started


@pytest.fixture
def run(node, outcry, tmp_path, monkeypatch):  # noqa: F811
    operators(tmp_path / "network")[0].save(tmp_path / "operator", "secret", light=True)
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    monkeypatch.setenv("OUTCRY_WALLET", str(tmp_path / "operator"))

    def run(line, code=0):
        done = outcry(*line.split())
        assert done.code == code, done.err
        return json.loads(done.out) if "--json" in line else done.out + done.err

    return run


def next_epoch(node, run, seconds=EPOCH_S):
    epoch = run("status --json")["epoch"]
    node.advance(seconds, step=seconds / 4)
    wait_until(lambda: run("status --json")["epoch"] > epoch)
    node.advance(1)


def test_operators_propose_discuss_withdraw_and_cancel(node, run):
    assert "taker_fee:XOM-USD" in run("vote parameters")
    assert "from 0.01% to 1%" in run("vote propose taker_fee:xom-usd=2 --text More", 1)
    assert "E984" in run("vote propose sofas=9 --text More", 1)
    assert "as in taker_fee:" in run("vote propose taker_fee=1% --text More", 1)
    assert "from 4 to 64, in steps of 1" in run("vote propose seats=many --text More", 1)
    run("vote propose seats --text More", 2)
    assert "proposal 1: open for votes" in run("vote propose seats=9 --text Fewer")
    with Trader.connect(node.url, wallet := node.wallet(USD=10)) as trader:
        trader.confirm(trader.authorize(Scope.CHAT))
    wallet.save("trader", "secret", light=True)
    run("chat say proposal-1 Why? --wallet trader")
    run("chat history proposal-2", 1)
    assert "withdrawn" in run("vote withdraw 1")
    assert "Why?" in run("chat history proposal-1")
    assert "E985" in run("vote accept 1", 1)
    assert run("vote propose maker_fee:XOM-USD=0 --text Free --json")["proposal"]["number"] == 2
    run("vote accept 2")
    assert "proposal 2 sets maker_fee:XOM-USD to 0% after" in run("status")
    assert run("market list --json")["changes"]["proposals"][0]["number"] == 2
    run("vote cancel 2")
    assert "proposal 2: cancelled" in run("vote proposals")
    assert run("status --json")["pending_proposals"] == 0


def test_clients_use_the_values_in_force_but_no_unsigned_payout_fee(node, run, monkeypatch):
    run(
        "vote propose taker_fee:XOM-USD=0.3% initial_margin:BTC-PERP=4 storage_price=3 "
        "payout_fee:USD=0.7 minimum_stake=500 validators_share=50 slow_index:ETH-PERP=1 "
        "--text Costs"
    )
    run("vote accept 1")
    with Trader.connect(node.url, wallet := node.wallet(USD=100)) as trader:
        next_epoch(node, run)
        wait_until(lambda: trader.status() and trader.withdrawal("USD", 50).fee == 700_000)
        assert trader.rates("XOM-USD")[0].taker_ppm == 3_000
        assert trader.perpetuals.terms("BTC-PERP").leverage_max == 25
        assert trader.perpetuals.terms("ETH-PERP").leverage_max == 5
        assert [one.symbol for one in trader.perpetuals() if one.is_slow] == ["ETH-PERP"]
        assert trader.pricing.table.storage == 3_000_000
        trader.validators.check_joining(500 * 10 ** trader.known_tokens.find("XOM")[1].decimals)
    assert "ETH-PERP: its index is slow" in run("market perpetuals")
    assert run("fees rates XOM-USD --json")["rates"][0]["taker_percent"] == 0.3
    assert run("fees shares --json")["shares_percent"]["validators"] == 50

    honest = service._parameter_view
    monkeypatch.setattr(service, "_parameter_view", lambda one: replace(honest(one), value=10**7))
    with Trader.connect(node.url, wallet) as trader:
        assert trader.withdrawal("USD", 50).fee < 10**7


@pytest.fixture
def _restored_alike(node, monkeypatch):
    """Check before each block that a restored node would have the same times for its duties."""
    before, differences = Participation.before, []

    def comparing(own, block, *others):
        twin = Participation.restored(node.genesis, agreement(node.genesis).committee, own.record())
        times = [(vars(one.seeds), one.challenges.epoch_ms) for one in (own, twin)]
        differences.append(times[0] != times[1])
        return before(own, block, *others)

    monkeypatch.setattr(Participation, "before", comparing)
    yield
    assert set(differences) == {False}


@pytest.mark.usefixtures("_restored_alike")
def test_epochs_have_their_new_length_from_the_one_after_the_change(node, run):
    next_epoch(node, run)
    run(f"vote propose epoch_length={EPOCH_S // 4}s --text Faster")
    run("vote accept 1")
    next_epoch(node, run)
    with Viewer.connect(node.url) as viewer:
        for length_s in EPOCH_S, EPOCH_S // 4:
            listing = viewer.validators()
            assert listing.ends_ms - listing.began_ms == 1_000 * length_s
            node.advance(length_s * 0.9, step=length_s * 0.3)
            assert viewer.status().epoch == listing.epoch
            next_epoch(node, run, length_s / 10)
