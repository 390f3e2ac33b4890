"""Executing, recording and replaying committed blocks, without a network."""

import os
import threading
from contextlib import asynccontextmanager
from dataclasses import replace
from types import SimpleNamespace

import msgspec
import pytest
import trio
import trio.testing
from nacl.bindings import crypto_scalarmult_base

from outcry.consensus import Announced, Executed, Replica
from outcry.consensus.announcement import Start, decode_announcement
from outcry.consensus.block import make_block
from outcry.consensus.certificate import genesis_certificate
from outcry.consensus.report import link_hash, sign_link
from outcry.consensus.upgrades import Upgrades
from outcry.exchange import Exchange, Observation, admit, envelope_id
from outcry.exchange.due import NOW
from outcry.exchange.envelope import Scope, seal_envelope, sign_authorization
from outcry.exchange.money.inbox import deposited
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.switches import Switches
from outcry.exchange.types.actions import CancelAll
from outcry.exchange.types.pauses import Pause
from outcry.node.execution.batch import Batch, NotABatch, decode_batch
from outcry.node.execution.feed import Feed
from outcry.node.execution.ledger import UNRECORDED_BLOCKS_MAX, Ledger
from outcry.node.execution.state import State, first_upgrades
from outcry.node.faults import BlockFailed, StorageMismatch, VersionUnknown
from outcry.node.genesis.document import agreement
from outcry.node.keys import create_keys
from outcry.node.orders.mempool.batches import Batches
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.tables import feature_tables
from outcry.node.upgrade.versions import KNOWN
from outcry.primitives import codec
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.sealing import Group, allocate
from outcry.primitives.secp256k1 import EvmKey
from outcry.storage import Index
from tests.genesis import make_genesis
from tests.node.crowd import Crowd

OWNER = EvmKey(b"\x05" * 32)
UNKNOWN = b"?" * 32  # rules that no program knows


class House:
    """One validator that is a quorum by itself: its blocks are committed by hand."""

    def __init__(self, path):
        self.keys = create_keys()
        self.genesis = make_genesis(keys=[self.keys])
        self.agreed = agreement(self.genesis)
        self.network = self.genesis.network_id()
        self.path = path
        self.index = Index.open(path, self.network, tables=feature_tables())
        self.mempool = Mempool()
        self.feed = Feed()
        self.refetched = {}
        self.ledger = self.make_ledger()

    def make_ledger(self, genesis=None, starts=()):
        async def no_record(_changed):
            return None

        exchange = Exchange(genesis or self.genesis.exchange, self.network)
        record = first_upgrades(self.genesis, self.agreed.committee).record()
        record = msgspec.structs.replace(record, starts=[*record.starts, *starts])
        batches = Batches(self.mempool, Crowd([self.keys]), self.genesis.domain())
        batches.fetch = self.fetch
        return Ledger(
            State(exchange, None, Upgrades(record)),
            self.index,
            batches,
            self.feed,
            self.genesis.domain(),
            on_rollup=lambda *_: None,
            on_record=no_record,
        )

    def restart(self):
        self.index.close()
        self.index = Index.open(self.path, self.network, tables=feature_tables())
        self.ledger = self.make_ledger()

    async def fetch(self, _height, missing):
        return {name: self.refetched[name] for name in missing}

    def commits(self, count, envelopes):
        """`count` commits of one chain; the envelopes are in the first block's report."""
        signing = self.keys.signing()
        replica = Replica(self.agreed, signing, lambda _: True)
        qc, out, previous = genesis_certificate(1, self.agreed.cid), [], bytes(32)
        for height in range(1, count + 1):
            items = envelopes if height == 1 else []
            observation = codec.encode(self.observation()) if height == 1 else b"\xff"
            link = sign_link(
                signing, self.network, 1, 0, height, previous, items, 1_000 * height, observation
            )
            wire = codec.encode(link)
            previous = link_hash(self.network, wire)
            block = make_block(
                signing,
                self.network,
                round_=height,
                height=height,
                author=0,
                time_ms=1_000 * height,
                qc=qc,
                tc=None,
                link_wires=[wire],
                checkpoint=None,
            )
            out.append(replica.replay(block.wire))
            qc = type(qc)(1, height, block.cid, [])
        return out

    def observation(self):
        entries = deposited([(OWNER.address, 1, 500)])
        return Observation(9, bytes(32), 1, entries[0].accumulator, entries)

    async def run(self, commits):
        send, receive = trio.open_memory_channel(len(commits))
        for commit in commits:
            send.send_nowait(commit)
        send.close()
        self.ledger._batches.commits = receive
        await self.ledger.run()


@pytest.fixture
def house(tmp_path):
    made = House(tmp_path / "index.db")
    yield made
    made.index.close()


