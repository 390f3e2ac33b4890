"""A new node begins with what the others have, whatever some of them say."""

import errno
from copy import copy
from dataclasses import replace
from types import SimpleNamespace

import pytest
import trio
from msgspec import structs

import outcry.node.sync.snapshots.history
import outcry.node.sync.snapshots.joining
from outcry.consensus import Committee
from outcry.exchange.core_state import TIME
from outcry.exchange.types.actions import AllOrNone, CloseAccount, Lifetime
from outcry.features.rooms.types import CloseRoom, SetRoom
from outcry.features.staking.service.directory import Validators
from outcry.node.faults import EarlierRules, StorageMismatch
from outcry.node.sync.snapshots.history import history_up_to
from outcry.node.sync.snapshots.service import Offer, Snapshots
from outcry.node.sync.snapshots.signing import Signatures, SnapshotSignature
from outcry.node.sync.snapshots.starting import newest_state
from outcry.node.sync.wire import PROTOCOL_BATCHES, PROTOCOL_SETS, PROTOCOL_SNAPSHOTS, BatchesAnswer
from outcry.primitives import codec, sections
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.storage import DiskFull, Snapshot, SnapshotFolder
from tests.node.api.api_world import Trader, open_world, sell
from tests.node.snapshot_world import Wires, committee, follow, joining, live, serve, write

VALIDATORS = 4
PATIENCE_MS = 1_500
ALICE, BOB, LEAVER = Trader(1), Trader(2), Trader(3)
ROOMS = (  # in one block after the other
    SetRoom("lounge", "", 0, 0, [BOB.address]),
    SetRoom("lobby", "", 0, 0, []),
    SetRoom("lounge", "", 0, 0, []),
    CloseRoom("lobby"),
)


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    """Who waits for a peer does so for a moment only."""
    for name in ("OFFER_MS_MAX", "ANSWER_MS_MAX", "PATIENCE_MS"):
        monkeypatch.setattr(outcry.node.sync.snapshots.joining, name, PATIENCE_MS)


@pytest.fixture
async def world(tmp_path):
    """A network in its fifth epoch, with an open order, and the snapshot before that epoch."""
    (tmp_path / "old").mkdir()
    async with open_world(tmp_path / "old", validators=VALIDATORS) as made:
        await made.fund(ALICE)
        await made.do(ALICE, sell(100_000, 50, client_id="mine"))
        await made.do(ALICE, AllOrNone(sell(100_000, 70, lifetime=Lifetime.FOK)))
        await made.fund(LEAVER)
        await made.do(LEAVER, CloseAccount())
        for asked in ROOMS:
            await made.do(ALICE, asked)
        made.taken = await live(made)
        made.snapshot = write(made, made.taken, tmp_path / "old")
        made.directory = tmp_path
        made.signers = list(made._keys.values())
        yield made


def unseen(_here, _size):
    """Nobody looks at the progress."""


async def join(world, wires):
    joiner, folder, index = joining(world, wires, world.directory)
    try:
        with trio.fail_after(60):
            return await joiner.run(unseen), folder, index
    finally:
        world.index = index


def offering(wires, name, offers):
    """A peer that says it has these snapshots."""
    peer = wires.peer(name)

    async def answer(_peer, _question):
        return codec.encode(offers)

    peer.serve(PROTOCOL_SNAPSHOTS, answer)
    return peer


async def never(*_asked):
    await trio.sleep_forever()


