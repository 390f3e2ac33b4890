"""A trader's day on the command line, against a real validator and a real chain."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from outcry.client import Wallet
from outcry.exchange.types.receipt import sign_receipt
from outcry.node.keys import load_keys
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import from_text
from outcry.primitives.text import document
from outcry.storage import ArchiveReader
from tests.client.single_node import SingleNode

STEP_TIMEOUT_S = 60
Outcry = Callable[..., Any]


@pytest.mark.long
def test_an_order_is_followed_until_the_chain_has_it_for_good(
    trade: Outcry, make_wallet: Callable[[str], str]
) -> None:
    dave = make_wallet("dave")
    trade("wallet", "deposit", "100", "USD", "--wallet", dave)
    words = ["BTC-USD", "buy", "0.001", "100", "--wallet", dave]
    envelope = trade("order", "place", *words, "--json")["envelope"]
    assert "executed at height" in trade("order", "follow", envelope, "--until", "executed").out
    trade("withdraw", "2", "USD", "--wallet", dave)  # enough to pay the fee: a rollup block is due
    assert "final at height" in trade("order", "follow", envelope).out
    assert "error E404" in trade("order", "follow", "0x" + 64 * "0", code=1).err
    trade("order", "follow", "0x12", code=2)
    trade("order", "cancel-all", "--wallet", dave)


@pytest.mark.long
def test_a_traders_day(trade: Outcry, make_wallet: Callable[[str], str], tmp_path: Path) -> None:
    alice, bob = make_wallet("alice"), make_wallet("bob")
    told = trade("wallet", "deposit", "10", "btc", "--wallet", alice, "--json")
    assert told["credited"] is True
    assert told["authorized"]
    trade("wallet", "deposit", "100000", "USD", "--wallet", bob)

    words = ["BTC-USD", "sell", "0.5", "30000", "--client-id", "mine", "--wallet", alice]
    assert trade("order", "place", *words, "--json")["orders"][0]["status"] == "open"
    assert trade("book", "BTC-USD", "--json")["asks"] == [["30000", "0.5"]]
    placed = trade("order", "place", "BTC-USD", "buy", "0.2", "--wallet", bob)
    assert "0.2 filled at 30000, fee 0.0001 BTC, filled" in placed.out
    (mine,) = trade("trades", "BTC-USD", "--mine", "--wallet", bob, "--json")["trades"]
    assert (mine["side"], mine["price"], mine["size"]) == ("buy", "30000", "0.2")
    assert (mine["role"], mine["fee"]) == ("taker", "0.0001 BTC")
    (made,) = trade("trades", "BTC-USD", "--mine", "--wallet", alice, "--json")["trades"]
    assert (made["side"], made["role"], made["number"]) == ("sell", "maker", mine["number"])
    assert trade("trades", "BTC-USD", "--json")["trades"][0]["number"] == mine["number"]
    assert trade("market", "candles", "BTC-USD", "--json")["candles"][-1]["close"] == "30000"
    assert trade("market", "list", "--json")["markets"][0]["size_step"] == "0.0001"

    held = {row["token"]: row for row in trade("account", "--wallet", alice, "--json")["balances"]}
    assert held["USD"] == {"token": "USD", "free": "6000", "reserved": "0"}
    assert held["BTC"] == {"token": "BTC", "free": "9.5", "reserved": "0.3"}
    (order,) = trade("order", "list", "--wallet", alice, "--json")["orders"]
    assert (order["client_id"], order["filled"]) == ("mine", "0.2")
    words = ["BTC-USD", "mine", "0.4", "31000", "--lifetime", "post-only", "--wallet", alice]
    (moved,) = trade("order", "replace", *words, "--json")["orders"]
    assert (moved["size"], moved["filled"], moved["status"]) == ("0.4", "0.2", "open")
    assert trade("book", "BTC-USD", "--json")["asks"] == [["31000", "0.2"]]
    trade("order", "cancel", "BTC-USD", "mine", "--wallet", alice)
    assert "E203" in trade("order", "cancel", "BTC-USD", "mine", "--wallet", alice, code=1).err
    words = ["BTC-USD", "buy", "0.1", "100", "--good-for", "600", "--wallet", alice]
    assert trade("order", "place", *words, "--json")["orders"][0]["status"] == "open"
    assert trade("order", "cancel-after", "5", "--wallet", alice, "--json")["state"] == "executed"
    trade("order", "cancel-after", "0", "--wallet", alice)  # what follows may take longer
    assert trade("order", "fence", "--wallet", alice, "--json")["state"] == "executed"
    place_what_waits(trade, alice)
    trade_in_private(trade, alice, bob)
    words = ["BTC-CALL", "buy", "0.1", "100", "--commit", "--wallet", alice]
    assert trade("order", "place", *words, "--json")["orders"][0]["status"] == "open"
    assert trade("order", "cancel-all", "--wallet", alice, "--json")["state"] == "executed"

    said = trade("chat", "say", "BTC-USD", "good morning", "--wallet", alice, "--json")
    export_the_room(trade, tmp_path / "room.car", said["cid"])
    assert said["cid"] in {
        item["cid"] for item in trade("chat", "history", "BTC-USD", "--json")["messages"]
    }
    paid = trade("withdraw", "6000", "USD", "--receive", "--wallet", alice, "--json")
    assert len(paid["paid"]) == 1
    rows = trade("wallet", "balance", "--wallet", alice, "--json")["tokens"]
    usd = next(row for row in rows if row["token"] == "USD")
    assert (usd["free"], usd["chain"]) == ("2900", "1005999")
    assert trade("wallet", "claim", "--wallet", alice, "--json") == {"claimed": []}
    told = trade("wallet", "withdrawals", "--wallet", alice, "--json")
    assert [(row["amount"], row["token"], row["state"]) for row in told["withdrawals"]] == [
        ("6000", "USD", "paid")
    ]
    assert " paid " in trade("wallet", "withdrawals", "--wallet", alice).out


def place_what_waits(trade: Outcry, alice: str) -> None:
    """Orders that wait for a price, exits, and orders in parts; none is left."""
    words = ["BTC-USD", "rises", "31000", "buy", "0.1", "--client-id", "later"]
    told = trade("order", "when", *words, "--trail", "500", "--wallet", alice)
    assert "waits: buy 0.1 BTC-USD at market when it rises to 31000" in told.out
    (waiting,) = trade("order", "waiting", "--wallet", alice, "--json")["orders"]
    assert (waiting["trail"], waiting["client_id"]) == ("500", "later")
    trade("order", "cancel", "BTC-USD", str(waiting["order"]), "--wallet", alice)
    assert trade("order", "waiting", "--wallet", alice, "--json")["orders"] == []
    words = ["BTC-USD", "buy", "0.1", "100", "--take-profit", "110", "--stop-loss", "95"]
    told = trade("order", "place", *words, "--wallet", alice)
    assert "sell 0.1 BTC-USD at market once order" in told.out
    assert "has ended, when it falls to 95" in told.out
    assert "110" in trade("order", "waiting", "--wallet", alice).out
    trade("order", "cancel-all", "--wallet", alice)
    words = ["BTC-USD", "sell", "1000", "90000", "--reduce-only", "--wallet", alice]
    (rest,) = trade("order", "place", *words, "--json")["orders"]
    assert rest["size"] == "9.8"
    trade("order", "cancel-all", "--wallet", alice)
    words = ["BTC-USD", "sell", "0.5", "30000", "--iceberg", "0.1", "--wallet", alice]
    assert "sell 0.5 BTC-USD at 30000, 0.1 at a time" in trade("order", "place", *words).out
    assert trade("book", "BTC-USD", "--json")["asks"] == [["30000", "0.1"]]
    trade("order", "cancel-all", "--wallet", alice)
    words = ["BTC-USD", "sell", "0.5", "30000", "--wallet", alice]
    trade("order", "place", *words, "--all-or-none")
    (parent,) = trade("order", "waiting", "--wallet", alice, "--json")["parents"]
    trade("order", "cancel", "BTC-USD", str(parent["order"]), "--wallet", alice)
    assert trade("order", "list", "--wallet", alice, "--json")["orders"] == []
    pair = trade("order", "oco", *words[:3], "31000", "25000", "--wallet", alice, "--json")
    assert [row["price"] for row in pair["orders"]] == ["31000", "market"]
    (stop,) = trade("order", "waiting", "--wallet", alice, "--json")["orders"]
    words = ["BTC-USD", "falls", "26000", "sell", "0.5", "--instead-of", stop["client_id"]]
    trade("order", "when", *words, "--wallet", alice)
    (stop,) = trade("order", "waiting", "--wallet", alice, "--json")["orders"]
    assert (stop["trigger"], stop["reduce_only"]) == ("26000", True)
    assert stop["other"] == pair["orders"][0]["client_id"]
    trade("order", "cancel-all", "--wallet", alice)
    trade("order", "place", "BTC-USD", "buy", "0.1", "20000", "--wallet", alice)
    words = ["BTC-USD", "sell", "0.5"]
    swapped = trade("order", "oco", *words, "25000", "31000", "--wallet", alice, code=1)
    assert "above the stop to sell" in swapped.err
    assert "such as 3%" in trade("order", "trail", *words, "20000", "--wallet", alice, code=1).err
    trade("order", "cancel-all", "--wallet", alice)
    words = ["BTC-USD", "sell", "0.9", "40000", "41000", "--orders", "3", "--growth", "2"]
    made = trade("order", "scale", *words, "--client-id", "up", "--wallet", alice, "--json")
    assert sorted(row["size"] for row in made["orders"]) == ["0.2", "0.3", "0.4"]
    trade("order", "cancel", "BTC-USD", "up", "--scaled", "--wallet", alice)
    assert trade("order", "list", "--wallet", alice, "--json")["orders"] == []


def trade_in_private(trade: Outcry, alice: str, bob: str) -> None:
    """Alice sells Bob 0.1 of 0.2 offered, and takes back the rest."""
    party = Wallet.load(bob, "secret").address
    words = ["BTC-USD", "sell", "0.2", "29000", "--to", party, "--good-for", "600"]
    (offer,) = trade("offer", "make", *words, "--wallet", alice, "--json")["offers"]
    assert "sell" in trade("offer", "list", "--wallet", bob).out
    trade("terms", "accept", f"offer:{party}:{offer['offer']}", "--yes", "--wallet", bob)
    trade("offer", "accept", str(offer["offer"]), "0.1", "--wallet", bob)
    (told,) = trade("offer", "trades", "--wallet", bob, "--json")["trades"]
    assert (told["side"], told["size"], told["price"]) == ("buy", "0.1", "29000")
    (offer,) = trade("offer", "list", "--wallet", alice, "--json")["offers"]
    assert (offer["left"], offer["size"]) == ("0.1", "0.2")
    trade("order", "cancel", "BTC-USD", str(offer["offer"]), "--wallet", alice)
    assert "E275" in trade("offer", "accept", str(offer["offer"]), "--wallet", bob, code=1).err


@pytest.mark.parametrize(
    ("words", "code", "said"),
    [
        (["order", "place", "BTC-USD", "buy", "100", "30000"], 1, "E105"),
        (["order", "place", "BTC-USD", "buy", "0.0001"], 1, "E209"),
        (["order", "place", "BTC-CALL", "buy", "0.1", "--commit"], 1, "E211"),
        (["order", "place", "BTC-USD", "buy", "0.1", "30000.5"], 2, "30000 and 30001"),
        (["order", "place", "ETH-USD", "buy", "0.1", "3"], 2, "choose one of BTC-USD"),
        (["withdraw", "1000000", "USD"], 1, "E105"),
        (["wallet", "deposit", "99999999", "USD"], 1, "deposit less, or send more"),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, list) else "",
)
def test_a_refusal_has_a_code_and_a_sentence(
    trade: Outcry,
    network: SingleNode,
    tmp_path_factory: pytest.TempPathFactory,
    words: list[str],
    code: int,
    said: str,
) -> None:
    wallet = tmp_path_factory.getbasetemp() / "refused.json"
    if not wallet.exists():
        trade("wallet", "new", "--light", "--wallet", str(wallet))
        network.bank.fund(Wallet.load(wallet, "secret"), 10**6)
        trade("wallet", "deposit", "10", "USD", "--wallet", str(wallet))
    done = trade(*words, "--wallet", str(wallet), code=code)
    assert done.err.startswith("error E")
    assert said in done.err
    assert "action" not in done.err.partition("next:")[0]  # there is only one
    assert done.out == ""


@pytest.mark.long
def test_a_key_is_authorized_and_revoked(trade: Outcry, make_wallet: Callable[[str], str]) -> None:
    wallet = make_wallet("keys")
    trade("wallet", "deposit", "10", "USD", "--wallet", wallet)
    key = "0x" + "5a" * 32
    words = ["wallet", "authorize", "--scope", "trade", "--key", key, "--wallet", wallet]
    assert trade(*words, "--json")["scope"] == 1

    def scopes() -> dict[str, str]:
        told = trade("account", "--wallet", wallet, "--json")
        return {row["key"]: row["scope"] for row in told["keys"]}

    assert scopes()[key] == "trade"
    assert "may do nothing" in trade("wallet", "revoke", key, "--wallet", wallet).out
    assert scopes().get(key, "") == ""


def test_status_is_told_as_text_and_as_json(trade: Outcry, network: SingleNode) -> None:
    told = trade("status", "--ready", "--json")
    assert told["network"] == network.bank.genesis.network_id().hex()
    assert told["signing"] is True
    assert told["epoch"] >= 1
    assert told["passed_over"] == told["accused"] == []
    shown = trade("status").out
    assert "takes orders" in shown
    assert re.search(r"^signing +yes$", shown, re.MULTILINE)
    assert re.search(r"^height +\d+ \(epoch \d+, round \d+\)$", shown, re.MULTILINE)
    assert re.search(r"^accused +none$", shown, re.MULTILINE)


def test_an_account_that_never_deposited_is_refused(trade: Outcry) -> None:
    done = trade("account", "0x" + "11" * 20, code=1)
    assert done.err.startswith("error E")


def test_a_node_of_another_address_is_tried_next(
    trade: Outcry, network: SingleNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("OUTCRY_NODE", f"http://127.0.0.1:9,{network.url}")
    assert trade("status", "--json")["ready"] is True


def test_doctor_finds_nothing_wrong_with_a_running_node(trade: Outcry, network: SingleNode) -> None:
    words = ["doctor", "--config", str(network.config), "--peer", network.url]
    told = trade(*words, "--json")
    states = {item["check"]: item["state"] for item in told["checks"]}
    assert told["ok"] is True
    expected = ("config", "genesis", "keystore", "journal", "evm", "api port", "clock")
    assert {name: states[name] for name in expected} == dict.fromkeys(expected, "ok")


def test_doctor_notices_a_chain_without_the_vault(
    trade: Outcry, network: SingleNode, tmp_path: Path
) -> None:
    folder = network.config.parent
    for name in ("genesis.json", "keys.json"):
        (tmp_path / name).write_bytes((folder / name).read_bytes())
    (tmp_path / "keys.json").chmod(0o600)
    genesis = json.loads((tmp_path / "genesis.json").read_text())
    genesis["vault"] = "0x" + "11" * 20
    (tmp_path / "genesis.json").write_text(json.dumps(genesis))
    (tmp_path / "node.toml").write_bytes(network.config.read_bytes())
    done = trade("doctor", "--config", "node.toml", code=1)
    assert "fail  evm" in done.out
    assert "no vault at" in done.out


@pytest.mark.parametrize(
    "words", [["book", "BTC-USD", "--follow"], ["chat", "listen", "BTC-USD"]], ids=" ".join
)
@pytest.mark.process
def test_a_command_that_follows_prints_lines_until_it_is_interrupted(
    trade: Outcry,
    make_wallet: Callable[[str], str],
    network: SingleNode,
    tmp_path: Path,
    words: list[str],
) -> None:
    wallet = make_wallet("follower")
    trade("wallet", "deposit", "10", "USD", "--wallet", wallet)
    trade("chat", "say", "BTC-USD", "anybody there?", "--wallet", wallet)
    process = subprocess.Popen(
        [sys.executable, "-m", "outcry.cli.main", *words, "--json", "--node", network.url],
        cwd=tmp_path,
        env=dict(os.environ),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    assert process.stdout is not None
    first = json.loads(process.stdout.readline())
    assert first.get("market", "BTC-USD") == "BTC-USD"
    process.send_signal(signal.SIGINT)
    _, err = process.communicate(timeout=STEP_TIMEOUT_S)
    assert process.returncode == 130
    assert "Traceback" not in err


@pytest.mark.long
def test_the_order_of_trades_is_verified_from_public_data(
    trade: Outcry, make_wallet: Callable[[str], str], network: SingleNode
) -> None:
    carol = make_wallet("carol")
    trade("wallet", "deposit", "10", "btc", "--wallet", carol)
    words = ["order", "place", "BTC-USD", "sell", "0.5", "40000", "--wallet", carol, "--json"]
    first, second = trade(*words), trade(*words)
    for _ in range(3):  # so many blocks prove that the ones before are final
        trade(*words)
    told = trade("verify-order", str(first["height"]), "--json")
    (found,) = (item for item in told["sequence"] if item["id"] == first["envelope"])
    assert (found["is_sealed"], found["position"]) == (True, first["position"])
    names = [second["envelope"], first["envelope"]]
    text = trade("verify-order", "--between", *names).out
    assert text.index(first["envelope"]) < text.index(second["envelope"])
    assert "the first got its place with block" in text

    for receipt in (first, first["receipt"]):
        Path("receipt.json").write_text(json.dumps(receipt))
        assert "sequenced: block" in trade("verify-order", "--receipt", "receipt.json").out
    key = load_keys(network.config.with_name("keys.json"), "secret").signing()
    kept = sign_receipt(key, network.bank.genesis.network_id(), b"e" * 32, 1, 1)
    Path("kept.json").write_text(json.dumps(document.render(kept)))
    assert "NOT sequenced" in trade("verify-order", "--receipt", "kept.json", code=1).out
    Path("forged.json").write_text(json.dumps(document.render(kept) | {"height": 2}))
    assert "did not sign it" in trade("verify-order", "--receipt", "forged.json", code=2).err
    unknown = trade("verify-order", "--between", first["envelope"], "0x" + "ab" * 32, code=1).err
    assert "E906" in unknown
    assert "it may still be waiting" in unknown
    assert "next: if you have its receipt" in unknown
    assert "the newest is" in trade("verify-order", "999999999", code=1).err
    assert trade("verify-order", code=2)
    assert trade("verify-order", "--between", "x", "y", code=2)
    trade("order", "cancel-all", "--wallet", carol)  # other tests expect an empty book


def export_the_room(trade: Outcry, path: Path, said: str) -> None:
    """All messages are in the file, and its root leads to each."""
    root = from_text(trade("chat", "export", "BTC-USD", str(path), "--json")["root"])
    with ArchiveReader.open(path) as opened:
        blocks = dict(opened)
        assert opened.root == root
    links = dagcbor.links(dagcbor.decode(blocks[root], bytes_max=1 << 20))
    assert from_text(said) in links
    assert set(links) == blocks.keys() - {root}
