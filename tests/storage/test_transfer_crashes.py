"""A journal that is killed while it moves is there whole, at one of its two places."""

from pathlib import Path

import pytest

from outcry.storage import Journal, export_journal, import_journal, inspect_journal
from outcry.storage.faults import JournalMissing
from tests.storage.crashes import crash_at_writes
from tests.storage.journal_files import NETWORK, OWNER, contents, slot, write

pytestmark = pytest.mark.process


@pytest.fixture
def path(tmp_path: Path) -> Path:
    """Where it is imported."""
    return tmp_path / "target.db"


def test_an_import_that_is_killed_leaves_nothing_or_all(moved: Path, path: Path) -> None:
    states = set()

    def check() -> None:
        try:
            journal = Journal.open(path, OWNER, NETWORK, create=False)
        except JournalMissing:
            states.add("nothing")
        else:
            states.add("all")
            assert journal.watch
            assert list(journal.read("vote")) == [slot(number) for number in range(5, 11)]
            journal.close()
        for name in ("", "-wal", "-shm"):
            path.with_name(path.name + name).unlink(missing_ok=True)

    work = lambda: import_journal(moved, path, OWNER, NETWORK)  # noqa: E731
    assert crash_at_writes(work, 3, check) > 10
    assert states == {"nothing", "all"}
    assert len(contents(path)["vote"]) == 6


def test_an_import_that_is_killed_leaves_the_journal_that_was_there_or_all(
    moved: Path, path: Path
) -> None:
    write(path, range(1, 4))
    older = path.read_bytes()
    states = set()

    def check() -> None:
        journal = Journal.open(path, OWNER, NETWORK, create=False)
        votes = list(journal.read("vote"))
        if journal.watch:
            assert votes == [slot(number) for number in range(5, 11)]
        else:
            assert votes == [slot(number) for number in range(1, 4)]
        states.add(journal.watch)
        journal.close()
        path.with_name(path.name + "-wal").unlink(missing_ok=True)
        path.write_bytes(older)

    work = lambda: import_journal(moved, path, OWNER, NETWORK)  # noqa: E731
    assert crash_at_writes(work, 3, check) > 10
    assert states == {False, True}


def test_an_export_that_is_killed_never_leaves_two_journals(
    tmp_path: Path, source: Path, path: Path
) -> None:
    to = tmp_path / "moved"
    unsealed = source.read_bytes()
    states = set()

    def check() -> None:
        sealed = inspect_journal(source, OWNER, NETWORK).sealed
        states.add((sealed, to.exists()))
        assert sealed or not to.exists()
        if sealed:
            export_journal(source, to, OWNER, NETWORK)  # repeated, as the operator would
            import_journal(to, path, OWNER, NETWORK)
            assert len(contents(path)["vote"]) == 6
            path.unlink()
        else:
            Journal.open(source, OWNER, NETWORK).close()
        to.unlink(missing_ok=True)
        source.with_name(source.name + "-wal").unlink(missing_ok=True)
        source.write_bytes(unsealed)

    work = lambda: export_journal(source, to, OWNER, NETWORK)  # noqa: E731
    assert crash_at_writes(work, 2, check) > 10
    assert states == {(False, False), (True, False), (True, True)}
