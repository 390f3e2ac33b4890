"""Validators' reports are counted by voting power."""

import pytest

from outcry.exchange.governance.quorum import QuorumTally

POWERS = {b"a": 6, b"b": 1, b"c": 1, b"d": 1}


@pytest.mark.parametrize(
    ("reports", "winner", "objection"),
    [
        ({}, None, None),
        ({b"a": "yes", b"stranger": "yes"}, None, None),  # exactly two thirds
        ({b"a": "yes", b"b": "yes", b"c": "no", b"d": "no"}, "yes", None),
        ({b"b": "late", b"c": "no", b"d": "no"}, None, "no"),  # exactly a third
        ({b"d": "late", b"c": "no", b"b": "never"}, None, "late"),
        ({b"a": "no", b"b": "no"}, "no", "no"),
    ],
)
def test_a_winner_needs_over_two_thirds_and_an_objection_a_third(reports, winner, objection):
    tally = QuorumTally(reports.items(), POWERS)
    assert (tally.winner(), tally.objection(lambda said: said != "yes")) == (winner, objection)
