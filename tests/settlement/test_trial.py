"""A token that a vault could not hold is found out before there is a vault."""

import pytest

from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Deployer, TokenDeployment, dev_key, inspect
from outcry.settlement.deploying.trial import try_token
from outcry.settlement.faults import TokenUnsound
from tests.sizes import sized

NOBODY = b"\x42" * 20
FEE, REFUSES, _, _, LIES, TAKES_MORE = range(1, 7)


@pytest.fixture
def made(bench, odd_contract):
    """Deploys one of the tests' own tokens, all of which the bench's account has."""

    def make(name):
        contract = bench.create(odd_contract(name), 10**9)
        return contract, TokenDeployment("ODD", contract.address, 0, 1)

    return make


@pytest.mark.parametrize("mode", sized([FEE], [FEE, LIES, TAKES_MORE]))
@pytest.mark.exhaustive
def test_a_token_that_takes_something_on_the_way_is_refused(bench, made, mode):
    contract, token = made("CrookedToken")
    assert try_token(bench.web3, token, [bench.sender.address]) == ""
    bench.send("behave", mode, contract=contract)
    with pytest.raises(TokenUnsound, match=r"ODD cannot be in a vault: \d+ of 1000000 units"):
        try_token(bench.web3, token, [bench.sender.address])


def test_a_token_whose_balances_change_by_themselves_is_refused(bench, made):
    with pytest.raises(TokenUnsound, match=r"change by themselves .*sharesOf"):
        try_token(bench.web3, made("SharesToken")[1])


def test_a_token_whose_transfers_return_nothing_is_sound(bench, made):
    assert try_token(bench.web3, made("SilentToken")[1], [bench.sender.address]) == ""


def test_somebody_who_has_some_is_found_in_the_logs(bench):
    token = bench.deployment.tokens[0]
    assert try_token(bench.web3, token, [NOBODY]) == ""
    assert bench.tokens[0].functions.balanceOf(checksum_address(NOBODY)).call() == 0


def test_a_token_that_could_not_be_tried_is_told_of(bench, made):
    contract, token = made("CrookedToken")
    assert "no owner of this token was found" in try_token(bench.web3, token, [NOBODY])
    bench.send("behave", REFUSES, contract=contract)
    assert "refuses to be moved" in try_token(bench.web3, token, [bench.sender.address])


def test_the_chains_own_coin_needs_no_trial(bench):
    assert try_token(bench.web3, TokenDeployment("ETH", checksum_address(bytes(20)), 18, 1)) == ""


@pytest.mark.long
def test_founders_hear_of_tokens_that_somebody_else_chose(evm, bench, odd_contract, vault_artifact):
    token = bench.create(odd_contract("SharesToken"), 10**9)
    first = anchors.signers_hash(bench.signers)
    vault = bench.create_vault(vault_artifact, first, [token.address], [1], 60, 60, 0)
    found = inspect([evm.url], bytes.fromhex(vault.address[2:]), bench.signers)
    assert "change by themselves" in found.unsound["token0"]
    assert inspect([evm.url], bench.deployment.vault_bytes, bench.signers).unsound == {}


def test_a_vault_is_not_planned_over_a_token_that_it_could_not_hold(evm, bench, odd_contract):
    token = bench.create(odd_contract("FeeToken"), 10**9)
    with Deployer(evm.url, dev_key(0)) as deployer, pytest.raises(TokenUnsound, match="taken"):
        deployer.existing("FEE", bytes.fromhex(token.address[2:]), 6)