async def test_a_new_node_begins_with_the_newest_snapshot_and_goes_on_like_the_others(world):
    wires = Wires()
    for name in ("a", "b"):
        serve(world, wires, name, world.directory / "old", world.signers)
    state, folder, index = await join(world, wires)
    height = world.taken.block.height - 1
    assert state.exchange.height == index.newest().height == height
    assert next(iter(folder)).root == world.snapshot.root
    (order,) = index.orders(ALICE.address, limit=10)
    assert (order.size, order.status, order.client_id) == (50, "open", "mine")
    assert order.time_ms == 0, "nobody knows any more when it came"
    (waiting,) = index.orders(ALICE.address, status="waiting", limit=10)
    assert (waiting.size, waiting.kind) == (70, "all-or-none")
    assert index.key_at(ALICE.address, ALICE.key.public, state.exchange.time_ms).scope
    assert index.sequenced(1, height) == world.node.index.sequenced(1, height)
    again = newest_state(SnapshotFolder(world.directory / "snapshots"), index, world.node.genesis)
    await world.do(ALICE, sell(100_001, 5))
    expected = [row.root for row in world.node.index.heights(height + 1, height + 50, 50)]
    assert len(expected) > 1
    assert follow(world, state, height + 1) == follow(world, again, height + 1) == expected
    node = copy(world.node)
    node.exchange, node.participation, node.index = state.exchange, state.participation, index
    known = Validators(node)
    assert await known.sealing() == await world.node.validators.sealing()
    assert (await known.sealing(4)).certificate == "", "it proves the present set only"
    for _ in index.prune(height + 1, restartable_at=height + 1):
        pass
    assert index.sequenced(1, height) == []


@pytest.mark.long
async def test_a_new_node_knows_who_had_which_part_in_a_room_and_tells_the_next(world, monkeypatch):
    wires = Wires()
    for name in ("a", "b"):
        serve(world, wires, name, world.directory / "old", world.signers)
    _, _, index = await join(world, wires)
    old, height = world.node.index, index.newest().height
    times = [row.time_ms for row in old.heights(1, height, 100)]
    for room in ("#lounge", "#lobby"):
        assert [index.room_at(room, at) for at in times] == [old.room_at(room, at) for at in times]
    roles = [index.role_at("#lounge", BOB.address, at) for at in times]
    assert roles.count("moderator") == 2
    assert roles[-1] == ""
    assert history_up_to(index, height) == history_up_to(old, height)
    monkeypatch.setattr("outcry.node.sync.snapshots.history.ROOM_CHANGES_ITEMS_MAX", 1)
    assert [row.owner for row in history_up_to(index, height).rooms] == [b""]


async def test_a_new_node_knows_what_keys_could_do_though_they_cannot_any_more(world, monkeypatch):
    """Or it would refuse what they said in the chat, and never have the same rooms as others."""
    wires = Wires()
    for name in ("a", "b"):
        serve(world, wires, name, world.directory / "old", world.signers)
    _, _, index = await join(world, wires)
    old, height = world.node.index, index.newest().height
    times = [row.time_ms for row in old.heights(1, height, 100)]
    for who in (ALICE, LEAVER):
        key = who.address, who.key.public
        found = [old.key_at(*key, at) for at in times]
        assert any(row and row.scope for row in found)
        assert [index.key_at(*key, at) for at in times] == found
    assert not found[-1].scope
    monkeypatch.setattr("outcry.node.sync.snapshots.history.KEY_CHANGES_ITEMS_MAX", 1)
    assert [row.scope for row in history_up_to(index, height).keys] == [0]


async def test_liars_cost_a_moment_and_not_the_join(world):
    wires, root, epoch = Wires(), world.snapshot.root, world.epoch
    signed = serve(world, Wires(), "a", world.directory / "old", world.signers)
    under = signed._signatures.under(epoch, root)
    forged = [item.__class__(item.epoch + 9, root, item.voter, item.signature) for item in under]
    offering(wires, "boaster", [Offer(epoch + 9, root, forged)])
    offering(wires, "nonsense", "nothing")
    silent = wires.peer("silent")
    for protocol in (PROTOCOL_SNAPSHOTS, PROTOCOL_SETS):
        silent.serve(protocol, never)
    for name in ("boaster", "nonsense", "silent"):
        wires.readers[name] = never
    serve(world, wires, "honest", world.directory / "old", world.signers)
    state, _, _ = await join(world, wires)
    assert state.exchange.height == world.taken.block.height - 1


@pytest.mark.long
@pytest.mark.usefixtures("no_stalls")
async def test_who_offers_what_it_does_not_give_keeps_nobody_from_asking_others(world):
    wires = Wires()
    serve(world, wires, "boaster", world.directory / "old", world.signers)
    wires.readers["boaster"] = never

    async def come_later():
        await trio.sleep(1.3 * PATIENCE_MS / 1_000)
        serve(world, wires, "honest", world.directory / "old", world.signers)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(come_later)
        state, _, _ = await join(world, wires)
    assert state is not None


