"""What is said at one node is heard at all, over real connections."""

import time
from contextlib import AsyncExitStack, asynccontextmanager

import pytest
import trio

from outcry.chat import Say, sign_message
from outcry.chat._rates import POSTS_BURST_MAX
from outcry.exchange import Exchange
from outcry.exchange.envelope import Scope
from outcry.node.agreement.members import Members
from outcry.node.chat import service
from outcry.node.chat.service import ChatNode
from outcry.node.execution.feed import Feed
from outcry.node.keys import create_keys
from outcry.node.sync.wire import TOPIC_CHAT, NodeKind
from outcry.p2p import NetworkConfig, open_network
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import BlockRow, ChainRecord, Index, KeyRow
from tests.genesis import make_genesis
from tests.waiting import until

ROOM = "XOM-USD"
ALICE, KEY = b"a" * 20, SigningKey(b"a" * 32)


class Place:
    """One node, as far as it talks."""

    def __init__(self, genesis, keys, network, index):
        exchange = Exchange(genesis.exchange, genesis.network_id(), genesis.validators)
        exchange.accounts.open(ALICE)
        members = Members(genesis, keys.signing().public)
        self.network, self.feed, self.index = network, Feed(), index
        self.talk = ChatNode(genesis, index, exchange, network, self.feed, members)

    async def run(self):
        """Also what `node.agreement.dispatch` does."""
        await self.talk.open()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.talk.run)
            async for frame in self.network.frames:
                for kind, payload in frame.messages:
                    assert kind == NodeKind.TALK
                    self.talk.on_pack(payload)

    def sign(self, text):
        now_ms = service._now_ms()
        return sign_message(KEY, self.talk._network_id, ROOM, ALICE, now_ms, [], Say(text))

    async def say(self, text):
        [told] = await self.talk.say([self.sign(text)])
        return told

    def heard(self):
        return [kept.message.body.text for kept in self.talk.service.history(ROOM, 100)]


def allow(index):
    """Alice's key may chat, says the first block."""
    block = b"a block"
    index.record_block(
        ChainRecord(
            BlockRow(1, cid_of(block), cid_of(block), 0, bytes(32)),
            blocks=[(cid_of(block), block)],
            keys=[KeyRow(ALICE, KEY.public, 0, int(Scope.CHAT), codec.AMOUNT_MAX)],
        )
    )


@asynccontextmanager
async def open_places(directory, validators=2, gateways=1):
    """Validators first; gateways know validators only."""
    keys = [create_keys() for _ in range(validators + gateways)]
    genesis = make_genesis(keys=keys[:validators])
    bound = {item.peer_id: place for place, item in enumerate(genesis.validators)}
    places = []
    async with AsyncExitStack() as stack:
        for number, item in enumerate(keys):
            known = [place.network.address for place in places[:validators]]
            config = NetworkConfig(
                genesis.network_id(), item.network, validators=bound, bootstrap=known
            )
            network = await stack.enter_async_context(open_network(config))
            index = Index.open(directory / f"{number}.db", genesis.network_id())
            stack.callback(index.close)
            allow(index)
            places.append(Place(genesis, item, network, index))
        async with trio.open_nursery() as nursery:
            for place in places:
                nursery.start_soon(place.run)
            for number, place in enumerate(places):
                others = len(places) - 1 if number < validators else validators
                await until(lambda place=place, others=others: meshed(place) == others)
            yield places
            nursery.cancel_scope.cancel()


def meshed(place):
    """With how many others a node gossips."""
    return sum(place.network.statistics().gossip.mesh.values())


@pytest.fixture
def unsynchronised(monkeypatch):
    """Nobody compares rooms: what arrives was passed on."""

    async def rest(_talk):
        await trio.sleep_forever()

    monkeypatch.setattr(ChatNode, "_synchronise", rest)


@pytest.mark.long
@pytest.mark.usefixtures("unsynchronised")
async def test_what_is_said_anywhere_is_passed_on_to_all(tmp_path):
    async with open_places(tmp_path, validators=2, gateways=2) as places:
        said = []
        for number, place in enumerate(places):
            said.append(f"at {number}")
            assert isinstance(await place.say(said[-1]), bytes)
            await until(lambda: all(other.heard() == said for other in places))


@pytest.mark.usefixtures("unsynchronised")
@pytest.mark.long
async def test_gossip_of_who_has_said_enough_is_not_passed_on(tmp_path, monkeypatch):
    now_ms = time.time_ns() // 1_000_000
    monkeypatch.setattr(service, "_now_ms", lambda: now_ms)  # no bucket refills
    async with open_places(tmp_path, validators=1, gateways=2) as (middle, hostile, other):
        wires = [hostile.sign(str(number)) for number in range(POSTS_BURST_MAX + 2)]
        await hostile.network.publish(TOPIC_CHAT, codec.encode(wires[:POSTS_BURST_MAX]))
        # A node forwards a pack before it stores the posts and counts them.
        await until(lambda: len(middle.heard()) == len(other.heard()) == POSTS_BURST_MAX)
        for wire in wires[POSTS_BURST_MAX:]:
            await hostile.network.publish(TOPIC_CHAT, codec.encode([wire]))
        await until(lambda: middle.network.statistics().gossip.useless == 2)
        assert len(middle.heard()) == len(other.heard()) == POSTS_BURST_MAX
