"""A deposit is made once, whatever endpoints say of it and whenever the program ends."""

import subprocess
import sys
import time
from dataclasses import replace
from pathlib import Path

import msgspec
import pytest
import trio

from outcry.client import CancelAll, Chain, ChainRefused, Replaced, Trader, Unmined, Wallet
from outcry.client.evm.chain import ACCUMULATOR_AT
from outcry.client.evm.rpc import SEND, Rpc
from outcry.client.transport.http import Nodes
from outcry.primitives.evm.calldata import calldata
from tests.providers import (
    Busy,
    Hangs,
    Loses,
    Manners,
    Silence,
    Stands,
    TakesAndDenies,
    Told,
    provider,
)
from tests.sizes import sized
from tests.waiting import WAIT_S

UNITS = 5_000
ROOT = Path(__file__).parents[3]
RECEIPT = "eth_getTransactionReceipt"
ALWAYS = 1 << 30


class GetsDearer(Loses):
    """Loses the first transaction; then gas costs ten times as much."""

    def answer(self, chain, method, params):
        found = super().answer(chain, method, params)
        if method == "eth_maxPriorityFeePerGas":
            return hex(10**9 if self._times else 11 * 10**9)
        return found


class Hides(TakesAndDenies):
    """Shows no transaction that it took, as endpoints with a pool of their own do."""

    def answer(self, chain, method, params):
        found = super().answer(chain, method, params)
        return None if method == "eth_getTransactionByHash" else found


class KnowsNoTransactions(Manners):
    """Is still making its index of transactions, as geth does after a while without it."""

    def answer(self, chain, method, params):
        if method in (RECEIPT, "eth_getTransactionByHash"):
            raise Told(-32000, "transaction indexing is in progress")
        return chain(method, *params)


class Dear(Manners):
    """Asks for ten times as much for gas."""

    def answer(self, chain, method, params):
        return hex(10**10) if method == "eth_maxPriorityFeePerGas" else chain(method, *params)


class NamesNothing(Manners):
    """Does not say how the exchange names a request, the first `times`."""

    def __init__(self, times):
        super().__init__()
        self.times = times

    def answer(self, chain, method, params):
        name = "0x" + calldata(ACCUMULATOR_AT, 0)[:4].hex()
        if method == "eth_call" and params[0]["data"].startswith(name) and self.times:
            self.times -= 1
            raise Told(-32000, "something nobody has heard of")
        return chain(method, *params)


class Elsewhere(Manners):
    """Follows another chain."""

    def answer(self, chain, method, params):
        return "0x1" if method == "eth_chainId" else chain(method, *params)


KILLED = """
import sys, msgspec, trio
from outcry.client import Chain, Wallet
from outcry.exchange.types.network import NetworkGenesis

async def main():
    wallet = Wallet.load(sys.argv[1], "secret")
    genesis = msgspec.json.decode(sys.argv[3], type=NetworkGenesis)
    async with Chain.connect([sys.argv[2]], wallet, genesis) as chain:
        await chain.deposit(0, int(sys.argv[4]))

trio.run(main)
"""


@pytest.fixture
def deposited(bank):
    """Says how much of token 0 the vault has got since the test began, in units."""

    async def held():
        async with Chain.connect([bank.url], Wallet.create(), bank.genesis) as chain:
            vault = chain._genesis.vault
            found = await chain._view(
                bank.genesis.contracts[0].address, "balanceOf(address)", "0x" + vault.hex()
            )
            return found // bank.genesis.contracts[0].scale

    before = trio.run(held)

    async def since():
        return await held() - before

    return since


@pytest.fixture
def impatient(monkeypatch):
    """Waits of a client that would take minutes."""
    monkeypatch.setattr("outcry.evm.sending.RECEIPT_DEADLINE_S", 1.0)
    monkeypatch.setattr("outcry.evm.sending.RECEIPT_POLL_S_MAX", 0.1)


MISLEADING = [  # the most telling ones first
    TakesAndDenies(Told(-32000, "insufficient funds for gas * price + value")),
    TakesAndDenies(Told(-32010, "AlreadyKnown"), ALWAYS),
    TakesAndDenies(Silence(), ALWAYS),
    Busy(RECEIPT, status=429, retry_after="1", message="compute units per second exceeded"),
    Busy(RECEIPT, message="header not found"),
    Busy(RECEIPT, times=2),
    Busy(RECEIPT, status=503),
    TakesAndDenies(Told(-32007, "request limit reached")),
    TakesAndDenies(Told(-32000, "internal error", 500)),
    TakesAndDenies(Told(-32000, "something nobody has heard of")),
    TakesAndDenies(Silence()),
]


