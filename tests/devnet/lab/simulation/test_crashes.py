"""No moment of a crash makes a validator contradict itself; a broken journal would."""

from dataclasses import replace

import pytest

from outcry.devnet.lab.simulation.crashes import run_crash_points
from outcry.devnet.lab.simulation.full.files import open_journal
from tests.devnet.lab.simulation.time_to_search import turns

pytestmark = pytest.mark.long

POINTS = 100
LONG_BATCH = 100  # crash points between two looks at the clock


def unsynced(disk, owner, network, watch):
    """A journal that says that it wrote before the disk did."""
    journal = open_journal(disk, owner, network, watch)
    journal._writer._connection.pragma("synchronous", "OFF")
    return journal


def on_a_lying_disk(disk, owner, network, watch):
    journal = open_journal(disk, owner, network, watch)
    disk.ignores_syncs = True
    return journal


def test_crashes_anywhere_never_make_a_validator_contradict_itself():
    report = run_crash_points(seed=5, count=POINTS)
    assert report.contradictions == ()
    assert report.points == POINTS
    assert report.restarts > POINTS // 2
    assert report.torn > 0
    assert report.lost > 0
    assert report.heights > POINTS // 10, "the network goes on in spite of the crashes"


@pytest.mark.parametrize("journal", [unsynced, on_a_lying_disk])
def test_a_journal_whose_writes_are_not_synced_is_caught(journal):
    report = run_crash_points(seed=1, count=40, journal=journal)
    assert any("signed two" in sentence for sentence in report.contradictions)


def test_the_same_seed_finds_the_same():
    one, other = (run_crash_points(seed=9, count=30) for _ in range(2))
    assert replace(one, seconds=0) == replace(other, seconds=0)


def test_real_signatures_change_nothing():
    report = run_crash_points(seed=3, count=20, signatures="ed25519")
    assert report.contradictions == ()
    assert report.points == 20


def test_progress_is_told():
    heard = []
    run_crash_points(seed=4, count=25, progress=heard.append)
    assert heard[-1] == 25


def test_no_crash_point_that_there_is_time_for_leaves_a_contradiction():
    torn = points = 0
    for turn in turns():
        report = run_crash_points(seed=2026 + turn, count=LONG_BATCH)
        assert report.contradictions == ()
        points += report.points
        torn += report.torn
    assert torn > points // 10
