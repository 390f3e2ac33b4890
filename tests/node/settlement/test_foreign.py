"""A node tells a forged rollup block from one that it has not reached yet."""

from types import SimpleNamespace

import pytest

from outcry.node.settlement.foreign import UNKNOWN_AFTER_S, ForeignRollup

LAST = SimpleNamespace(height=100)
PAST_MS, FUTURE_MS = 0, 1 << 60


@pytest.mark.parametrize(
    ("blocks", "is_forged", "is_unknown"),
    [
        pytest.param([(100, PAST_MS)], True, False, id="has its height"),
        pytest.param([(7, FUTURE_MS), (8, FUTURE_MS)], True, False, id="has later blocks"),
        pytest.param([(7, PAST_MS)], False, False, id="has just seen it"),
        pytest.param([(n, PAST_MS) for n in range(99)], False, False, id="catches up"),
        pytest.param([(7, PAST_MS)] * 2, False, True, id="gets no blocks"),
        pytest.param([(7, PAST_MS)] * 2 + [(8, PAST_MS)], False, False, id="gets blocks again"),
    ],
)
async def test_the_alert_depends_on_the_executed_blocks(mock_clock, blocks, is_forged, is_unknown):
    foreign = ForeignRollup(1)
    for height, time_ms in blocks:
        foreign.note_uncut(LAST, SimpleNamespace(height=height, time_ms=time_ms), 0)
        mock_clock.jump(UNKNOWN_AFTER_S)
    assert (foreign.is_forged, foreign.is_unknown) == (is_forged, is_unknown)
