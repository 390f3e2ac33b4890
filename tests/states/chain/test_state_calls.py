"""The bindings reach the contracts, and a transaction happens once."""

import pytest

from outcry.primitives.states.blocks import AuthorizedSlot
from outcry.primitives.states.slots import Source, Target
from outcry.settlement.states.chain import StatesChain
from outcry.settlement.states.messages import open_digest, pull_digest, run_digest
from outcry.settlement.states.state import AuthoredRun
from tests.states.world import DAY, ETH, FUNDS, USD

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
