"""Endpoints as providers serve them: busy, narrow, forgetful, and never the last word on money."""

import json
import logging
import math
import time
from contextlib import closing
from functools import partial

import pytest
import trio
from structlog.testing import capture_logs
from web3.exceptions import ContractLogicError

from outcry.evm import sending
from outcry.primitives.evm import anchors
from outcry.primitives.evm.calldata import calldata
from outcry.settlement import Chain, Deployer, Deployment, Exits, dev_key, faults, inspect
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.sender import Sender
from tests.providers import Busy, Loses, Manners, Silence, Stands, TakesAndDenies, Told
from tests.settlement.manners import (
    Arbitrum,
    Bnb,
    Congested,
    Elsewhere,
    Forgetful,
    HidesLogs,
    Indexing,
    Overloaded,
    StaleCount,
    Swallows,
)
from tests.sizes import sized

pytestmark = pytest.mark.endpoint(empty_block_s=None)  # these tests count blocks

RECEIPT = "eth_getTransactionReceipt"
ALWAYS = 1 << 60
TRANSFER_GAS = 21_000
KEY = "s3cretKeyOfMine"


@pytest.fixture
def open_chain(shared):
    """Chains with an account's key, closed when the test ends."""
    made = []

    def make(*urls, deployment=shared.deployment, key=5):
        made.append(Chain(urls, deployment, key=dev_key(key)))
        return made[-1]

    yield make
    for one in made:
        one.close()


@pytest.mark.parametrize(
    "manners",
    [
        Busy(RECEIPT, times=2),
        Busy(RECEIPT, status=429, retry_after="1", message="compute units per second exceeded"),
        Busy(RECEIPT, message="header not found"),
        Overloaded(RECEIPT),
        Bnb(),
        TakesAndDenies(Told(-32007, "request limit reached")),
        TakesAndDenies(Told(-32000, "something nobody has heard of")),
        TakesAndDenies(Told(-32000, "insufficient funds for gas * price + value")),
        TakesAndDenies(Silence()),
        TakesAndDenies(Silence(), ALWAYS),
    ],
    ids=lambda manners: type(manners).__name__,
)
@pytest.mark.exhaustive
async def test_what_was_sent_is_sent_once_whatever_an_endpoint_says(served, open_chain, manners):
    chain, target = open_chain(served(manners)), anchors.keccak(repr(manners).encode())[:20]
    await chain.send_wei(target, 7)
    assert await chain.gas_balance(target) == 7


@pytest.mark.parametrize("words", ["AlreadyKnown", "nonce too low"])
async def test_a_send_that_a_balancer_repeats_by_itself_is_paid_once(served, open_chain, words):
    chain = open_chain(served(TakesAndDenies(Told(-32010, words))))
    target = anchors.keccak(words.encode())[:20]
    await chain.send_wei(target, 7)
    assert await chain.gas_balance(target) == 7


@pytest.fixture
def congested(served, shared):
    """A sender whose endpoint mines nothing, and the transactions that wait there by nonce."""
    manners = Congested()
    with closing(Endpoints([served(manners)])) as endpoints:
        yield Sender(endpoints, dev_key(5), shared.deployment.chain_id), manners.waiting


@pytest.mark.parametrize("count", [1, 2])
def test_the_next_transactions_outbid_those_that_were_given_up(congested, count):
    sender, waiting = congested
    for stuck in [sender.submit(bytes(20), b"", 1, TRANSFER_GAS) for _ in range(count)]:
        sender.give_up(stuck)
    for wei in (2, 3, 4):
        sender.submit(bytes(20), b"", wei, TRANSFER_GAS)
    assert [fields["value"] for fields in waiting.values()] == [2, 3, 4]


def test_a_transaction_that_is_stuck_since_before_a_restart_is_outbid(congested, shared):
    earlier, waiting = congested
    earlier.submit(bytes(20), b"", 1, TRANSFER_GAS)
    sender = Sender(earlier._endpoints, dev_key(5), shared.deployment.chain_id, is_sole_sender=True)
    sender.give_up(sender.submit(bytes(20), b"", 2, TRANSFER_GAS))
    for wei in (3, 4, 5):
        sender.submit(bytes(20), b"", wei, TRANSFER_GAS)
    assert [fields["value"] for fields in waiting.values()] == [3, 4, 5]


