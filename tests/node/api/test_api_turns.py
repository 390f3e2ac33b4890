"""Clients take turns, however many connections each has."""

import trio

from outcry.node.api.turns import Turns


async def test_a_client_with_many_connections_does_not_hold_up_one_with_few():
    turns, order = Turns(), []

    async def wait(client):
        await turns.wait(client)
        order.append(client)

    async with trio.open_nursery() as nursery:
        for client in "aaaaabbc":
            nursery.start_soon(wait, client)
            await trio.testing.wait_all_tasks_blocked()
        nursery.start_soon(turns.run)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert "".join(order) == "abcabaaa"


async def test_other_tasks_go_on_between_two_turns():
    turns, rounds, seen = Turns(), 0, []

    async def wait():
        await turns.wait("a")
        seen.append(rounds)

    async with trio.open_nursery() as nursery:
        for _ in range(20):
            nursery.start_soon(wait)
        await trio.testing.wait_all_tasks_blocked()
        nursery.start_soon(turns.run)
        while len(seen) < 20:
            rounds += 1
            await trio.lowlevel.checkpoint()
        nursery.cancel_scope.cancel()
    assert max(seen) - min(seen) >= 18
