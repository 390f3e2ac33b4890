"""What rollup blocks, the state root and snapshots have of the pool."""

from io import BytesIO
from unittest.mock import patch

import msgspec
import pytest
from msgspec.structs import replace

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.snapshots import take
from outcry.exchange.types import faults
from outcry.features.notes.rules import Notes, publishing
from outcry.features.notes.types.actions import PoolCounters
from outcry.features.notes.types.errors import DayLimitReached, NoteSpent, PoolBusy
from outcry.primitives import sections
from outcry.primitives.attachments import attach, detach
from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.balances import balance_leaf
from outcry.primitives.evm.pool_commitment import PoolCommitment
from outcry.primitives.notes.claims import vault_keys_hash
from outcry.primitives.notes.nullifiers import Nullifiers
from tests.exchange.pool_world import FEE, KEYS, STRANGER, WRONG, PoolWorld, filled
from tests.exchange.world import BASE, codes, restored


def test_rollup_blocks_have_no_annex_before_the_first_note():
    world = PoolWorld()
    rollup = world.cut()
    assert world.balances.annex is None
    assert rollup.balance_root == world.balances.accounts_root


def test_a_rollup_block_publishes_all_that_the_vault_and_a_payee_need():
    world = filled()
    spend = world.spend(700, STRANGER)
    world.carry(spend)
    rollup, known = world.cut(), world.balances
    used, hidden = Nullifiers(spend.nullifiers).root, [100_000 - 700 - FEE, 0]
    assert known.annex == PoolCommitment(
        world.notes.view().root, used, vault_keys_hash(KEYS), hidden
    )
    assert known.entries == world.notes.entries
    (index,) = known.of_owner(STRANGER)
    leaf = balance_leaf(index, STRANGER, (700, 0))
    assert keccak_tree.verify(rollup.balance_root, leaf, index, known.proof(index))


def test_each_entry_is_published_once_and_the_annex_every_time():
    world = filled()
    world.cut()
    first = world.balances.annex
    world.cut()
    assert (world.balances.annex, len(world.balances.entries)) == (first, 1)
    world.carry(world.spend())
    assert world.exchange.rollups.balance_root == world.balances.root
    world.cut()
    assert world.balances.entries == world.notes.entries
    assert world.notes.view().published == 2


def test_many_entries_bring_a_rollup_block_that_has_their_leaves():
    world = filled()
    with patch.object(publishing, "UNPUBLISHED_WANTED_ITEMS", 3):
        assert world.carry(world.spend(), time_ms=10_000).rollup is None
        assert world.carry(world.spend()).rollup is not None
    assert world.balances.annex.notes == world.notes.view().root


def test_the_state_root_binds_the_pool_under_a_tag():
    world = filled()
    counters = msgspec.msgpack.decode(world.exchange.root_parts[2])
    (found,) = [item for item in counters if type(item) is list and item[:1] == ["notes"]]
    view = world.notes.view()
    bound = 1, view.running, view.root, [100_000, 0], KEYS.digest()
    assert PoolCounters(*found[1:]) == PoolCounters(*bound, world.notes.terms.fee_units)


def test_a_snapshot_has_the_whole_log_and_all_that_refuses():
    world = filled()
    world.run(time_ms=2 * DAY_MS)
    used = world.spend(25_000, STRANGER)
    world.carry(used, world.spend(proof=WRONG))
    world.cut()
    former = world.notes.view().root
    world.carry(world.spend())
    world.use_up_proofs()
    data, view, entries = take(world.exchange), world.notes.view(), list(world.notes.entries)
    world.exchange = restored(world.exchange, data)
    assert (take(world.exchange), world.notes.view(), world.notes.entries) == (data, view, entries)
    again = used, world.spend(1, STRANGER), world.spend(root=former)
    wanted = NoteSpent, DayLimitReached, PoolBusy
    assert codes(world.carry(*again, time_ms=world.exchange.time_ms)) == [
        fault.code for fault in wanted
    ]


@pytest.mark.parametrize(
    "damaged",
    [
        lambda log: replace(log, leaves=log.leaves + 1),
        lambda log: replace(log, frontier=[bytes(32)] * len(log.frontier)),
    ],
)
def test_a_snapshot_with_another_log_is_refused(damaged):
    world = filled()
    world.carry(world.spend())
    attached, records = detach(BytesIO(take(world.exchange)), bytearray)
    parts, record = sections.read(records), world.notes.record()
    parts["notes"] = Notes.form.pack(replace(record, log=damaged(record.log)))
    with pytest.raises(faults.SnapshotUnreadable):
        restored(world.exchange, b"".join(attach(attached, sections.write(parts.values()))))


def test_units_in_notes_out_of_nowhere_stop_the_exchange():
    world = filled()
    world.notes.log.hidden[BASE] += 1
    with pytest.raises(faults.StateCorrupt, match="not what the entries"):
        world.notes.audit()
    with pytest.raises(faults.StateCorrupt, match="deposits less withdrawals"):
        world.run()