def test_a_transaction_that_another_program_has_sent_is_not_outbid(congested, shared):
    wallet, waiting = congested
    wallet.submit(bytes(20), b"", 1, TRANSFER_GAS)
    sender = Sender(wallet._endpoints, dev_key(5), shared.deployment.chain_id)
    sender.give_up(sender.submit(bytes(20), b"", 2, TRANSFER_GAS))
    sender.submit(bytes(20), b"", 3, TRANSFER_GAS)
    assert [fields["value"] for fields in waiting.values()] == [1, 3]


def test_gas_money_that_is_sent_again_replaces_what_is_stuck(served, monkeypatch):
    monkeypatch.setattr("outcry.settlement.deploying.deployer.RECEIPT_DEADLINE_S", 0)
    with Deployer(served(manners := Congested()), dev_key(5)) as deployer:
        for wei in (1, 2):
            with pytest.raises(faults.TransactionUnmined):
                deployer.send_gas([bytes(20)], wei)
    assert [fields["value"] for fields in manners.waiting.values()] == [2]


@pytest.mark.long
def test_fees_stop_rising_if_a_chain_mines_nothing_at_any_price(congested):
    sender, _ = congested
    fees = []
    for wei in range(12):
        sender.give_up(sent := sender.submit(bytes(20), b"", wei, TRANSFER_GAS))
        fees.append(sent.fields["maxFeePerGas"])
    assert max(fees) <= 5 * fees[0]


def test_a_spare_endpoint_cannot_make_a_node_skip_nonces(evm, served, shared):
    spare = Congested()
    spare.waiting[10**6] = {}
    with closing(Endpoints([evm.url, served(spare)])) as endpoints:
        sender = Sender(endpoints, dev_key(5), shared.deployment.chain_id)
        assert sender.receipt(sender.submit(bytes(20), b"", 1, TRANSFER_GAS)) is not None


@pytest.mark.parametrize(("wei", "has_dead_spare"), [(1, False), (2, True)])
def test_a_stale_nonce_loses_no_payment(served, shared, free_port, wei, has_dead_spare):
    """Not if it equals the payment before, nor if a spare endpoint fails without getting it."""
    urls = [served(manners := StaleCount()), *has_dead_spare * [f"http://127.0.0.1:{free_port}"]]
    with closing(Endpoints(urls)) as endpoints:
        sender = Sender(endpoints, dev_key(5), shared.deployment.chain_id)
        first = sender.submit(bytes(20), b"", 1, TRANSFER_GAS)
        sender.next_nonce()  # forgets its own count, as after a refusal
        manners.is_stale = True
        second = sender.submit(bytes(20), b"", wei, TRANSFER_GAS)
        assert second.fields["nonce"] == first.fields["nonce"] + 1
        assert sender.receipt(second) is not None


def test_a_transaction_that_was_given_up_and_mined_is_not_outbid(shared):
    sender = Sender(shared.endpoints, dev_key(5), shared.deployment.chain_id)
    sender.give_up(late := sender.submit(bytes(20), b"", 1))
    following = sender.submit(bytes(20), b"", 1)
    assert following.fields["nonce"] == late.fields["nonce"] + 1
    assert following.fields["maxPriorityFeePerGas"] == late.fields["maxPriorityFeePerGas"]


@pytest.mark.long
async def test_another_transaction_with_the_same_nonce_ends_the_waiting(
    evm, served, open_chain, monkeypatch
):
    monkeypatch.setattr("outcry.settlement.sender.REPLACE_AFTER_S", 0.5)
    losing = open_chain(served(manners := Loses(ALWAYS)))

    async def lose():
        with pytest.raises(faults.TransactionReplaced) as caught:
            await losing.send_wei(bytes(20), 1)
        assert caught.value.code == "E712"

    async with trio.open_nursery() as nursery:
        nursery.start_soon(lose)
        while not manners.asked["eth_sendRawTransaction"]:
            await trio.sleep(0.02)
        await open_chain(evm.url).send_wei(bytes(20), 2)


