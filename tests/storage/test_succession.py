"""A replaced key's journal passes on what every validator knows, and nothing that was signed."""

from pathlib import Path

import pytest

from outcry.storage import Journal, export_journal, faults, retired_journal, succession
from tests.storage.crashes import crash_at_writes
from tests.storage.journal_files import NETWORK, ONCE, OWNER, slot, write

HEIR = b"h" * 32
LIMIT = 1 << 24
KEPT = ("block", "rollup")
LETTERS = b"letters of a block"


@pytest.fixture
def path(tmp_path: Path) -> Path:
    path = tmp_path / "journal.db"
    write(path, range(1, 6), pruned_to=3)
    with_rollups = Journal.open(path, OWNER, NETWORK, once=("rollup",))
    with_rollups.write([("rollup", slot(n), b"signed") for n in range(1, 6)])
    with_rollups.write([("block", b"a", LETTERS)])
    with_rollups.prune("rollup", 3)
    with_rollups.close()
    return path


def succeed(path: Path, *, watch: bool = False) -> None:
    with succession(path) as step:
        step.prepare(OWNER, NETWORK, heir=HEIR, kept=KEPT, watch=watch, bytes_max=LIMIT)
        step.retire(OWNER)
        step.install()


def prepare(path: Path, owner: bytes = OWNER) -> None:
    with succession(path) as step:
        step.prepare(owner, NETWORK, heir=HEIR, kept=KEPT, watch=False, bytes_max=LIMIT)


def votes(path: Path, owner: bytes) -> list[bytes]:
    journal = Journal.open(path, owner, NETWORK, once=ONCE, create=False)
    found = list(journal.read("vote"))
    journal.close()
    return found


def test_the_heir_takes_over_what_is_kept_and_no_signature(path: Path) -> None:
    succeed(path)
    journal = Journal.open(path, HEIR, NETWORK, once=ONCE, create=False)
    assert journal.read("block") == {b"a": LETTERS, b"b": bytes(2_000)}
    assert list(journal.read("rollup")) == [slot(n) for n in range(3, 6)]
    assert journal.read("vote") == journal.read("safety") == {}
    assert not journal.watch
    journal.close()


def test_slots_of_the_old_key_are_open_to_the_heir_and_those_kept_stay_closed(path: Path) -> None:
    succeed(path)
    journal = Journal.open(path, HEIR, NETWORK, once=ONCE, create=False)
    journal.write([("vote", slot(1), b"of the heir")])
    for number in (1, 4):
        with pytest.raises(faults.SlotTaken):
            journal.write([("rollup", slot(number), b"other")])
    journal.close()


def test_a_key_that_may_have_signed_elsewhere_begins_by_watching(path: Path) -> None:
    succeed(path, watch=True)
    journal = Journal.open(path, HEIR, NETWORK, create=False)
    assert journal.watch
    journal.close()


def test_the_old_journal_is_kept_under_its_keys_name(path: Path) -> None:
    succeed(path)
    retired = retired_journal(path, OWNER)
    assert retired.name == "journal.6f6f6f6f.db"
    assert votes(retired, OWNER) == [slot(n) for n in range(3, 6)]
    with pytest.raises(faults.JournalMismatch):
        Journal.open(path, OWNER, NETWORK)


def test_what_is_prepared_counts_for_nothing_while_the_present_journal_is_there(path: Path) -> None:
    prepare(path)
    with succession(path) as step:
        assert not step.is_retired
        with pytest.raises(faults.StorageUnusable):
            step.install()
        step.discard()
    assert [item.name for item in path.parent.iterdir() if ".next" in item.name] == []
    assert votes(path, OWNER) == [slot(n) for n in range(3, 6)]


def test_an_attempt_that_was_left_behind_is_replaced(path: Path) -> None:
    prepare(path)
    journal = Journal.open(path, OWNER, NETWORK)
    journal.write([("block", b"c", b"newer")])
    journal.close()
    succeed(path)
    journal = Journal.open(path, HEIR, NETWORK, create=False)
    assert set(journal.read("block")) == {b"a", b"b", b"c"}
    journal.close()


def test_a_retired_journal_is_never_overwritten(path: Path) -> None:
    retired_journal(path, OWNER).write_bytes(b"something")
    with pytest.raises(faults.StorageUnusable, match="already exists"):
        succeed(path)
    assert votes(path, OWNER) == [slot(n) for n in range(3, 6)]


def test_nobody_opens_a_journal_that_is_being_replaced(path: Path) -> None:
    with succession(path):
        with pytest.raises(faults.JournalInUse):
            Journal.open(path, OWNER, NETWORK)
        with pytest.raises(faults.JournalInUse), succession(path):
            pass


def test_a_journal_of_another_key_or_missing_or_sealed_has_no_heir(path: Path) -> None:
    with pytest.raises(faults.JournalMismatch):
        prepare(path, owner=HEIR)
    with pytest.raises(faults.JournalMissing):
        prepare(path.with_name("nothing.db"))
    export_journal(path, path.with_name("moved"), OWNER, NETWORK)
    with pytest.raises(faults.JournalExported):
        prepare(path)


def test_a_changed_byte_is_not_passed_on(path: Path) -> None:
    data = path.read_bytes()
    assert data.count(LETTERS) == 1
    path.write_bytes(data.replace(LETTERS, LETTERS.upper()))
    with pytest.raises(faults.JournalDamaged):
        prepare(path)


@pytest.mark.process
def test_a_journal_that_is_killed_while_its_heirs_is_written_is_as_it_was(path: Path) -> None:
    whole = path.read_bytes()

    def check() -> None:
        assert votes(path, OWNER) == [slot(n) for n in range(3, 6)]
        with succession(path) as step:
            assert not step.is_retired
        path.write_bytes(whole)

    assert crash_at_writes(lambda: prepare(path), 5, check) > 10
    succeed(path)
    assert votes(path, HEIR) == []