def authorization(house):
    wire = sign_authorization(OWNER, house.genesis.domain(), b"\x09" * 32, Scope.TRADE, 10**9, 0)
    return wire, admit(wire, house.genesis.domain())


async def test_a_block_is_executed_recorded_and_replayed_to_the_same_root(house):
    wire, admitted = authorization(house)
    house.mempool.add(wire, admitted, 0)
    await house.run(house.commits(3, [admitted.id]))
    assert house.ledger.height == 3
    assert house.index.transaction(admitted.id).status == "executed"
    assert house.ledger.exchange.accounts.known(OWNER.address).wallets[1].free == 500
    assert house.ledger.statistics().observations_refused == 2, "0xff is no observation"

    again = house.make_ledger()
    assert again.replay() == 3
    assert again.exchange.root == house.ledger.exchange.root


@asynccontextmanager
async def stalled_index(house, commits):
    """Execute as far as possible while nothing can be recorded; afterwards, the rest."""
    record, released = house.index.record_executed, threading.Event()
    house.index.record_executed = lambda records: released.wait() and record(records)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(house.run, commits)
        try:
            await trio.testing.wait_all_tasks_blocked()
            yield
        finally:
            released.set()


async def test_execution_goes_a_bounded_way_ahead_of_the_index_and_tells_nothing(house):
    told = []
    house.ledger.driver = house.ledger._batches.driver = SimpleNamespace(
        post=told.append, envelopes_finished=told.append
    )
    async with stalled_index(house, house.commits(UNRECORDED_BLOCKS_MAX + 2, [])):
        assert house.ledger.height == UNRECORDED_BLOCKS_MAX
        assert (told, house.feed.statistics().published) == ([], 0)
    assert house.feed.statistics().published == UNRECORDED_BLOCKS_MAX + 2


async def test_a_large_block_is_published_before_the_next_unless_the_disk_is_slow(
    house, monkeypatch, mock_clock
):
    def take_a_second(*_):
        published.append(house.feed.statistics().published)
        mock_clock.jump(1)

    monkeypatch.setattr("outcry.node.execution.ledger.LARGE_BLOCK_EVENTS", 0)
    published, commits, house.ledger.before = [], house.commits(6, []), take_a_second
    await house.run(commits[:3])
    async with stalled_index(house, commits[3:]):
        mock_clock.jump(1)
        await trio.testing.wait_all_tasks_blocked()
        assert published == [0, 1, 2, 3, 3, 3]


async def test_a_stopped_ledger_records_what_it_has_executed(house, monkeypatch):
    monkeypatch.setattr(house.ledger._unrecorded, "run", trio.sleep_forever)
    await stop_when_blocked(house, house.commits(3, []))
    assert house.index.newest() is None
    state = await house.ledger.final_state()
    assert (state.exchange.height, state.batch) == (3, house.index.newest().batch)


async def test_a_ledger_that_is_stopped_within_a_block_has_no_state_to_save(house):
    async def never(*_):
        await trio.sleep_forever()

    house.ledger.verify = never
    await stop_when_blocked(house, house.commits(1, []))
    assert await house.ledger.final_state() is None


async def test_a_stop_that_comes_with_a_batch_begins_no_snapshot_and_no_block(house, monkeypatch):
    take, begun = house.ledger._batches.take, []

    async def take_and_stop():
        taken = await take()
        scope.cancel()
        return taken

    monkeypatch.setattr(house.ledger._batches, "take", take_and_stop)
    house.ledger.before = lambda commit, _state: begun.append(commit)
    with trio.CancelScope() as scope:
        await house.run(house.commits(1, []))
    assert begun == []
    assert await house.ledger.final_state() is not None


async def stop_when_blocked(house, commits):
    async with trio.open_nursery() as nursery:
        nursery.start_soon(house.run, commits)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()


async def test_an_epoch_begins_only_on_a_complete_index(house):
    *commits, last = house.commits(3, [])
    commits.append(replace(last, block=replace(last.block, handover=object())))
    async with stalled_index(house, commits):
        assert house.ledger.height == 2


async def test_nothing_follows_a_rehearsed_block_until_it_is_recorded(house):
    house.ledger.rehearse_at(2)
    async with stalled_index(house, house.commits(3, [])):
        assert house.ledger.height == 2


async def test_blocks_that_wait_are_recorded_together_and_told_one_by_one(house):
    told, before = [], house.index.statistics().commits
    house.ledger.driver = SimpleNamespace(post=told.append)
    async with stalled_index(house, house.commits(2 * UNRECORDED_BLOCKS_MAX, [])):
        pass
    heights = [event.height for event in told if isinstance(event, Executed)]
    assert heights == list(range(1, 2 * UNRECORDED_BLOCKS_MAX + 1))
    assert house.index.newest().height == heights[-1]
    assert house.index.statistics().commits - before < len(heights)
    assert house.make_ledger().replay() == heights[-1]