@pytest.mark.parametrize(
    "manners",
    sized(MISLEADING[:5], MISLEADING),
    ids=lambda manners: f"{type(manners).__name__}-{manners._said}",
)
@pytest.mark.exhaustive
async def test_an_error_is_not_the_last_word_on_a_deposit(bank, funded, deposited, manners):
    with provider(bank.url, manners) as url:
        async with Chain.connect([url], funded(), bank.genesis) as chain:
            mined = await chain.deposit(0, UNITS)
    assert mined.entry is not None
    assert await deposited() == UNITS


@pytest.mark.long
async def test_an_endpoint_of_another_chain_does_not_hide_that_a_deposit_was_sent(
    bank, funded, deposited, monkeypatch
):
    monkeypatch.setattr("outcry.client.evm.rpc.ATTEMPT_S_MAX", 2.0)
    manners = TakesAndDenies(Silence(), ALWAYS)
    with provider(bank.url, manners) as url, provider(bank.url, Elsewhere()) as wrong:
        async with Chain.connect([url, wrong], funded(), bank.genesis) as chain:
            await chain.deposit(0, UNITS)
    assert await deposited() == UNITS


async def test_what_the_chain_refuses_counts_for_more_than_an_endpoint_of_another_one(bank):
    with provider(bank.url, Elsewhere()) as wrong:
        rpc = Rpc([wrong, bank.url], bank.genesis.exchange.chain_id)
        with pytest.raises(ChainRefused, match=SEND):
            await rpc.call(SEND, "0x00")
        await rpc.aclose()


@pytest.mark.long
async def test_a_deposit_keeps_its_number_unless_the_chain_took_it_back(bank, funded):
    async with Chain.connect([bank.url], funded(), bank.genesis) as chain:
        mined = await chain.deposit(0, UNITS)
        assert await chain.entry_now(mined) == mined.entry
        assert await chain.entry_now(replace(mined, tx=bytes(32))) is None
    with provider(bank.url, KnowsNoTransactions()) as url:
        async with Chain.connect([url], funded(), bank.genesis) as chain:
            assert await chain.entry_now(replace(mined, tx=bytes(32))) == mined.entry


async def test_a_transaction_that_was_really_refused_is_said_to_be(bank):
    async with Chain.connect([bank.url], Wallet.create(), bank.genesis) as chain:
        with pytest.raises(ChainRefused, match=r"eth_sendRawTransaction"):
            await chain.approve(0, 1)


async def test_a_transaction_that_an_endpoint_lost_is_sent_again(
    bank, funded, deposited, monkeypatch
):
    monkeypatch.setattr("outcry.client.evm.sending.OFFER_AGAIN_S", 0.2)
    with provider(bank.url, Loses()) as url:
        async with Chain.connect([url], funded(), bank.genesis) as chain:
            await chain.deposit(0, UNITS)
    assert await deposited() == UNITS


async def test_a_lost_transaction_is_sent_again_with_the_fees_of_today(bank, funded, monkeypatch):
    monkeypatch.setattr("outcry.client.evm.sending.OFFER_AGAIN_S", 0.2)
    with provider(bank.url, GetsDearer()) as url:
        async with Chain.connect([url], funded(), bank.genesis) as chain:
            mined = await chain.deposit(0, UNITS)
            made = await chain._rpc.call("eth_getTransactionByHash", "0x" + mined.tx.hex())
    assert int(made["maxPriorityFeePerGas"], 16) > 10 * 10**9


async def test_a_refusal_that_was_none_is_found_out_by_the_next_call(bank, funded, deposited):
    wallet = funded()
    with provider(bank.url, Hides(Told(-32000, "something nobody has heard of"))) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:
            with pytest.raises(ChainRefused, match="nobody has heard of"):
                await chain.deposit(0, UNITS)
    async with Chain.connect([bank.url], wallet, bank.genesis) as chain:
        assert (await chain.deposit(0, UNITS)).begun_ms is not None
    assert await deposited() == UNITS


