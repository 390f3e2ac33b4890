"""A node's updates of its balance table, and the validators' turns at publishing it."""

from dataclasses import replace

import pytest

from outcry.primitives.evm.balance_table import TABLE_FILE
from outcry.settlement.tables import worker
from outcry.settlement.tables.files import read_table
from outcry.settlement.tables.job import OUTGOING_FILE, UpdateJob

pytestmark = pytest.mark.long


@pytest.fixture
def _any_log_is_enough(monkeypatch):
    monkeypatch.setattr(worker, "LOG_BYTES_MIN", 1)
    monkeypatch.setattr(worker, "LOGS_TO_TABLE_RATIO", 0)


def update(scene, folder, place=None):
    """Do an update; return whether the node is to publish its table."""
    worker.update(UpdateJob([scene.url], scene.bench.deployment, str(folder), place, validators=2))
    return (folder / OUTGOING_FILE).exists()


def test_a_withdrawal_is_dropped_when_two_updates_have_seen_it_paid(scene, tmp_path):
    def kept():
        update(scene, tmp_path)
        return list(read_table(tmp_path / TABLE_FILE).withdrawals)

    assert [kept(), kept()] == [[1], [1]]
    claim, bench = bytes.fromhex(scene.payments()[-1][2:]), scene.bench
    bench.mined(bench.sender.submit(bench.deployment.vault_bytes, claim))
    assert [kept(), kept()] == [[1], []]


def test_a_table_that_omits_a_deposit_is_replaced_from_the_logs(shared, tmp_path):
    (tmp_path / TABLE_FILE).write_bytes(replace(shared.table, waiting=[]).encode())
    update(shared, tmp_path)
    assert read_table(tmp_path / TABLE_FILE).waiting == shared.table.waiting


def test_nothing_is_published_before_the_logs_outweigh_the_table(shared, tmp_path, monkeypatch):
    monkeypatch.setattr(worker, "LOG_BYTES_MIN", 1)
    assert not update(shared, tmp_path, 0)


@pytest.mark.usefixtures("_any_log_is_enough")
def test_the_next_validator_takes_over_after_a_turn(shared, tmp_path):
    turns = [[update(shared, tmp_path / str(one), one) for one in (0, 1)] for _ in range(4)]
    assert turns == [[True, False]] * 3 + [[False, True]]


@pytest.mark.usefixtures("_any_log_is_enough")
def test_only_a_complete_table_on_the_chain_ends_a_turn(scene, tmp_path):
    scene.publish(replace(scene.table, withdrawals={}))
    scene.publish(replace(scene.table, waiting=[]))
    scene.publish(replace(scene.table, changes=scene.table.changes.replace(b"SSSS", b"XXXX")))
    assert update(scene, tmp_path, 0)
    scene.publish(read_table(tmp_path / OUTGOING_FILE))
    assert not update(scene, tmp_path, 0)
