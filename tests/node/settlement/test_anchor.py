"""Validators bring rollup blocks to a real vault, in order, whoever is in the set by then."""

import json
from contextlib import suppress
from types import SimpleNamespace

import pytest
import trio
from msgspec import structs

from outcry import settlement
from outcry.evm.log_spans import LogSpans
from outcry.exchange.types.network import TokenContract
from outcry.node.agreement.members import Members
from outcry.node.config import EvmSection
from outcry.node.faults import OtherHistory
from outcry.node.settlement import anchor as module
from outcry.node.settlement.anchor import Anchor, open_chain
from outcry.node.settlement.observer import Observer
from outcry.primitives.bls import AnchorKey, aggregate
from outcry.primitives.evm.anchors import data_hash, keccak, withdrawal_leaf, word
from outcry.primitives.evm.anchors import signers_hash as anchors_hash
from outcry.settlement.evm import local_chain
from outcry.settlement.faults import ChainBehind, ChainContradiction, TransactionReverted
from tests.client.single_node import CHAIN_ID, GAS_WEI, PLANS
from tests.genesis import deploy_vault
from tests.node.signing_house import CHANGES, GENESIS, KEYS, House, rollup, signers_of
from tests.providers import provider
from tests.settlement.conftest import Relay
from tests.settlement.manners import HidesReverts, Pruned
from tests.sizes import sized

PATIENCE_S = 60
TURN_MS = 2_000


@pytest.fixture(scope="module")
def evm(tmp_path_factory):
    with local_chain(tmp_path_factory.mktemp("chain")) as url:
        yield url


@pytest.fixture
def validators(evm, tmp_path, monkeypatch):
    """A maker of four of them, each with its way to a new vault."""
    monkeypatch.setattr(module, "POLL_MS", 50)
    open_now = []

    def make(
        silence_s=1_000, confirmations=0, endpoints=None, window_s=0, turn_ms=TURN_MS, version=3
    ):
        exchange = structs.replace(GENESIS.exchange, chain_id=CHAIN_ID, vault_version=version)
        times = {"silence_s": silence_s, "window_s": window_s, "grace_s": 0}
        with settlement.Deployer(evm, settlement.dev_key(0)) as deployer:
            vault = deploy_vault(deployer, exchange, GENESIS.validators, PLANS, **times)
            deployer.send_gas([key.evm_key().address for key in KEYS], GAS_WEI)
        genesis = structs.replace(
            GENESIS,
            exchange=exchange,
            vault=vault.vault_bytes,
            vault_block=vault.block,
            contracts=[TokenContract(item.address_bytes, item.scale) for item in vault.tokens],
        )
        (folder := tmp_path / vault.vault).mkdir()
        houses = [House(folder, place, [key], genesis) for place, key in enumerate(KEYS)]
        anchors = []
        for house, key in zip(houses, KEYS, strict=True):
            house.others = [other for other in houses if other is not house]
            members = Members(genesis, key.signing().public)
            chain = open_chain(
                EvmSection(endpoints or [evm], confirmations, poll_ms=50), genesis, key.evm
            )
            anchor = Anchor(
                chain,
                house.rollups,
                house.index,
                members,
                tokens=genesis.exchange.tokens,
                turn_ms=turn_ms,
                may_send=True,
            )
            anchors.append(anchor)
            open_now.append((house, chain))
        return houses, anchors

    yield make
    for house, chain in open_now:
        house.close()
        chain.close()


async def cut(houses, number, height, signers=b""):
    """All of them cut a rollup block, and sign it."""
    for house in houses:
        house.record(height, rollup(number, height, signers))
        house.checkpoint(height)
    for _ in range(2):
        for house in houses:
            await house.rollups.step()


