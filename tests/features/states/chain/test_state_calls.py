"""The bindings reach the contracts, and a transaction happens once."""

import json

import pytest
from msgspec.structs import replace

from outcry.features.states.settlement import faults
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.deployment import deploy_states, verify_states
from outcry.features.states.settlement.messages import open_digest, pull_digest, run_digest
from outcry.features.states.settlement.state import AuthoredRun
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import Source, Target
from outcry.settlement.faults import PreparedUnusable
from outcry.settlement.sender import Sender
from tests.features.states.world import DAY, ETH, FUNDS, USD

pytestmark = pytest.mark.long


def test_money_enters_and_leaves_by_withdrawal_exit_and_refund(world):
    alice = world.alice
    world.open(alice, USD, 1_000)
    order = world.order(alice, USD, USD, 100, 90, target=Target.WALLET)
    world.claim(world.settle([*world.inbox(), alice.fill(order, 100, 90)]).number)
    assert world.state.unpaid(1, world.history().blocks[0].payouts) == []
    world.deposit(alice, ETH, 5)
    world.send(world.state.close())
    world.exit(alice.account, USD)
    world.send(world.state.refund(2))
    assert world.state.has_exited(alice.account, USD)
    assert world.units(alice.address, USD) == FUNDS - 10
    assert world.units(world.chain.burner.address, USD) == 5
    assert world.units(world.address, USD) == world.units(world.address, ETH) == 0


def test_the_contracts_accept_all_three_signed_messages(world):
    bob, state, expires = world.bob, world.state, world.now() + DAY
    signature = bob.wallet.sign(open_digest(state, bob.address, 7, expires))
    receipt = world.send(state.open_for(bob.address, 7, expires, signature))
    _, bob.account = world.chain.opened_by(receipt)
    order = world.order(bob, USD, USD, 50, 50, other=bob.account)
    bob.chain.allow(world.address, *state.amount(USD, 50))
    world.send(state.pull(order, bob.wallet.sign(pull_digest(state, order))))
    assert world.history().orders == {order.head: order}
    slot = order.slot(Source.REGISTERED, 50, 50)
    signature = bob.wallet.sign(run_digest(state, bob.account, [slot.word], 1))
    slots = [*world.inbox(), AuthorizedSlot(slot, order.hash(state.domain), order.terms)]
    world.commit(slots, [AuthoredRun(bob.account, 2, 1, 1, signature)])
    assert state.author_nonce(bob.account) == 1


def test_the_address_alone_gives_the_whole_deployment(world):
    with StatesChain.connect([world.url], world.address) as chain:
        assert chain.deployment == world.deployment
        assert chain.plan.has_development_keys


def killing(monkeypatch, *, after, arrives):
    """End the sender at the transaction after so many, which the chain gets if it `arrives`."""
    broadcast, left = Sender._broadcast, iter(range(after, -1, -1))

    def killed(sender, sent):
        if next(left):
            return broadcast(sender, sent)
        if arrives:
            broadcast(sender, sent)
        monkeypatch.undo()
        raise KeyboardInterrupt

    monkeypatch.setattr(Sender, "_broadcast", killed)
    return pytest.raises(KeyboardInterrupt)


@pytest.mark.parametrize("arrives", [False, True])
def test_a_transaction_happens_once_across_a_kill(world, tmp_path, monkeypatch, arrives):
    call, record = world.state.open(7, ETH, 100 * 10**6), tmp_path / "open.json"
    with killing(monkeypatch, after=0, arrives=arrives):
        world.send(call, record)
    with StatesChain([world.url], world.deployment, world.operator.secret) as chain:
        with pytest.raises(faults.StateRecordUnusable):
            chain.send(world.state.close(), record)
        first = chain.send(call, record)
        monkeypatch.setattr(Sender, "receipt", lambda *_: None)  # as if it were mined later
        assert chain.send(call, record) == first
    assert world.state.held(ETH) == 100 * 10**6


def test_nothing_is_sent_if_the_record_is_unwritable_or_damaged(world, tmp_path, monkeypatch):
    call, record = world.state.open(7, ETH, 100 * 10**6), tmp_path / "open.json"
    (unwritable := tmp_path / "link").symlink_to(tmp_path / "missing")
    with pytest.raises(faults.StateRecordUnusable, match="cannot write"):
        world.send(call, unwritable / "open.json")
    with killing(monkeypatch, after=0, arrives=False):
        world.send(call, record)
    stored = json.loads(record.read_text())
    for damaged in ("", "{", json.dumps(stored | {"hashes": []}), json.dumps(stored | {"raw": ""})):
        record.write_text(damaged)
        with pytest.raises(faults.StateRecordUnusable, match="damaged"):
            world.send(call, record)
    assert world.state.held(ETH) == 0


def test_a_deployment_goes_on_after_a_kill_with_its_own_plan(world, tmp_path, monkeypatch):
    chain, plan = world.alice.chain, world.deployment.plan
    with killing(monkeypatch, after=3, arrives=False):
        deploy_states(chain, plan, tmp_path)
    with pytest.raises(PreparedUnusable):
        deploy_states(chain, replace(plan, token_fee=1), tmp_path)
    deploy_states(chain, plan, tmp_path)
    assert chain.sender.next_nonce() == 9


def test_other_contracts_and_other_wiring_are_refused(world, tmp_path, monkeypatch):
    copy = world.send(StateCall(None, world.deployment.creations()[-2])).contract
    with monkeypatch.context() as patch:
        patch.setattr(StateLedger, "root", 5)  # balances that nobody has deposited
        rigged = deploy_states(world.chain, world.deployment.plan, tmp_path).address()
    for address in (world.bob.address, world.tokens[USD], copy, rigged):
        with pytest.raises(faults.StatesNotGenuine):
            verify_states(world.chain, address)


def test_development_keys_are_refused_elsewhere_under_any_label(world):
    plan = replace(world.deployment.plan, keys=replace(world.keys, ceremony=b"c" * 32))
    with pytest.raises(faults.StateKeysForgeable):
        StatesChain([world.url], replace(world.deployment, chain_id=1, plan=plan))


def test_refusals_have_codes_and_leave_no_record(world, tmp_path):
    state, block = world.state, world.build().block
    for fault, call in (
        (faults.StateCallForbidden, state.close()._replace(gas=100_000)),
        (faults.StateCommitForbidden, state.commit(block)),
        (faults.StateBlockOutdated, state.commit(block._replace(parent=1))),
        (faults.StateCallEarly, state.refund(0)),
        (faults.StateCallUnfunded, state.open(1, USD, FUNDS + 1)),
    ):
        with pytest.raises(fault):
            world.alice.send(call, tmp_path / "record")
    with pytest.raises(faults.StateNotFound):
        state.amount(3, 1)
    world.send(state.close())
    with pytest.raises(faults.StateCallAfterClosing):
        world.open(world.alice)
