"""When a round is given up, when a leader proposes, and how often others are asked."""

from outcry.consensus import Timing
from outcry.consensus.replica.pacemaker import Pacemaker
from outcry.consensus.replica.pauses import Pauses

TIMING = Timing(block_interval_ms=25, idle_interval_ms=500, round_timeout_ms=1_000, resend_ms=300)


def started():
    pacemaker = Pacemaker(TIMING)
    pacemaker.start(10_000)
    return pacemaker


def test_patience_grows_with_rounds_that_fail_in_a_row():
    pacemaker = started()
    assert pacemaker.timeout_due_ms == 11_000
    for _ in range(2):
        pacemaker.failed()
    pacemaker.enter(20_000)
    assert pacemaker.timeout_due_ms == 22_250
    pacemaker.succeeded()
    assert pacemaker.timeout_due_ms == 21_000


def test_a_timeout_is_repeated_until_the_next_round_begins():
    pacemaker = started()
    pacemaker.gave_up(11_000)
    assert pacemaker.has_given_up
    assert pacemaker.timeout_due_ms == 11_300
    pacemaker.enter(11_200)
    assert not pacemaker.has_given_up
    assert pacemaker.timeout_due_ms == 12_200


def test_a_leader_without_anything_to_order_waits_longer():
    pacemaker = started()
    assert pacemaker.proposal_due_ms == 10_000
    assert pacemaker.idle_proposal_due_ms == 10_500


def test_with_a_longer_interval_proposals_keep_their_distance_also_in_idle_rounds():
    pacemaker = Pacemaker(Timing(block_interval_ms=40))
    pacemaker.start(10_000)
    pacemaker.proposed(10_490)
    assert pacemaker.proposal_due_ms == pacemaker.idle_proposal_due_ms == 10_530


def test_a_pause_concerns_one_validator():
    pauses = Pauses(100)
    assert pauses.permits(1, 5_000)
    assert not pauses.permits(1, 5_099)
    assert pauses.permits(2, 5_099)
    assert pauses.permits(1, 5_100)
    pauses.clear()
    assert pauses.permits(1, 5_101)
