"""`outcry private`, as people type it."""

import io
import json
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest
import typer
from msgspec.structs import replace

from outcry.client import NodeUnreachable
from outcry.client.synchronous import Viewer
from outcry.features.notes.cli import balances
from outcry.features.notes.cli.shielded_wallet import status_line
from outcry.features.notes.client import cache, keys
from outcry.features.notes.client.relayers import NodeRelayer
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.primitives.secp256k1 import checksum_address
from outcry.privacy.keys import ProvingKeys, kept_at
from tests.client.notes.pool_network import USD
from tests.client.notes.shared import _net, _shared_pool  # noqa: F401

STRANGER = checksum_address(b"s" * 20)


@pytest.fixture
def private(net, outcry, monkeypatch):
    """`outcry private` for the default wallet, which has an account and a note of 100 USD."""
    monkeypatch.setenv("OUTCRY_NODE", ",".join(net.urls))
    wallet = net.trader()
    wallet.save("outcry-wallet.json", "secret", light=True)
    net.newcomer().save("bob.json", "secret", light=True)

    def run(words: str, *more: str, code: int = 0):
        done = outcry("private", *words.split(), *more)
        assert done.code == code, done.err + done.out
        return json.loads(done.out) if "--json" in words and not code else done

    assert "100 USD shielded" in run("shield 100 usd").out
    run.wallet = wallet
    run.bob = run("receive --wallet bob.json").out.strip()
    return run


@pytest.mark.long
def test_a_payment_is_made_seen_and_shown(private) -> None:
    Path("bob.txt").write_text(f"{private.bob}\r\n", encoding="utf-16")
    paid = private("pay 12.5 USD --to bob.txt --json --memo", "[red]invoice\x1b\n17")
    assert (paid["amount"], paid["fees"], paid["payee"]) == ("12.5", "0.02", private.bob)
    assert private("balance --json") == {
        "tokens": [{"token": "USD", "amount": "87.48", "notes": 1}]
    }

    Path("viewing.key").write_text(private("viewing-key --yes --wallet bob.json").out)
    [row] = [
        line
        for line in private("history --viewing-key viewing.key").out.splitlines()
        if "USD" in line
    ]
    assert all(part in row for part in ("received", "12.5", "[red]invoice 17"))

    newest = private("history --limit 1")
    assert f"--before {paid['entry']}" in newest.err
    assert "shielded" not in newest.out
    assert "shielded" in private(f"history --before {paid['entry']}").out

    Path("proof.txt").write_text(private(f"show {paid['entry']}").out)
    checked = private("check proof.txt").out
    assert all(part in checked for part in ("true", "12.5 USD", private.bob))
    assert "a payee's proof" not in checked
    payees = private(f"show {paid['entry']} --wallet bob.json").out
    assert "From a payer it does not show" in private("check", payees).out


def test_a_withdrawal_tells_its_habits_and_asks(net, private, monkeypatch) -> None:
    refused = private("withdraw all USD --to me", code=2)
    assert all(part in refused.err for part in ("points to you", "warning:", "instead:", "--yes"))

    answers = ["n", "y"]
    monkeypatch.setattr(f"{typer.prompt.__module__}.visible_prompt_func", lambda *_: answers.pop(0))
    monkeypatch.setattr(sys, "stdin", SimpleNamespace(isatty=lambda: True))
    assert "Withdraw 99.98 USD?" in private("withdraw all USD --to me", code=1).err
    told = private(f"withdraw 10 USD --to {STRANGER} --json")
    assert (told["account"], told["habits"], answers) == (STRANGER, ["at_once"], [])
    assert net.free(b"s" * 20) == 10 * USD

    Path("list.csv").write_text(
        f"name;account\r\nalice;{private.wallet.address}\r\nx;{STRANGER}\r\n"
    )
    proof = private(f"association show {told['entry']} list.csv").out
    assert "an account on the list of 2" in private("association check", proof, "list.csv").out


def test_an_interrupted_payment_is_finished_by_the_same_command(private, monkeypatch) -> None:
    carry = NodeRelayer.carry

    async def interrupted(carrier, spend):
        await carry(carrier, spend)
        raise KeyboardInterrupt

    with monkeypatch.context() as patched:
        patched.setattr(NodeRelayer, "carry", interrupted)
        assert "the same command" in private(f"pay 1 USD --to {private.bob}", code=130).err
    assert "nothing was sent a second time" in private(f"pay 1 USD --to {private.bob}").out
    assert private("balance --json --wallet bob.json")["tokens"][0]["amount"] == "1"


