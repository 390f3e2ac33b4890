"""Warnings fail no command, load little, and reveal no account."""

import time

import pytest

from outcry.cli import other_balances
from outcry.cli.connect import as_viewer
from outcry.client import Wallet
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS
from tests.features.crosschain.trader.scene import some_terms
from tests.still_node import still_node

CLOCK = {"height": 1, "time_ms": 1, "clock_ms": 1, "is_stopped": False}


@pytest.fixture
def wallet(tmp_path):
    made = Wallet.create()
    made.save(tmp_path / "outcry-wallet.json", "secret", light=True)
    return made


def request(wallet):
    journal, expires_ms = SwapJournal.of(wallet, bytes(32)), int(time.time() + 590) * 1_000
    times = {"turn_ms": SOLVER_TURN_MS, "expires_ms": expires_ms}
    journal.begin(some_terms(direction="withdrawal", trader=wallet.account, **times))
    return journal


def node_of(wallet, locks):
    accounts = {f"/v1/owners/{wallet.address}/accounts": {"owner": wallet.address, "accounts": []}}
    return still_node(accounts | {f"/v1/accounts/{wallet.address.lower()}/locks": locks})


def test_a_command_without_a_node_warns_of_a_request(outcry, wallet):
    (request(wallet).folder / "damaged.json").write_text("{")
    done = outcry("wallet", "show")
    assert (done.code, done.err.count("can get a lock for")) == (0, 1)
    assert "in 167 hours the solver could take it" in done.err


@pytest.mark.parametrize("locks", [None, b"<html>", {"clock": CLOCK, "locks": [7]}])
def test_an_old_or_broken_node_fails_no_command(outcry, wallet, locks):
    request(wallet)
    with node_of(wallet, locks) as node:
        done = outcry("account", "list", "--node", node.url)
    assert (done.code, done.err.count("warning")) == (0, 1)
    assert node.asked.count("/v1/genesis") == 1


def test_a_late_answer_is_not_awaited(wallet, monkeypatch):
    monkeypatch.setattr(other_balances, "ANSWER_S_MAX", 0)
    with node_of(wallet, None) as node:
        assert (
            as_viewer(node.url, lambda it: other_balances.quick_answer(it, "/v1/status", dict))
            is None
        )


def test_a_private_command_warns_without_naming_the_account(outcry, wallet, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    request(wallet)
    with node_of(wallet, None) as node:
        assert "crosschain resume" in outcry("private", "balance", "--node", node.url).err
    assert node.asked
    assert wallet.account.hex() not in "".join(node.asked).lower()
