"""Mistakes with the last batch of an epoch: its validators have no streams when it is final."""

import random
from collections.abc import Awaitable, Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass
from types import SimpleNamespace

import trio
import trio.testing
from msgspec.structs import replace

from outcry.node.execution.contents import sealed_in
from outcry.node.keys import create_keys
from outcry.node.orders.unsealing.sealed_batch import SealedBatch
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.requests import Sync
from outcry.node.sync.server import SyncServer
from outcry.node.sync.wire import PROTOCOL_SHARES
from tests.mutants.consensus.syncing import NoAnswer
from tests.mutants.engines import BySeed, Finding
from tests.mutants.registry import Mutant, patched
from tests.node.orders.test_unsealing import COUNT, Hall

WAIT_MS = 60_000  # of the mock clock


class _Line:
    """A validator's connections to its neighbours; whatever is pushed is lost."""

    def __init__(self, lines: "list[_Line]", neighbours: list[int], place: int | None) -> None:
        self._lines = lines
        self._neighbours = neighbours
        self.place = place
        self.served: dict[str, Callable[[str, bytes], Awaitable[bytes]]] = {}

    def broadcast(self, _kind: int, _payload: bytes) -> None: ...

    def peers(self) -> list[SimpleNamespace]:
        return [
            SimpleNamespace(connected=True, validator=self._lines[index].place, peer_id=str(index))
            for index in self._neighbours
        ]

    def serve(
        self, protocol: str, handler: Callable[[str, bytes], Awaitable[bytes]], **_bounds: float
    ) -> None:
        self.served[protocol] = handler

    async def request(self, peer: str, protocol: str, payload: bytes, **_bounds: int) -> bytes:
        if protocol != PROTOCOL_SHARES:
            raise NoAnswer("nobody has executed the batch")
        return await self._lines[int(peer)].served[protocol]("", payload)


@dataclass(frozen=True)
class Leaving(BySeed):
    """Three of five validators have new keys; each is connected with the next one only."""

    seed: int = 0

    @property
    def kind(self) -> str:
        return "last batch"

    def run(self) -> Finding | None:
        dice = random.Random(self.seed)
        order = dice.sample(range(COUNT), COUNT)
        neighbours = {
            place: [*order[number - 1 : number], *order[number + 1 : number + 2]]
            for number, place in enumerate(order)
        }
        return self._open(neighbours, frozenset(dice.sample(range(COUNT), 3)))

    def calm(self) -> Finding | None:
        everybody = range(COUNT)
        others = {place: [other for other in everybody if other != place] for place in everybody}
        return self._open(others, frozenset())

    @staticmethod
    def _open(neighbours: dict[int, list[int]], rotated: frozenset[int]) -> Finding | None:
        clock = trio.testing.MockClock(autojump_threshold=0)
        count = trio.run(_open_last_batch, neighbours, rotated, clock=clock)
        if count == COUNT:
            return None
        return Finding("opens", f"only {count} of {COUNT} can open the last batch of an epoch")


async def _open_last_batch(neighbours: dict[int, list[int]], rotated: frozenset[int]) -> int:
    """How many validators can."""
    hall, lines, opened = Hall(), [], []
    batch = sealed_in([hall.sealed()], ())

    async def take_part(one: Unsealing) -> None:
        one.release(7, 1, batch, {})
        opened.append(await one.openings(7, one.groups))

    with trio.move_on_after(WAIT_MS / 1_000):
        async with trio.open_nursery() as nursery:
            for place, old in enumerate(hall.keys):
                line = _Line(lines, neighbours[place], None if place in rotated else place)
                lines.append(line)
                keys = create_keys() if place in rotated else old
                one = Unsealing(keys.signing().public, keys.sealing, line)  # type: ignore[arg-type]
                one.recall(old.signing().public, old.sealing)
                one.groups = hall.everybody[0].groups
                one.elsewhere = Sync(line, SimpleNamespace(height=7), None, one, hall.network)  # type: ignore[arg-type]
                SyncServer(line, None, None, None, None, one, hall.network).serve()  # type: ignore[arg-type]
                nursery.start_soon(take_part, one)
    return len(opened)


def ask_the_set_only() -> AbstractContextManager[None]:
    async def fetch_shares(self, height):
        for peer in self._network.peers():
            if peer.validator is not None:
                await self._ask_shares(peer.peer_id, height)

    return patched((Sync, "fetch_shares", fetch_shares))


def pass_on_own_shares_only() -> AbstractContextManager[None]:
    shares = SealedBatch.shares

    def own_shares(batch):
        items = {}
        for name, item in batch.items.items():
            own = {place: held for place, held in item.shares.items() if held == item.own}
            items[name] = replace(item, shares=own)
        return shares(SimpleNamespace(items=items))

    return patched((SealedBatch, "shares", own_shares))


def forget_old_keys() -> AbstractContextManager[None]:
    return patched((Unsealing, "recall", lambda *_: None))


MUTANTS = [
    Mutant(
        "leavers-not-asked",
        "Only validators of the present set are asked for shares in the last batch of an epoch.",
        "own",
        ask_the_set_only,
        Leaving(),
        "opens",
    ),
    Mutant(
        "own-shares-only",
        "Who is asked for shares in a batch gives its own, and none that it has from others.",
        "own",
        pass_on_own_shares_only,
        Leaving(),
        "opens",
    ),
    Mutant(
        "old-keys-forgotten",
        "A validator whose keys were replaced opens nothing that was sealed to the old ones.",
        "own",
        forget_old_keys,
        Leaving(),
        "opens",
    ),
]
