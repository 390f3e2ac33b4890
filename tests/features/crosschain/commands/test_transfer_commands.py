"""Deposits and withdrawals by commands, their interruption, and what other commands say of them."""

import io
import os
import shutil
import signal
import sys
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import pytest

from outcry.client import Wallet
from outcry.client.phrase import phrase_of
from outcry.features.crosschain.cli.doctor import check_other_chains
from outcry.features.crosschain.client.chains.settings import write_chains
from tests.client.ledger.upgraded import upgraded_at
from tests.features.crosschain.trader.scene import ONE, TURN_S, moves

pytestmark = pytest.mark.long

WITHDRAW = "withdraw 100 USD --to-chain solana"
JOURNAL = "outcry-wallet.json.crosschain"


def test_a_new_wallet_deposits_all_and_withdraws_it_to_another_address(desk):
    desk.side("new.json", Wallet.create())
    desk.enter(desk.maker.answering())
    done = desk("wallet deposit all USDC --from-chain solana --yes --wallet new.json")
    assert "cost      1 USD (0.10%)" in done.out
    assert "999 USD have arrived" in done.out
    assert "waiting for" in done.err
    to = desk.user.chain.address
    result = desk(f"withdraw all USD --to-chain solana --to {to} --yes --json --wallet new.json")
    assert (result["state"], result["remarks"]) == ("completed", [])
    assert result["received"] == result["quote"]["get"] == {"amount": "998", "token": "USDC"}
    assert desk.call(desk.user.money) == (1_000, 1_998)
    assert desk.exported("--wallet new.json") == [
        ("cross-chain withdrawal", "", "999", "1"),
        ("cross-chain deposit", "1000", "", "1"),
    ]
    solvers = desk.exported("--wallet solver.json")
    assert [row[0] for row in solvers[1::2]] == ["service fee"] * 2
    assert solvers[0] == ("cross-chain deposit", "999", "", "")


def test_nothing_is_requested_without_consent_or_above_the_cost_bound(desk):
    desk.call(desk.maker.publish)
    shown = desk(f"{WITHDRAW} --dry-run").out
    for part in "you get   99 USDC", "time", "0 completed", "7 days after the start":
        assert part in shown
    assert "--yes" in desk(WITHDRAW, 2).err
    assert "E066" in desk(f"{WITHDRAW} --yes --max-cost 0.5", 1).err
    assert "gas" in desk("wallet deposit all SOL --from-chain solana --yes", 2).err
    assert not Path(JOURNAL).exists()


def test_missing_funds_are_reported_before_the_question(desk):
    desk.call(desk.maker.publish)
    for line in (
        "wallet deposit 1001 USDC --from-chain solana",
        "withdraw 1001 USD --to-chain solana",
    ):
        assert "1000 USD" in desk(line, 1).err
        (remark,) = desk(f"{line} --dry-run --json")["remarks"]
        assert "1000 USD" in remark
    desk.side("new.json", Wallet.create())
    assert "cannot swap yet" in desk(f"{WITHDRAW} --dry-run --wallet new.json").out


def test_quotes_and_solvers_are_listed_and_a_dearer_one_can_be_chosen(desk):
    dearer = desk.solver("dearer.json")
    address = dearer.client.wallet.address
    desk.call(desk.maker.publish)
    desk.call(partial(dearer.publish, ["withdrawal"], payment_max=str(4_950 * ONE)))
    last = desk("crosschain quotes --json")["quotes"][-1]
    assert (last["solver"], last["spread_percent"], last["fee"]) == (address, "1.00", "1")
    assert address in desk("crosschain quotes solana").out
    assert address in desk("crosschain solvers").out
    assert desk(f"{WITHDRAW} --dry-run --json")["quote"]["solver"] != address
    assert desk(f"{WITHDRAW} --dry-run --json --solver {address}")["quote"]["solver"] == address
    assert (
        "in --solver"
        in desk(f"wallet deposit 99 USDC --from-chain solana --solver {address}", 1).err
    )