@pytest.mark.long
async def test_an_endpoint_that_tells_nothing_of_transactions_does_not_end_the_waiting(
    served, open_chain, monkeypatch
):
    monkeypatch.setattr("outcry.settlement.sender.REPLACE_AFTER_S", 0.3)
    monkeypatch.setattr(sending, "RECEIPT_DEADLINE_S", 2.0)
    chain, target = open_chain(served(Indexing())), anchors.keccak(b"indexing")[:20]
    with pytest.raises(faults.TransactionUnmined):
        await chain.send_wei(target, 7)
    assert await chain.gas_balance(target) == 7


async def test_an_endpoint_of_another_chain_does_not_hide_that_something_was_sent(
    served, open_chain
):
    urls = served(Swallows()), served(Elsewhere())
    chain, target = open_chain(*urls), anchors.keccak(b"elsewhere")[:20]
    await chain.send_wei(target, 7)
    assert await chain.gas_balance(target) == 7


async def test_a_chain_that_is_not_there_has_got_nothing(free_port, evm, open_chain):
    chain = open_chain(f"http://127.0.0.1:{free_port}")
    with pytest.raises(faults.ChainUnreachable) as caught:
        await chain.send_wei(bytes(20), 1)
    assert not caught.value.may_have_arrived
    poor = Chain([evm.url], chain.deployment, key=anchors.keccak(b"poor"))
    with pytest.raises(faults.TransactionRefused):
        await poor.send_wei(bytes(20), 1)
    poor.close()


async def test_a_key_in_an_address_is_told_to_nobody(evm, served, shared, open_chain, caplog):
    caplog.set_level(logging.DEBUG)
    good = shared.deployment
    elsewhere = Deployment(good.chain_id + 1, good.vault, good.tokens, good.block)

    class Repeats(Manners):
        def answer(self, *_):
            raise Told(-32000, f"project {KEY} has no access")

    with capture_logs() as logs:
        chain = open_chain(f"{evm.url}/v2/{KEY}")
        await chain.head()
        said = [repr(chain.statistics())]
        for url, deployment in (
            (evm.url, elsewhere),
            (served(Repeats()), good),
            ("http://127.0.0.1:1", good),
        ):
            with pytest.raises((faults.ChainMismatch, faults.ChainUnreachable)) as caught:
                await open_chain(f"{url}/v2/{KEY}", deployment=deployment).head()
            said.append(caught.value.sentence)
    assert KEY not in "".join([*map(str, logs), *said, caplog.text])
    assert logs


LONG = 200  # blocks, of which a full node knows the newest 128 states


class LateFinality(Manners):
    """A block is final when `LONG` others follow it."""

    def answer(self, chain, method, params):
        if params[:1] == ["finalized"]:
            params = [hex(int(chain("eth_blockNumber"), 16) - LONG), *params[1:]]
        return chain(method, *params)


def mine(bench, blocks):
    for _ in range(blocks):
        bench.web3.provider.make_request("evm_mine", [])


@pytest.mark.parametrize("confirmations", sized(["finalized"], ["finalized", LONG]))
@pytest.mark.long
async def test_what_is_final_counts_where_its_state_is_forgotten(served, bench, confirmations):
    for units in (5, 6):
        bench.send("deposit", 0, units, bench.vault.address)
    bench.commit(bench.statement())
    final = bench.web3.eth.block_number
    bench.send("deposit", 0, 7, bench.vault.address)
    bench.commit(bench.statement())
    mine(bench, final + LONG - bench.web3.eth.block_number)
    url = served(LateFinality(), Forgetful())
    with closing(Chain([url], bench.deployment, confirmations=confirmations)) as chain:
        view = await chain.entries_view(0, 10)
        assert (view.number, view.rollup) == (final, 1)
        assert [entry.units for entry in view.entries] == [5, 6]
        assert view.accumulator == bench.ask("accumulator_at", 2)
        mine(bench, 2)
        view = await chain.entries_view(2, 10)
        assert (view.number, view.rollup) == (final + 2, 2)
        assert [entry.units for entry in view.entries] == [7]


