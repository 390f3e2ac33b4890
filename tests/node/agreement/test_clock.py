"""The node's clock follows the machine's, and smooths its small steps back."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.node.agreement.clock import Clock

MS = 1_000_000


class Machine:
    def __init__(self):
        self.wall = 1_000_000 * MS
        self.steady = 0

    def clock(self):
        return Clock(lambda: self.wall, lambda: self.steady)

    def passes(self, ms):
        self.wall += ms * MS
        self.steady += ms * MS


def test_it_shows_the_machines_time():
    machine = Machine()
    clock = machine.clock()
    machine.passes(70)
    assert clock.now_ms() == 1_000_070


def test_set_back_a_little_it_goes_on_and_comes_back_to_the_truth():
    machine = Machine()
    clock = machine.clock()
    machine.wall -= 5_000 * MS
    machine.passes(1_000)
    assert clock.now_ms() == 1_000_900
    for _ in range(50):
        machine.passes(1_000)
        clock.now_ms()
    machine.passes(1)
    assert clock.now_ms() == machine.wall // MS


def test_set_forward_it_follows_at_once():
    machine = Machine()
    clock = machine.clock()
    machine.wall += 5_000 * MS
    assert clock.now_ms() == 1_005_000


@given(st.lists(st.tuples(st.integers(0, 5_000), st.integers(-10_000, 10_000)), max_size=30))
def test_it_never_steps_back_and_timers_never_stop_unless_it_reports_a_step(steps):
    machine = Machine()
    clock = machine.clock()
    last = clock.now_ms()
    for elapsed, jump in steps:
        machine.passes(elapsed)
        machine.wall += jump * MS
        now = clock.now_ms()
        assert 0 <= now - machine.wall // MS <= 5_000
        if clock.take_step_ms() >= 0:
            assert now >= last + elapsed * 9 // 10 - 1
        last = now


@pytest.mark.parametrize(
    ("steps_s", "reported_s"),
    [([-7_200], -7_200), ([7_200], 7_200), ([9, -6], -6), ([-6, 9], -6), ([-3, -3], -6)],
    ids=str,
)
def test_a_large_step_is_followed_at_once_and_reported_once(steps_s, reported_s):
    machine = Machine()
    clock = machine.clock()
    for step_s in steps_s:
        machine.wall += step_s * 1_000 * MS
        now = clock.now_ms()
    assert now == machine.wall // MS
    assert (clock.take_step_ms(), clock.take_step_ms()) == (reported_s * 1_000, 0)


def test_a_pause_of_the_process_between_two_readings_is_no_step():
    machine, pauses_ms = Machine(), [0, 60_000, 0]

    def wall_ns():
        machine.passes(pauses_ms.pop())
        return machine.wall

    clock = Clock(wall_ns, lambda: machine.steady)
    assert clock.now_ms() == 1_060_000
    assert not clock.take_step_ms()
