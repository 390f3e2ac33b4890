"""Payments and sweeps on Solana's real runtime."""

import struct
import sys
from contextlib import aclosing

import pytest
from msgspec.structs import replace
from solders.instruction import AccountMeta, Instruction
from solders.keypair import Keypair
from solders.pubkey import Pubkey
from solders.system_program import create_account
from solders.token import ID as TOKEN_PROGRAM

from outcry.client.wallet import Wallet
from outcry.devnet.chains.solana_ledger import BLOCKHASH_SLOTS_MAX, ISSUER, SOL, USDC
from outcry.evm import failover
from outcry.features.crosschain.client.chains import endpoints as chain_endpoints
from outcry.features.crosschain.client.chains import solana_endpoints
from outcry.features.crosschain.client.chains.base import AssetAmount, ChainAsset
from outcry.features.crosschain.client.chains.faults import (
    AssetNotListed,
    ChainFundsShort,
    EndpointsDisagree,
    InvalidChainSettings,
    SweepPending,
    TooFewEndpoints,
)
from outcry.features.crosschain.client.chains.settings import open_chain
from outcry.features.crosschain.client.chains.solana import (
    PRIORITY_LAMPORTS_MAX,
    PRIORITY_LAMPORTS_MIN,
    SIGNATURE_LAMPORTS,
    TOKEN_RENT_LAMPORTS,
    WALLET_RENT_LAMPORTS,
)
from outcry.features.crosschain.client.chains.solana_faults import (
    BelowRentExemption,
    InvalidSolanaAddress,
    SolanaNotInstalled,
    SolanaRefused,
    TokenAccountUnusable,
    UnsupportedMint,
)
from outcry.features.crosschain.types.curves import ED25519

MINT = str(USDC.mint)
KEY = ED25519.add_scalars(ED25519.scalar(b"one"), ED25519.scalar(b"other"))
JOINT_POINT = Pubkey(ED25519.point(KEY))
RECEIVER = Keypair.from_seed(bytes(32))
JOINT, TO = str(JOINT_POINT), str(RECEIVER.pubkey())
TOKEN_2022 = Pubkey.from_string("TokenzQdBNbLqP5VEhdkAS6EPFLC1PHnBqCXEpPxuEb")


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch):
    monkeypatch.setattr(solana_endpoints, "POLL_S", 0.001)


async def pay(chain, asset=MINT, units=100, gas=0, to=JOINT):
    kept = []
    await chain.pay(to, AssetAmount(asset, units, gas), [], kept.append)
    return kept


def never(_):
    pytest.fail("a transaction was signed")


def token_call(data, *accounts, signer=ISSUER, program=TOKEN_PROGRAM):
    metas = [AccountMeta(one, False, True) for one in accounts]
    return Instruction(program, data, [*metas, AccountMeta(signer.pubkey(), True, False)])


def new_account(program, space):
    keys = {"from_pubkey": ISSUER.pubkey(), "to_pubkey": RECEIVER.pubkey()}
    return create_account(keys | {"lamports": SOL, "space": space, "owner": program})


def is_closed(ledger):
    addresses = JOINT_POINT, USDC.account(JOINT_POINT)
    return not any(ledger.account(one, ledger.slot()) for one in addresses)


