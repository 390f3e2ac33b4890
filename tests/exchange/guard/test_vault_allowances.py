"""The allowances that rollup blocks state to the third vault."""

import pytest
from msgspec.structs import replace

from outcry.exchange import EntryKind
from outcry.exchange.guard.allowances import SHARE_PPM_MAX
from outcry.exchange.money import light_rollups
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.tokens import AdmittedToken
from outcry.exchange.types.vault_terms import first_allowances
from outcry.features.governance.types.actions import AcceptProposal
from outcry.features.governance.types.errors import InvalidChange
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.guard import decode_terms
from tests.exchange.guard.guarded_world import FLOOR, GuardedWorld
from tests.exchange.staking.elected_world import FOUNDERS
from tests.exchange.world import QUOTE, make_genesis, restored
from tests.features.governance.world import proposal

OWNER = FOUNDERS[0]
ALLOWANCE = 2**24
HELD = 51 * ALLOWANCE  # 2% of it are rounded down to the allowance


def holding(**staking):
    world = GuardedWorld(**staking)
    world.chain.add(OWNER, QUOTE, HELD)
    world.begin()
    return world


@pytest.fixture
def world():
    made = holding()
    made.wait(8)
    return made


def withdraw(world, units):
    rollup = world.begin(world.envelope(OWNER, Withdraw(QUOTE, units, OWNER))).rollup
    assert [one.units for one in rollup.withdrawals] == [units]
    return rollup


def test_a_floor_is_no_guess_on_a_real_chain_and_generous_on_others():
    tokens = [Token("USD", 6, 10_000), Token("BTC", 8), Token("TINY", 9, 10**15)]
    genesis = make_genesis(tokens=tokens)
    assert first_allowances(replace(genesis, chain_id=1)) == {0: 10**10, 1: 0, 2: AMOUNT_MAX}
    assert first_allowances(genesis) == {0: 10**16, 1: 10**18, 2: AMOUNT_MAX}


def test_a_deposit_counts_after_seven_whole_days():
    world = holding()
    world.wait(7)
    assert world.allowances[QUOTE] == FLOOR
    world.exchange = restored(world.exchange)
    world.wait(1)
    assert world.allowances[QUOTE] == ALLOWANCE


@pytest.mark.parametrize("is_light", [False, True])
def test_the_rollup_block_with_a_withdrawal_states_the_lower_allowance(
    world, monkeypatch, is_light
):
    if is_light:
        monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 0)
    rollup = withdraw(world, HELD // 2)
    assert (world.exchange.rollups.valued_height < rollup.height) == is_light
    assert decode_terms(rollup.terms).allowances[QUOTE] == ALLOWANCE // 2


def test_a_light_block_has_the_vault_check_the_entries_that_it_does_not_consume(world, monkeypatch):
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 0)
    world.chain.add(OWNER, QUOTE, 1, EntryKind.WITHDRAW)
    world.chain.add(OWNER, QUOTE, HELD)
    world.run()
    rollup, inbox = world.begin(ms=61_000).rollup, world.exchange.inbox
    assert rollup.entries == inbox.next_index - 2
    assert decode_terms(rollup.terms)[2:] == (inbox.next_index, inbox.accumulator)


def test_a_small_withdrawal_and_a_huge_deposit_state_nothing(world):
    assert withdraw(world, HELD // 100).terms == b""
    world.chain.add(OWNER, QUOTE, 1_000 * HELD)
    assert world.begin().rollup.terms == b""


def test_money_that_has_left_for_a_moment_is_missing_for_a_week(world):
    withdraw(world, HELD)
    world.chain.add(OWNER, QUOTE, HELD)
    world.wait(7)
    assert world.allowances[QUOTE] == FLOOR


def test_a_later_token_has_no_floor(world):
    world.exchange.context.add_token(AdmittedToken(3, Token("NEW", 6), b"c" * 20, 1, 7))
    assert decode_terms(world.begin().rollup.terms).allowances == {3: 0}


@pytest.mark.parametrize(
    ("name", "value", "held", "before", "after"),
    [
        ("allowance_share", 40_000, HELD, ALLOWANCE, 2 * ALLOWANCE),
        ("allowance_floor", 2 * FLOOR, 1, FLOOR, 2 * FLOOR),
    ],
)
def test_a_proposal_loosens_an_allowance_after_seven_days(name, value, held, before, after):
    day_ms = 10_000
    world = GuardedWorld(day_ms=day_ms)
    world.chain.add(OWNER, QUOTE, held)
    world.begin()
    world.begin(ms=8 * day_ms)
    world.do(OWNER, proposal({name: value}))
    for voter in world.voters:
        world.do(voter, AcceptProposal(1))
    world.begin(ms=7 * day_ms - 1)
    assert world.allowances[QUOTE] == before
    world.begin()
    world.exchange = restored(world.exchange)
    world.begin()
    assert world.allowances[QUOTE] == after


def test_no_proposal_passes_the_bounds():
    world = GuardedWorld()
    for values in {"allowance_share": SHARE_PPM_MAX + 1}, {"allowance_floor": 10 * FLOOR + 1}:
        assert world.refusals(OWNER, proposal(values)) == [InvalidChange.code]
