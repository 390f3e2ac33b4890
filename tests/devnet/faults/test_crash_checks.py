"""The crowd of a crash, and the checks of its audit."""

import pytest

from outcry.devnet.faults import MoneyMissing, PriceNotGood
from outcry.devnet.lab.crash.audit import agreed, covered
from outcry.devnet.lab.crash.crowd import holders, within_limits
from outcry.devnet.lab.crash.sizes import CROWD_TRADERS_MAX


@pytest.mark.parametrize("size", [1, 7, CROWD_TRADERS_MAX])
@pytest.mark.parametrize("lots", [333, -2])
def test_the_winners_of_a_crowd_hold_the_other_side_of_its_losers(size, lots):
    crowd = holders(size, lots, 10)
    assert [one.lots * lots > 0 for one in crowd] == [True] * size + [False] * 2
    assert sum(one.lots for one in crowd) == 0
    assert max(one.leverage for one in crowd) == 10


def test_a_vault_that_lacks_one_unit_fails_the_check():
    assert [covered(vault, 100, str).holds for vault in (99, 100, 101)] == [False, True, True]
    assert "under way" in covered(101, 100, str).seen
    assert MoneyMissing("it is not true").code == "E938"


def test_two_roots_fail_the_check_and_a_silent_node_is_named():
    assert not agreed({"v0": "0xaa", "v1": "0xab"}, 7).holds
    assert not agreed({"v0": ""}, 7).holds
    found = agreed({"v0": "0xaa", "v1": "", "v2": "0xaa"}, 7)
    assert (found.holds, found.seen) == (True, "v0 v2: 0xaa, v1: no answer")


@pytest.mark.parametrize(
    ("room", "leverages"),
    [(30, [50, 20, 10, 15, 2]), (19, [50, 10, 10, 10, 2]), (-1, [10, 10, 10, 10, 2])],
)
def test_a_crowd_has_high_leverages_only_below_the_threshold(room, leverages):
    assert [one.leverage for one in within_limits(holders(3, -10, 100), room, 10)] == leverages


def test_a_note_with_a_semicolon_does_not_replace_the_next_step():
    assert "outcry devnet source" in PriceNotGood("it is stale; wait").told()[1]
