"""What a wallet has sent is remembered until somebody has heard what became of it."""

import subprocess
import sys
from contextlib import suppress
from dataclasses import replace

import msgspec
import pytest

from outcry.client import Wallet
from outcry.client.faults import RecordUnusable
from outcry.client.pending import (
    KEPT_MS,
    SIGNATURES_KEPT_ITEMS_MAX,
    LockedTransactions,
    PendingTransactions,
)
from outcry.client.store import wallet_store

HOLDER = """
import sys
from outcry.client.store import wallet_store
from outcry.client.pending import LockedTransactions
notes = LockedTransactions(wallet_store(sys.argv[1], "under-way"))
notes.add(notes.begin("withdraw 5", b"raw"), b"again")
print(flush=True)
input()
"""


def beside(path, **options):
    return replace(wallet_store(path, "under-way"), **options)


@pytest.fixture
def path(tmp_path):
    return tmp_path / "wallet.json"


def test_a_note_is_for_the_next_call_and_for_one_at_a_time(path):
    first = PendingTransactions(beside(path))
    note = first.begin("deposit 5", b"raw")
    assert first.left("deposit 5") is None, "its own call still runs"
    first.release(note)
    found = PendingTransactions(beside(path)).left("deposit 5")
    assert (found.signed, found.since_ms) == ([b"raw"], note.since_ms)
    assert first.left("deposit 5") is note
    assert first.left("deposit 5") is None
    assert first.left("deposit 6") is None


def test_all_transactions_for_one_purpose_are_one_note(path):
    notes = PendingTransactions(beside(path))
    note = notes.begin("deposit 5", b"raw")
    notes.add(note, b"dearer")
    notes.add(note, b"dearer")
    (file,) = path.parent.glob("*/*")
    assert file.stat().st_mode & 0o077 == 0
    assert PendingTransactions(beside(path)).left("deposit 5").signed == [b"raw", b"dearer"]
    notes.end_of(note.hashes[0])
    assert list(path.parent.iterdir()) == []


def test_programs_that_wait_for_the_same_know_what_each_has_signed(path):
    first, second = PendingTransactions(beside(path)), PendingTransactions(beside(path))
    note = first.begin("deposit 5", b"raw")
    found = second.left("deposit 5")
    second.add(found, b"dearer")
    first.add(note, b"dearest")
    second.catch_up(found)
    assert found.signed == note.signed == [b"raw", b"dearer", b"dearest"]


def test_a_payment_through_the_vault_is_resumed_only_after_its_program_has_left_it(path):
    first, second = PendingTransactions(beside(path)), PendingTransactions(beside(path))
    note = first.begin(wanted := "request to send 5", b"raw")
    assert second.left(wanted) is None
    assert second.left(wanted, another=True) is None
    first.release(note)
    second.end(second.left(wanted))
    assert first.left(wanted) is None
    assert list(path.parent.iterdir()) == []


def test_a_locked_note_is_left_only_when_its_process_has_ended(path):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", HOLDER, path], **pipes) as holder:
        assert holder.stdout.readline()
        assert LockedTransactions(beside(path)).left("withdraw 5") is None
        holder.kill()
    notes = LockedTransactions(beside(path))
    found = notes.left("withdraw 5")
    assert found.signed == [b"raw", b"again"]
    assert LockedTransactions(beside(path)).left("withdraw 5") is None
    notes.end(found)
    assert list(path.parent.iterdir()) == []


def test_a_locked_note_keeps_its_first_signature_and_the_newest(path):
    notes, signed = LockedTransactions(), [bytes([number]) for number in range(9)]
    note = notes.begin("withdraw 5", signed[0])
    for raw in signed[1:]:
        notes.add(note, raw)
    notes.release(note)
    notes.move_to(beside(path))
    newest = signed[1 - SIGNATURES_KEPT_ITEMS_MAX :]
    assert LockedTransactions(beside(path)).left("withdraw 5").signed == [signed[0], *newest]


def test_what_nobody_asked_for_in_a_month_is_forgotten(path):
    notes = PendingTransactions(beside(path))
    note = notes.begin("deposit 5", b"raw")
    (file,) = path.parent.glob("*/*")
    old = msgspec.structs.replace(note, since_ms=note.since_ms - KEPT_MS - 1)
    file.write_bytes(msgspec.json.encode(old))
    assert not PendingTransactions(beside(path)).has("deposit 5")
    assert not file.exists()


@pytest.mark.parametrize("data", [b"", b"{}", b"[" * 5_000, b'{"wanted": 5}', b"\xff"])
def test_a_damaged_file_stops_all_payments_unless_that_is_overridden(path, data):
    notes = PendingTransactions(beside(path))
    notes.release(notes.begin("deposit 5", b"raw"))
    (file,) = path.parent.glob("*/*")
    file.write_bytes(data)
    with pytest.raises(
        RecordUnusable, match=f"{file.name} is damaged.*; check.*--allow-unrecorded"
    ):
        PendingTransactions(beside(path)).left("deposit 6")
    assert PendingTransactions(beside(path, allow_unrecorded=True)).left("deposit 5") is None


def test_no_changed_byte_hides_or_alters_a_record(path):
    PendingTransactions(beside(path)).begin("deposit 5", b"raw")
    (file,) = path.parent.glob("*/*")
    intact = file.read_bytes()
    for place, byte in enumerate(intact):
        file.write_bytes(intact[:place] + bytes([byte ^ 1]) + intact[place + 1 :])
        with suppress(RecordUnusable):
            assert PendingTransactions(beside(path)).left("deposit 5").signed == [b"raw"]


def test_a_full_store_refuses_new_payments_and_still_finds_the_old(path, monkeypatch):
    monkeypatch.setattr("outcry.client.pending.PENDING_ITEMS_MAX", 1)
    PendingTransactions(beside(path)).begin("deposit 5", b"raw")
    with pytest.raises(RecordUnusable, match="unfinished payments"):
        PendingTransactions(beside(path)).begin("deposit 6", b"other")
    assert PendingTransactions(beside(path)).has("deposit 5")


def test_a_wallet_that_gets_a_file_takes_its_notes_there(path):
    wallet = Wallet.create()
    wallet.notes.begin("deposit 5", b"raw")
    wallet.save(path, "secret", light=True)
    assert Wallet.load(path, "secret").notes.has("deposit 5")


@pytest.mark.parametrize("kind", [PendingTransactions, LockedTransactions])
def test_a_folder_that_cannot_be_written_stops_a_payment_unless_that_is_overridden(
    path, caplog, kind
):
    (path.parent / "wallet.json.under-way").write_text("a file")
    with pytest.raises(RecordUnusable, match=r"under-way.*; make the folder"):
        kind(beside(path)).begin("deposit 5", b"raw")
    notes = kind(beside(path, allow_unrecorded=True))
    notes.release(notes.begin("deposit 5", b"raw"))
    assert notes.has("deposit 5")
    assert "record_ignored" in caplog.text
