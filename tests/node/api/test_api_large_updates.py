"""One block, however large, closes no stream that is read; what waits for others is bounded."""

import msgspec
import pytest
import trio

from outcry.answers.markets import TradesData
from outcry.client import Viewer
from outcry.exchange.work import scheduler
from outcry.node.api import outbox
from outcry.node.api.hub import PART_BYTES_MAX, Change, head_of, updates_of
from outcry.node.api.outbox import OUTGOING_BYTES_MAX, LargeUpdates, Outbox
from outcry.node.api.shares import Shares
from outcry.node.api.sockets.subscription import Covered, Subscription
from outcry.node.api.topics import Topic
from tests.node.api.api_client import WAIT_S, connected
from tests.node.api.api_world import MARKET, Trader, buy, sell
from tests.node.api.routes.test_api_waiting_orders import http
from tests.node.api.sockets.hosts import HOSTS, use_host
from tests.node.api.test_api_stream import Book, serving
from tests.sizes import sized

BUYERS, ENVELOPES = 10, 60  # of each buyer, with 64 orders each; its allowance pays for them
TOPIC = Topic("trades", market=MARKET)


async def read_block(client):
    """The data of all updates up to that of the book's second change, by channel."""
    found = {"account": [], "trades": [], "book": []}
    while len(found["book"]) < 2:
        told = await client.hear()
        found[told["channel"]].append(told)
    return found


@pytest.mark.long
@pytest.mark.parametrize("host", sized(["worker"], HOSTS))
async def test_a_block_beyond_all_bounds_reaches_those_who_read(tmp_path, monkeypatch, host):
    use_host(monkeypatch, host)
    monkeypatch.setattr(scheduler, "BLOCK_UNITS_MAX", 10**6)
    alice, bob, *buyers = map(Trader, range(1, BUYERS + 3))
    numbers = list(range(1, 64 * BUYERS * ENVELOPES + 1))
    async with serving(tmp_path) as world, connected(world) as client:
        await world.fund(alice, bob, *buyers)
        await client.subscribe("account", account=alice.hex)
        await client.subscribe("trades", market=MARKET)
        book = Book((await client.subscribe("book", market=MARKET))["data"])
        wires = [alice.sign(world.network, sell(100, len(numbers)))]
        wires += [who.sign(world.network, *[buy(100, 1)] * 64) for who in buyers * ENVELOPES]
        async with Viewer.connect(http(world)) as sdk, sdk.stream("trades", market=MARKET) as tape:
            await anext(tape)
            for block in ([*wires, bob.sign(world.network, buy(90, 1))], []):
                last = bob.sign(world.network, buy(91, 1))
                world.node.feed.publish(world.execute_unheard(*block, last))
                await trio.testing.wait_all_tasks_blocked()
            found = await read_block(client)
            with trio.fail_after(WAIT_S):
                heard = [await anext(tape) for _ in found["trades"]]
            assert tape.statistics().connections == 1
    for told in found["book"]:
        book.apply(told["data"])
    for channel in ("account", "trades"):
        sizes = [len(msgspec.json.encode(told["data"])) for told in found[channel]]
        assert max(sizes) <= PART_BYTES_MAX < OUTGOING_BYTES_MAX < sum(sizes)
        assert [told.get("more", False) for told in found[channel]].index(False) == len(sizes) - 1
    events = [event for told in found["account"] for event in told["data"]["events"]]
    assert [event["trade"] for event in events if event["type"] == "filled"] == numbers
    assert [trade["number"] for update in heard for trade in update.data["trades"]] == numbers
    assert (heard[0].more, heard[-1].more) == (True, False)


def updates(height, size):
    """A change of about `size` bytes."""
    return updates_of(
        Change(TOPIC, height, TradesData(["x" * 997] * (size // 1_000)), listed="trades")
    )


class Reader:
    """A subscription whose messages are read when the test says so."""

    def __init__(self, large):
        self.unread = Shares("unread bytes", 64 << 20)
        self.outbox = Outbox(self.unread.hold("client"), large)
        self.subscription = Subscription(head_of(TOPIC), self.outbox, "numbers")
        self.subscription.begin(b'{"sequence":0}', Covered(0))

    def read(self):
        """All that waits."""
        return [msgspec.json.decode(b"".join(part)) for part in iter(self.outbox.take, None)]


def test_a_stream_holds_no_copy_of_a_large_update_and_may_fall_behind_by_its_size():
    reader = Reader(LargeUpdates())
    reader.subscription.take(updates(1, 2 * OUTGOING_BYTES_MAX))
    assert reader.unread.of("client") < 1_000
    for height in range(2, 2 + 2 * OUTGOING_BYTES_MAX // 20_000):
        reader.subscription.take(updates(height, 20_000))
    found = reader.read()
    assert [told["sequence"] for told in found] == list(range(len(found)))
    assert (found[-1]["height"], reader.unread.of("client")) == (height, 0)
    for later in range(height + 1, 2 * height):
        reader.subscription.take(updates(later, 20_000))
    assert reader.outbox.ending.code == "E483", "it had caught up: the usual bound holds again"


def test_of_too_many_large_updates_only_who_is_furthest_behind_is_cut_off(monkeypatch):
    monkeypatch.setattr(outbox, "LARGE_BYTES_MAX", 250_000)
    large = LargeUpdates()
    slow, prompt = Reader(large), Reader(large)
    endings = []
    for height, size in ((1, 900_000), (1, 900_000), (2, 200_000), (3, 200_000)):
        change = updates(height, size)
        for reader in (prompt, slow):
            reader.subscription.take(change)
        prompt.read()
        endings.append(slow.outbox.ending is not None)
    assert endings == [False, False, False, True]
    assert (prompt.outbox.ending, slow.unread.of("client")) == (None, 0)


def test_items_of_very_different_sizes_are_split_within_the_bound():
    items = [*[""] * 5_000, *["x" * 50_000] * 9]
    tails = updates_of(Change(TOPIC, 1, TradesData(items), listed="trades")).tails("numbers")
    parts = [msgspec.json.decode(head_of(TOPIC) + b"1" + tail)["data"] for tail in tails]
    assert max(len(msgspec.json.encode(part)) for part in parts) <= PART_BYTES_MAX
    told = [part["trades"] for part in parts]
    assert [item for some in told for item in some] == items
