"""Deposits and claims against the real vault on a real (embedded) chain."""

import json
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import msgspec
import pytest
import trio

from outcry import client
from outcry.client.evm.chain import ALLOWANCE, APPROVE, BALANCE_OF, CLAIM, DEPOSIT, IS_CLAIMED
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.bls import AnchorKey
from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import data_hash, signers_hash, withdrawal_leaf
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Chain as SettlementChain
from outcry.settlement import Deployer, RollupStatement, TokenDeployment, artifacts, dev_key
from outcry.settlement.compile import compile_contract
from outcry.settlement.evm import local_chain
from tests.client.conftest import NODE_SEED, PLANS, VALIDATOR
from tests.client.nobody import NOBODY

CONTRACTS = Path(__file__).parents[2] / "settlement" / "contracts"


def signature(entry: dict[str, Any]) -> str:
    return f"{entry['name']}({','.join(item['type'] for item in entry['inputs'])})"


@pytest.mark.parametrize(
    ("contract", "wanted"),
    [("Vault", [DEPOSIT, CLAIM, IS_CLAIMED]), ("TestToken", [APPROVE, ALLOWANCE, BALANCE_OF])],
)
def test_the_contracts_have_the_functions_that_are_called(contract: str, wanted: list[str]) -> None:
    abi = artifacts.load(contract).abi
    known = {signature(entry) for entry in abi if entry["type"] == "function"}
    assert set(wanted) <= known, json.dumps(sorted(known))


def test_a_call_is_encoded_as_the_published_example_says() -> None:
    # Solidity's ABI specification, "Examples": baz(uint32,bool) with 69 and true.
    expected = "cdcd77c0" + f"{69:064x}" + f"{1:064x}"
    assert calldata("baz(uint32,bool)", 69, True).hex() == expected


async def test_a_deposit_moves_tokens_into_the_vault(bank: Any, funded: Any) -> None:
    wallet = funded()
    async with client.Chain.connect([bank.url], wallet, bank.genesis) as chain:
        before = await chain.token_balance(0)
        mined = await chain.deposit(0, 5_000)
        assert mined.gas > 0
        assert before - await chain.token_balance(0) == 5_000 * bank.genesis.contracts[0].scale
        assert await chain.balance() < 10**18
        assert chain.statistics().transactions == 1, "a signature replaced the approval"


@pytest.mark.endpoint(empty_block_s=None)
async def test_a_permit_is_valid_on_a_chain_that_has_made_no_block_for_a_day(
    genesis_of, tmp_path, monkeypatch
):
    wallet, now = client.Wallet.from_hex(dev_key(0).hex()), time.time
    monkeypatch.setattr(time, "time", lambda: now() - 86_400)
    with local_chain(tmp_path) as url:
        with Deployer(url, dev_key(0)) as deployer:
            deployment = deployer.deploy([(AnchorKey(NODE_SEED).public, 1)], PLANS, version=2)
            deployer.mint(deployment, 0, wallet.account, 700)
        monkeypatch.setattr(time, "time", now)

        async with client.Chain.connect([url], wallet, genesis_of(deployment)) as chain:
            before = await chain.token_balance(0)
            await chain.deposit(0, 700)
            assert await chain.token_balance(0) < before
            assert chain.statistics().transactions == 1


