"""The page's module for the vault, with what a development network lacks: a token without permits,
the chain's own coin, and withdrawals that nobody sends."""

import json
import subprocess
import time
from pathlib import Path

import pytest

from outcry.primitives.evm import anchors, keccak_tree
from outcry.settlement import TokenDeployment
from outcry.settlement.compile import compile_contract
from tests.page.wallet import MAINNET, BrowserWallet, minter
from tests.page.wallets.accounts import delegate
from tests.page.wallets.packages import NODE
from tests.settlement.conftest import USD, Bench

OLD_TOKEN = Path(__file__).parents[1] / "settlement/contracts/OldToken.vy"
ODD_TOKEN = Path(__file__).parent / "wallets/OddPermits.vy"
PERMITTING, OLD, COIN, ODD = range(4)
MISSING, IGNORED, BY_CODE = range(3)
COIN_SCALE = 10**10
DAY_S = 86_400
SIGN, SEND = "eth_signTypedData_v4", "eth_sendTransaction"


@pytest.fixture(scope="module")
def bench(cluster):
    """A second vault on the cluster's chain, of which the validators know nothing."""
    with minter(cluster.layout):
        first = Bench(cluster.state.evm, [1], [USD])
        old, odd = (first.create(compile_contract(path)) for path in (OLD_TOKEN, ODD_TOKEN))
        coin = TokenDeployment("ETH", "0x" + "00" * 20, 18, COIN_SCALE)
        tokens = [
            USD,
            TokenDeployment("OLD", old.address, 6, 1),
            coin,
            TokenDeployment("ODD", odd.address, 6, 1),
        ]
        made = Bench(cluster.state.evm, [1], tokens)
        made.tokens[OLD], made.tokens[ODD] = old, odd
        yield made


@pytest.fixture(scope="module")
def wallet(cluster, bench):
    return new_wallet(cluster, bench)


@pytest.fixture(scope="module")
def delegated(cluster, bench):
    """A wallet whose account runs code that refuses coins, and checks no signatures."""
    made = new_wallet(cluster, bench)
    delegate(made, bench.tokens[OLD].address)
    return made


def new_wallet(cluster, bench):
    made = BrowserWallet(cluster.layout)
    made.is_permitted = True
    bench.send("mint", made.address, 10**9, contract=bench.tokens[PERMITTING])
    bench.send("issue", made.address, 10**9, contract=bench.tokens[OLD])
    bench.mined(bench.sender.submit(bytes.fromhex(made.address[2:]), b"", 10**18))
    return made


def run(bench, wallet, task, **given):
    """The outcome of a task of vault.mjs, or the kind of its fault."""
    contracts = [{"scale": token.scale} for token in bench.deployment.tokens]
    network = {
        "chainId": bench.deployment.chain_id,
        "vault": bench.deployment.vault.lower(),
        "genesis": {"contracts": contracts},
    }
    told = {"network": network, "owner": wallet.address.lower(), "task": task, **given}
    command = [NODE, Path(__file__).with_name("vault.mjs"), json.dumps(told)]
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as node:
        while "outcome" not in (said := json.loads(node.stdout.readline())):
            answer = wallet.answer(said["method"], json.dumps(said["params"]))
            print(answer, file=node.stdin, flush=True)
    return said["outcome"]


def deposit(bench, wallet, token, units):
    named = {
        "id": token,
        "address": bench.deployment.tokens[token].address.lower(),
        "isFounding": True,
    }
    wallet.asked()
    return run(bench, wallet, "deposit", token=named, units=units)


def test_a_token_without_permits_is_approved_also_over_an_older_approval(bench, wallet):
    assert deposit(bench, wallet, OLD, 5)["units"] == 5
    assert wallet.asked() == [SEND, SEND]

    data = bench.tokens[OLD].encode_abi("approve", [bench.vault.address, 3])
    left_over = {"from": wallet.address, "to": bench.tokens[OLD].address, "data": data}
    wallet.answer(SEND, json.dumps([left_over]))
    assert deposit(bench, wallet, OLD, 7)["units"] == 7
    assert wallet.asked() == [SEND, SEND, SEND]  # this token takes a new approval only from zero
    assert bench.tokens[OLD].functions.balanceOf(bench.vault.address).call() == 12


