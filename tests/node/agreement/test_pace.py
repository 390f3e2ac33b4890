"""The pause between blocks follows how busy the event loop is, by a clock that the test moves."""

import pytest
import trio
from trio.testing import MockClock

from outcry.node.agreement.pace import (
    BUSY_PERCENT_MAX,
    BUSY_PERCENT_MIN,
    OWN_CORE_PAUSE_MS_MAX,
    PAUSE_MS_MAX,
    Pace,
)

TURN_S = 0.05
LEAST, MOST = BUSY_PERCENT_MIN / 100, BUSY_PERCENT_MAX / 100


def pauses(*stretches):
    """The pause after each of (seconds, the share of them in which the loop works), in a loop
    that shares its core."""
    clock, pace, found = MockClock(), Pace(lambda: 0.0), []

    async def live():
        with pace.measuring():
            for seconds, busy_share in stretches:
                for _ in range(round(seconds / TURN_S)):
                    clock.jump(TURN_S * busy_share)
                    pace.before_io_wait(1.0)
                    clock.jump(TURN_S * (1 - busy_share))
                    pace.after_io_wait(1.0)
                    pause_ms = pace.pause_ms()
                found.append(pause_ms)

    trio.run(live, clock=clock)
    return found


def test_the_pause_grows_with_the_share_of_time_that_is_used():
    shares = 0.0, LEAST, (LEAST + MOST) / 2, MOST, 1.0
    expected = 0, 0, PAUSE_MS_MAX / 2, PAUSE_MS_MAX, PAUSE_MS_MAX
    assert pauses(*((10, share) for share in shares)) == pytest.approx(expected, abs=1)


@pytest.mark.parametrize(("running_share", "is_occupied"), [(0.3, False), (0.5, True)])
async def test_only_its_own_work_occupies_a_loop(autojump_clock, running_share, is_occupied):
    pace = Pace(lambda: running_share * autojump_clock.current_time())
    with pace.measuring():
        await trio.sleep(5)
        pace.pause_ms()
    assert pace.is_occupied == is_occupied


def test_one_long_piece_of_work_slows_nothing():
    assert pauses((5, 0.05), (0.2, 1.0)) == [0, 0]


def test_blocks_are_quick_again_a_second_after_the_load():
    assert pauses((5, 1.0), (1, 0.05)) == [PAUSE_MS_MAX, 0]


@pytest.mark.parametrize(
    ("running_share", "expected_ms"),
    [(0.9, OWN_CORE_PAUSE_MS_MAX), (0.55, 45), (0.3, PAUSE_MS_MAX)],
)
async def test_a_busy_loop_pauses_less_the_more_of_a_core_it_has(
    mock_clock, running_share, expected_ms
):
    pace = Pace(lambda: running_share * trio.current_time())
    with pace.measuring():
        assert pace.pause_ms() == 0
        mock_clock.jump(10)
        assert pace.pause_ms() == expected_ms


@pytest.mark.long
async def test_a_loop_that_never_sleeps_is_busy_and_one_that_sleeps_is_not():
    pace = Pace()
    with pace.measuring(), trio.fail_after(60):
        while pace.pause_ms() < OWN_CORE_PAUSE_MS_MAX:
            await trio.lowlevel.checkpoint()
        while pace.pause_ms():
            await trio.sleep(0.2)
    assert pace.busy_share < MOST
