"""Strangers share a part of the processor's time, and leave the rest."""

import pytest
import trio

from outcry.p2p import peer_id_of_seed
from outcry.p2p._budget import DEBT_S_MAX, STRANGERS_MS_PER_SECOND, Budget
from outcry.p2p._pace import BURST_S, SharedPace
from outcry.p2p.addresses import parse_peer_id
from outcry.p2p.faults import StrangersBusy
from outcry.p2p.peers import PeerTable

VALIDATOR = peer_id_of_seed(bytes(32))


@pytest.fixture
def table():
    return PeerTable({VALIDATOR: 0})


def stranger(table, number):
    peer = table.of(parse_peer_id(peer_id_of_seed(bytes([number]) * 32)))
    peer.host = f"203.0.113.{number}"
    return peer


async def test_those_who_want_most_share_equally_and_others_do_not_wait(autojump_clock):
    pace, spent = SharedPace(100), dict.fromkeys("abc", 0)

    async def want(who, units, pause_s=0.0):
        while True:
            await pace.spend(who, units)
            spent[who] += units
            await trio.sleep(pause_s)

    with trio.CancelScope(deadline=autojump_clock.current_time() + 100):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(want, "a", 5)
            nursery.start_soon(want, "b", 5)
            nursery.start_soon(want, "c", 1, 0.2)
    assert spent["c"] >= 450, "five a second, and it hardly waited"
    assert spent["a"] == pytest.approx(spent["b"], rel=0.1)
    assert sum(spent.values()) <= 100 * (100 + 3 * BURST_S) * 1.2


@pytest.mark.long
async def test_many_who_each_want_less_than_all_there_is_get_no_more_together(autojump_clock):
    pace, spent = SharedPace(100), 0

    async def want(who, units, pause_s):
        nonlocal spent
        while True:
            await pace.spend(who, units)
            spent += units
            await trio.sleep(pause_s)

    with trio.CancelScope(deadline=autojump_clock.current_time() + 100):
        async with trio.open_nursery() as nursery:
            for number in range(5):
                nursery.start_soon(want, number, 9, 0.1)
            for number in range(5, 50):
                nursery.start_soon(want, number, 0.9, 0.1)
    assert spent < 1.2 * 100 * 100


async def test_validators_do_not_wait_for_strangers_nor_with_them(table, autojump_clock):
    budget = Budget()
    with trio.move_on_after(10):
        async with trio.open_nursery() as nursery:
            for number in range(1, 5):
                nursery.start_soon(budget.spend, stranger(table, number), 1e6)
            await trio.testing.wait_all_tasks_blocked()
            began_s = autojump_clock.current_time()
            await budget.spend(table.get(VALIDATOR), 1e6)
            budget.check(table.get(VALIDATOR))
            assert autojump_clock.current_time() == began_s
            nursery.cancel_scope.cancel()


async def test_an_address_that_has_long_to_wait_opens_no_more_streams(table, autojump_clock):
    budget, busy, other = Budget(), stranger(table, 1), stranger(table, 2)
    cost_ms = STRANGERS_MS_PER_SECOND * (DEBT_S_MAX + BURST_S + 1)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(budget.spend, busy, cost_ms)
        await trio.testing.wait_all_tasks_blocked()
        with pytest.raises(StrangersBusy):
            budget.check(busy)
        budget.check(other)
        autojump_clock.jump(DEBT_S_MAX)
        budget.check(busy)