@pytest.mark.long
async def test_each_rollup_is_sent_once_and_the_last_one_says_who_signs_the_next(validators):
    houses, anchors = validators(turn_ms=1_000 * PATIENCE_S)
    async with trio.open_nursery() as nursery:
        for house, anchor in zip(houses, anchors, strict=True):
            await house.start()
            nursery.start_soon(anchor.run)
        await cut(houses, 1, 5, signers_of(KEYS[3], KEYS[0], powers=[2, 5]))
        await cut(houses, 2, 6, signers_of(KEYS[2]))
        await cut(houses, 3, 7)
        with trio.fail_after(PATIENCE_S):
            while {anchor.committed for anchor in anchors} != {3}:
                await trio.sleep(0.05)
        nursery.cancel_scope.cancel()
    assert sum(anchor.statistics().sent for anchor in anchors) == 3
    assert {anchor.committed_height for anchor in anchors} == {7}
    for number in (1, 2, 3):
        assert sum(bool(house.index.rollup(number).transaction) for house in houses) == 1
    assert houses[0].index.rollup(2).absent == 0b01


@pytest.mark.long
async def test_when_one_does_not_send_the_next_takes_over(validators):
    houses, anchors = validators()
    for house in houses:
        await house.start()
    began_s = trio.current_time()
    await cut(houses, 1, 5)
    with trio.fail_after(PATIENCE_S):
        while not anchors[3].committed:
            await anchors[3].step()
    assert trio.current_time() >= began_s + 2 * TURN_MS / 1_000, "the turns are 1, 2, 3, 0"


@pytest.mark.long
async def test_a_sender_that_has_published_parts_gets_one_more_turn(validators, monkeypatch):
    monkeypatch.setattr(settlement.publication, "PART_BYTES_MAX", 2)
    houses, anchors = validators()
    for house in houses:
        await house.start()
    await cut(houses, 1, 5)
    parts, committed = settlement.publication.parts([], CHANGES), []
    anchors[2]._turn_ms = 0
    for count in (1, 2):
        await anchors[1].chain._publish(parts[:count])
        await anchors[2].step()
        committed.append(anchors[2].committed)
    assert committed == [0, 1]
    assert anchors[2].chain.statistics().sent == len(parts) - 2


@pytest.mark.long
@pytest.mark.endpoint(empty_block_s=None)
async def test_a_rollup_is_final_when_it_is_deep_enough(validators, evm):
    houses, (anchor, *_) = validators(confirmations=2)
    for house in houses:
        await house.start()
    await cut(houses, 1, 5)
    with trio.fail_after(PATIENCE_S):
        while not anchor.committed_height:
            await anchor.step()
    with settlement.Deployer(evm, settlement.dev_key(1)) as somebody:
        found = []
        for _ in range(3):
            await anchor.step()
            found.append((anchor.committed_height, anchor.final_height))
            somebody.send_gas([bytes(20)], 1)  # another block
    assert found == [(5, 0), (5, 0), (5, 5)]


@pytest.fixture
def long_inbox(evm, monkeypatch):
    """Makes a validator's chain one whose history takes several calls to read."""

    def make(chain):
        with settlement.Deployer(evm, settlement.dev_key(0)) as deployer:
            deployer.fund(chain.deployment, 0, [(bytes([i]) * 20, 5) for i in range(1, 4)])
        monkeypatch.setattr(settlement.inbox, "SPANS_PER_CALL_MAX", 1)
        chain._ledger._window._logs._spans = LogSpans(1)
        return chain

    return make


@pytest.mark.long
async def test_a_long_inbox_keeps_no_rollup_waiting(validators, long_inbox):
    houses, anchors = validators()
    with pytest.raises(ChainBehind):
        await long_inbox(anchors[1]._chain).entries_view(0, 10)
    for house in houses:
        await house.start()
    await cut(houses, 1, 5)
    await anchors[1].step()
    assert anchors[1].committed == 1


@pytest.mark.long
async def test_reading_a_long_inbox_is_no_outage(validators, long_inbox):
    _, anchors = validators()
    observer = Observer(long_inbox(anchors[0]._chain), poll_ms=10, next_entry=lambda: 0)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(observer.run)
        with trio.fail_after(PATIENCE_S):
            while observer.statistics().entries < 3:
                await trio.sleep(0.01)
        nursery.cancel_scope.cancel()
    assert observer.statistics().failures == 0