async def test_envelopes_that_are_not_at_hand_are_fetched(house):
    wire, admitted = authorization(house)
    house.refetched[admitted.id] = wire
    await house.run(house.commits(2, [admitted.id]))
    assert house.ledger.statistics().fetched == 1
    assert house.index.transaction(admitted.id).status == "executed"


async def test_a_batch_may_hold_nonsense_that_a_quorum_reported(house):
    nonsense = b"nobody could sign this"
    name = envelope_id(nonsense, house.network)
    house.refetched[name] = nonsense
    await house.run(house.commits(2, [name]))
    assert house.index.transaction(name).code == "E101"


async def test_what_is_sealed_to_an_epoch_that_is_over_costs_its_nonce_only(house):
    key, owner, domain = house.keys.signing(), OWNER.address, house.genesis.domain()
    group = Group(9, (crypto_scalarmult_base(house.keys.sealing),), allocate([1]))
    wires = [
        sign_authorization(OWNER, domain, key.public, Scope.TRADE, 10**9, 0),
        seal_envelope(key, house.network, owner, 0, 99, [CancelAll(None)], group),
    ]
    names = [envelope_id(wire, house.network) for wire in wires]
    house.refetched |= dict(zip(names, wires, strict=True))
    await house.run(house.commits(2, names))
    assert house.index.transaction(names[1]).code == "E020"
    account = house.ledger.exchange.accounts.known(owner)
    assert (account.keys[key.public].nonces.next, account.wallets[1].free) == (1, 500)


async def test_it_stops_before_the_first_block_by_rules_that_it_does_not_know(house):
    house.ledger = house.make_ledger(starts=[Start(UNKNOWN, 1)])
    with pytest.raises(ExceptionGroup) as caught:
        await house.run(house.commits(2, []))
    following = house.genesis.version + 1
    assert caught.group_contains(VersionUnknown, match=f"since epoch 1 .* version {following}")
    assert house.index.newest() is None


async def test_it_says_once_an_epoch_what_it_knows_and_from_when_on_it_is_silent(house):
    posted, silent_from = [], []
    house.ledger = house.make_ledger(starts=[Start(UNKNOWN, 5)])
    house.ledger.driver = SimpleNamespace(post=posted.append)
    house.ledger.silent_from = silent_from.append
    await house.run(house.commits(3, []))
    (said,) = [event for event in posted if isinstance(event, Announced)]
    announcement = decode_announcement(said.announcement)
    assert (said.epoch, announcement.starts[-1]) == (1, Start(UNKNOWN, 5))
    assert tuple(announcement.rules) == KNOWN
    assert silent_from == [5]


async def test_storage_that_gives_another_root_stops_the_node(house):
    await house.run(house.commits(2, []))
    other = msgspec.structs.replace(house.genesis.exchange, fee_account=b"\x0e" * 20)
    again = house.make_ledger(other)
    with pytest.raises(StorageMismatch, match="different state than the stored one"):
        again.replay()


async def test_a_stored_batch_that_is_another_stops_the_node(house):
    wire, admitted = authorization(house)
    house.mempool.add(wire, admitted, 0)
    await house.run(house.commits(2, [admitted.id]))
    (row,) = [
        row for row in house.index.heights(1, 2, 2) if house.index.transactions_at(row.height, 9)
    ]
    empty = Batch(row.height, row.block, None, row.root, (), ()).encode(house.network)
    house.index.blocks.put(cid_of(empty), empty)
    with house.index._writer.transaction() as connection:
        change = "UPDATE heights SET batch = ? WHERE height = ?"
        connection.execute(change, (cid_of(empty), row.height))
    with pytest.raises(StorageMismatch, match="different state than the stored one"):
        house.make_ledger().replay()


def test_a_batch_survives_its_encoding(house):
    batch = Batch(5, cid_of(b"block"), None, bytes(32), (b"one", b"two"), (b"", b"proof"))
    assert decode_batch(batch.encode(house.network), house.network) == batch
    linked = Batch(6, cid_of(b"block"), batch.cid(house.network), bytes(32), (), ())
    assert decode_batch(linked.encode(house.network), house.network) == linked


def other_fields(fields):
    """The fields of a batch, one of them changed."""
    for place, value in enumerate(["outcry/block/1", bytes(32), "5", b"", b"", "root", [1], [b""]]):
        yield [*fields[:place], value, *fields[place + 1 :]]


