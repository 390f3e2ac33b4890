"""People who are never there at the same time, and a node that keeps what they say."""

from contextlib import asynccontextmanager

import pytest

from outcry.answers.chat import SealedMessages, SealedView
from outcry.chat.sealed import admit_sealed
from outcry.client.private_chat._keeper import Identity, Keeper
from outcry.client.private_chat._traffic import Traffic
from outcry.client.private_chat.private import Private
from outcry.exchange.envelope import NOBODY, Scope
from outcry.exchange.money.accounts import KeyRecord
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import to_text

NETWORK = b"n" * 32
FOR_EVER_MS = 2**50

pytestmark = pytest.mark.usefixtures("_cheap_stamps")


class Node:
    """Keeps sealed messages by their rooms."""

    def __init__(self):
        self.kept = {}

    async def get(self, path, _shape, *, since_ms, limit):
        found = self.kept.get(path.rpartition("/0x")[2], [])
        return SealedMessages([one for one in found if one.time_ms >= since_ms][:limit])

    async def post(self, _path, body):
        (wire,) = body["messages"]
        admitted = admit_sealed(bytes.fromhex(wire[2:]), NETWORK)
        view = SealedView(to_text(admitted.cid), admitted.sealed.time_ms, wire)
        self.kept.setdefault(admitted.sealed.room.hex(), []).append(view)
        return self

    def read(self, _shape):
        return self

    def cid(self):
        return ""


class Chain:
    """Everybody has one key, and is called by the letter that the account consists of."""

    @property
    def names(self):
        return self

    async def account_of(self, who):
        return bytes.fromhex(who[2:]) if who.startswith("0x") else who.encode() * 20

    async def keys(self, account):
        key = SigningKey(account[:1] * 32).public
        return [KeyRecord(key, int(Scope.CHAT), FOR_EVER_MS, 0, 0, 0, b"", 0, NOBODY)]


@pytest.fixture
def here(tmp_path):
    """Somebody's private rooms while he is there."""
    node, chain = Node(), Chain()

    @asynccontextmanager
    async def come(who):
        me = Identity(NETWORK, who.encode() * 20, who.encode() * 32)
        keeper = Keeper(tmp_path / who, me, chain.keys, Traffic(node))
        await keeper.keys.learn(me.account)
        await keeper.begin()
        yield Private(chain, me, keeper)

    return come


async def test_the_first_words_are_read_while_their_author_is_away(here):
    async with here("a") as alice:
        await alice.say("@b", "are you there?")
        await alice.say("@b", "call me")
    async with here("b") as bob:
        assert [one.text for one in await bob.history("@a")] == ["are you there?", "call me"]
        await bob.say("@a", "now I am")
    async with here("a") as alice:
        assert [one.text for one in await alice.history("@b")][-1] == "now I am"


async def test_a_group_has_one_name_in_either_spelling(here):
    async with here("a") as alice:
        assert await alice.found("caf\u00e9") == "+caf\u00e9"
        cid = await alice.say("+cafe\u0301", "a\tb")
        assert await alice.found("cafe\u0301") == "+caf\u00e9-2"
    async with here("a") as alice:
        (said,) = await alice.history("+cafe\u0301")
        assert (said.cid, said.text) == (cid, "a       b")


async def test_groups_that_an_earlier_release_named_alike_stay_apart(here):
    async with here("a") as alice:
        for name in ("one", "two"):
            await alice.found(name)
        names = alice._keeper._notes.names
        names.update(zip(list(names), ["+caf\u00e9", "+cafe\u0301"], strict=True))
        async with alice._keeper.changing():
            pass
    async with here("a") as alice:
        assert [one.room for one in alice.groups] == ["+caf\u00e9", "+caf\u00e9-2"]
