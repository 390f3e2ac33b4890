"""A book with an `interval` merges the changes of several blocks."""

import pytest
import trio

from outcry.node.api.channels.book import THROTTLED_INTERVAL_S, BookChannel
from outcry.node.api.topics import Topic
from tests.node.api.api_client import connected
from tests.node.api.api_world import MARKET, Trader, buy, open_world
from tests.node.api.test_api_stream import Book, serving


@pytest.mark.exhaustive
@pytest.mark.parametrize("group", [None, 5])
async def test_blocks_and_new_subscribers_within_an_interval_make_one_update(
    tmp_path, mock_clock, group
):
    alice, topic, published = Trader(1), Topic("book", MARKET, "100ms", group=group), []
    async with open_world(tmp_path) as world, trio.open_nursery() as nursery:
        await world.fund(alice)
        channel = BookChannel(world.node)
        nursery.start_soon(channel.run, published.append)
        for _ in range(5):
            await channel.snapshot(topic, published.append)
            block = world.execute_unheard(alice.sign(world.network, buy(100, 1)))
            assert not list(channel.changes(block, [topic]))
            mock_clock.jump(0.26 * THROTTLED_INTERVAL_S)
            await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert [change.data.bids for change in published] == [[(100, 1)], [(100, 5)]]


@pytest.mark.long
async def test_early_and_late_subscribers_reach_the_same_book(tmp_path):
    alice, books = Trader(1), {}
    async with serving(tmp_path) as world, connected(world) as early, connected(world) as late:
        await world.fund(alice)
        for client in (early, late):
            told = await client.subscribe("book", market=MARKET, interval="100ms")
            books[client] = Book(told["data"])
            for price in range(100, 103):
                await world.do(alice, buy(price, 1))
        for client, book in books.items():
            while not book.equals(world.node.exchange.book(0, 100)):
                book.apply((await client.hear())["data"])
