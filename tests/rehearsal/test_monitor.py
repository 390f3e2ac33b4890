"""The rehearsal excuses only the votes that were due while a validator was stopped."""

from tests.rehearsal.monitor import count_votes


def score(hits, listed):
    """An epoch with 100 votes, for the heights 0 to 99."""
    missed = [{"height": height} for height in listed]
    duties = [{"name": "vote", "hits": hits, "chances": 100, "missed": missed}, {"name": "report"}]
    return {"first": 1, "last": 100, "duties": duties}


def test_all_votes_of_a_running_validator_are_due():
    assert count_votes([score(98, [7, 8]), score(100, [])], []) == (198, 200)


def test_misses_before_and_after_an_outage_count():
    assert count_votes([score(88, range(9, 21))], [range(10, 20)]) == (88, 90)


def test_an_outage_excuses_no_miss_at_another_height():
    assert count_votes([score(98, [1, 2])], [range(10, 20)]) == (98, 100)


def test_unlisted_misses_are_excused_only_as_far_as_the_outage_reaches():
    assert count_votes([score(70, range(10, 15))], [range(10, 20)]) == (70, 90)
