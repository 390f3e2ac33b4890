"""Five real validators with real proofs. The tests share them, and the last one ends them."""

import json
import os
import signal
import sys
from contextlib import suppress
from unittest.mock import patch

import pytest
import trio

from outcry.client import RefusedByNode
from outcry.devnet.proven.opening import BOND
from outcry.features.proven.client.faults import ProvenOrderEnded
from outcry.features.states.types.blocks import PROVING_S, AuthorizedSlot, build_block
from outcry.features.states.types.slots import Source, StateOrder
from outcry.node.keys import load_keys
from outcry.primitives import bls, groth16
from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.privacy.circuit import Statement
from outcry.privacy.circuit.witness import solve
from outcry.settlement.faults import TransactionReverted
from tests.devnet.scenarios import POLL_S, WAIT_S, until
from tests.features.proven.network import rig
from tests.features.proven.network.rig import MARKET, NAMES, USD, XOM, on_chain
from tests.features.states.world import DAY, proof_of
from tests.sizes import sized

pytestmark = pytest.mark.cluster

EPOCH_S = 3_000  # so epochs end only when the clocks are moved


@pytest.fixture(scope="module")
def network(tmp_path_factory):
    folder, provers = tmp_path_factory.mktemp("proven"), sized(NAMES[:2], NAMES)
    with rig.proven_cluster(folder, provers, epoch_ms=EPOCH_S * 1_000) as network:
        yield network


async def dollars(viewer, account):
    with suppress(RefusedByNode):  # no account before the first deposit
        return (await viewer.account(account)).free(USD)


async def test_traders_deposit_trade_and_withdraw_and_provers_are_paid(network):
    async with network.traders() as (alice, bob):
        before = network.units(bob.address, USD)
        await rig.trade(alice, bob)
        await bob.proven.withdraw("USD", 4)
        await on_chain(lambda: network.units(bob.address, USD) == before + 4_000_000)
        await rig.settled(bob)
        ledger = network.history().ledger
        held = [
            [ledger.account(account_of(network, one)).balances[token] for token in (XOM, USD)]
            for one in (alice, bob)
        ]
        assert held == [[499_000_000, 95_000_000], [9_500_000_000, 985_000]]

        fees = await until(lambda: dollars(bob, network.pay))
        network.advance(EPOCH_S)

        async def are_paid():
            paid = [await dollars(bob, one) or 0 for one in network.provers]
            return sum(paid) > fees - len(paid)

        await until(are_paid)


def account_of(network, trader):
    (account,) = network.history().accounts_of(trader.address)
    return account


async def test_if_all_provers_die_their_block_is_reverted_and_trading_goes_on(network):
    async def kill_provers():
        while True:
            network.signal_provers(signal.SIGKILL)
            await trio.sleep(POLL_S)

    async with network.traders() as traders:
        alice, bob = traders
        await rig.start_all_provers(network, *traders)
        proven = [await one.proven.balances() for one in traders]
        network.signal_provers(signal.SIGSTOP)  # nobody would commit without a prover
        order = await rig.trade(*traders)
        (doomed,) = await on_chain(lambda: network.history().pending)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(kill_provers)
            await bob.confirm(await bob.sell(MARKET, 2, 1))
            await alice.confirm(await alice.buy(MARKET, 1, 1))
            signed = [(await one.balances(), await one.orders()) for one in traders]
            network.advance(PROVING_S + 1)
            with pytest.raises(ProvenOrderEnded, match="a revert has undone"):
                await alice.proven.wait(order, deadline_s=WAIT_S)
            nursery.cancel_scope.cancel()

        assert network.history().reverts == 1
        bonds = {one: network.state.bond(one) for one in network.provers}
        assert bonds == dict.fromkeys(network.provers, BOND) | {doomed.committer: 0}
        for one in traders:
            assert len(await one.proven.history_of(one.address, "void")) == 1
        assert [await one.proven.balances() for one in traders] == proven
        assert [(await one.balances(), await one.orders()) for one in traders] == signed

        await alice.confirm(await alice.buy(MARKET, 1, 1))
        assert not await bob.orders()
        await rig.trade_finally(*traders)


def commit_theft(network, account):
    """Commit a block in which all dollars of an account become fees, under all five signatures."""
    history, layout, quorum = network.history(), network.cluster.layout, network.quorum
    units, now_s = history.ledger.account(account).balances[USD], history.head.time_s
    order = StateOrder(account, USD, USD, units, 0, 1_000, now_s + DAY)
    signature = JubjubKey(b"t" * 32).sign(order.hash(history.domain))
    slot = AuthorizedSlot(order.slot(Source.KEY, units, 0), 0, order.terms, signature, True)
    block, (piece,) = build_block(history.committed_ledger(), history.domain, now_s, [slot], 1)
    digest = quorum.statement(quorum.commits(), block.hash()).digest()
    keys = [
        load_keys(layout.node(one) / "keys.json", layout.passphrase.read_text()) for one in NAMES
    ]
    signatures = [bls.AnchorKey(key.anchor).sign(digest) for key in keys]
    network.chain.send(network.state.post_bond())
    network.chain.send(quorum.commit(block, 0, bls.aggregate(signatures)))
    return block, piece


def proof_regardless(key, claim, piece):
    """What a prover without checks makes of a false piece."""

    def witness(statement, compiled, claim, secrets):
        solved = solve(compiled, claim, statement.choose(claim, secrets))
        assert solved.broken
        return solved.wires

    with patch.object(Statement, "witness", witness), patch.object(groth16, "verify"):
        return proof_of(key, claim, piece, is_real=True)


async def leave(network):
    """The kinds of steps that Alice's command takes."""
    command = [sys.executable, "-m", "outcry.cli.main", "state", "exit", "--json"]
    environment = os.environ | network.environment(0)
    done = await trio.run_process(command, capture_stdout=True, check=False, env=environment)
    return [step["kind"] for step in json.loads(done.stdout)["steps"]]


async def test_a_theft_by_all_validators_is_never_final_and_the_trader_leaves_with_all(network):
    async with network.traders() as (alice, bob):
        if not await alice.proven.history_of(alice.address, "fills"):
            await rig.trade(alice, bob)
        await rig.settled(alice)
        final, balances = network.state.final(), await alice.proven.balances()
        due = {one.number: network.units(alice.address, one.number) + one.free for one in balances}
        block, piece = commit_theft(network, account_of(network, alice))
        await until(alice.proven.status, lambda found: found.condition == "foreign_block")
    network.cluster.stop_nodes()

    proof = proof_regardless(network.chain.plan.keys.small, block.claims()[0], piece)
    with pytest.raises(TransactionReverted, match="wrong proof"):
        network.chain.send(network.state.prove(final + 1, block, [proof]))
    with pytest.raises(TransactionReverted, match="block not final"):
        network.chain.send(
            network.state.claim(final + 1, network.history().blocks[-1].payouts, [0])
        )

    assert await leave(network) == ["forced", "forced", "waiting"]
    network.advance(DAY + 60)
    assert await leave(network) == ["closed", "reverted", "claimed", "exited", "exited"]
    due[XOM] += BOND // 10 // network.state.amount(XOM, 1)[1]
    assert {token: network.units(alice.address, token) for token in due} == due
    assert network.state.last() == network.state.final() == final
