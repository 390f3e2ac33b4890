"""No moment of a crash makes a validator contradict itself; a broken journal would."""

from dataclasses import replace
from statistics import mean

import pytest

from outcry.devnet.lab.simulation.crashes import run_crash_points
from outcry.devnet.lab.simulation.full.files import open_journal
from tests.devnet.lab.simulation.time_to_search import turns
from tests.sizes import sized

pytestmark = pytest.mark.long

POINTS = sized(40, 100)  # in each turn of the search


def on_a_lying_disk(disk, owner, network, watch):
    journal = open_journal(disk, owner, network, watch)
    disk.ignores_syncs = True
    return journal


def test_crashes_anywhere_never_make_a_validator_contradict_itself():
    reports = []
    for turn in turns(1):
        reports.append(run_crash_points(seed=5 + turn, count=POINTS))
        assert reports[-1].contradictions == ()
        assert reports[-1].points == POINTS
    assert mean(report.restarts for report in reports) > POINTS // 2
    assert mean(report.torn for report in reports) > POINTS // 10
    assert any(report.lost for report in reports)
    assert mean(report.heights for report in reports) > POINTS // 10, "the network goes on"


def test_a_disk_that_ignores_syncs_is_caught():
    report = run_crash_points(seed=1, count=40, journal=on_a_lying_disk)
    assert any("signed two" in sentence for sentence in report.contradictions)


def test_the_same_seed_finds_the_same_and_progress_is_told():
    heard = []
    one = run_crash_points(seed=9, count=8)
    other = run_crash_points(seed=9, count=8, progress=heard.append)
    assert replace(one, seconds=0) == replace(other, seconds=0)
    assert heard[-1] == 8


def test_real_signatures_change_nothing():
    report = run_crash_points(seed=3, count=8, signatures="ed25519")
    assert report.contradictions == ()
    assert report.points == 8
