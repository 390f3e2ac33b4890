"""When the exchange is silent everybody gets his money out, with nothing but the chain."""

import json
import re
import subprocess
import sys
from contextlib import ExitStack

import pytest

from outcry.cli.exits.commands import program
from outcry.primitives.evm.balance_table import BalanceTable
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from outcry.settlement import Exits
from outcry.settlement.faults import TransactionReverted
from outcry.settlement.publication import PublishedWithdrawal
from tests.providers import FewLogs, Manners
from tests.settlement.books import Books
from tests.settlement.manners import (
    Arbitrum,
    Elsewhere,
    Forgetful,
    HidesLogs,
    Overloaded,
    Stretched,
)
from tests.sizes import sized

ALICE, BOB, CAROL = (EvmKey(bytes([number]) * 32).address for number in (1, 2, 3))
SILENCE_S = 1_000


@pytest.fixture
def books(make_bench):
    bench = make_bench(silence_s=SILENCE_S, deadline_s=SILENCE_S)
    bench.fund()
    return Books(bench)


def deposit(books, account, *units):
    for token, amount in enumerate(units):
        if amount:
            books.bench.send("deposit", token, amount, checksum_address(account))


def read(books, owner=None):
    exits = Exits([books.bench.endpoints.current], books.bench.deployment.vault_bytes, owner)
    list(exits.follow())
    return exits


def send(books, data):
    """The receipt of a call of the vault, by somebody whom it does not concern."""
    sender = books.bench.sender
    return sender.receipt(sender.submit(books.bench.deployment.vault_bytes, data))


def pay(books, payment):
    """Have one payment made; the vault's reason if it is refused."""
    try:
        send(books, payment.data)
    except TransactionReverted as fault:
        return fault.reason
    return ""


def owned(books, account):
    """What an address holds outside the vault, in exchange units."""
    return tuple(
        token.functions.balanceOf(checksum_address(account)).call() // plan.scale
        for token, plan in zip(books.bench.tokens, books.bench.deployment.tokens, strict=True)
    )


def test_after_the_stop_everybody_takes_everything(books):
    payer = books.bench.sender.address
    deposit(books, ALICE, 100, 40)
    deposit(books, BOB, 50, 0)
    leaves = {0: (ALICE, (60, 40)), 1: (BOB, (45, 0)), 2: (ALICE, (20, 0))}  # 2: a subaccount
    books.commit(leaves, [PublishedWithdrawal(BOB, 0, 5), PublishedWithdrawal(CAROL, 0, 20)])
    deposit(books, CAROL, 0, 9)  # too late
    books.bench.advance(SILENCE_S + 1)
    before = owned(books, payer)
    with ExitStack() as stack:
        everybody = [stack.enter_context(read(books, one)) for one in (ALICE, BOB, CAROL, payer)]
        assert pay(books, next(everybody[0].payments())) == "not stopped"
        assert send(books, everybody[0].standing().stop_data)
        due = [payment for one in everybody for payment in one.payments()]
        ways = ["exit", "exit", "exit", "exit", "claim", "claim", "refund"]
        assert [item.way for item in due] == ways
        assert {pay(books, item) for item in due} == {""}
        assert [owned(books, one) for one in (ALICE, BOB, CAROL)] == [(80, 40), (50, 0), (20, 0)]
        assert owned(books, payer) == (before[0], before[1] + 9)
        assert owned(books, books.bench.deployment.vault_bytes) == (0, 0)
        assert {pay(books, item) for item in due} == {"already paid", "already claimed"}
        assert [payment for one in everybody for payment in one.payments()] == []


def test_withdrawals_are_paid_while_the_exchange_goes_on(books):
    deposit(books, ALICE, 100, 0)
    books.commit({0: (ALICE, (70, 0))}, [PublishedWithdrawal(ALICE, 0, 30)])
    with read(books, ALICE) as alice:
        assert not alice.standing().is_due
        later, claim = alice.payments()
        assert (pay(books, claim), pay(books, later)) == ("", "not stopped")
        assert owned(books, ALICE)[0] == 30


@pytest.mark.long
def test_a_request_that_is_left_out_ends_the_exchange(books):
    deposit(books, ALICE, 100, 0)
    books.commit({0: (ALICE, (100, 0))})
    books.bench.send("request", 1, 0, 0)
    requested_s = books.bench.web3.eth.get_block("latest")["timestamp"]
    books.bench.advance(SILENCE_S + 1)
    books.commit({0: (ALICE, (99, 0))}, entries=1)  # never silent, and deaf
    with read(books, ALICE) as alice:
        standing = alice.standing()
        assert standing.stoppable_s == requested_s + SILENCE_S
        assert standing.is_due
        assert send(books, standing.stop_data)
        assert alice.standing().stopped


@pytest.fixture
def alone(tmp_path):
    """The program for one day, run by a Python that has nothing installed."""
    (tmp_path / "exit.py").write_text(program())

    def run(*arguments, **kit):
        if kit:
            (tmp_path / "kit.json").write_text(json.dumps(kit))
        command = [sys.executable, "-I", "-S", str(tmp_path / "exit.py"), *arguments]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    return run


