"""A deposit that did not end well is repeated, and made once."""

import subprocess
import sys
import time

import pytest

from outcry.client import Wallet
from outcry.primitives.secp256k1 import checksum_address
from tests.client.single_node import ROOT
from tests.providers import Busy, FewLogs, provider

RECEIPT = "eth_getTransactionReceipt"
DEPOSIT = ("wallet", "deposit", "100", "USD")


@pytest.fixture
def free(trade):
    """What a wallet has free in the exchange."""

    def tell(wallet):
        (usd, _) = trade("wallet", "balance", "--wallet", wallet, "--json")["tokens"]
        return usd["free"]

    return tell


@pytest.mark.process
def test_a_deposit_that_was_killed_is_found_when_it_is_repeated(
    network, trade, make_wallet, free, tmp_path
):
    wallet, manners = make_wallet("erin"), Busy(RECEIPT, times=1 << 30)
    with provider(network.bank.url, manners) as url:
        command = [sys.executable, "-m", "outcry.cli.main", *DEPOSIT, "--evm", url]
        command += ["--wallet", str(tmp_path / wallet)]
        with subprocess.Popen(command, cwd=ROOT) as process:
            deadline = time.monotonic() + 60
            while not manners.asked[RECEIPT]:
                assert process.poll() is None
                assert time.monotonic() < deadline
                time.sleep(0.02)
            process.kill()
    found = trade(*DEPOSIT, "--wallet", wallet).out
    assert "found the deposit of 100 USD that was started at" in found
    assert free(wallet) == "100"
    assert trade(*DEPOSIT, "--wallet", wallet, "--json")["begun_ms"] is None
    assert free(wallet) == "200"


@pytest.mark.parametrize("manners", [FewLogs(blocks=10, status=400), FewLogs(blocks=0)])
@pytest.mark.long
def test_money_that_was_received_is_said_to_be_whatever_logs_there_are(
    network, trade, make_wallet, manners
):
    wallet = make_wallet(f"frank{manners._blocks}")
    trade(*DEPOSIT, "--wallet", wallet)
    with provider(network.bank.url, manners) as url:
        told = trade("withdraw", "50", "USD", "--receive", "--wallet", wallet, "--evm", url)
    assert ("paid in 0x" if manners._blocks else "paid; the endpoint does not say") in told.out


@pytest.mark.long
def test_withdrawals_to_somebody_else_are_listed_for_whoever_asked(network, trade, make_wallet):
    wallet, other = make_wallet("grace"), checksum_address(b"\x77" * 20)
    trade(*DEPOSIT, "--wallet", wallet)
    for nobody in (bytes(20), network.bank.genesis.vault):
        where = checksum_address(nobody)
        refused = trade("withdraw", "5", "USD", "--to", where, "--wallet", wallet, code=1)
        assert "error E426" in refused.err
    trade("withdraw", "50", "USD", "--to", other, "--wallet", wallet)
    trade("withdraw", "40", "USD", "--receive", "--wallet", wallet)
    found = trade("wallet", "withdrawals", "--wallet", wallet, "--json")["withdrawals"]
    assert {(row["amount"], row["to"]) for row in found} == {
        ("50", other),
        ("40", Wallet.load(wallet, "secret").address),
    }
