"""The benchmark of finding notes runs, and its wallet finds what was planted."""

from benchmarks.notes import measure


def test_both_kinds_of_log_are_measured():
    assert [row.name for row in measure(notes=20)] == [
        "20 notes of payments, found",
        "20 notes of shieldings, found",
        "that wallet, loaded again",
    ]