async def test_another_history_on_chain_stops_the_node(validators):
    houses, anchors = validators()
    for house in houses:
        await house.start()
    await cut(houses[:3], 1, 5)
    houses[3].record(5, rollup(1, 5)._replace(balance_root=b"?" * 32))
    await anchors[1].step()
    with pytest.raises(OtherHistory):
        await anchors[3].step()


SIGNERS = [(item.anchor, item.power) for item in GENESIS.validators]


def stated(vault, number, height, **changed):
    """What validators mean to sign, or somebody else who has their keys."""
    row, signers_hash = rollup(number, height), anchors_hash(SIGNERS)
    made = settlement.RollupStatement(CHAIN_ID, vault, *row[:8], signers_hash)
    return structs.replace(made, **changed)


async def steal(chain, *statements, parts=None):
    """Commit what all keys have signed."""
    for statement in statements:
        signed = [AnchorKey(key.anchor).sign(statement.digest()) for key in KEYS]
        told = parts or settlement.publication.parts([], CHANGES)
        await chain.post_rollup(statement, told, SIGNERS, 0, aggregate(signed))


async def go_on(houses, anchors, until):
    """Everybody does his work until something holds."""
    with trio.fail_after(PATIENCE_S):
        while not await until():
            for house, anchor in zip(houses, anchors, strict=True):
                with suppress(TransactionReverted):  # another one was faster
                    await anchor.step()
                await house.rollups.step()


@pytest.fixture(params=[2, 3])
async def thieves(validators, request):
    """Four validators, and the chain as who has their keys uses it."""
    houses, anchors = validators(window_s=1_000, version=request.param)
    for house in houses:
        await house.start()
    return houses, anchors, anchors[0]._chain


@pytest.mark.long
async def test_validators_dispute_what_was_signed_before_they_did(thieves):
    houses, anchors, chain = thieves
    await steal(chain, stated(chain.deployment.vault_bytes, 1, 5, balance_root=b"?" * 32))
    for anchor in anchors:
        await anchor.step()
    await cut(houses, 1, 5)
    await go_on(houses, anchors, chain.is_stopped)
    await anchors[1].step()
    assert (anchors[1].is_stopped, anchors[1].payable) == (True, 0)


@pytest.mark.long
async def test_a_withdrawal_that_nobody_made_is_disputed_though_all_balances_are_right(thieves):
    houses, anchors, chain = thieves
    await cut(houses, 1, 5)
    parts = settlement.publication.parts(
        [settlement.PublishedWithdrawal(b"\x66" * 20, 0, 100)], CHANGES
    )
    leaf = withdrawal_leaf(1, 0, b"\x66" * 20, 0, 100, 0)
    changed = {"withdrawal_root": leaf, "data_hash": data_hash(parts)}
    await steal(chain, stated(chain.deployment.vault_bytes, 1, 5, **changed), parts=parts)
    await go_on(houses, anchors, chain.is_stopped)


@pytest.mark.long
async def test_a_true_rollup_block_does_not_hide_the_forged_one_before_it(thieves):
    houses, anchors, chain = thieves
    await cut(houses, 1, 5)
    await cut(houses, 2, 6)
    vault = chain.deployment.vault_bytes
    await steal(chain, stated(vault, 1, 5, balance_root=b"?" * 32), stated(vault, 2, 6))
    await go_on(houses, anchors, chain.is_stopped)
    assert (await chain.last_rollup()).number == 0


