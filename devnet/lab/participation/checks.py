"""Checks of a history of participation, with the figures that show the result.

    for check in check_all(history, calendar): check.name, check.passed, check.seen

A check is True or False, or None where the run was too short for it. None is satisfied by an
empty history: each asks that what it is about has happened at all.
"""

from collections.abc import Callable

from outcry.devnet.lab.participation.cast import Calendar
from outcry.devnet.lab.participation.check import Check
from outcry.devnet.lab.participation.fault_checks import (
    check_censorship,
    check_equivocator,
    check_exits,
    check_margin,
    check_shirking,
)
from outcry.devnet.lab.participation.history import History
from outcry.devnet.lab.participation.ledger_checks import check_agreement, check_money
from outcry.devnet.lab.participation.membership_checks import (
    check_newcomer,
    check_rich,
    check_sybils,
)
from outcry.devnet.lab.participation.power_checks import check_caps, check_change


def check_all(history: History, calendar: Calendar) -> list[Check]:
    """All checks of a history."""
    return [check(history, calendar) for check in CHECKS]


CHECKS: tuple[Callable[[History, Calendar], Check], ...] = (
    check_sybils,
    check_rich,
    check_newcomer,
    check_equivocator,
    check_shirking,
    check_exits,
    check_censorship,
    check_margin,
    check_change,
    check_caps,
    check_agreement,
    check_money,
)
