"""An attester earns only if it has executed the block of its check, and answers in time."""

import pytest

from outcry.exchange.pauses import feature_pause
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Pay
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.types.actions import Join, RotateKeys
from outcry.features.staking.types.checks import AnswerCheck, AnswerRefused
from outcry.primitives.election.scores import SCORE_START
from tests.exchange.staking.elected_world import DAY_MS, EPOCH_MS, FOUNDERS, STAKE, ElectedWorld
from tests.exchange.world import BASE, codes, restored

REFUSED = [AnswerRefused.code]


def with_open_checks():
    world = ElectedWorld()
    honest, lazy = world.attesters(STAKE, STAKE)
    world.open_checks()
    assert not codes(world.run(world.answer(honest)))
    return world, honest, lazy


def test_a_copied_answer_earns_nothing():
    world, honest, lazy = with_open_checks()
    assert world.refusals(lazy, AnswerCheck(lazy, world.checks.answers[honest])) == REFUSED
    paid = world.close()
    assert paid[honest] > 0 == paid[lazy]
    assert world.checks.merit(lazy).score < SCORE_START < world.checks.merit(honest).score


def test_attesters_of_one_round_have_different_answers():
    world = ElectedWorld()
    world.attesters(*[STAKE] * 17)
    world.epoch()  # opens their nodes' accounts, which changes the draws
    world.open_checks()
    assert len(set(world.checks.answers.values())) == 17


@pytest.mark.parametrize("late_ms", [0, 1])
def test_an_answer_earns_up_to_its_deadline(late_ms):
    world, _, slow = with_open_checks()
    wait_ms = world.checks.open[slow].deadline_ms - world.exchange.time_ms + late_ms
    assert codes(world.run(world.answer(slow), ms=wait_ms)) == REFUSED * late_ms
    assert (slow in world.close()) == (not late_ms)


def test_an_answer_from_the_snapshot_after_its_block_earns_nothing():
    """The cheat runs the real rule on that snapshot, and even knows which accounts have changed."""
    world = ElectedWorld()
    (cheat,) = world.attesters(STAKE)
    world.checks.on_beacon(b"seed")
    before = world.checks.record()
    world.run(world.envelope(FOUNDERS[0], Pay(BASE, 1, FOUNDERS[1])), ms=EPOCH_MS // 2)
    snapshot = take(world.exchange)
    assert world.checks.answers[cheat] not in snapshot
    copy = restored(world.exchange, snapshot)
    copy.context.touched.update(map(copy.accounts.known, FOUNDERS[:2]))
    copy.context.history, checks = copy.root_parts[1], copy.context.the(Checks)
    checks.restore(before)
    checks.end_block()
    guesses = checks.answers[cheat], world.checks.open[cheat].commitment, copy.root
    assert world.refusals(cheat, *(AnswerCheck(cheat, one) for one in guesses)) == REFUSED * 3
    assert cheat not in world.close()


def test_the_state_before_a_block_does_not_determine_its_answers():
    def answer(units):
        world = ElectedWorld()
        (attester,) = world.attesters(STAKE)
        world.checks.on_beacon(b"seed")
        world.run(world.envelope(FOUNDERS[0], Pay(BASE, units, FOUNDERS[1])), ms=EPOCH_MS // 2)
        return world.checks.answers[attester]

    assert answer(1) == answer(1) != answer(2)


def test_only_a_validator_and_its_node_can_answer_and_only_once():
    world, other, attester = with_open_checks()
    node = world.registry.known(attester).node.evm
    answer = AnswerCheck(attester, world.checks.answers[attester])
    assert world.refusals(other, answer) == REFUSED
    world.run(world.authorization(node))
    assert world.refusals(node, answer, answer) == REFUSED
    assert attester in world.close()


def test_a_check_that_its_epoch_cuts_short_is_not_missed():
    world, _, attester = with_open_checks()
    world.begin()
    assert world.checks.merit(attester).score == SCORE_START


def test_a_check_that_a_pause_interrupts_is_not_missed():
    world, _, attester = with_open_checks()
    world.run(pauses=(feature_pause(Checks),))
    world.exchange.pauses.end_with_epoch(world.exchange.height)
    world.close()
    assert world.checks.merit(attester).score == SCORE_START


def test_a_validator_has_no_check_in_the_epoch_in_which_it_registers():
    world = ElectedWorld()
    world.begin()
    world.do(*world.owners(1), Join(world.keys(), STAKE))
    world.open_checks()
    assert not world.checks.open


def test_new_keys_in_each_epoch_open_only_a_few_accounts():
    world = ElectedWorld()
    (attester,), opened = world.attesters(STAKE), []
    for days in 0, 0, 0, 0, 21, 0:
        keys = world.keys()
        world.begin(world.envelope(attester, RotateKeys(keys)), ms=days * DAY_MS)
        world.open_checks()
        opened.append(world.exchange.account(keys.evm) is not None)
    assert opened == [True, True, True, False, True, False]