@pytest.mark.long
@pytest.mark.usefixtures("impatient")
async def test_a_repeated_deposit_finds_the_one_under_way(bank, funded, deposited):
    wallet = funded()
    with provider(bank.url, Busy(RECEIPT, times=ALWAYS)) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:
            with pytest.raises(Unmined, match="under way"):
                await chain.deposit(0, UNITS)
    async with Chain.connect([bank.url], wallet, bank.genesis) as chain:
        found = await chain.deposit(0, UNITS)
        assert found.begun_ms is not None
        assert await deposited() == UNITS
        new = await chain.deposit(0, UNITS)
        assert new.begun_ms is None, "the first was told of, so this is a second one"
        assert await deposited() == 2 * UNITS


@pytest.mark.usefixtures("impatient")
@pytest.mark.long
async def test_an_endpoint_that_tells_nothing_of_a_deposit_does_not_say_that_it_was_replaced(
    bank, funded, deposited, monkeypatch
):
    monkeypatch.setattr("outcry.client.evm.sending.REPLACED_S", 0.2)
    monkeypatch.setattr("outcry.client.evm.sending.OFFER_AGAIN_S", 0.05)
    with provider(bank.url, KnowsNoTransactions()) as url:
        async with Chain.connect([url], funded(), bank.genesis) as chain:
            for _ in range(2):
                with pytest.raises(Unmined, match="under way"):
                    await chain.deposit(0, UNITS)
    assert await deposited() == UNITS


@pytest.mark.long
@pytest.mark.usefixtures("impatient")
async def test_nobody_is_told_to_repeat_a_deposit_that_could_not_be_noted(bank, funded, tmp_path):
    wallet = funded()
    (tmp_path / "wallet.json.under-way").write_text("in the way, as a full disk is")
    wallet.save(tmp_path / "wallet.json", "secret", light=True)
    wallet = Wallet.load(tmp_path / "wallet.json", "secret", allow_unrecorded=True)
    with provider(bank.url, Busy(RECEIPT, times=ALWAYS)) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:
            with pytest.raises(Unmined, match="before you repeat this") as caught:
                await chain.deposit(0, UNITS)
    assert "nothing is sent twice" not in caught.value.sentence


@pytest.mark.long
@pytest.mark.usefixtures("impatient")
async def test_another_deposit_of_the_same_amount_is_made_if_that_is_wanted(
    bank, funded, deposited
):
    wallet = funded()
    with provider(bank.url, Busy(RECEIPT, times=ALWAYS)) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:
            with pytest.raises(Unmined):
                await chain.deposit(0, UNITS)
    async with Chain.connect([bank.url], wallet, bank.genesis) as chain:
        assert (await chain.deposit(0, UNITS, another=True)).begun_ms is None
        assert await deposited() == 2 * UNITS
        assert (await chain.deposit(0, UNITS)).begun_ms is not None
        assert await deposited() == 2 * UNITS


@pytest.mark.long
async def test_equal_deposits_side_by_side_are_all_made(bank, funded, deposited):
    connected = Chain.connect([bank.url], funded(), bank.genesis)
    async with connected as chain, trio.open_nursery() as nursery:
        for _ in range(3):
            nursery.start_soon(chain.deposit, 0, UNITS)
    assert await deposited() == 3 * UNITS


@pytest.mark.process
def test_a_program_that_was_killed_has_not_lost_its_deposit(bank, funded, deposited, tmp_path):
    path, manners = tmp_path / "wallet.json", Busy(RECEIPT, times=ALWAYS)
    funded().save(path, "secret", light=True)
    with provider(bank.url, manners) as url:
        where = url, msgspec.json.encode(bank.genesis).decode()
        command = [sys.executable, "-c", KILLED, str(path), *where, str(UNITS)]
        with subprocess.Popen(command, cwd=ROOT) as process:
            deadline = time.monotonic() + 60
            while manners.asked[RECEIPT] < 2:
                assert process.poll() is None
                assert time.monotonic() < deadline
                time.sleep(0.02)
            process.kill()

    async def repeat():
        async with Chain.connect([bank.url], Wallet.load(path, "secret"), bank.genesis) as chain:
            return await chain.deposit(0, UNITS)

    assert trio.run(deposited) == UNITS
    assert trio.run(repeat).begun_ms is not None
    assert trio.run(deposited) == UNITS
    left = {one.name for one in tmp_path.iterdir()}
    assert left == {path.name, f"{path.name}.networks"}, "nothing is under way any more"