async def test_a_payment_offers_a_priority_fee_even_if_endpoints_report_none(chain):
    await pay(chain, "", SOL // 2)
    fee = SOL // 2 - await chain.balance(chain.address, "")
    assert fee - SIGNATURE_LAMPORTS == PRIORITY_LAMPORTS_MIN > 0


async def test_the_minimum_priority_fee_does_not_strand_a_small_balance(chain):
    await pay(chain, "", WALLET_RENT_LAMPORTS + SIGNATURE_LAMPORTS + 1)
    assert await chain.sweep(KEY, "", TO) == WALLET_RENT_LAMPORTS


async def test_a_joint_address_pays_for_its_sweep_at_any_priority_fee(served, chain):
    served.endpoints[0].priority_fee = 10**18
    gas = await chain.transfer_cost(MINT)
    await pay(chain, gas=gas)
    assert await chain.sweep(KEY, MINT, TO) == 100 == await chain.balance(TO, MINT)
    fee = SIGNATURE_LAMPORTS + PRIORITY_LAMPORTS_MAX
    assert await chain.balance(chain.address, "") == SOL - gas - TOKEN_RENT_LAMPORTS - fee
    assert await chain.balance(TO, "") == gas - fee
    assert is_closed(served.ledger)
    assert await chain.sweep(KEY, MINT, TO) == 0


@pytest.mark.exhaustive
@pytest.mark.parametrize("gas", [0, WALLET_RENT_LAMPORTS])
async def test_the_wallet_pays_for_a_sweep_that_lacks_gas(served, chain, gas):
    await pay(chain, gas=gas)
    assert await chain.sweep(KEY, MINT, TO) == 100
    assert is_closed(served.ledger)


async def test_sol_is_swept_less_the_fee(served, chain):
    await pay(chain, "", SOL // 2)
    assert await chain.sweep(KEY, "", TO) == SOL // 2 - SIGNATURE_LAMPORTS - PRIORITY_LAMPORTS_MIN
    assert is_closed(served.ledger)


async def test_a_payment_that_a_fork_drops_was_never_final_and_is_sent_again(served, chain):
    kept = await pay(chain)
    assert await chain.balance(JOINT, MINT) == 100
    assert await chain.balance(JOINT, MINT, final=True) == 0
    served.ledger.drop_unfinalized()
    assert await chain.balance(JOINT, MINT) == 0
    await chain.pay(JOINT, AssetAmount(MINT, 100), kept, never)
    served.ledger.finalize()
    assert await chain.balance(JOINT, MINT, final=True) == 100


async def test_nothing_is_signed_again_if_an_endpoint_lies_about_the_height(
    served, chain, intercept
):
    kept, liar = await pay(chain), served.endpoints[0]
    ahead = {"context": {"slot": 10**9}}
    expired = {"code": -32002, "message": "Transaction simulation failed: Blockhash not found"}
    intercept(liar, "getBlockHeight", lambda _: {"result": 10**9})
    intercept(liar, "getSignatureStatuses", lambda _: {"result": ahead | {"value": [None]}})
    intercept(liar, "getMultipleAccounts", lambda _: {"result": ahead | {"value": [None, None]}})
    intercept(liar, "sendTransaction", lambda _: {"error": expired})
    for slots in (1, BLOCKHASH_SLOTS_MAX):
        served.ledger.advance(slots)
        assert await chain.balance(JOINT, MINT) == 0
        await chain.pay(JOINT, AssetAmount(MINT, 100), kept, never)
    held = served.ledger.account(USDC.account(JOINT_POINT), served.ledger.slot())
    assert struct.unpack_from("<Q", held.data, 64) == (100,)


async def test_a_payment_that_cannot_be_stored_is_not_sent(chain):
    def full_disk(_):
        raise OSError

    with pytest.raises(OSError):
        await chain.pay(JOINT, AssetAmount(MINT, 100), [], full_disk)
    assert await chain.balance(JOINT, MINT) == 0


async def test_a_payment_that_would_fail_is_not_signed(chain, execute):
    execute([new_account(TOKEN_PROGRAM, 165)], RECEIVER)
    for to, amount, fault in [
        (JOINT, (MINT, 2**70), ChainFundsShort),
        (JOINT, ("", SOL - SIGNATURE_LAMPORTS - 1), ChainFundsShort),
        (JOINT, ("", WALLET_RENT_LAMPORTS - 1), BelowRentExemption),
        (JOINT, (TO, 1), AssetNotListed),
        (TO, (MINT, 1), InvalidSolanaAddress),
        (str(USDC.account(JOINT_POINT)), (MINT, 1), InvalidSolanaAddress),
        ("1" * 32, (MINT, 1), InvalidSolanaAddress),
        ("0x\ud800", (MINT, 1), InvalidSolanaAddress),
    ]:
        with pytest.raises(fault):
            await chain.pay(to, AssetAmount(*amount), [], never)


@pytest.mark.exhaustive
@pytest.mark.parametrize(("asset", "dust"), [(MINT, (0, 1)), (MINT, (1, 0)), ("", (1, 0))])
async def test_dust_before_each_transaction_stops_no_sweep(served, chain, intercept, asset, dust):
    units = 100 if asset else SOL // 2
    await pay(chain, asset, units, await chain.transfer_cost(asset))

    def add_dust(honest):
        served.ledger.fund(JOINT, *dust)
        return honest()

    intercept(served.endpoints[0], "getLatestBlockhash", add_dust)
    assert units <= await chain.sweep(KEY, asset, TO) == await chain.balance(TO, asset)


async def test_sol_at_the_address_of_a_missing_token_account_stops_no_sweep(served, chain):
    for owner in (JOINT_POINT, RECEIVER.pubkey()):
        served.ledger.fund(str(USDC.account(owner)), WALLET_RENT_LAMPORTS)
    await pay(chain, gas=await chain.transfer_cost(MINT))
    assert await chain.sweep(KEY, MINT, TO) == 100


async def test_frozen_tokens_are_no_payment_and_their_sweep_waits(chain, execute):
    await pay(chain)
    execute([token_call(b"\x0a", USDC.account(JOINT_POINT), USDC.mint)])
    assert await chain.balance(JOINT, MINT) == 0
    with pytest.raises(TokenAccountUnusable, match="frozen"):
        await chain.sweep(KEY, MINT, TO)


@pytest.mark.exhaustive
@pytest.mark.parametrize("right", ["delegate", "owner", "close authority"])
async def test_tokens_that_another_key_controls_are_no_payment(chain, execute, right):
    await pay(chain, to=TO)
    account = USDC.account(RECEIVER.pubkey())
    call = {
        "delegate": (struct.pack("<BQ", 4, 1), account, JOINT_POINT),
        "owner": (b"\6\2\1" + bytes(JOINT_POINT), account),
        "close authority": (b"\6\3\1" + bytes(JOINT_POINT), account),
    }[right]
    execute([token_call(*call, signer=RECEIVER)], RECEIVER)
    assert await chain.balance(TO, MINT) == 0


async def test_token_2022_and_wrong_decimals_are_refused(served, execute):
    start = token_call(b"\x14\6" + bytes(33), RECEIVER.pubkey(), program=TOKEN_2022)
    execute([new_account(TOKEN_2022, 82), start], RECEIVER)
    assets = ChainAsset("NEW", TO, 6, "USD"), ChainAsset("USDC", MINT, 9, "USD")
    settings = replace(served.settings, assets=assets)
    async with aclosing(open_chain(settings, Wallet.create())) as chain:
        with pytest.raises(UnsupportedMint, match="Token-2022"):
            await chain.balance(JOINT, TO)
        with pytest.raises(InvalidChainSettings, match="6 decimals"):
            await chain.balance(JOINT, MINT)


async def test_an_endpoint_of_another_cluster_does_not_count(served, chain, intercept):
    intercept(served.endpoints[0], "getGenesisHash", lambda _: {"result": TO})
    with pytest.raises(TooFewEndpoints, match="genesis hash"):
        await chain.balance(JOINT, "")


async def test_one_endpoint_is_not_enough(served, chain, intercept, monkeypatch):
    monkeypatch.setattr(failover, "ROUND_PAUSE_S", 0)
    intercept(served.endpoints[0], "getMultipleAccounts", lambda _: {})
    with pytest.raises(TooFewEndpoints, match=r"of solana answer, \S+: HTTP 200;"):
        await chain.balance(JOINT, "")


async def test_a_malformed_answer_does_not_count(served, chain, intercept):
    account = {"lamports": 1, "owner": 7, "data": ["", "base64"]}
    answer = {"result": {"context": {"slot": 1}, "value": [account]}}
    intercept(served.endpoints[0], "getMultipleAccounts", lambda _: answer)
    with pytest.raises(TooFewEndpoints, match="another form"):
        await chain.balance(JOINT, "")


async def test_a_limited_unhealthy_or_lagging_endpoint_is_asked_again(
    served, chain, intercept, monkeypatch
):
    monkeypatch.setattr(failover, "BUSY_PAUSE_S_MIN", 0.001)
    assert await chain.balance(chain.address, "") == SOL
    endpoint, codes, lags = served.endpoints[0], [429, -32005], [0, 1]

    def recover(honest):
        if codes:
            return {"error": {"code": codes.pop(), "message": ""}}
        endpoint.slots_behind = lags.pop()
        return honest()

    intercept(endpoint, "getMultipleAccounts", recover)
    assert await chain.balance(chain.address, "") == SOL


async def test_a_lagging_endpoint_makes_no_sweep_look_done(served, chain, monkeypatch):
    monkeypatch.setattr(chain_endpoints, "AGREEING_S_MAX", 0)
    await pay(chain)
    served.endpoints[0].slots_behind = 1
    with pytest.raises(EndpointsDisagree):
        await chain.sweep(KEY, MINT, TO)


async def test_a_dropped_sweep_is_sent_again(served, chain, intercept):
    await pay(chain)
    for endpoint in served.endpoints:
        lost = iter([{"result": "accepted"}])
        intercept(endpoint, "sendTransaction", lambda honest, lost=lost: next(lost, 0) or honest())
    assert await chain.sweep(KEY, MINT, TO) == 100 == await chain.balance(TO, MINT)


async def test_a_sweep_that_is_only_processed_is_pending(served, chain, monkeypatch):
    monkeypatch.setattr(solana_endpoints, "CONFIRMING_S_MAX", 0.05)
    await pay(chain)
    served.ledger.finalize()
    served.ledger.confirmation_slots = 1
    with pytest.raises(SweepPending):
        await chain.sweep(KEY, MINT, TO)


async def test_a_sweep_that_fails_in_its_block_is_no_success(served, chain, intercept):
    await pay(chain)
    status = {"slot": 1, "err": "AccountNotFound", "confirmationStatus": "confirmed"}
    failed = {"result": {"context": {"slot": 1}, "value": [status]}}
    for endpoint in served.endpoints:
        intercept(endpoint, "sendTransaction", lambda _: {"result": "accepted"})
        intercept(endpoint, "getSignatureStatuses", lambda _: failed)
    with pytest.raises(SolanaRefused):
        await chain.sweep(KEY, MINT, TO)


async def test_an_address_proof_holds_for_one_address_and_swap(chain):
    proof = chain.prove_address(b"swap")
    assert chain.is_proven(chain.address, b"", b"swap", proof)
    assert not chain.is_proven(chain.address, b"", b"other", proof)
    assert not chain.is_proven(chain.address, b"", b"swap", b"")
    assert not any(chain.is_proven(one, b"", b"swap", proof) for one in (TO, ""))


def test_without_solders_the_error_names_the_extra(served, monkeypatch):
    monkeypatch.setitem(sys.modules, "solders", None)
    with pytest.raises(SolanaNotInstalled, match='pip install "solders'):
        open_chain(served.settings, Wallet.create())
