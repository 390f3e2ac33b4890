"""An operator tries every theft on the embedded chain, then vanishes. All proofs are real."""

from unittest.mock import patch

import pytest

from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.keys import development_state_keys
from outcry.features.states.types.slots import Target
from outcry.privacy.circuit import Statement
from outcry.privacy.circuit.witness import solve
from outcry.settlement.faults import TransactionReverted
from tests.features.states.contracts.rig import BURNT, credit
from tests.features.states.world import BOND, DAY, ETH, FUNDS, HOUR, USD, XOM, Template
from tests.sizes import sized

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]


@pytest.fixture
def world(request, tmp_path):
    template = sized(
        lambda: request.getfixturevalue("world_template"),
        lambda: Template.deployed(tmp_path / "template", development_state_keys()),
    )()
    with template.copy(tmp_path / "world") as world:
        yield world


def refused(reason):
    return pytest.raises(TransactionReverted, match=reason)


def proofs_regardless(world, built):
    """What a prover without checks makes of a block, and the guards that the block breaks."""
    broken = []

    def witness(statement, compiled, claim, secrets):
        solved = solve(compiled, claim, statement.choose(claim, secrets))
        broken.extend(name.split(": ")[-1] for name in solved.broken)
        return solved.wires

    with (
        patch.object(Statement, "witness", witness),
        patch("outcry.primitives.groth16.verify", return_value=True),
    ):
        return world.proofs(built, is_real=True), broken


def cannot_prove(world, built, guard):
    """Commit a false block, fail to prove it and to be paid, and lose the bond."""
    world.send(world.state.commit(built.block))
    proofs, broken = proofs_regardless(world, built)
    assert guard in broken
    with refused("wrong proof"):
        world.send(world.state.prove(built.number, built.block, proofs))
    with refused("block not final"):
        world.claim(built.number)
    world.advance(HOUR + 1)
    world.carol.send(world.state.revert_blocks())
    world.send(world.state.post_bond())


def try_thefts(world, filled):
    """What Alice sells and does not get would be the operator's fee."""
    alice = world.alice
    order = world.order(alice, USD, USD, 100, 90)
    honest = alice.fill(order, 100, 90)
    unsigned = alice.fill(order._replace(least=0), 100, 0)._replace(signature=honest.signature)
    for guard, slots in (
        ("the signature holds in x", [unsigned]),
        ("the order is not overfilled", [alice.fill(order, 200, 180)]),
        ("the price is within the limit", [alice.fill(order, 100, 89)]),
        ("the order is not overfilled", filled),
        ("the order has not expired", [alice.fill(order._replace(until=world.now() - 1), 100, 90)]),
    ):
        cannot_prove(world, world.build(slots), guard)

    built = world.build([honest])
    words = [unsigned.slot.word, *built.block.words[1:]]
    other = built._replace(block=built.block._replace(words=words))
    cannot_prove(world, other, "the words are the published ones")

    with refused("money out of nothing"):
        world.commit([credit(0, USD, 1)])

    world.deposit(world.bob, USD, 7)
    world.deposit(alice, ETH, 5)
    with refused("not the next entry"):
        world.commit(world.inbox()[1:])

    world.commit([*world.inbox(), unsigned])  # and it never sends a proof


def leave(url, address, secret):
    """Pay everybody, knowing only an endpoint and the contract's address."""
    with StatesChain.connect([url], address, secret) as chain:
        state = StateContract(chain, 1)
        history = StateFollower(state).sync()
        chain.send(state.close_overdue(history.finally_consumed))
        chain.send(state.revert_blocks())
        for logged in history.blocks[: history.final]:
            unpaid = state.unpaid(logged.number, logged.payouts)
            chain.send(state.claim(logged.number, logged.payouts, unpaid))
        for index in range(history.finally_consumed, len(history.inbox)):
            chain.send(state.refund(index))
        for number, account in history.ledger.accounts.items():
            for token, units in account.balances.leaves.items():
                path = history.ledger.exit_path(number, token)
                chain.send(state.exit(number, token, units, path))
        for receiver in chain.sender.address, BURNT:
            chain.send(chain.pay_owed(receiver))


def test_a_dishonest_operator_takes_nothing_and_everybody_leaves_from_the_logs(world):
    operator, alice, bob, carol = world.parties
    stake = world.chain.balance(world.tokens[XOM], operator.address)
    world.open(alice, USD, 1_000)
    world.open(bob, XOM, 1_000)
    trade = [
        alice.fill(world.order(alice, USD, XOM, 300, 200), 300, 200),
        bob.fill(world.order(bob, XOM, USD, 200, 300, target=Target.WALLET), 200, 300),
    ]
    world.prove(world.commit([*world.inbox(), *trade]), is_real=True)

    try_thefts(world, trade)
    world.advance(DAY + 1)
    coins = world.units(alice.address, ETH)
    leave(world.url, world.address, carol.secret)

    for party, gains in (alice, [-300, 200]), (bob, [300, -200]):
        assert [world.units(party.address, token) - FUNDS for token in (USD, XOM)] == gains
    assert world.units(alice.address, ETH) == coins + 5
    assert world.units(operator.address, USD) == FUNDS
    assert world.chain.balance(world.tokens[XOM], operator.address) == stake - 6 * BOND
    for contract in world.chain.states, world.chain.blocks:
        assert [world.chain.balance(token, contract.address) for token in world.tokens] == [0] * 3