@pytest.mark.process
def test_the_program_that_needs_only_python_finds_the_same(books, alone):
    deposit(books, ALICE, 100, 40)
    leaves = {index: (BOB, (index, 1)) for index in range(9)} | {9: (ALICE, (60, 40))}
    paid = [PublishedWithdrawal(one, 0, 5) for one in (BOB, ALICE, CAROL)]
    books.commit({0: (ALICE, (1, 1))})
    books.commit(leaves, paid, part_bytes=40)
    books.bench.fund()
    deposit(books, ALICE, 7, 0)
    payer, vault = books.bench.sender.address, books.bench.deployment.vault
    for owner in (ALICE, BOB, payer):
        with read(books, owner) as exits:
            wanted = [exits.standing().stop_data, *(item.data for item in exits.payments())]
        told = alone(books.bench.endpoints.current, vault, checksum_address(owner))
        assert re.findall("data  0x([0-9a-f]+)", told) == [data.hex() for data in wanted]
    assert "0.0007 USD, deposit 2" in told
    assert "the vault refuses it: not stopped\n" in told


def test_without_an_endpoint_the_program_shows_what_was_saved(alone):
    steps = [{"what": "5 USD, account 3", "data": "0x1234"}]
    told = alone(vault="0xabc", owner="0xdef", rollup=7, steps=steps)
    assert "1. 5 USD, account 3\n   to    0xabc\n   data  0x1234" in told


@pytest.fixture(scope="module")
def long_ago(make_bench):
    """Two rollup blocks and some deposits; behind `Stretched` there is much silence in between."""
    books = Books(make_bench(silence_s=SILENCE_S, deadline_s=SILENCE_S))
    books.bench.fund()
    deposit(books, ALICE, 100, 0)
    books.commit({0: (ALICE, (70, 0))}, [PublishedWithdrawal(ALICE, 0, 30)], part_bytes=30)
    deposit(books, BOB, 9, 0)
    books.commit({1: (BOB, (9, 0))})
    deposit(books, ALICE, 5, 0)
    return books


def owed(books, owner):
    """What to send, as the program should find it."""
    with read(books, owner) as exits:
        return [exits.standing().stop_data, *(item.data for item in exits.payments())]


def shown(told):
    """The data of each step that the program prints."""
    return [bytes.fromhex(data) for data in re.findall("data  0x([0-9a-f]+)", told)]


WORST_ENDPOINTS = [
    ([Stretched(50_000), FewLogs(blocks=10, status=400, code=-32600)], 300),
    ([Stretched(20), Forgetful(), FewLogs(blocks=5, status=413, code=-32614)], 300),
    ([Stretched(1_000), FewLogs(logs=1)], 120),
]


@pytest.mark.parametrize(("manners", "questions"), sized(WORST_ENDPOINTS[:1], WORST_ENDPOINTS))
@pytest.mark.process
@pytest.mark.endpoint(states=None, log_blocks=None)
def test_the_way_out_is_found_through_the_worst_endpoint(
    long_ago, alone, served, manners, questions
):
    told = alone(served(*manners), long_ago.bench.deployment.vault, checksum_address(ALICE))
    assert shown(told) == owed(long_ago, ALICE)
    assert manners[-1].asked.total() < questions


@pytest.fixture
def paid(books):
    """A payment to Alice, of which the chain tells in a few blocks."""
    deposit(books, ALICE, 100, 0)
    books.commit({0: (ALICE, (70, 0))}, [PublishedWithdrawal(ALICE, 0, 30)])
    return books.bench.deployment.vault, checksum_address(ALICE), owed(books, ALICE)


@pytest.mark.process
def test_the_program_goes_on_where_it_was_stopped(books, paid, alone, served):
    vault, owner, _ = paid
    url = served(manners := Manners())
    alone(url, vault, owner)
    deposit(books, ALICE, 3, 0)
    manners.asked.clear()
    assert shown(alone(url, vault, owner)) == owed(books, ALICE)
    assert manners.asked["eth_getLogs"] == 1


@pytest.mark.process
def test_what_was_noted_of_another_history_is_read_anew(paid, alone, tmp_path, evm):
    vault, owner, wanted = paid
    other = BalanceTable(1, b"another state".ljust(32), 1, 2, 0, b"", [], {})
    (tmp_path / f"read-{vault.lower()}.table").write_bytes(other.encode())
    assert shown(alone(evm.url, vault, owner)) == wanted


@pytest.mark.process
def test_the_program_copes_with_faulty_endpoints_and_shows_no_key(
    paid, alone, evm, served, free_port, tmp_path
):
    vault, owner, wanted = paid
    for endpoints in (
        f"http://127.0.0.1:{free_port},{evm.url}",
        f"{served(Elsewhere())},{evm.url}",
        served(HidesLogs()),
        served(Overloaded("eth_getLogs")),
        served(Arbitrum()),
    ):
        assert shown(alone(endpoints, vault, owner)) == wanted
        for progress in tmp_path.glob("read-*"):
            progress.unlink()
    assert "secret" not in alone(evm.url + "/v2/secret", vault, owner)


@pytest.mark.process
def test_what_was_saved_is_shown_if_no_endpoint_answers(alone, free_port):
    steps = [{"what": "5 USD, account 3", "data": "0x1234"}]
    url = f"http://127.0.0.1:{free_port}"
    assert shown(alone(url, vault="0xabc", owner="0xdef", rollup=7, steps=steps)) == [b"\x12\x34"]


@pytest.mark.long
def test_nothing_is_read_if_the_vault_was_told_nothing_since_the_kit_was_saved(
    books, paid, alone, served
):
    vault, owner, _ = paid
    seen = [1, 1, books.balances.root.hex()]
    kit = {"vault": vault, "owner": owner, "rollup": 1, "told": seen}
    url = served(manners := Manners())
    told = alone(url, **kit, steps=[{"what": "5 USD", "data": "0x1234"}])
    assert shown(told) == [b"\x12\x34"]
    assert not manners.asked["eth_getLogs"]
