"""Tokens that do not behave: none of them costs the vault, or anybody else, money."""

import pytest

from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address

ACCOUNT = b"\x11" * 20
OWNER = checksum_address(ACCOUNT)
COIN = checksum_address(bytes(20))
FEE, REFUSES, CALLS_DEPOSIT, CALLS_CLAIM, LIES, TAKES_MORE = range(1, 7)
REASONS = {REFUSES: "transfer refused", LIES: "amount differs", CALLS_DEPOSIT: "", CALLS_CLAIM: ""}


@pytest.fixture
def over(bench, vault_artifact):
    """Puts a vault over these tokens in place."""

    def make(*tokens):
        first = anchors.signers_hash(bench.signers)
        ones = [1] * len(tokens)
        bench.vault = bench.create_vault(vault_artifact, first, tokens, ones, 60, 60, 0)
        bench.deployment = type(bench.deployment)(
            bench.deployment.chain_id, bench.vault.address, [], bench.deployment.block
        )

    return make


@pytest.fixture
def odd(bench, odd_contract, over):
    """A vault over one odd token, by the token's contract name."""

    def make(name):
        token = bench.create(odd_contract(name), 10**9)
        over(token.address)
        return token

    return make


@pytest.fixture
def crooked(bench, odd):
    """The vault took 9 units of a crooked token, and owes a withdrawal of 5."""
    token = odd("CrookedToken")
    bench.send("deposit", 0, 9, OWNER)
    leaf = anchors.withdrawal_leaf(1, 0, ACCOUNT, 0, 5)
    bench.commit(bench.statement(withdrawal_root=leaf))
    return token


@pytest.mark.long
def test_a_token_that_returns_nothing_is_served(bench, odd):
    token = odd("SilentToken")
    bench.send("deposit", 0, 5, OWNER)
    leaf = anchors.withdrawal_leaf(1, 0, ACCOUNT, 0, 5)
    bench.commit(bench.statement(withdrawal_root=leaf))
    bench.send("claim", 1, 0, OWNER, 0, 5, 0, [])
    assert token.functions.balanceOf(OWNER).call() == 5


@pytest.mark.long
def test_a_crooked_deposit_is_refused(bench, crooked):
    for mode, reason in (REASONS | {FEE: "amount differs"}).items():
        bench.send("behave", mode, contract=crooked)
        assert bench.refusal("deposit", 0, 5, OWNER) == reason, mode
    assert bench.ask("entry_count") == 1


@pytest.mark.long
def test_a_crooked_payment_is_undone_and_may_be_repeated(bench, crooked):
    claim = (1, 0, OWNER, 0, 5, 0, [])
    for mode, reason in (REASONS | {TAKES_MORE: "amount differs"}).items():
        bench.send("behave", mode, contract=crooked)
        assert bench.refusal("claim", *claim) == reason, mode
    bench.send("behave", 0, contract=crooked)
    assert bench.ask("is_claimed", 1, 0) is False
    bench.send("claim", *claim)
    assert crooked.functions.balanceOf(OWNER).call() == 5


@pytest.mark.long
def test_what_a_token_keeps_from_its_receiver_is_not_the_vaults(bench, crooked):
    """As with tokens that turn a fee on later: withdrawals go on, and cost the vault no more."""
    bench.send("behave", FEE, contract=crooked)
    bench.send("claim", 1, 0, OWNER, 0, 5, 0, [])
    assert crooked.functions.balanceOf(OWNER).call() == 4
    assert crooked.functions.balanceOf(bench.vault.address).call() == 4


@pytest.fixture
def coin(bench, over):
    """A vault over the chain's own coin and an ERC-20, which holds 9 wei."""
    over(COIN, bench.tokens[0].address)
    bench.send("deposit", 0, 9, OWNER, wei=9)
    return bench


def owe(bench, account):
    """Withdraw 5 wei to `account` in the first rollup block; the claim."""
    leaf = anchors.withdrawal_leaf(1, 0, account, 0, 5)
    bench.commit(bench.statement(withdrawal_root=leaf))
    return 1, 0, checksum_address(account), 0, 5, 0, []


def test_the_chains_own_coin_goes_in_and_out(coin):
    claim = owe(coin, ACCOUNT)
    before = coin.web3.eth.get_balance(OWNER)
    coin.send("claim", *claim)
    assert coin.web3.eth.get_balance(OWNER) == before + 5
    assert coin.web3.eth.get_balance(coin.vault.address) == 4
    assert coin.refusal("claim", *claim) == "already claimed"


def test_the_coin_that_comes_is_the_coin_that_is_told(coin):
    for wei in (0, 4, 6):
        assert coin.refusal("deposit", 0, 5, OWNER, wei=wei) == "amount differs"
    assert coin.refusal("deposit", 1, 5, OWNER, wei=5) == "amount differs"


@pytest.mark.long
def test_a_receiver_that_refuses_the_coin_costs_nobody_else_anything(coin, odd_contract):
    receiver = coin.create(odd_contract("OddReceiver"))
    claim = owe(coin, bytes.fromhex(receiver.address[2:]))
    coin.send("behave", True, COIN, contract=receiver)
    assert coin.refusal("claim", *claim) == "no, thanks"
    coin.send("behave", False, COIN, contract=receiver)
    coin.send("claim", *claim)
    assert coin.web3.eth.get_balance(receiver.address) == 5


@pytest.mark.long
def test_a_receiver_cannot_call_back_into_the_vault(coin, odd_contract):
    receiver = coin.create(odd_contract("OddReceiver"))
    claim = owe(coin, bytes.fromhex(receiver.address[2:]))
    coin.send("behave", False, coin.vault.address, contract=receiver)
    assert coin.refusal("claim", *claim) == ""
    assert coin.ask("is_claimed", 1, 0) is False
