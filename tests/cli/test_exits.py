"""Money comes out by the command line, with an endpoint of the chain and no node."""

import json
from dataclasses import replace
from itertools import count
from types import SimpleNamespace

import pytest

from outcry.client import Wallet
from outcry.primitives.evm.balance_table import TABLE_FILE, BalanceTable
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Deployer, dev_key
from outcry.settlement.publication import PublishedWithdrawal
from tests.cli.exits.chains import EMBEDDED
from tests.settlement.books import Books
from tests.settlement.conftest import Bench, evm_here
from tests.settlement.forks.ethereumjs import forks
from tests.sizes import sized

SILENCE_S = 1_000
GAS_WEI = 10**18
BOB = b"B" * 20


@pytest.fixture(scope="module")
def evm(request, tmp_path_factory):
    with evm_here(tmp_path_factory, getattr(request, "param", None)) as chain:
        yield chain


@pytest.fixture
def books(evm, outcry, monkeypatch):
    """A vault, and a wallet that deposited 100 units of USD in it and can pay for gas."""
    outcry("wallet", "new", "--light")
    alice = Wallet.load("outcry-wallet.json", "secret").account
    bench = Bench(evm.url, [1, 1, 1, 1], silence_s=SILENCE_S, deadline_s=SILENCE_S)
    bench.fund()
    with Deployer(evm.url, dev_key(0)) as deployer:
        deployer.send_gas([alice], GAS_WEI)
    bench.send("deposit", 0, 100, checksum_address(alice))
    books = Books(bench)
    books.commit({0: (alice, (70, 0)), 1: (BOB, (25, 0))}, [PublishedWithdrawal(alice, 0, 5)])
    monkeypatch.setenv("OUTCRY_EVM", evm.url)
    monkeypatch.setenv("OUTCRY_VAULT", bench.deployment.vault)
    return books


@pytest.fixture
def told(outcry):
    """What the command says in JSON."""

    def run(*words):
        done = outcry(*words, "--json")
        assert done.code == 0, done.err + done.out
        return json.loads(done.out)

    return run


def test_all_balances_are_shown_with_their_root(books, outcry, told):
    found = told("settlement", "rebuild")
    assert (found["rollup"], found["accounts"], found["stopped"]) == (1, 2, False)
    assert found["root"] == "0x" + books.balances.root.hex()
    bob = {"account": 1, "owner": checksum_address(BOB), "USD": "0.0025", "BTC": "0"}
    assert found["balances"][1] == bob
    assert told("settlement", "rebuild", "--owner", bob["owner"])["balances"] == [bob]
    assert "0.0025" in outcry("settlement", "rebuild").out


@pytest.mark.long
def test_who_has_no_coins_has_somebody_else_take_it_out_for_a_part(books, told, outcry, tmp_path):
    books.bench.advance(SILENCE_S + 1)
    books.bench.send("stop", 0)
    made = outcry("exit-offer", "10")
    assert made.code == 0, made.err
    (tmp_path / "offer.json").write_text(made.out)
    Wallet.from_hex(dev_key(5).hex()).save(tmp_path / "friend.json", "secret", light=True)
    sent = ["exit-send", str(tmp_path / "offer.json"), "--wallet", "friend.json"]
    found = told(*sent)["payments"]
    assert [(row["amount"], row["earned"], bool(row["tx"])) for row in found] == [
        ("0.007", "0.0007", True),
    ]
    found = told(*sent, "--unpaid")["payments"]
    assert [(row["amount"], row["earned"], bool(row["tx"])) for row in found] == [
        ("0.007", "0", False),
        ("0.0005", "0", True),
    ]
    assert [row["refused"] for row in told(*sent, "--unpaid")["payments"]] == [
        "the contract refused: already paid",
        "the contract refused: already claimed",
    ]
    assert outcry("exit-offer", "51").code == 2


@pytest.mark.usefixtures("books")
@pytest.mark.long
def test_only_payments_are_sent_for_somebody_else(outcry, tmp_path):
    for number, text in enumerate(["{}", "", '{"payments": [7]}', '{"payments": ["0xzz"]}']):
        (tmp_path / f"{number}.json").write_text(text)
        assert outcry("exit-send", str(tmp_path / f"{number}.json")).code == 2
    (tmp_path / "bad.json").write_text('{"payments": ["0x' + "12345678" * 9 + '"]}')
    assert "E711" in outcry("exit-send", str(tmp_path / "bad.json")).err


