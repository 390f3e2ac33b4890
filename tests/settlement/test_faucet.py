"""The embedded chain's faucet, as a page asks it."""

import httpx
import pytest
from web3 import Web3

from outcry.primitives import bls
from outcry.primitives.evm import anchors
from outcry.settlement import Deployer, artifacts, dev_key
from outcry.settlement.embedded.faucet import GAS_WEI, SERVINGS_PER_MINUTE_MAX, TOKENS_GIVEN
from tests.settlement.conftest import BTC, USD, evm_here

NEWCOMER = Web3.to_checksum_address("0x" + "5a" * 20)


def ask(evm, body):
    return httpx.post(f"{evm.url}/faucet", json=body, timeout=60, trust_env=False)


@pytest.fixture
def new_evm(tmp_path_factory):
    with evm_here(tmp_path_factory) as chain:
        yield chain


def test_the_faucet_fills_an_account_up_and_no_further(new_evm):
    signers = [(bls.AnchorKey(anchors.keccak(b"signer")).public, 1)]
    with Deployer(new_evm.url, dev_key(0)) as deployer:
        deployment = deployer.deploy(signers, [USD, BTC], version=2)
    first, second = (ask(new_evm, {"address": NEWCOMER}).json() for _ in range(2))

    eth, abi = Web3(Web3.HTTPProvider(new_evm.url)).eth, artifacts.load("TestToken").abi
    tokens = [eth.contract(token.address, abi=abi) for token in deployment.tokens]
    held = [token.functions.balanceOf(NEWCOMER).call() for token in tokens]
    assert held == [TOKENS_GIVEN * 10**USD.decimals, TOKENS_GIVEN * 10**BTC.decimals]
    assert eth.get_balance(NEWCOMER) == GAS_WEI
    assert (len(first["transactions"]), second["transactions"]) == (3, [])


@pytest.mark.long
def test_the_faucet_refuses_a_flood(new_evm):
    answers = [ask(new_evm, {"address": NEWCOMER}) for _ in range(SERVINGS_PER_MINUTE_MAX + 1)]
    assert [answer.status_code for answer in answers[-2:]] == [200, 429]
    assert "ask again" in answers[-1].json()["error"]


@pytest.mark.parametrize("body", [[], {}, {"address": "alice"}, {"address": "0x" + "00" * 20}])
def test_the_faucet_takes_only_an_address(evm, body):
    answer = ask(evm, body)
    assert answer.status_code == 400
    assert answer.headers["access-control-allow-origin"] == "*"


def test_a_page_of_any_origin_may_post(evm):
    answer = httpx.options(evm.url, headers={"Origin": "http://localhost:1"}, trust_env=False)
    assert answer.status_code == 204
    assert answer.headers["access-control-allow-origin"] == "*"
    assert answer.headers["access-control-allow-headers"] == "Content-Type"