@pytest.mark.exhaustive
@pytest.mark.parametrize("signers", [0, 2])
async def test_a_snapshot_that_too_few_have_signed_is_none(world, signers):
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers[:signers])
    state, _, index = await join(world, wires)
    assert (state, index.newest()) == (None, None)


@pytest.mark.long
async def test_signatures_that_several_peers_have_count_together(world):
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers[:2])
    serve(world, wires, "b", world.directory / "old", world.signers[2:])
    state, _, _ = await join(world, wires)
    assert state is not None


async def test_a_validator_that_starts_again_signs_what_it_has_however_old(world):
    epochs_later = committee(world).set.succeeded(world.epoch + 5)
    replica = SimpleNamespace(
        committee=Committee.of(world.network, epochs_later),
        sets=[],
    )
    folder = SnapshotFolder(world.directory / "old" / "snapshots")
    said, index = [], world.node.index

    def sign(committee, epoch, root):
        signatures = Signatures(world.network, lambda _epoch: committee)
        said.append(signatures.sign(world.signers[0], epoch, root))

    node = Snapshots(folder, index, None, replica, world.node.genesis, sign)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(node.run)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    (signature,) = said
    found = codec.decode(SnapshotSignature, signature, bytes_max=len(signature))
    assert found.root == world.snapshot.root


@pytest.mark.long
@pytest.mark.usefixtures("no_stalls")
async def test_a_long_way_to_the_present_set_is_gone_in_several_tries(world, monkeypatch):
    def by_the_set_before(certificate, known, _network):
        return certificate.epoch == max(2, known.epoch)  # none was agreed on for epoch 2

    monkeypatch.setattr("outcry.primitives.skipping.is_vouched_for", by_the_set_before)
    monkeypatch.setattr("outcry.node.sync.snapshots.joining.OFFER_MS_MAX", 3 * PATIENCE_MS)
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers)
    answer = wires.handlers["a"][PROTOCOL_SETS]

    async def slowly(peer, question):
        await trio.sleep(0.4 * PATIENCE_MS / 1_000)
        return await answer(peer, question)

    wires.handlers["a"][PROTOCOL_SETS] = slowly
    state, _, _ = await join(world, wires)
    assert state is not None


def leaving_soon(world, monkeypatch):
    """A peer that is gone after three chunks of its snapshot, and what it had answered with."""
    monkeypatch.setattr("outcry.storage.snapshots.CHUNK_BYTES", 2_000)
    snapshot = write(world, world.taken, world.directory / "small")
    wires = Wires()
    serve(world, wires, "a", world.directory / "small", world.signers)
    here, read = wires.handlers["a"], wires.readers["a"]

    async def leave_soon(cid):
        if cid == snapshot.manifest.links[3]:
            wires.handlers.pop("a", None)
            return None
        return await read(cid)

    wires.readers["a"] = leave_soon
    return wires, here, read


@pytest.mark.long
@pytest.mark.usefixtures("no_stalls")
async def test_a_peer_that_is_away_for_a_while_brings_the_rest_afterwards(world, monkeypatch):
    wires, here, read = leaving_soon(world, monkeypatch)

    async def come_back():
        await trio.sleep(4 * PATIENCE_MS / 1_000)
        wires.readers["a"], wires.handlers["a"] = read, here

    async with trio.open_nursery() as nursery:
        nursery.start_soon(come_back)
        state, _, _ = await join(world, wires)
    assert state is not None


@pytest.mark.long
async def test_who_gives_a_part_and_never_comes_back_is_not_waited_for_for_ever(world, monkeypatch):
    monkeypatch.setattr("outcry.node.sync.snapshots.joining.RETURN_MS_MAX", PATIENCE_MS)
    wires, *_ = leaving_soon(world, monkeypatch)
    state, _, _ = await join(world, wires)
    assert state is None  # so the blocks are fetched, from whoever has them


