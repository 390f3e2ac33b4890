"""The proving keys spread from one validator, and are leased permanently."""

import dataclasses
from contextlib import ExitStack, closing
from hashlib import sha256
from io import BytesIO
from random import Random
from types import SimpleNamespace

import pytest
import trio
from msgspec.structs import replace

from outcry.features.marketplace.lib.bundles import measure
from outcry.features.notes.rules.key_lease import KeyLease
from outcry.features.notes.service import key_sharing
from outcry.features.notes.service.key_file import KEYS_NAME
from outcry.features.notes.types.reports import ProvingKeysReport
from outcry.storage import Index
from outcry.storage.ipfs.unixfs import import_file
from tests.exchange.pool_world import KEYS
from tests.exchange.world import NETWORK
from tests.features.funds.rules.world import FundWorld

CONTENT, OTHER = Random(1).randbytes(1_100_000), b"other keys"
RIGHT, WRONG = measure([CONTENT]), measure([OTHER])


class Reporting(FundWorld):
    reports = ()

    def carry_out(self, block):
        reports, self.reports = self.reports, ()
        return super().carry_out(dataclasses.replace(block, reports=reports))

    def tell(self, file, *places):
        self.reports = tuple((place, ProvingKeysReport(file)) for place in places)
        self.run()

    def leased(self):
        return [lease.file for lease in self.exchange.leases.all()]


@pytest.fixture
def world():
    return Reporting(keys=replace(KEYS, proving=sha256(CONTENT).digest()))


def test_only_a_majority_has_a_file_held_and_that_is_final(world):
    places = range(len(world.exchange.inbox.holders))
    world.tell(WRONG, 0, 0, 0, len(places))
    world.tell(replace(WRONG, size=1), 0)
    assert (world.leased(), world.exchange.context.the(KeyLease).candidates()) == ([], [WRONG])
    world.tell(RIGHT, *places[1 : len(places) // 2 + 1])
    assert world.leased() == []
    world.tell(RIGHT, places[-1])
    world.tell(WRONG, *places)
    assert world.leased() == [RIGHT]


def test_the_lease_outlasts_another_hold_on_the_same_file(world):
    exchange = world.exchange
    world.tell(RIGHT, *range(len(exchange.inbox.holders)))
    exchange.leases.hold(exchange.accounts.fees, RIGHT)
    exchange.leases.release(RIGHT)
    exchange.audit()
    assert world.leased() == [RIGHT]


def node_at(place, world, folder, indexes):
    async def request_blocks(peer, cids, **_):
        return {cid: data for cid in cids if (data := indexes[int(peer)].blocks.get(cid))}

    peers = [SimpleNamespace(peer_id=str(one), connected=True) for one in range(len(indexes))]
    operator = world.exchange.inbox.holders[place]
    return SimpleNamespace(
        role="validator",
        exchange=world.exchange,
        index=indexes[place],
        config=SimpleNamespace(index_path=folder / "index.db"),
        p2p=SimpleNamespace(peers=lambda: peers, request_blocks=request_blocks),
        reports=SimpleNamespace(operator=operator, send=lambda one: world.tell(one.file, place)),
    )


@pytest.mark.parametrize("lie", [WRONG, replace(RIGHT, pieces=bytes(32))])
async def test_one_copy_reaches_all_despite_a_false_report(world, tmp_path, monkeypatch, lie):
    for name in "LOOK_S", "RETRY_S":
        monkeypatch.setattr(key_sharing, name, 0.01)
    folders = [tmp_path / one.hex() for one in world.exchange.inbox.holders]
    for place, folder in enumerate(folders):
        folder.mkdir()
        (folder / KEYS_NAME).write_bytes(CONTENT if place == 1 else b"damaged")
    with ExitStack() as stack, trio.fail_after(30):
        opened = (Index.open(folder / "index.db", NETWORK) for folder in folders)
        indexes = [stack.enter_context(closing(index)) for index in opened]
        for content in OTHER, CONTENT:
            import_file(BytesIO(content), indexes[0].blocks)
        world.tell(lie, 0)
        async with trio.open_nursery() as nursery:
            for place, folder in enumerate(folders[1:], 1):
                node = node_at(place, world, folder, indexes)
                nursery.start_soon(key_sharing.KeySharing(node).run)
    assert world.leased() == [RIGHT]
    assert all((folder / KEYS_NAME).read_bytes() == CONTENT for folder in folders[1:])
