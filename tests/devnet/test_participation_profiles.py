"""Checks of profiles that only the full cast has can fail: on made-up histories."""

from dataclasses import replace

from outcry.devnet.lab.participation.fault_checks import check_censorship, check_exits
from outcry.devnet.lab.participation.history import Seat
from outcry.devnet.lab.participation.membership_checks import check_rich
from tests.devnet.made_up_history import (
    MADE,
    MADE_EPOCHS,
    assert_fails,
    made_up,
    with_seat,
    without,
)


def test_a_validator_that_is_too_powerful_for_its_riches_is_noticed():
    rich = made_up().at(30).seats | {"rich": Seat(1, 200, 0)}
    assert_fails(check_rich, e30={"seats": rich})


def test_a_stopped_validator_that_keeps_its_vote_is_noticed():
    assert_fails(check_exits, e9={"sentences": ()})
    assert_fails(check_exits, e35={"seats": with_seat("stopped", 35)})


def test_a_leave_that_does_not_happen_is_noticed():
    seats = {f"e{epoch}": {"seats": with_seat("leaving", epoch)} for epoch in range(17, 26)}
    assert_fails(check_exits, **seats)
    stakes = {f"e{epoch}": {"stakes": {"leaving": 1}} for epoch in range(21, MADE_EPOCHS + 1)}
    assert_fails(check_exits, **stakes)


def test_a_validator_that_is_never_released_is_noticed():
    gone = {
        f"e{epoch}": {"seats": without("released", epoch)} for epoch in range(15, MADE_EPOCHS + 1)
    }
    assert_fails(check_exits, **gone)


def test_censorship_that_works_is_noticed():
    robbed = {"vote": (50, 100), "report": (99, 100), "propose": (5, 5)}
    for duty in ("vote", "report"):
        spoiled = robbed | {"vote": (100, 100), duty: (10, 100)}
        duties = {
            f"e{epoch}": {"duties": {"diligent": spoiled, "censoring": spoiled}}
            for epoch in range(1, 5)
        }
        assert_fails(check_censorship, **duties)


def test_a_check_that_is_not_reached_is_neither_good_nor_bad():
    brief = replace(made_up(), epochs=made_up().epochs[:3])
    checks = [check(brief, MADE) for check in (check_rich, check_exits)]
    assert [check.passed for check in checks] == [None, None]