async def test_a_token_without_permits_takes_an_approval(
    bank: Any, funded: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("outcry.client.evm.chain.NONCES", "no_such_function(address)")
    async with client.Chain.connect([bank.url], funded(), bank.genesis) as chain:
        await chain.deposit(0, 5_000)
        assert chain.statistics().transactions == 2


@pytest.mark.long
async def test_a_token_whose_approvals_must_be_zero_first_is_deposited(
    bank: Any, funded: Any, genesis_of: Any
) -> None:
    wallet, signers = funded(), [(AnchorKey(NODE_SEED).public, 1)]
    code = compile_contract(CONTRACTS / "OldToken.vy").bytecode
    with Deployer(bank.url, dev_key(0)) as deployer:
        token = deployer._wait(deployer._sender.submit(None, bytes.fromhex(code[2:]))).contract
        issue = calldata("issue(address,uint256)", wallet.address, 10**9)
        deployer._wait(deployer._sender.submit(token, issue))
        old = TokenDeployment("OLD", checksum_address(token), 4, 100)
        deployment = deployer.deploy(signers, [old, bank.deployment.tokens[1]], version=2)
    async with client.Chain.connect([bank.url], wallet, genesis_of(deployment)) as chain:
        await chain.approve(0, 5)  # left over from something else
        await chain.deposit(0, 700)
        assert chain.statistics().transactions == 4
        assert await chain.token_balance(0) == 10**9 - 700 * 100


@pytest.mark.long
async def test_a_token_with_the_permit_of_dai_takes_an_approval(
    bank: Any, funded: Any, genesis_of: Any
) -> None:
    wallet, signers = funded(), [(AnchorKey(NODE_SEED).public, 1)]
    code = compile_contract(CONTRACTS / "OtherPermitToken.vy").bytecode
    with Deployer(bank.url, dev_key(0)) as deployer:
        token = deployer._wait(deployer._sender.submit(None, bytes.fromhex(code[2:]))).contract
        dai = TokenDeployment("DAI", checksum_address(token), 4, 100)
        deployment = deployer.deploy(signers, [dai, bank.deployment.tokens[1]], version=2)
        deployer.mint(deployment, 0, wallet.account, 700)
    async with client.Chain.connect([bank.url], wallet, genesis_of(deployment)) as chain:
        await chain.deposit(0, 700)
        assert (chain.statistics().transactions, await chain.token_balance(0)) == (2, 0)


async def test_deposits_of_one_token_side_by_side_both_arrive(bank: Any, funded: Any) -> None:
    async with client.Chain.connect([bank.url], funded(), bank.genesis) as chain:
        before = await chain.token_balance(0)
        async with trio.open_nursery() as nursery:
            for units in (100, 200, 300):
                nursery.start_soon(chain.deposit, 0, units)
        assert before - await chain.token_balance(0) == 600 * bank.genesis.contracts[0].scale


@pytest.mark.long
async def test_the_chains_own_coin_needs_no_approval(
    bank: Any, funded: Any, genesis_of: Any
) -> None:
    coin = TokenDeployment("ETH", checksum_address(bytes(20)), 18, 10**12)
    with Deployer(bank.url, dev_key(0)) as deployer:
        deployment = deployer.deploy(
            [(AnchorKey(NODE_SEED).public, 1)], [coin, bank.deployment.tokens[1]], version=2
        )
    async with client.Chain.connect([bank.url], funded(), genesis_of(deployment)) as chain:
        before = await chain.token_balance(0)
        assert before == await chain.balance()
        mined = await chain.deposit(0, 5_000)
        assert mined.entry == 0
        assert before - await chain.balance() > 5_000 * 10**12  # and the gas
        assert chain.statistics().transactions == 1
        await chain.deposit(1, 5_000)
    settlement = SettlementChain([bank.url], deployment, key=dev_key(1))
    await settlement.deposit(0, 7, bytes(19) + b"\x05")
    assert await settlement.token_balance(0, deployment.vault_bytes) == 5_007 * 10**12
    settlement.close()


async def test_a_deposit_beyond_the_balance_gives_the_contracts_reason(
    bank: Any, funded: Any
) -> None:
    async with client.Chain.connect([bank.url], funded(), bank.genesis) as chain:
        with pytest.raises(client.Reverted, match="balance too small") as caught:
            await chain.deposit(0, 10**12)
        assert caught.value.reason == "balance too small"


async def test_two_deposits_side_by_side_both_arrive(bank: Any, funded: Any) -> None:
    async with client.Chain.connect([bank.url], funded(), bank.genesis) as chain:
        await chain.approve(0, 300)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(chain.deposit, 0, 100)
            nursery.start_soon(chain.deposit, 1, 200)
        assert await chain.token_balance(0) == (10**9 - 100) * bank.genesis.contracts[0].scale
        assert await chain.token_balance(1) == (10**9 - 200) * bank.genesis.contracts[1].scale


async def commit(bank: Any, account: bytes, units: int) -> tuple[int, list[bytes]]:
    """Commit a rollup block with two withdrawals; its number and leaves."""
    chain = SettlementChain([bank.url], bank.deployment, key=dev_key(1))
    last, key = await chain.last_rollup(), AnchorKey(NODE_SEED)
    number, signers = last.number + 1, [(key.public, VALIDATOR.power)]
    seen = await chain.entries_view(0, 1)
    leaves = [
        withdrawal_leaf(number, 0, account, 0, units),
        withdrawal_leaf(number, 1, bytes(19) + b"\x05", 0, 1),
    ]
    statement = RollupStatement(
        chain_id=bank.genesis.exchange.chain_id,
        vault=bank.genesis.vault,
        number=number,
        height=10 * number,
        state_root=bytes(32),
        balance_root=bytes(32),
        withdrawal_root=keccak_tree.root(leaves),
        entries=seen.count,
        accumulator=seen.accumulator,
        data_hash=data_hash([b""]),
        signers_hash=signers_hash(signers),
    )
    await chain.post_rollup(statement, [b""], signers, 0, key.sign(statement.digest()))
    chain.close()
    return number, leaves


async def test_a_withdrawal_is_claimed_once(bank: Any, funded: Any) -> None:
    wallet = funded()
    async with client.Chain.connect([bank.url], wallet, bank.genesis) as chain:
        await chain.deposit(0, 900)
        number, leaves = await commit(bank, wallet.account, 700)
        proof = keccak_tree.proof(leaves, 0)
        assert not await chain.is_claimed(number, 0)
        before = await chain.token_balance(0)
        mined = await chain.claim(number, 0, wallet.account, 0, 700, 0, proof)
        paid = await chain.token_balance(0) - before
        assert paid == 700 * bank.genesis.contracts[0].scale
        assert await chain.is_claimed(number, 0)
        assert await chain.payment(number, 0) == mined
        assert await chain.payment(number, 1) is None
        with pytest.raises(client.Reverted, match="already claimed"):
            await chain.claim(number, 0, wallet.account, 0, 700, 0, proof)
        with pytest.raises(client.Reverted, match="wrong proof"):
            await chain.claim(number, 1, wallet.account, 0, 700, 0, proof)


async def test_the_next_endpoint_is_asked_when_one_is_away(bank: Any, funded: Any) -> None:
    endpoints = [NOBODY, bank.url]
    async with client.Chain.connect(endpoints, funded(), bank.genesis) as chain:
        assert await chain.block_number() > 0
        assert chain.statistics().failed == 1


async def test_a_chain_that_is_away_is_said_to_be(genesis: NetworkGenesis) -> None:
    with pytest.raises(client.ChainUnreachable, match=NOBODY):
        async with client.Chain.connect([NOBODY], client.Wallet.create(), genesis):
            pass


async def test_another_chain_is_refused(bank: Any, genesis: NetworkGenesis) -> None:
    exchange = msgspec.structs.replace(genesis.exchange, chain_id=1)
    other = msgspec.structs.replace(genesis, exchange=exchange)
    with pytest.raises(client.WrongChain, match="31337"):
        async with client.Chain.connect([bank.url], client.Wallet.create(), other):
            pass


async def test_a_vault_without_code_is_noticed(
    bank: Any, genesis_of: Callable[..., NetworkGenesis]
) -> None:
    async with client.Chain.connect([bank.url], client.Wallet.create(), genesis_of()) as chain:
        with pytest.raises(client.NodeMisbehaved, match="number was expected"):
            await chain.token_balance(0)


async def test_an_account_without_gas_money_is_refused_by_the_chain(bank: Any) -> None:
    async with client.Chain.connect([bank.url], client.Wallet.create(), bank.genesis) as chain:
        with pytest.raises(client.ChainRefused, match="eth_sendRawTransaction"):
            await chain.approve(0, 1)


async def test_a_transaction_that_is_never_mined_ends_the_waiting(
    bank: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("outcry.client.evm.chain.RECEIPT_DEADLINE_S", 0.2)
    async with client.Chain.connect([bank.url], client.Wallet.create(), bank.genesis) as chain:
        with pytest.raises(client.Unmined, match="under way") as caught:
            await chain.wait_mined(b"\x01" * 32)
    assert caught.value.tx == b"\x01" * 32


async def test_a_deposit_tells_its_number(bank: Any, funded: Any) -> None:
    async with client.Chain.connect([bank.url], funded(), bank.genesis) as chain:
        first = await chain.deposit(0, 1)
        second = await chain.deposit(1, 1)
        assert first.entry is not None
        assert second.entry == first.entry + 1
        assert (await chain.approve(0, 1)).entry is None
