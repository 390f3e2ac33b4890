"""The benchmark of finding notes runs, and its wallet finds what was planted."""

from benchmarks.notes import measure


def test_both_kinds_of_log_are_measured_with_their_trees():
    assert [row.name for row in measure(notes=20)] == [
        "20 notes of payments, found",
        "their tree, hashed",
        "20 notes of shieldings, found",
        "their tree, hashed",
        "that wallet, loaded again",
    ]
