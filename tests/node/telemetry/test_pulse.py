"""Whether a node knows that no block comes."""

from types import SimpleNamespace

from outcry.node.telemetry.pulse import IDLE_INTERVALS_MAX, STALLED_S_MIN, Pulse


def test_a_node_is_stalled_when_no_block_has_come_for_longer_than_any_leader_is_waited_for():
    now = SimpleNamespace(s=0.0, height=7)
    pulse = Pulse(lambda: now.height, 500, clock=lambda: now.s)
    now.s = STALLED_S_MIN
    assert pulse.stalled_s == 0
    now.s += 12
    assert pulse.stalled_s == STALLED_S_MIN + 12
    now.height += 1
    assert pulse.stalled_s == 0
    now.s += STALLED_S_MIN + 1
    assert pulse.stalled_s == STALLED_S_MIN + 1


def test_a_network_that_commits_rarely_is_given_more_time():
    now = SimpleNamespace(s=0.0)
    pulse = Pulse(lambda: 7, 60_000, clock=lambda: now.s)
    now.s = IDLE_INTERVALS_MAX * 60.0
    assert pulse.stalled_s == 0
    now.s += 1
    assert pulse.stalled_s == now.s