@pytest.mark.long
@pytest.mark.parametrize("evm", sized([EMBEDDED], [EMBEDDED, *forks()]), indirect=True)
def test_when_it_is_silent_it_is_stopped_and_pays(books, told, outcry):
    assert "permanently" not in outcry("exit", "--dry-run").out
    books.bench.advance(SILENCE_S + 1)
    assert "stops the exchange permanently" in outcry("exit", "--dry-run").out
    found = told("exit")
    assert (found["stopped"], found["stoppable"]) == (True, None)
    assert all(row["tx"] for row in found["payments"])
    assert told("exit")["payments"] == []
    assert "owes nothing" in outcry("exit").out
    assert "the vault has stopped" in outcry("settlement", "rebuild").out


@pytest.mark.long
def test_requests_go_through_the_contract(books, told, outcry):
    owner = Wallet.load("outcry-wallet.json", "secret").address
    for words, entry in (
        ("withdraw 0.002 usd", (1, 0, 20)),
        ("withdraw all BTC", (1, 1, 0)),
        ("cancel", (2, 0, 0)),
        ("close", (3, 0, 0)),
    ):
        found = told("settlement", *words.split())
        [event] = books.bench.vault.events.Entry.get_logs(from_block=found["block"])
        assert tuple(event["args"][name] for name in ("kind", "token", "units")) == entry
        assert event["args"]["account"] == owner
    assert "E461" in outcry("settlement", "withdraw", "all", "XYZ").err


@pytest.mark.long
def test_the_kit_is_saved_again_after_each_rollup_block(books, outcry, monkeypatch, tmp_path):
    turns = count()

    def pause(_):
        """While the command waits, one rollup block comes, then Ctrl-C."""
        if next(turns):
            raise KeyboardInterrupt
        books.commit({1: (BOB, (24, 0))})

    monkeypatch.setattr("outcry.cli.exits.commands.time", SimpleNamespace(sleep=pause))
    assert outcry("exit-kit", "--watch", "--address", checksum_address(BOB)).code == 130
    kit = json.loads((tmp_path / "outcry-exit" / "kit.json").read_text())
    assert (kit["rollup"], kit["steps"][1]["what"]) == (2, "0.0024 USD, account 1")


@pytest.mark.long
@pytest.mark.usefixtures("books")
def test_without_an_endpoint_that_answers_it_says_so(outcry):
    done = outcry("settlement", "rebuild", "--evm", "http://127.0.0.1:1")
    assert (done.code, "E701" in done.err) == (3, True)


@pytest.fixture
def omit_withdrawals(told, tmp_path, monkeypatch):
    """Save a kit in the default folder, and remove the withdrawals from its table."""

    def omit():
        told("exit-kit")
        path = tmp_path / "outcry-exit" / TABLE_FILE
        path.write_bytes(replace(BalanceTable.decode(path.read_bytes()), withdrawals={}).encode())
        return str(path)

    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    return omit


@pytest.mark.long
def test_a_table_cannot_hide_a_withdrawal_of_the_own_kit(books, told, omit_withdrawals):
    told("exit-kit", "--dir", "own")
    books.commit({1: (BOB, (24, 0))})
    found = told("exit", "--kit", "own", "--table", omit_withdrawals(), "--dry-run")
    assert len(found["payments"]) == 2


@pytest.mark.usefixtures("books")
@pytest.mark.long
def test_a_replay_finds_the_withdrawal_that_a_table_omits(outcry, told, omit_withdrawals):
    omit_withdrawals()
    misled = outcry("exit", "--dry-run", "--json")
    assert len(json.loads(misled.out)["payments"]) == 1
    assert "outcry exit --replay" in misled.err
    assert len(told("exit", "--dry-run", "--replay")["payments"]) == 2
    assert len(told("exit", "--dry-run")["payments"]) == 2  # from the saved progress


@pytest.mark.usefixtures("books")
@pytest.mark.long
def test_an_unusable_table_is_an_error_only_if_it_is_named(outcry, told, tmp_path):
    (tmp_path / "outcry-exit").mkdir()
    (path := tmp_path / "outcry-exit" / TABLE_FILE).write_bytes(b"damaged")
    assert len(told("exit", "--dry-run")["payments"]) == 2
    for source in (str(path), "missing", "."):
        assert "E012" in outcry("settlement", "rebuild", "--table", source).err
    assert outcry("settlement", "rebuild", "--table", str(path), "--replay").code == 2


@pytest.mark.usefixtures("books")
@pytest.mark.long
def test_a_mistyped_table_does_not_end_the_exchange(outcry, told):
    before = told("exit", "--dry-run")
    done = outcry("exit", "--table", "missing", "--json")
    assert (done.out, "E012" in done.err) == ("", True)
    assert told("exit", "--dry-run")["stopped"] == before["stopped"]