def test_the_chains_own_coin_goes_with_the_deposit(bench, wallet):
    before = bench.web3.eth.get_balance(bench.vault.address)
    assert deposit(bench, wallet, COIN, 9)["token"] == COIN
    assert wallet.asked() == [SEND]
    assert bench.web3.eth.get_balance(bench.vault.address) == before + 9 * COIN_SCALE


def test_the_largest_deposit_of_the_coin_leaves_enough_for_its_gas(cluster, bench):
    coin = {"id": COIN, "address": bench.deployment.tokens[COIN].address, "isFounding": True}
    made = run(bench, new_wallet(cluster, bench), "depositAll", token=coin)
    assert made["units"] * COIN_SCALE > 0.99 * 10**18


@pytest.mark.parametrize(("way", "first"), [(MISSING, SEND), (IGNORED, SEND), (BY_CODE, SIGN)])
def test_a_permit_is_asked_for_only_if_the_token_takes_it(bench, wallet, way, first):
    bench.send("prepare", way, wallet.address, 5, contract=bench.tokens[ODD])
    assert deposit(bench, wallet, ODD, 5)["units"] == 5
    assert wallet.asked() == [first, SEND]


@pytest.mark.parametrize("ahead_s", [-DAY_S, DAY_S])
def test_a_permit_outlasts_both_the_last_block_and_the_present(bench, wallet, monkeypatch, ahead_s):
    ask, now_s = wallet.chain, int(time.time())

    def shifted(method, *params):
        answer = ask(method, *params)
        is_block = method == "eth_getBlockByNumber"
        return answer | {"timestamp": hex(now_s + ahead_s)} if is_block else answer

    monkeypatch.setattr(wallet, "chain", shifted)
    assert deposit(bench, wallet, PERMITTING, 5)["units"] == 5
    (first, params), _ = wallet.prompts
    assert first == SIGN
    assert int(json.loads(params[1])["message"]["deadline"]) > max(now_s, now_s + ahead_s)


@pytest.mark.parametrize(("token", "first"), [(PERMITTING, SIGN), (ODD, SEND)])
def test_a_delegated_account_signs_a_permit_if_its_key_counts(bench, delegated, token, first):
    bench.send("prepare", BY_CODE, delegated.address, 5, contract=bench.tokens[ODD])
    assert deposit(bench, delegated, token, 5)["units"] == 5
    assert delegated.asked() == [first, SEND]


def test_an_account_deposits_no_coins_that_it_could_not_get_back(bench, delegated):
    assert deposit(bench, delegated, COIN, 9) == "refuses_coin"
    assert delegated.asked() == []


def test_a_wallet_on_another_chain_is_asked_for_nothing(bench, wallet, monkeypatch):
    monkeypatch.setattr(wallet, "chain_id", MAINNET)
    assert deposit(bench, wallet, COIN, 9) == "other_chain"
    assert wallet.asked() == []


def test_the_owner_claims_a_withdrawal_once_and_keeps_its_fee(bench, wallet):
    balance = bench.tokens[PERMITTING].functions.balanceOf(wallet.address).call
    before = balance()
    deposit(bench, wallet, PERMITTING, 100)
    assert wallet.asked() == [SIGN, SEND]
    account = bytes.fromhex(wallet.address[2:])
    leaves = [anchors.withdrawal_leaf(1, at, account, PERMITTING, 40, 2) for at in range(2)]
    bench.commit(bench.statement(withdrawal_root=keccak_tree.root(leaves)))
    proof = ["0x" + node.hex() for node in keccak_tree.proof(leaves, 1)]
    claim = {"rollup": 1, "index": 1, "token": PERMITTING, "units": 40, "fee": 2, "proof": proof}

    assert run(bench, wallet, "claim", claim=claim) == [False, True]
    assert balance() == before - 60 * USD.scale
    assert run(bench, wallet, "claim", claim=claim) == "reverted"
