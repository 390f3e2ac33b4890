"""All logs are found, wherever they are, and silence costs little."""

from hypothesis import given
from hypothesis import strategies as st

from outcry.evm.log_search import LogSearch


def search(logs, blocks, span, *, knows_past=True, hidden=()):
    """Look for logs in so many blocks: those found, the number of questions, and the search."""

    def told(block):
        return (sum(at <= block for at in logs),)

    found, asked = [], 0
    looking = LogSearch(0, blocks - 1, (0,), told(blocks))
    while (part := looking.next(span)) is not None:
        asked += 1
        if part.look_at is None:
            end = min(part.last, part.first + span - 1)
            found += [at for at in logs if part.first <= at <= end and at not in hidden]
            looking.read(end, (len(found),))
        elif knows_past:
            looking.saw(part, told(part.look_at))
        else:
            looking.forget_past()
    return found, asked, looking


@given(st.lists(st.integers(0, 999), max_size=30).map(sorted), st.integers(1, 2_000), st.booleans())
def test_every_log_is_found(logs, span, knows_past):
    found, _, looking = search(logs, 1_000, span, knows_past=knows_past)
    assert found == logs
    assert not looking.is_short


def test_a_million_silent_blocks_cost_few_questions():
    _, asked, _ = search([5, 400_000, 400_001, 999_000], 1_000_000, 10)
    assert asked < 100


def test_blocks_after_the_last_log_are_not_read():
    _, asked, _ = search([5, 17], 1_000_000, 10, knows_past=False)
    assert asked == 3


def test_logs_that_are_left_out_are_noticed():
    found, _, looking = search([5, 700], 1_000, 10, hidden=[700])
    assert found == [5]
    assert looking.is_short
