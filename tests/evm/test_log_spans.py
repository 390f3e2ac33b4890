"""Every limit of an endpoint is found, and costs few refusals."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.evm.log_spans import SPAN_BLOCKS_MAX, LogSpans


def read(blocks, gives):
    """Read so many blocks of an endpoint that takes a span if `gives(first, end)`: the numbers of
    answers and of refusals."""
    spans, first, answers, refusals = LogSpans(), 0, 0, 0
    while first < blocks:
        end = min(blocks, first + spans.blocks)
        if gives(first, end):
            spans.answered(end - first, few=True)
            first, answers = end, answers + 1
        else:
            assert spans.refused(end - first), "a single block was refused"
            refusals += 1
    return answers, refusals


@pytest.mark.parametrize("most", [1, 2, 10, 100, 500, 1_000, 2_000, 5_000, 10_000, 50_000])
def test_a_limit_of_blocks_is_found_and_kept_to(most):
    answers, refusals = read(1_000 * most, lambda first, end: end - first <= most)
    assert answers <= 1_200
    assert refusals <= 25


def test_where_there_is_no_limit_spans_grow_to_the_largest():
    answers, refusals = read(20 * SPAN_BLOCKS_MAX, lambda *_: True)
    assert answers < 40
    assert refusals == 0


def test_a_stretch_with_many_logs_slows_only_itself():
    def gives(first, end):
        return end - first <= 3 or end <= 100_000 or first >= 101_000

    answers, refusals = read(2_000_000, gives)
    assert answers + refusals < 600


@given(st.lists(st.booleans(), max_size=200))
def test_the_span_is_always_a_number_of_blocks_that_can_be_asked_for(said):
    spans = LogSpans()
    for is_answered in said:
        asked = spans.blocks
        if is_answered:
            spans.answered(asked, few=True)
        else:
            spans.refused(asked)
        assert 1 <= spans.blocks <= SPAN_BLOCKS_MAX
