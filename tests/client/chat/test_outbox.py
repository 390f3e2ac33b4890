"""What a device of private rooms could not send at once."""

import time

import pytest

from outcry.chat import Say, Typing
from outcry.client.faults import NodeUnreachable
from outcry.client.private_chat import _keeper
from outcry.client.private_chat._keeper import Identity, Keeper
from outcry.client.private_chat._keys import Known
from outcry.client.private_chat._traffic import Traffic
from outcry.primitives.ed25519 import SigningKey

ME = Identity(b"n" * 32, b"a" * 20, b"s" * 32)
YEAR_MS = 10**11


class Nodes:
    """They take whatever comes, unless they are away."""

    def __init__(self):
        self.are_away = False
        self.taken = 0

    async def get(self, _path, shape, **_asked):
        return shape([])

    async def post(self, _path, _body):
        if self.are_away:
            raise NodeUnreachable("http://node", "nobody answers")
        self.taken += 1
        return self

    def read(self, _shape):
        return self

    def cid(self):
        return "cid"


@pytest.mark.long
async def test_what_has_ended_before_it_could_be_sent_holds_up_nothing(tmp_path, monkeypatch):
    away_ms = 0
    monkeypatch.setattr(_keeper, "now_ms", lambda: time.time_ns() // 1_000_000 + away_ms)

    async def nobody(_account):
        raise AssertionError("nothing is asked")

    nodes = Nodes()
    keeper = Keeper(tmp_path / "rooms.private", ME, nobody, Traffic(nodes))
    keys = {SigningKey(ME.seed).public: _keeper.now_ms() + YEAR_MS}
    keeper.keys.known[ME.account] = Known(_keeper.now_ms(), keys)
    async with keeper.changing() as now_ms:
        group = keeper.device.found("friends", now_ms)

    async def say(body):
        async with keeper.changing() as now_ms:
            _, outgoing = keeper.device.say(group, body, now_ms)
            keeper.send(outgoing)

    await say(Say("hello"))
    nodes.are_away = True
    with pytest.raises(NodeUnreachable):
        await say(Typing())
    nodes.are_away, before, away_ms = False, nodes.taken, 61_000
    await say(Say("I am back"))
    assert nodes.taken == before + 1
