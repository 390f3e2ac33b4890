"""For how long an envelope would wait, by a clock that the test moves."""

import pytest

from outcry.node.orders.backpressure.forecast import (
    ITEMS_PER_SECOND_MIN,
    REST_MS,
    RESTED_PER_SECOND,
    WAIT_MS_MAX,
    Forecast,
)

BLOCK_MS = 100


class Network:
    """Executes `per_second` envelopes at most, and has `waiting` ones; `latency_ms` is what an
    envelope takes if nothing is ahead of it."""

    def __init__(self, per_second, latency_ms=200):
        self.per_second = per_second
        self.latency_ms = latency_ms
        self.forecast = Forecast()
        self.now_ms = 10**9
        self.waiting = []
        self.longest_ms = 0

    def send(self, count):
        """Those for which there is room arrive; how many do."""
        free = self.forecast.room(self.now_ms) - len(self.waiting)
        taken = max(0, min(count, free))
        if taken < count:
            self.forecast.refused(self.now_ms)
        if taken:
            self.forecast.arrived(self.now_ms)
            self.waiting += [self.now_ms] * taken
        return taken

    def block(self):
        self.now_ms += BLOCK_MS
        able = self.per_second * BLOCK_MS // 1_000
        ready = [at for at in self.waiting[:able] if at <= self.now_ms - self.latency_ms]
        del self.waiting[: len(ready)]
        waited_ms = self.now_ms - ready[-1] if ready else 0
        self.longest_ms = max(self.longest_ms, waited_ms)
        self.forecast.executed(len(ready), waited_ms, self.now_ms, len(self.waiting))
        return len(ready)

    def run(self, seconds, offered):
        """Offer so many a second; how many are executed a second."""
        executed = 0
        for _ in range(seconds * 1_000 // BLOCK_MS):
            self.send(offered * BLOCK_MS // 1_000)
            executed += self.block()
        return executed / seconds


def waits_with_pairs(per_second, offered, seconds):
    """The sorted waits in a network whose pairs of blocks take all that waits, and last as long as
    that needs. The first block of a pair executes nothing. Before the load it has little to do."""
    network, waits = Network(per_second), []
    network.run(5, 10)
    forecast, end_ms = network.forecast, network.now_ms + 1_000 * seconds
    while network.now_ms < end_ms:
        batch = network.waiting[:500]
        for executed in ([], batch):
            for _ in range(1 + 500 * len(batch) // per_second // BLOCK_MS):
                network.send(offered * BLOCK_MS // 1_000)
                network.now_ms += BLOCK_MS
            del network.waiting[: len(executed)]
            waits += [network.now_ms - at for at in executed]
            waited_ms = waits[-1] if executed else 0
            forecast.executed(len(executed), waited_ms, network.now_ms, len(network.waiting))
    return sorted(waits)


@pytest.mark.parametrize("per_second", [100, 200, 400])
def test_a_slow_network_takes_less_from_the_first_seconds_of_an_overload(per_second):
    network = Network(per_second)
    network.run(5, 10)
    assert network.run(10, 3 * per_second) > 0.95 * per_second
    assert network.longest_ms < 3_000


@pytest.mark.parametrize("per_second", [100, 200, 400])
def test_slow_blocks_without_envelopes_count_towards_the_cost(per_second):
    waits = waits_with_pairs(per_second, 3 * per_second, 300)
    assert len(waits) > 0.7 * 300 * per_second
    assert waits[len(waits) * 99 // 100] < 3_000


def test_a_stall_without_a_backlog_leaves_room_for_a_burst():
    network = Network(2_000)
    network.run(5, 20)
    network.now_ms += 900
    network.run(1, 20)
    assert network.send(900) == 900


def test_a_rest_does_not_count_as_the_time_of_the_first_envelopes():
    network = Network(2_000)
    network.run(5, 20)
    network.run(1, 0)
    network.now_ms += 20_000
    network.send(1)
    network.now_ms += 1_500
    network.block()
    assert network.send(400) == 400  # two slow seconds halve the room; the rest would leave 100


@pytest.mark.parametrize("per_second", [80, 300, 600, 2_000, 10_000])
def test_a_network_that_is_offered_too_much_does_all_that_it_can_in_time(per_second):
    network = Network(per_second)
    network.run(20, 3 * per_second)
    network.longest_ms = 0
    assert network.run(10, 3 * per_second) == pytest.approx(per_second, rel=0.02)
    assert network.longest_ms <= 1.2 * WAIT_MS_MAX


def test_a_network_that_becomes_slower_takes_less_soon():
    network = Network(2_000)
    network.run(20, 6_000)
    network.per_second = 400
    network.run(10, 6_000)
    network.longest_ms = 0
    network.run(10, 6_000)
    assert network.longest_ms <= 1.2 * WAIT_MS_MAX


def test_a_rested_network_takes_a_burst_however_slow_it_was():
    network = Network(10)
    network.run(20, 300)
    assert network.forecast.room(network.now_ms) == ITEMS_PER_SECOND_MIN * WAIT_MS_MAX // 1_000
    while network.waiting:
        network.block()
    network.run(2 * REST_MS // 1_000, 1)
    assert network.send(10**6) == RESTED_PER_SECOND * WAIT_MS_MAX // 1_000


def test_little_work_does_not_look_like_little_strength():
    network = Network(2_000)
    network.run(60, 100)
    assert network.send(900) == 900


def test_a_network_without_blocks_refuses_soon_and_takes_orders_with_the_next_block():
    network = Network(600)
    network.run(5, 100)
    assert network.send(1)
    network.now_ms += WAIT_MS_MAX + 1
    assert network.send(1) == 0
    assert network.forecast.wait_ms(0, network.now_ms) == WAIT_MS_MAX + 1
    network.block()
    assert network.send(1)


def test_a_network_that_is_silent_because_nobody_wants_anything_takes_orders():
    network = Network(600)
    network.run(5, 100)
    while network.waiting:
        network.block()
    network.now_ms += 60_000
    assert network.send(1)


def test_distance_does_not_look_like_work():
    network = Network(10_000, latency_ms=1_300)
    network.run(60, 200)
    assert network.send(700) == 700


def test_a_network_that_has_no_room_for_all_is_not_rested():
    network = Network(60)
    for second in range(60):
        network.longest_ms *= second > 20
        for _ in range(1_000 // BLOCK_MS):
            share = network.forecast.room(network.now_ms) // 2 - len(network.waiting)
            if share < 30:
                network.forecast.refused(network.now_ms)
            network.send(min(30, max(0, share)))
            network.block()
    assert network.longest_ms <= WAIT_MS_MAX