def test_ctrl_c_says_what_is_open_and_cancel_undoes_it(desk):
    async def open_and_interrupt(request):
        await desk.maker.open(request)
        os.kill(os.getpid(), signal.SIGTERM)  # handled like SIGINT, which a runner may ignore

    desk.enter(desk.maker.answering(open_and_interrupt))
    said = desk(f"{WITHDRAW} --yes", 130).err
    assert "stopped, which undoes no swap" in said
    assert "even without paying; run now: outcry crosschain resume" in said
    assert "this continues swap" in desk(f"{WITHDRAW} --dry-run").out
    (swap,) = desk("crosschain list --json")["swaps"]
    assert swap["id"][:10] in desk("crosschain list").out
    assert "E070" in desk("crosschain cancel 0x00000000", 1).err
    done = desk(f"crosschain cancel {swap['id'][:10]}")
    assert "100 USD have come back" in done.out
    assert "warning" not in done.err + desk("wallet show").err


def test_a_recovered_wallet_is_warned_and_resumes(desk, monkeypatch):
    terms = desk.opened("withdrawal")
    maker, user = desk.maker.runner(terms), desk.user.runner(terms)
    assert desk.call(moves, maker, user, maker) == "pay confirm take"
    phrase = phrase_of(desk.user.client.wallet).encode()
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(phrase)))
    Path("other").mkdir()
    monkeypatch.chdir("other")
    desk("wallet recover --light")
    assert "at its joint address" in desk("order list").err
    assert "add its chain and asset to chains.toml" in desk("crosschain resume", 1).err
    assert "100 USDC have arrived" in desk("crosschain resume --chains ../chains.toml").out
    assert desk("order list").err == ""


def test_commands_warn_once_of_another_machines_lock_and_call_it_no_order(desk):
    desk.opened("withdrawal")
    shutil.rmtree(JOURNAL)
    for line in "wallet authorize", "account list", "account name", "credential claims":
        assert desk(line).err.count("has an open lock of 100 USD: in 1") == 1
    warning, remark = desk("account --json")["remarks"]
    assert warning.endswith("outcry crosschain resume")
    assert remark.startswith("100 USD are reserved in cross-chain locks")
    assert desk("risk --json")["in_orders"] == "0"
    assert "order list" not in desk("account transfer all USD --to 1").out
    done = desk("account transfer all XOM --to 1 --wallet solver.json")
    assert "2000 XOM are reserved in solver bonds" in done.out
    assert "order list" not in done.out
    assert "outcry solver run" in done.err


def test_the_doctor_reads_the_listed_chains(solana, tmp_path, monkeypatch):
    monkeypatch.delenv("OUTCRY_CHAINS", raising=False)
    config, path = SimpleNamespace(path=tmp_path.joinpath), tmp_path / "chains.toml"
    assert not list(check_other_chains(config, None))
    write_chains(path, [solana.settings])
    assert [found.state for found in check_other_chains(config, None)] == ["ok"]
    path.write_text("[solana]")
    assert [found.state for found in check_other_chains(config, None)] == ["warn"]


def test_a_penalty_is_exported_for_both_sides(desk):
    terms = desk.opened("deposit")
    assert desk.call(moves, desk.user.runner(terms)) == "pay"
    desk.node.advance(TURN_S + 1, step=60)
    assert "to take it, then the solver" in desk("account").err
    assert desk("crosschain resume --json")["swaps"][0]["state"] == "completed"
    (kind, penalty, _, _), swap = desk.exported()
    assert (kind, swap) == ("bond received", ("cross-chain deposit", "100", "", ""))
    assert desk.exported("--wallet solver.json")[0] == ("bond lost", "", penalty, "")
    with upgraded_at():
        assert desk.exported()[:2] == [(kind, penalty, "", ""), swap]
        assert desk.exported("--wallet solver.json")[0] == ("bond lost", "", penalty, "")