@pytest.mark.long
async def test_logs_left_out_are_noticed_where_the_state_is_forgotten(served, bench):
    for units in (5, 6):
        bench.send("deposit", 0, units, bench.vault.address)
    mine(bench, LONG)
    url = served(Forgetful(), HidesLogs(times=2))
    with closing(Chain([url], bench.deployment, confirmations=LONG)) as chain:
        with pytest.raises(faults.ChainContradiction):
            await chain.entries_view(0, 10)
        assert (await chain.entries_view(0, 10)).count == 2


async def test_an_endpoint_that_is_behind_takes_nothing_back(served, bench, evm):
    bench.send("deposit", 0, 5, bench.vault.address)
    url = served(late := Stands())
    late.answer(partial(ask, bench), "eth_blockNumber", [])
    bench.send("deposit", 0, 6, bench.vault.address)
    with closing(Chain([evm.url, url], bench.deployment)) as chain:
        assert (await chain.entries_view(0, 10)).count == 2
        chain._endpoints.failover._endpoints[0].opens_at = math.inf
        assert (await chain.entries_view(0, 10)).count == 2
        assert chain.statistics().resets == 0


def ask(bench, method, *params):
    return bench.web3.provider.make_request(method, list(params))["result"]


@pytest.mark.long
def test_a_vault_is_found_where_contracts_see_the_parent_chain(served, bench):
    url, made = served(Arbitrum()), bench.deployment
    with Exits([url], made.vault_bytes) as exits:
        assert made.block - Arbitrum.PER_PARENT < exits.deployment.block <= made.block
    found = inspect([url], made.vault_bytes, bench.signers)
    assert found.deployment.block == made.block
    assert found.is_genuine


class Refuses(Manners):
    """Answers nothing about tokens."""

    def answer(self, chain, method, params):
        if method == "eth_call" and params[0]["data"] == "0x313ce567":  # decimals()
            raise Told(-32000, "not in your plan")
        return chain(method, *params)


def test_an_endpoint_that_refuses_is_no_token_without_decimals(served, bench):
    with pytest.raises(faults.ChainContradiction, match="not in your plan"):
        Exits([served(Refuses())], bench.deployment.vault_bytes)


def test_an_endpoint_cannot_have_another_address_fetched(make_relay, monkeypatch):
    """By EIP-3668 a revert can name a URL, which web3 would request."""
    lookup = calldata(
        "OffchainLookup(address,string[],bytes,bytes4,bytes)",
        *(bytes(20), ["https://localhost/{sender}/{data}"], b"", bytes(4), b""),
    )
    error = {"code": 3, "message": "execution reverted", "data": "0x" + lookup.hex()}
    relay = make_relay()
    relay.twist = lambda call, _: json.dumps(
        {"jsonrpc": "2.0", "id": call["id"], "error": error}
    ).encode()
    monkeypatch.setattr(
        "web3.eth.eth.handle_offchain_lookup", lambda *_, **__: pytest.fail("asked")
    )
    with closing(Endpoints([relay.url])) as endpoints, pytest.raises(ContractLogicError):
        endpoints.web3().eth.call({"to": "0x" + "00" * 20})


async def test_a_node_learns_which_of_its_endpoints_gives_no_logs(evm, served, open_chain):
    url = served(Busy("eth_getLogs", code=-32601, message="not in your plan"))
    [fault] = await open_chain(url, evm.url).check_endpoints()
    assert f"{url} cannot read logs" in fault.sentence


async def test_a_node_knows_the_age_of_its_only_endpoints_head(served, open_chain):
    class Frozen(Manners):
        def answer(self, chain, method, params):
            found, old = chain(method, *params), {"timestamp": hex(int(time.time()) - 900)}
            return found | old if method == "eth_getBlockByNumber" else found

    chain = open_chain(served(Frozen()))
    await chain.entries_view(0, 0)
    assert 900 <= chain.head_age_s < 960