def test_a_payee_waits_for_the_next_payment(net, private, monkeypatch) -> None:
    def pay() -> None:
        with Viewer.connect(net.urls) as viewer:
            viewer.notes.wallet(private.wallet).pay("USD", "2", private.bob, memo="the new one")

    private(f"pay 1 USD --to {private.bob}")
    lies = [replace(net.pool.view(), entries=0)]  # as if the old payment were still to come
    net.nodes[0].pool.view = lambda: lies.pop() if lies else net.pool.view()
    with ThreadPoolExecutor(1) as payer:
        monkeypatch.setattr(balances, "say", lambda _: payer.submit(pay).result())
        address, got = private("receive --wait --wallet bob.json").out.splitlines()
    assert address == private.bob
    assert re.fullmatch(f'received 2 USD in entry {net.entries - 1} at .+, memo "the new one"', got)


@pytest.mark.long
def test_a_payee_goes_on_waiting_while_no_node_answers(private, monkeypatch) -> None:
    async def fail_once(_wallet, **_since):
        monkeypatch.setattr(ShieldedWallet, "wait_received", from_the_start)
        raise NodeUnreachable("http://127.0.0.1:1", "refused")

    async def from_the_start(wallet, **_since):
        return await wait_received(wallet, after=-1)

    private(f"pay 1 USD --to {private.bob}")
    wait_received = ShieldedWallet.wait_received
    monkeypatch.setattr(ShieldedWallet, "wait_received", fail_once)
    assert "received 1 USD" in private("receive --wait --wallet bob.json").out


@pytest.mark.long
def test_shielding_warns_without_the_proving_keys(net, private, monkeypatch, tmp_path) -> None:
    file, entries = kept_at(ProvingKeys.development().verifying), net.entries
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(keys, "development_keys", lambda: None)
    monkeypatch.setattr(keys, "kept_keys", lambda _: None)
    assert "proving keys" in private("shield 1 USD").err
    assert net.entries == entries + 1, "released scripts shield also if no node has them"
    assert "proving keys" not in private("shield 1 USD --keys", str(file)).err


def test_the_phrase_alone_finds_notes_and_history(private, outcry, monkeypatch, tmp_path) -> None:
    private(f"pay 1 USD --to {private.bob} --through-account --memo rent")
    before = private("history --json")
    phrase = outcry("wallet", "phrase", "--yes").out
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "another machine")
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(phrase.encode())))
    assert outcry("wallet", "recover", "--light", "--wallet", "again.json").code == 0
    assert private("history --json --wallet again.json") == before


def test_wrong_use_says_what_to_do(private) -> None:
    viewing_key = private("viewing-key --yes").out.strip()
    for words, code, told in [
        (f"pay 1 USD --to {STRANGER}", 2, "outcry private receive"),
        ("pay 1 USD --to bob", 2, "begins with outcry_"),
        ("pay 1 USD --to nowhere.txt", 2, "nowhere.txt cannot be read"),
        (f"pay 1 USD --to {private.bob[:-1]}", 2, "a sign is wrong or missing"),
        (f"pay 1 USD --to {viewing_key}", 2, "this is a viewing key"),
        (f"pay 1 USD --to {private.bob} --memo {'x' * 61}", 2, "shorten the memo"),
        (f"pay 100 USD --to {private.bob}", 1, "99.98 USD can be sent"),
        (f"withdraw 1 USD --to {private.bob}", 2, "outcry private pay"),
        ("shield 9999999 USD", 1, "it needs 9999999.01 USD"),
        ("association show 0 nowhere.txt", 2, "cannot be read"),
    ]:
        refused = private(words, code=code).err
        assert told in " ".join(refused.replace("│", " ").split())
        assert viewing_key not in refused


def test_all_is_shielded_but_the_fee(net, private) -> None:
    private("shield all USD")
    assert net.free(private.wallet.account) == 0
    usd = private("pool --json")["tokens"][0]
    assert (usd["network_fee"], usd["payment_fee"]) == ("0.01", "0.02")
    assert "anybody can forge" in private("pool").out


def test_a_terminal_shows_the_stage_and_its_progress(monkeypatch, capsys) -> None:
    monkeypatch.setenv("FORCE_COLOR", "1")
    monkeypatch.setenv("TERM", "xterm")
    with status_line() as line:
        line("waiting", 0, 0)
        line("proving", 1, 4)
        line("proving", 2, 4)
    shown = capsys.readouterr()
    assert all(part in shown.err for part in ("waiting", "proving", "50%"))
    assert shown.out == ""


def test_a_shielding_names_the_backup_of_an_imported_key(private) -> None:
    private.wallet.spending = bytes(31) + b"\7"
    private.wallet.save("page.json", "secret", light=True)
    assert "keep its file" in private("shield 1 USD --wallet page.json").err
