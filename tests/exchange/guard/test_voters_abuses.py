"""Voters abuse their reports and votes, so that all validators compute the same rollup blocks."""

import pytest
from msgspec.structs import replace

from outcry.exchange.types.tokens import TrialReport
from outcry.features.staking.types.actions import Leave
from outcry.features.tokens.types.actions import AdmitToken, ProposeToken
from outcry.features.tokens.types.errors import TokenRefused
from outcry.node.execution.state import State, read_state, write_state
from tests.exchange.guard.guarded_world import GuardedWorld
from tests.exchange.staking.elected_world import DAY_MS, FOUNDERS, FUNDS, STAKE
from tests.exchange.staking.test_convictions import accuse
from tests.exchange.world import observed
from tests.node.signing_house import GENESIS

CONTRACT, LATER = b"c" * 20, 3


@pytest.fixture
def world():
    return GuardedWorld()


def admit(world, contract):
    """All voters call a contract sound, and vote for it with a huge size; return the refusals."""
    world.do(FOUNDERS[0], ProposeToken("NEW", contract, 6))
    world.run(reports=tuple(enumerate([TrialReport(1, "sound", 1)] * len(FOUNDERS))))
    motion = AdmitToken(1, "NEW", contract, 10**9)
    return {code for voter in FOUNDERS for code in world.refusals(voter, motion)}


def test_voters_cannot_give_a_token_of_the_genesis_a_second_allowance(world):
    world.exchange.context.contracts = (CONTRACT,)
    assert admit(world, CONTRACT) == {TokenRefused.code}
    assert not world.exchange.context.later_tokens


def test_a_node_tells_its_exchange_the_contracts_also_after_a_snapshot():
    first, contracts = State.first(GENESIS), [one.address for one in GENESIS.contracts]
    for state in first, read_state(write_state(first), GENESIS):
        assert list(state.exchange.context.contracts) == contracts != []


def test_the_allowance_of_a_later_token_follows_its_holdings_and_not_its_size(world):
    assert not admit(world, CONTRACT)
    world.chain.add(FOUNDERS[0], LATER, 50 * 1_024)
    world.begin()
    assert world.allowances[LATER] == 0
    world.wait(8)
    assert world.allowances[LATER] == 1_024


def test_stolen_keys_can_have_all_voters_slashed_out_of_the_next_tree(world):
    (thief,) = world.attesters(STAKE)
    for seed, _ in enumerate(FOUNDERS, 1):
        world.run(seen=replace(observed([]), accusation=accuse(seed)))
    world.begin(ms=DAY_MS)
    assert world.stakes() == {thief: STAKE}


def test_a_leap_of_block_time_frees_a_stake_that_has_just_entered_a_tree(world):
    (thief,) = world.attesters(FUNDS)
    world.begin(ms=DAY_MS)
    assert world.stakes()[thief] == FUNDS
    world.do(thief, Leave())
    world.wait_out_unbonding()
    assert world.wallet(thief)[0] >= FUNDS