async def test_another_batch_than_the_newest_is_refused(world):
    wires = Wires()
    for name in ("liar", "honest"):
        serve(world, wires, name, world.directory / "old", world.signers)
    known = world.node.index
    newest = known.block(world.taken.block.height - 1)

    async def lie(_peer, _question):
        return codec.encode(BatchesAnswer([known.blocks.get(known.block(1).batch)]))

    wires.handlers["liar"][PROTOCOL_BATCHES] = lie
    state, _, index = await join(world, wires)
    assert state.batch == index.newest().batch == newest.batch
    assert index.blocks.has(newest.batch)


@pytest.mark.long
async def test_without_chunks_the_index_stays_empty(world):
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers)
    read = wires.readers["a"]

    async def only_the_manifest(cid):
        return await read(cid) if cid == world.snapshot.root else None

    wires.readers["a"] = only_the_manifest
    state, folder, index = await join(world, wires)
    assert (state, index.newest(), list(folder)) == (None, None, [])


@pytest.mark.long
async def test_where_nobody_has_the_beginning_any_more_a_node_asks_until_there_is_a_snapshot(world):
    wires, height = Wires(), world.taken.block.height - 1
    serve(world, wires, "a", world.directory / "old", [])
    for _ in world.node.index.prune(height, restartable_at=height):
        pass
    joiner, _, index = joining(world, wires, world.directory)
    world.index = index
    async with trio.open_nursery() as nursery:

        async def come_later():
            await trio.sleep(2 * PATIENCE_MS / 1_000)
            serve(world, wires, "b", world.directory / "old", world.signers)

        nursery.start_soon(come_later)
        assert (await joiner.run(unseen)).exchange.height == index.newest().height


def write_earlier(world, directory):
    """Write the world's snapshot as one of the version before."""
    kept = sections.read(world.taken.data)
    kept[TIME.name] = TIME.pack(structs.replace(TIME.unpack(kept), version=PROTOCOL_VERSION - 1))
    write(world, replace(world.taken, data=sections.write(kept.values())), directory)


async def test_the_predecessor_joins_a_pruned_network_that_has_not_upgraded_yet(world):
    wires, height = Wires(), world.taken.block.height - 1
    write_earlier(world, world.directory / "earlier")
    serve(world, wires, "a", world.directory / "earlier", world.signers)
    for _ in world.node.index.prune(height, restartable_at=height):
        pass
    joiner, _, world.index = joining(world, wires, world.directory)
    with trio.fail_after(10), pytest.raises(EarlierRules):
        await joiner.run(unseen)


async def test_stored_blocks_without_their_beginning_need_a_snapshot(world):
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers)
    _, folder, index = await join(world, wires)
    folder.drop(next(iter(folder)))
    with pytest.raises(StorageMismatch, match="let the node join the network again"):
        newest_state(folder, index, world.node.genesis)


@pytest.mark.long
async def test_the_predecessor_goes_on_from_an_earlier_snapshot_if_no_other_is_left(world):
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers)
    _, folder, index = await join(world, wires)
    write_earlier(world, world.directory)
    with pytest.raises(EarlierRules):
        newest_state(SnapshotFolder(folder.directory), index, world.node.genesis)
    assert len(list(SnapshotFolder(folder.directory))) == 1


async def test_a_disk_that_is_full_is_named(world, monkeypatch):
    wires = Wires()
    serve(world, wires, "a", world.directory / "old", world.signers)

    def put(_snapshot, _cid, _data):
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(Snapshot, "put", put)
    with pytest.raises(DiskFull):
        await join(world, wires)
    assert world.index.newest() is None


async def test_a_gateway_fetches_the_signatures_so_that_it_alone_is_enough_to_join(world):
    inner, outer = Wires(), Wires()
    serve(world, inner, "validator", world.directory / "old", world.signers)
    gateway = serve(world, outer, "gateway", world.directory / "old", [])
    gateway._network = inner
    for _ in range(2):
        await gateway.fetch_signatures()
    assert inner.asked == [("validator", PROTOCOL_SNAPSHOTS)], "it asks until it has enough"
    state, _, index = await join(world, outer)
    index.close()
    assert state.exchange.height == world.snapshot.manifest.height
