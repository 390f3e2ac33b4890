"""Chat between nodes, over real connections."""

import time
from contextlib import AsyncExitStack, asynccontextmanager

import pytest
import trio
import trio.testing

from outcry.chat import PAGE_MESSAGES_MAX, Say, sign_message
from outcry.chat import synchronisation as sync
from outcry.exchange import Exchange
from outcry.exchange.envelope import Scope
from outcry.node.agreement.members import Members
from outcry.node.chat import service as talk_module
from outcry.node.chat.service import PACK_ITEMS_MAX, WAITING_ITEMS_MAX, ChatNode
from outcry.node.execution.feed import Feed
from outcry.node.keys import create_keys
from outcry.node.sync.wire import PROTOCOL_CHAT, TOPIC_CHAT
from outcry.p2p import GossipMessage, NetworkConfig, open_network
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import BlockRow, ChainRecord, Index, KeyRow
from tests.genesis import make_genesis
from tests.p2p.hearing import hear
from tests.waiting import until

ROOM = "XOM-USD"
ACCOUNT = b"a" * 20
KEY = SigningKey(b"k" * 32)
WAIT_S = 15


class House:
    """Nodes that talk with each other, and an account that may."""

    def __init__(self, folder, count):
        self.keys = [create_keys() for _ in range(count)]
        self.genesis = make_genesis(keys=self.keys)
        self.network = self.genesis.network_id()
        self._folder = folder
        self._addresses = []

    def wire(self, text, time_ms):
        return sign_message(KEY, self.network, ROOM, ACCOUNT, time_ms, (), Say(text))

    @asynccontextmanager
    async def open_network(self, number):
        """The connections of one of them, to all that were opened before."""
        bound = {keys.peer_id(): place for place, keys in enumerate(self.keys)}
        config = NetworkConfig(self.network, self.keys[number].network, validators=bound)
        async with open_network(config) as network:
            for address in self._addresses:
                await network.connect(address)
            self._addresses.append(network.address)
            yield network

    @asynccontextmanager
    async def open_gateway(self):
        """The connections of somebody who is no validator."""
        async with open_network(NetworkConfig(self.network, b"g" * 32)) as network:
            for address in self._addresses:
                await network.connect(address)
            yield network

    @asynccontextmanager
    async def open(self, number):
        """One of them, whose rooms are open."""
        index = Index.open(self._folder / f"{number}.db", self.network)
        block = BlockRow(1, cid_of(b"1"), cid_of(b"2"), 5, bytes(32))
        index.record_block(
            ChainRecord(block, keys=[KeyRow(ACCOUNT, KEY.public, 0, Scope.CHAT, 2**62)])
        )
        exchange = Exchange(self.genesis.exchange, self.network, self.genesis.validators)
        exchange.accounts.open(ACCOUNT)
        members = Members(self.genesis, self.keys[number].signing().public)
        async with self.open_network(number) as network:
            talk = ChatNode(self.genesis, index, exchange, network, Feed(), members)
            await talk.open()
            yield talk
        index.close()


@pytest.fixture
def house(tmp_path):
    return House(tmp_path, 3)


def texts(talk):
    return [kept.message.body.text for kept in talk.service.history(ROOM, PAGE_MESSAGES_MAX)]


@pytest.mark.long
async def test_a_peer_that_answers_slowly_and_for_ever_hides_no_message(house, monkeypatch):
    monkeypatch.setattr(talk_module, "COMPARE_MS_MAX", 500, raising=False)
    monkeypatch.setattr(talk_module, "SYNC_PAUSE_MS", 10)
    now_ms = time.time_ns() // 1_000_000
    old = house.wire("from the slow one", now_ms - 50_000)
    asked = []

    async def serve(_peer, request):
        asked.append(request)
        if isinstance(sync.decode_request(request, house.network), sync.Overview):
            return codec.encode(sync.Differing(house.network, [ROOM]))
        await trio.sleep(0.4)
        again = sync.Cursor(1, cid_of(b"x"))
        return codec.encode(sync.SyncResponse(house.network, ROOM, [old], again))

    async with AsyncExitStack() as stack:
        slow = await stack.enter_async_context(house.open_network(0))
        slow.serve(
            PROTOCOL_CHAT, serve, request_bytes_max=2**20, response_bytes_max=2**20, per_second=99
        )
        honest = await stack.enter_async_context(house.open(1))
        node = await stack.enter_async_context(house.open(2))
        async with trio.open_nursery() as nursery:
            nursery.start_soon(node.run)
            with trio.fail_after(WAIT_S):
                await until(lambda: len(asked) > 2)
            said = honest.service.admit(house.wire("hello", now_ms - 40_000))
            honest.service.accept([said], now_ms)
            with trio.fail_after(WAIT_S):
                await until(lambda: "hello" in texts(node))
            nursery.cancel_scope.cancel()


@pytest.mark.long
async def test_questions_of_other_nodes_take_one_thread_at_a_time(house):
    async with house.open(0) as talk, trio.open_nursery() as nursery:
        overview = talk.service.overview(1)
        with talk.service._lock:  # as if a disk were slow
            for _ in range(200):
                nursery.start_soon(talk._serve, "somebody", overview)
            await trio.testing.wait_all_tasks_blocked()
            with trio.fail_after(WAIT_S):
                assert await trio.to_thread.run_sync(lambda: "an order") == "an order"


async def test_checking_gossip_leaves_a_node_most_of_its_time(house):
    wires = [house.wire(str(number), number) for number in range(PACK_ITEMS_MAX)]
    pack = codec.encode(wires)
    async with house.open(0) as talk:
        message = GossipMessage("somebody", pack)
        assert await talk.on_gossip(message) == 1
        taken = [await talk.on_gossip(message) for _ in range(1_000)]
        assert 0 in taken, "seconds of work at once"


async def test_whoever_asks_much_leaves_a_node_most_of_its_time(house):
    async with house.open(0) as talk:
        overview = talk.service.overview(1)
        began_s = trio.current_time()
        async with trio.open_nursery() as nursery:
            with talk.service._lock:  # an answer that takes long
                nursery.start_soon(talk._serve, "somebody", overview)
                await trio.testing.wait_all_tasks_blocked()
                await trio.sleep(0.2)
        await talk._serve("somebody", overview)
        assert trio.current_time() - began_s > 0.7


@pytest.mark.usefixtures("no_stalls")
async def test_a_validator_cannot_spoil_for_gateways_what_others_say(house):
    """They refuse a pack for one message in it that is none."""
    async with house.open(0) as talk, house.open_gateway() as gateway:
        heard = hear(gateway, TOPIC_CHAT)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(talk.run)
            with trio.fail_after(WAIT_S):
                for number in range(99):  # until the gateway's subscription is known
                    said = house.wire(str(number), time.time_ns() // 1_000_000)
                    talk.on_pack(codec.encode([said, b"nonsense"]))
                    with trio.move_on_after(2):
                        pack = await heard.receive()
                        break
            nursery.cancel_scope.cancel()
    assert pack == GossipMessage(pack.peer, codec.encode([said]))


async def test_whatever_validators_push_a_node_takes_what_its_clients_say(house):
    async with house.open(0) as talk, trio.open_nursery() as nursery:
        for _ in range(WAITING_ITEMS_MAX):
            talk.on_pack(codec.encode([b"nonsense"] * PACK_ITEMS_MAX))
        nursery.start_soon(talk.run)
        [said] = await talk.say([house.wire("hello", time.time_ns() // 1_000_000)])
        assert isinstance(said, bytes)
        nursery.cancel_scope.cancel()
