"""Authors, their messages, and chat services on real indexes."""

import random
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from outcry.chat import Accepted, Body, ChatService, RoomRules, Say, sign_message
from outcry.chat.admission import Admitted, admit
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.faults import RemoteFault
from outcry.storage import Index

NETWORK = b"n" * 32
ROOM = "OUT-USD"
NOW_MS = 1_800_000_000_000


class Author:
    """A trader with one key."""

    def __init__(self, number: int) -> None:
        self.key = SigningKey(number.to_bytes(32, "big"))
        self.account = number.to_bytes(20, "big")

    def wire(
        self,
        body: Body | str = "hello",
        time_ms: int = NOW_MS,
        heads: tuple[bytes, ...] = (),
        *,
        room: str = ROOM,
        until_ms: int = 0,
        network: bytes = NETWORK,
    ) -> bytes:
        said = Say(body) if isinstance(body, str) else body
        return sign_message(
            self.key, network, room, self.account, time_ms, heads, said, until_ms=until_ms
        )

    def message(
        self, body: Body | str = "hello", time_ms: int = NOW_MS, heads: tuple[bytes, ...] = ()
    ) -> Admitted:
        return admit(self.wire(body, time_ms, heads), NETWORK)


class Chain:
    """What a chain could say of rooms and people; by default everybody may speak, nobody decide."""

    def __init__(self) -> None:
        self.may_speak: Callable[[bytes, bytes, int], bool] = lambda *_: True
        self.missing_claim: Callable[[str, bytes, int], str] = lambda *_: ""
        self.hides = lambda _message: False
        self.moderators: set[bytes] = set()
        self.rooms: dict[str, RoomRules] = {}
        self.discussions: dict[str, str] = {}
        self.per_minute = 30
        self.owners: dict[bytes, bytes] = {}

    def rules(self, room: str) -> RoomRules:
        return self.rooms.get(room, RoomRules())

    def discussion_state(self, room: str) -> str:
        return self.discussions.get(room, "unknown")

    def look_again(self, _account: bytes, _key: bytes) -> None:
        pass  # nothing is remembered here

    def may_decide(self, _room: str, account: bytes, _time_ms: int) -> bool:
        return account in self.moderators

    def allowance(self, account: bytes) -> tuple[bytes, int]:
        return self.owners.get(account, account), self.per_minute


class Node:
    """A chat service on an index of its own, which can be restarted."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self.chain = Chain()
        self.rooms = [ROOM, "BTC-USD"]
        self._open()

    def _open(self) -> None:
        self.index = Index.open(self._path, NETWORK)
        self.chat = ChatService(self.index, NETWORK, self.chain)
        self.chat.set_rooms(self.rooms)

    def restart(self) -> None:
        self.close()
        self._open()

    def close(self) -> None:
        self.index.close()

    def post(self, wire: bytes, now_ms: int = NOW_MS) -> Accepted:
        """Take one message; raises what it is refused for."""
        [told] = self.chat.accept([self.chat.admit(wire)], now_ms)
        if isinstance(told, RemoteFault):
            raise told
        return told

    def texts(self, room: str = ROOM) -> list[str]:
        return [kept.message.body.text for kept in self.chat.history(room, 200)]

    def pull(
        self, other: "Node", now_ms: int = NOW_MS + 600_000, before_ms: int = 2**62
    ) -> list[str]:
        """Synchronise from `other`, as nodes do; the texts that the history gained."""
        gained: list[str] = []
        for room in self.chat.differing(other.chat.answer(self.chat.overview(before_ms))):
            request: bytes | None = self.chat.sync_request(room, before_ms)
            while request:
                absorbed = self.chat.absorb(other.chat.answer(request), before_ms, now_ms)
                gained += [getattr(kept.message.body, "text", "") for kept in absorbed.shown]
                request = absorbed.next_request
        return gained


def talk(node, authors, how_many, *, seed=0, prefix=""):
    """`how_many` messages, each following the node's heads, with clocks wrong by some seconds."""
    chance = random.Random(seed)
    wires = []
    for number in range(how_many):
        author = authors[number % len(authors)]
        time_ms = NOW_MS + number * 3_000 + chance.randrange(-5_000, 5_000)
        heads = tuple(node.chat.heads(ROOM))
        wires.append(author.wire(f"{prefix}{number}", time_ms, heads))
        node.post(wires[-1], NOW_MS + number * 3_000)
    return wires


@pytest.fixture
def author() -> Author:
    return Author(1)


@pytest.fixture
def authors() -> Callable[[int], list[Author]]:
    return lambda count: [Author(number) for number in range(1, count + 1)]


@pytest.fixture
def make_node(tmp_path: Path) -> Iterator[Callable[[], Node]]:
    nodes: list[Node] = []

    def make() -> Node:
        nodes.append(Node(tmp_path / f"node{len(nodes)}.db"))
        return nodes[-1]

    yield make
    for node in nodes:
        node.close()


@pytest.fixture
def node(make_node: Callable[[], Node]) -> Node:
    return make_node()
