"""What a wallet has sent is remembered until somebody has heard what became of it."""

import subprocess
import sys

import msgspec
import pytest

from outcry.client import Wallet
from outcry.client.pending import KEPT_MS, SIGNATURES_KEPT_ITEMS_MAX, LockedNotes, Notes

HOLDER = """
import pathlib, sys
from outcry.client.pending import LockedNotes
notes = LockedNotes(pathlib.Path(sys.argv[1]))
notes.add(notes.begin("withdraw 5", b"raw"), b"again")
print(flush=True)
input()
"""


@pytest.fixture
def path(tmp_path):
    return tmp_path / "wallet.json"


def test_a_note_is_for_the_next_call_and_for_one_at_a_time(path):
    first = Notes(path)
    note = first.begin("deposit 5", b"raw")
    assert first.left("deposit 5") is None, "its own call still runs"
    first.release(note)
    found = Notes(path).left("deposit 5")
    assert (found.signed, found.since_ms) == ([b"raw"], note.since_ms)
    assert first.left("deposit 5") is note
    assert first.left("deposit 5") is None
    assert first.left("deposit 6") is None


def test_all_transactions_for_one_purpose_are_one_note(path):
    notes = Notes(path)
    note = notes.begin("deposit 5", b"raw")
    notes.add(note, b"dearer")
    notes.add(note, b"dearer")
    (file,) = path.parent.glob("*/*")
    assert file.stat().st_mode & 0o077 == 0
    assert Notes(path).left("deposit 5").signed == [b"raw", b"dearer"]
    notes.end_of(note.hashes[0])
    assert list(path.parent.iterdir()) == []


def test_programs_that_wait_for_the_same_know_what_each_has_signed(path):
    first, second = Notes(path), Notes(path)
    note = first.begin("deposit 5", b"raw")
    found = second.left("deposit 5")
    second.add(found, b"dearer")
    first.add(note, b"dearest")
    second.catch_up(found)
    assert found.signed == note.signed == [b"raw", b"dearer", b"dearest"]


def test_a_locked_note_is_left_only_when_its_process_has_ended(path):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", HOLDER, path], **pipes) as holder:
        assert holder.stdout.readline()
        assert LockedNotes(path).left("withdraw 5") is None
        holder.kill()
    notes = LockedNotes(path)
    found = notes.left("withdraw 5")
    assert found.signed == [b"raw", b"again"]
    assert LockedNotes(path).left("withdraw 5") is None
    notes.end(found)
    assert list(path.parent.iterdir()) == []


def test_a_locked_note_keeps_its_first_signature_and_the_newest(path):
    notes, signed = LockedNotes(), [bytes([number]) for number in range(9)]
    note = notes.begin("withdraw 5", signed[0])
    for raw in signed[1:]:
        notes.add(note, raw)
    notes.release(note)
    notes.keep_beside(path)
    newest = signed[1 - SIGNATURES_KEPT_ITEMS_MAX :]
    assert LockedNotes(path).left("withdraw 5").signed == [signed[0], *newest]


def test_what_nobody_asked_for_in_a_month_is_forgotten(path):
    notes = Notes(path)
    note = notes.begin("deposit 5", b"raw")
    (file,) = path.parent.glob("*/*")
    old = msgspec.structs.replace(note, since_ms=note.since_ms - KEPT_MS - 1)
    file.write_bytes(msgspec.json.encode(old))
    assert not Notes(path).has("deposit 5")
    assert not file.exists()


@pytest.mark.parametrize("data", [b"", b"{}", b"[" * 5_000, b'{"wanted": 5}', b"\xff"])
def test_a_damaged_file_is_no_note(path, data):
    notes = Notes(path)
    notes.release(notes.begin("deposit 5", b"raw"))
    (file,) = path.parent.glob("*/*")
    file.write_bytes(data)
    assert Notes(path).left("deposit 5") is None


def test_a_wallet_that_gets_a_file_takes_its_notes_there(path):
    wallet = Wallet.create()
    wallet.notes.begin("deposit 5", b"raw")
    wallet.save(path, "secret", light=True)
    assert Wallet.load(path, "secret").notes.has("deposit 5")


@pytest.mark.parametrize("kind", [Notes, LockedNotes])
def test_a_folder_that_cannot_be_written_stops_nothing(path, caplog, kind):
    (path.parent / "wallet.json.under-way").write_text("a file")
    notes = kind(path)
    notes.release(notes.begin("deposit 5", b"raw"))
    assert notes.has("deposit 5")
    assert "transaction_not_noted" in caplog.text