async def test_a_deposit_is_found_until_it_is_credited_if_that_is_wanted(bank, funded, deposited):
    wallet = funded()
    async with Chain.connect([bank.url], wallet, bank.genesis) as chain:
        mined = await chain.deposit(0, UNITS, until_credited=True)
        again = await chain.deposit(0, UNITS, until_credited=True)
        assert again.tx == mined.tx
        wallet.notes.end_of(mined.tx)
        assert (await chain.deposit(0, UNITS)).tx != mined.tx
    assert await deposited() == 2 * UNITS


@pytest.mark.long
async def test_another_transaction_in_its_place_ends_the_waiting(
    bank, funded, deposited, monkeypatch
):
    monkeypatch.setattr("outcry.client.evm.sending.REPLACED_S", 0.3)
    monkeypatch.setattr("outcry.client.evm.sending.OFFER_AGAIN_S", 0.05)
    monkeypatch.setattr("outcry.evm.sending.RECEIPT_POLL_S_MAX", 0.1)
    wallet, manners = funded(), Loses(ALWAYS)
    elsewhere = Wallet(wallet.evm.secret, wallet.trading_seed)
    with provider(bank.url, manners) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:

            async def lose():
                with pytest.raises(Replaced, match="another transaction"):
                    await chain.deposit(0, UNITS)

            async with trio.open_nursery() as nursery:
                nursery.start_soon(lose)
                while not manners.asked[SEND]:
                    await trio.sleep(0.02)
                async with Chain.connect([bank.url], elsewhere, bank.genesis) as other:
                    await other.deposit(0, 7)
        async with Chain.connect([bank.url], wallet, bank.genesis) as chain:
            assert (await chain.deposit(0, UNITS)).begun_ms is None
    assert await deposited() == UNITS + 7


@pytest.mark.usefixtures("impatient")
@pytest.mark.long
async def test_a_deposit_whose_place_was_taken_is_not_made_anew_unasked(
    bank, funded, deposited, monkeypatch
):
    monkeypatch.setattr("outcry.client.evm.sending.REPLACED_S", 0.3)
    monkeypatch.setattr("outcry.client.evm.sending.OFFER_AGAIN_S", 0.05)
    wallet = funded()
    elsewhere = Wallet(wallet.evm.secret, wallet.trading_seed)
    with provider(bank.url, Loses(ALWAYS)) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:
            with pytest.raises(Unmined):
                await chain.deposit(0, UNITS)
    monkeypatch.setattr("outcry.evm.sending.RECEIPT_DEADLINE_S", WAIT_S)
    with provider(bank.url, Dear()) as url:
        async with Chain.connect([url], elsewhere, bank.genesis) as other:
            await other.deposit(0, UNITS)  # as a wallet that speeds up a transaction does
    async with Chain.connect([bank.url], wallet, bank.genesis) as chain:
        with pytest.raises(Replaced, match="look at the balance"):
            await chain.deposit(0, UNITS)
        assert await deposited() == UNITS
        await chain.deposit(0, UNITS)
    assert await deposited() == 2 * UNITS


@pytest.mark.parametrize("first", [pytest.param(Hangs, marks=pytest.mark.long), Stands])
async def test_the_second_endpoint_is_used_if_the_first_hangs_or_stands(
    bank, funded, deposited, first
):
    with provider(bank.url, first()) as url:
        async with Chain.connect([url, bank.url], funded(), bank.genesis) as chain:
            await chain.deposit(0, UNITS)
            await chain.deposit(0, UNITS)
    assert await deposited() == 2 * UNITS


async def test_a_request_whose_name_could_not_be_read_is_not_sent_twice(bank, funded):
    wallet = funded()
    with provider(bank.url, NamesNothing(times=1)) as url:
        async with Chain.connect([url], wallet, bank.genesis) as chain:
            trader = Trader(Nodes(["http://127.0.0.1:1"]), bank.genesis, wallet, chain)
            with pytest.raises(ChainRefused):
                await trader.insist([CancelAll(None)])
            found = await trader.insist([CancelAll(None)])
            assert chain.statistics().transactions == 1
            assert found.begun_ms is not None
            assert any(found.id)
            another = await trader.insist([CancelAll(None)])
            assert chain.statistics().transactions == 2
            assert (another.begun_ms, another.id == found.id) == (None, False)
