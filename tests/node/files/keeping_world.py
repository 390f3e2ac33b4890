"""Validators who keep what people lease: real indexes and a real exchange, without agreement.

async with keeping(tmp_path) as world:
    lease = world.put(CONTENT)            # it lies with nobody but its owner's node
    await world.wait_kept(lease)
    world.next_epoch(leaves=2)            # validator 2 is in the set no more
"""

from collections.abc import AsyncIterator, Collection, Mapping
from contextlib import asynccontextmanager
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import trio

from outcry.consensus import Answered, ValidatorSet
from outcry.consensus.participation import keepers
from outcry.features.leases.rules import LeasedFile
from outcry.features.leases.service.keeping import KEPT_PINS, LeaseStorage
from outcry.features.leases.types import Lease
from outcry.node.files.deny_list import DenyList, append_rules
from outcry.node.files.downloads import Downloads
from outcry.node.validators.challenges import Challenges
from outcry.primitives.ipfs.pieces import PieceTree
from outcry.primitives.ipfs.unixfs import Cutter
from outcry.storage import Index
from tests.consensus.participation.registry import founded, operator
from tests.exchange.lease_world import LeaseWorld
from tests.exchange.world import NETWORK

EPOCH_MS = 4_000
WAIT_S = 20
COUNT = 5


def cut(content: bytes) -> tuple[bytes, dict[bytes, bytes]]:
    """A file's CID, and its blocks."""
    cutter = Cutter()
    blocks = [*cutter.add(content), *cutter.finish()]
    return blocks[-1][0], dict(blocks)


def pieces_of(content: bytes) -> PieceTree:
    tree = PieceTree()
    tree.add(content)
    tree.finish()
    return tree


def root_of(content: bytes) -> bytes:
    tree = PieceTree()
    tree.add(content)
    return tree.finish()


class Validator:
    """One with an index of its own. `killed` is for its process, the index stays."""

    def __init__(self, world: "World", number: int) -> None:
        self.world, self.number = world, number
        self.index = Index.open(world.folder / f"{number}.db", NETWORK)
        self.answers: list[Answered] = []
        self.deny_list = DenyList(world.folder / f"{number}.deny")
        self.start()

    def deny(self, *rules: str) -> None:
        assert self.deny_list.path
        append_rules(self.deny_list.path, list(rules))
        self.deny_list.reload()

    def start(self) -> None:
        self.scope = trio.CancelScope()
        self.keeping = LeaseStorage(
            cast(Any, self.world.participation),
            self.world.leases,
            self.index,
            Downloads(self.index.blocks, cast(Any, self), self.deny_list),
            self.number.to_bytes(32, "big"),
            self.world.folder,
            lambda: None,
        )

    async def run(self) -> None:
        with self.scope:
            await self.keeping.run(self.answers.append)

    def peers(self) -> list[Any]:
        """All others, and one that is no validator."""
        others = set(range(COUNT + 1)) - {self.number}
        return [SimpleNamespace(peer_id=str(other), connected=True) for other in others]

    async def request_blocks(
        self, peer: str, cids: Collection[bytes], *, deadline_ms: int
    ) -> Mapping[bytes, bytes]:
        assert deadline_ms
        await trio.lowlevel.checkpoint()
        if int(peer) == COUNT:
            found = {cid: self.world.elsewhere.get(cid) for cid in cids}
        else:
            blocks = self.world.validators[int(peer)].index.blocks
            found = {cid: blocks.get(cid) for cid in cids}
        return {cid: data for cid, data in found.items() if data is not None}

    @property
    def kept(self) -> set[int]:
        pins = self.index.pins.all(KEPT_PINS)
        return {int(pin.name.removeprefix(KEPT_PINS)) for pin in pins}


class World:
    """`elsewhere` are blocks that some gateway has; validators reach it, and each other."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.exchange = LeaseWorld()
        self.leases = self.exchange.leases
        self.elsewhere: dict[bytes, bytes] = {}
        self.participation = SimpleNamespace(
            epoch=1,
            sets=[founded(COUNT, 1)],
            in_force=founded(COUNT, 1),
            election=SimpleNamespace(set=founded(COUNT, 2)),
            challenges=Challenges(NETWORK, EPOCH_MS),
        )
        self.validators = [Validator(self, number) for number in range(COUNT)]

    # ---- what people do -----------------------------------------------------------------------

    def put(self, content: bytes, *, size: int | None = None, pieces: bytes = b"") -> LeasedFile:
        """Lease a file that lies elsewhere, and give it its key."""
        cid, blocks = cut(content)
        self.elsewhere |= blocks
        return self.lease(cid, size or len(content), pieces or root_of(content))

    def lease(self, cid: bytes, size: int, pieces: bytes) -> LeasedFile:
        alice = self.exchange.outsiders[0]
        self.exchange.run(self.exchange.envelope(alice, Lease(cid, size, pieces, 100)))
        self.leases.give_keys(b"b" * 32)
        return self.leases.at(len(self.leases) - 1)

    def next_epoch(self, *, leaves: int | None = None) -> None:
        """The next set comes into force, and one without `leaves` is elected."""
        self.exchange.begin()
        told, following = self.participation, self.participation.election.set
        told.sets, told.in_force = [told.in_force, following], following
        told.epoch += 1
        members = [item for item in following.members if item.operator != operator(leaves or 99)]
        told.election = SimpleNamespace(set=ValidatorSet(told.epoch + 1, members))

    # ---- who keeps what -----------------------------------------------------------------------

    def due(self, lease: LeasedFile) -> set[int]:
        """Who has to keep a file by the sets that count."""
        told, decliners = self.participation, self.leases.decliners(lease.number)
        return {
            member.place
            for found in (*told.sets, told.election.set)
            for member in keepers(lease.key, found.members, self.leases.rules.copies, decliners)
        }

    def having(self, lease: LeasedFile) -> set[int]:
        return {one.number for one in self.validators if lease.number in one.kept}

    async def wait_kept(self, lease: LeasedFile) -> None:
        """Until exactly those have it who have to."""
        with trio.fail_after(WAIT_S):
            while self.having(lease) != self.due(lease):
                await trio.sleep(0.02)


@asynccontextmanager
async def keeping(folder: Path) -> AsyncIterator[World]:
    world = World(folder)
    try:
        async with trio.open_nursery() as nursery:
            for validator in world.validators:
                nursery.start_soon(validator.run)
            yield world
            nursery.cancel_scope.cancel()
    finally:
        for validator in world.validators:
            validator.index.close()