@pytest.mark.long
async def test_an_endpoint_that_refuses_to_answer_keeps_nobody_from_disputing(validators, evm):
    question = "0x" + keccak(b"last_rollup()")[:4].hex()

    def twist(call, forward):
        if call["method"] == "eth_call" and call["params"][0]["data"] == question:
            fault = {"code": -32005, "message": "too many requests"}
            return json.dumps({"jsonrpc": "2.0", "id": call["id"], "error": fault}).encode()
        return forward(json.dumps(call).encode())

    relay = Relay(evm)
    relay.twist = twist
    houses, anchors = validators(window_s=1_000, endpoints=[evm, relay.url])
    for house in houses:
        await house.start()
    await cut(houses, 1, 5)
    chain = anchors[0]._chain
    await steal(chain, stated(chain.deployment.vault_bytes, 1, 5, balance_root=b"?" * 32))
    await go_on(houses, anchors, chain.is_stopped)
    relay.die()


@pytest.mark.long
async def test_an_endpoint_that_fails_at_reverts_keeps_nobody_from_disputing(validators, evm):
    with provider(evm, HidesReverts()) as url:
        houses, anchors = validators(window_s=1_000, endpoints=[url])
        for house in houses:
            await house.start()
        await cut(houses, 1, 5)
        await cut(houses, 2, 6)
        chain = anchors[0].chain
        vault = chain.deployment.vault_bytes
        await steal(chain, stated(vault, 1, 5), stated(vault, 2, 6, balance_root=b"?" * 32))
        await go_on(houses, anchors, chain.is_stopped)
        assert (await chain.last_rollup()).number == 1


@pytest.mark.long
@pytest.mark.parametrize("window_s", sized([1_000], [0, 1_000]))
async def test_rollup_blocks_are_sent_and_reported_without_any_log(validators, evm, window_s):
    with provider(evm, pruned := Pruned(oldest=1 << 60)) as url:
        houses, anchors = validators(window_s=window_s, endpoints=[url])
        anchor, chain = anchors[1], anchors[1].chain
        with settlement.Deployer(evm, settlement.dev_key(0)) as deployer:
            deployer.fund(chain.deployment, 0, [(b"a" * 20, 5)])
        for house in houses:
            await house.start()
        for number in range(1, 6):
            await cut(houses, number, 4 + number)
        statements = [stated(chain.deployment.vault_bytes, n, 4 + n) for n in range(1, 5)]
        await steal(chain, *statements[:2])
        await chain.inspect(lambda web3: web3.provider.make_request("evm_increaseTime", [window_s]))
        await steal(chain, *statements[2:])
        await anchor.step()
        assert (anchor.committed, anchor.payable) == (5, 2 if window_s else 4)
        assert pruned.asked["eth_getLogs"] == 0

        observer, reports = Observer(chain, poll_ms=10, next_entry=lambda: 0), []
        observer.driver = SimpleNamespace(post=reports.append)
        with pytest.raises(ChainContradiction, match="pruned history"):
            await observer.look()
        assert len(reports) == 1


@pytest.mark.long
async def test_nothing_is_sent_to_a_vault_that_has_stopped(validators):
    houses, anchors = validators(silence_s=1)
    for house in houses:
        await house.start()
    await cut(houses, 1, 5)
    for _ in range(2):  # each block is a second later at least
        await anchors[0]._chain.send_wei(bytes(20), 1)
    await anchors[0]._chain.stop()
    for _ in range(3):
        await anchors[1].step()
    assert anchors[1].is_stopped
    assert anchors[1].committed == 0


@pytest.mark.long
async def test_what_a_single_endpoint_says_stops_nobody(validators, evm):
    """It is asked first, and says that the vault has stopped."""
    question = "0x" + keccak(b"stopped()")[:4].hex()

    def twist(call, forward):
        answer = json.loads(forward(json.dumps(call).encode()))
        if call["method"] == "eth_call" and call["params"][0]["data"] == question:
            answer["result"] = "0x" + word(1).hex()
        return json.dumps(answer).encode()

    relay = Relay(evm)
    relay.twist = twist
    houses, anchors = validators(endpoints=[relay.url, evm])
    for house in houses:
        await house.start()
    await cut(houses, 1, 5)
    await anchors[1].step()
    relay.die()
    assert (anchors[1].is_stopped, anchors[1].committed) == (False, 1)