def test_what_differs_from_a_batch_in_one_field_is_none(house):
    batch = Batch(5, cid_of(b"block"), None, bytes(32), (b"one", b"two"), (b"", b"proof"))
    fields = dagcbor.decode(batch.encode(house.network), bytes_max=999)
    for value in ([], {}, 5, fields[:-1], *other_fields(fields)):
        with pytest.raises(NotABatch):
            decode_batch(dagcbor.encode(value), house.network)


# ---- a block that fails -------------------------------------------------------------------------


def fail_at_height_2(monkeypatch, error):
    def begin_block(expiries):
        if expiries.context.height == 2:
            raise error

    monkeypatch.setattr(Expiries, "begin_block", begin_block)


async def test_a_defect_in_what_is_due_costs_the_rest_and_no_block(house, monkeypatch):
    monkeypatch.setattr("outcry.exchange.Exchange.due_ms", lambda _: 1 // 0)
    commits, house.ledger = house.commits(3, []), house.make_ledger()
    await house.run(commits)
    assert (house.ledger.height, house.ledger.due_ms) == (3, NOW)


async def recover(house, monkeypatch):
    """Execute three blocks as a node's process does, of which the second one fails."""
    fail_at_height_2(monkeypatch, KeyError("a defect"))
    commits, house.ledger = house.commits(3, []), house.make_ledger()
    with pytest.RaisesGroup(
        pytest.RaisesExc(BlockFailed, match="block 2 has failed with KeyError")
    ):
        await house.run(commits)
    house.restart()
    house.ledger.rehearse_at(2)
    await house.run(commits[house.ledger.replay() :])
    return commits


def stored_batch(house, height):
    return decode_batch(house.index.blocks.get(house.index.block(height).batch), house.network)


@pytest.mark.long
async def test_a_failed_block_is_stored_with_its_pauses_and_replayed_without_trials(
    house, monkeypatch
):
    await recover(house, monkeypatch)
    pauses = [stored_batch(house, height).pauses for height in (1, 2, 3)]
    assert pauses == [(), (Pause("feature", "expiries"),), ()]
    monkeypatch.delattr(os, "fork")
    again = house.make_ledger()
    assert again.replay() == 3
    assert again.exchange.root == house.ledger.exchange.root


@pytest.mark.long
async def test_an_archive_is_not_believed_that_a_block_has_failed(house, monkeypatch):
    def repeated_root():
        execution = house.make_ledger()._execution
        for commit in commits:
            result = execution.repeat(commit.block, stored_batch(house, commit.block.height))
        return result.root

    commits = await recover(house, monkeypatch)
    assert repeated_root() == house.ledger.exchange.root
    monkeypatch.undo()  # a node without the defect
    assert repeated_root() != house.ledger.exchange.root


@pytest.mark.long
async def test_a_rehearsed_block_is_stored_before_the_next_one_can_fail(house, monkeypatch):
    fail_at_height_2(monkeypatch, KeyError("a defect"))
    monkeypatch.setattr(Switches, "begin_block", lambda one: 1 // (one.context.height - 4))
    commits, house.ledger = house.commits(6, []), house.make_ledger()
    house.ledger.rehearse_at(2)
    house.ledger.verify = slow_verdicts
    with pytest.RaisesGroup(pytest.RaisesExc(BlockFailed, match="block 4")):
        await house.run(commits)
    assert stored_batch(house, 2).pauses


async def test_a_failed_block_ends_the_ledger_without_waiting_for_the_index(house, monkeypatch):
    fail_at_height_2(monkeypatch, KeyError("a defect"))
    house.ledger = house.make_ledger()
    house.ledger.verify = slow_verdicts
    with pytest.RaisesGroup(BlockFailed, flatten_subgroups=True), trio.fail_after(10) as limit:
        async with stalled_index(house, house.commits(2, [])):
            await trio.sleep_forever()
    assert not limit.cancel_called


async def slow_verdicts(*_):
    """None, after so long that all later blocks are waiting."""
    await trio.testing.wait_all_tasks_blocked()
    return {}


async def test_a_lack_of_memory_is_no_failure_of_the_block(house, monkeypatch):
    fail_at_height_2(monkeypatch, MemoryError())
    house.ledger = house.make_ledger()
    with pytest.RaisesGroup(MemoryError):
        await house.run(house.commits(3, []))


@pytest.mark.parametrize("fields", [[b"\x90"], [b"nonsense"], [7], [b"\x90", b"\x90"]])
async def test_a_batch_with_malformed_pauses_is_refused(house, fields):
    await house.run(house.commits(1, []))
    value = dagcbor.decode(stored_batch(house, 1).encode(house.network), bytes_max=10_000)
    with pytest.raises(NotABatch):
        decode_batch(dagcbor.encode([*value, *fields]), house.network)
