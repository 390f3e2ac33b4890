"""Databases of released versions open whole, whatever happens while they are brought up to date."""

import tomllib
from dataclasses import replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import apsw
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.node.tables import feature_tables
from outcry.storage import (
    DiskFull,
    Index,
    IndexView,
    Journal,
    MigrationProgress,
    SlotTaken,
    _transfer,
    _versions,
    inspect_journal,
    resume_journal,
    succession,
)
from outcry.storage import index as index_module
from outcry.storage import journal as journal_module
from outcry.storage import view as view_module
from outcry.storage._versions import RELEASE_TABLE, Layout, Migration
from outcry.storage.faults import (
    IndexMismatch,
    JournalDamaged,
    JournalExported,
    JournalMismatch,
    MigrationRefused,
    SchemaMismatch,
    SchemaOutdated,
)
from outcry.storage.history.database import SqliteHistory
from outcry.storage.journal import entry_sum
from tests.released.stored_network import FIRST_RELEASE, HERE, RELEASES, StoredNetwork, contents
from tests.storage.crashes import every_crash

OWNER, NETWORK = b"o" * 32, b"n" * 32
LAYOUTS = {"index.db": index_module, "journal.db": journal_module}
FILES = tuple(LAYOUTS)
STRIDES = {"index.db": 97, "journal.db": 997}  # calls between two kills
Rows = dict[str, list[tuple[object, ...]]]
of_first_release = pytest.mark.parametrize("stored", [FIRST_RELEASE], indirect=True)
of_last_release = pytest.mark.parametrize("stored", [RELEASES[-1]], indirect=True)


def of_files(*cases: tuple[str, str]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize(("opener", "stored"), cases, indirect=True)


LAST_INDEX, FIRST_JOURNAL = ("index.db", RELEASES[-1]), ("journal.db", FIRST_RELEASE)
of_oldest_files = of_files(LAST_INDEX, FIRST_JOURNAL)
of_all_files = of_files(LAST_INDEX, *(("journal.db", release) for release in RELEASES))


def schema(path: Path) -> set[str]:
    """The tables and indexes of a file, without regard to how they are written."""
    database = apsw.Connection(str(path))
    found = {
        " ".join(sql.split())
        for (sql,) in database.execute("SELECT sql FROM sqlite_schema WHERE sql NOT NULL")
    }
    database.close()
    return found


def rows(path: Path) -> Rows:
    """All rows of a file, but for what it says of its release.

    A table without any is left out: the schema has a test of its own.
    """
    database = apsw.Connection(str(path))
    names = [
        name for (name,) in database.execute("SELECT name FROM sqlite_schema WHERE type = 'table'")
    ]
    found = {
        name: sorted(database.execute(f"SELECT * FROM {name}").fetchall(), key=repr)
        for name in names
        if name != "opened_by"
    }
    database.close()
    return {name: held for name, held in found.items() if held}


def version(path: Path) -> int:
    database = apsw.Connection(str(path))
    found: int = database.pragma("user_version")
    database.close()
    return found


def change(path: Path, *statements: str) -> None:
    database = apsw.Connection(str(path))
    for statement in statements:
        database.execute(statement)
    database.close()


class Opener:
    """Opens databases of one kind as a node does."""

    def __init__(self, file: str, network: bytes, owner: bytes) -> None:
        self.file, self.network, self.owner = file, network, owner
        self.heard: list[MigrationProgress] = []

    def __call__(self, path: Path, **options: int) -> None:
        """Open, which brings it up to date, and close."""
        if self.file == "index.db":
            Index.open(
                path, self.network, tables=feature_tables(), progress=self.heard.append, **options
            ).close()
        else:
            Journal.open(
                path,
                self.owner,
                self.network,
                once=("vote",),
                progress=self.heard.append,
                **options,
            ).close()


@pytest.fixture
def opener(request: pytest.FixtureRequest, stored: StoredNetwork) -> Opener:
    return Opener(request.param, stored.id, stored.consensus_key("v1"))


@pytest.fixture
def old(opener: Opener, stored: StoredNetwork, tmp_path: Path) -> Path:
    """A copy of what a validator has stored."""
    return stored.copy(opener.file, "v1", tmp_path)


@of_all_files
@pytest.mark.long
def test_a_migrated_file_has_the_tables_of_a_new_one(
    opener: Opener, old: Path, tmp_path: Path
) -> None:
    opener(old)
    opener(tmp_path / "new.db")
    assert schema(old) == schema(tmp_path / "new.db")
    if opener.file == "index.db":
        SqliteHistory(tmp_path / "new.db", feature_tables()).close()
        assert schema(tmp_path / "index.db-history") == schema(tmp_path / "new.db-history")
    assert version(old) == version(tmp_path / "new.db") == LAYOUTS[opener.file].LAYOUT.version


@of_all_files
@pytest.mark.parametrize("node", ["v0", "v1"])  # v0 was killed, and its newest writes are in a log
def test_all_is_there_that_was(
    opener: Opener, stored: StoredNetwork, node: str, tmp_path: Path
) -> None:
    old = stored.copy(opener.file, node, tmp_path)
    opener.owner = stored.consensus_key(node)
    before = rows(old)
    opener(old)
    after = rows(old)
    assert {table: after.get(table) for table in before} == before
    assert sum(map(len, before.values())) > 1_000


@of_files(FIRST_JOURNAL)
def test_progress_is_told_once(opener: Opener, old: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_versions, "PROGRESS_INTERVAL_S", float("inf"))
    opener(old)
    steps = len(journal_module.LAYOUT.migrations)
    told = [(one.step, one.steps) for one in opener.heard]
    assert told == [*((step, steps) for step in range(steps + 1)), (steps, steps)]
    assert opener.heard[1].what == "The file says which release of Outcry opens it."
    opener.heard.clear()
    opener(old)
    assert opener.heard == []


@of_oldest_files
def test_a_file_of_a_later_release_is_refused_with_the_release_that_opens_it(
    opener: Opener, old: Path
) -> None:
    opener(old)
    change(old, "PRAGMA user_version = 99", "UPDATE opened_by SET release = '7.1.0'")
    with pytest.raises(
        SchemaMismatch, match=r"needs Outcry 7\.1\.0 or newer; install that release"
    ):
        opener(old)
    change(old, "DROP TABLE opened_by")
    with pytest.raises(SchemaMismatch, match="needs the newest release; install that release"):
        opener(old)


@pytest.mark.parametrize("file", FILES)
def test_files_name_no_release_that_is_still_to_come(file: str) -> None:
    project = tomllib.loads((HERE.parents[1] / "pyproject.toml").read_text())["project"]
    layout = LAYOUTS[file].LAYOUT
    named = [layout.first_release, *(one.release for one in layout.migrations)]
    releases = [[int(part) for part in release.split(".")] for release in named]
    assert releases == sorted(releases)
    assert releases[-1] <= [int(part) for part in project["version"].split(".")]


@pytest.mark.parametrize("stored", RELEASES[:-1], indirect=True)
@pytest.mark.parametrize("node", ["v0", "v1"])
def test_an_index_from_before_the_predecessor_is_refused_unchanged(
    stored: StoredNetwork, node: str, tmp_path: Path
) -> None:
    old = stored.copy("index.db", node, tmp_path)
    before = contents(tmp_path)
    for_pruning = partial(Index.open_for_pruning, tables=())
    for opening in (IndexView.open_untouched, Index.open, for_pruning):
        with pytest.raises(SchemaOutdated, match="start its node once"):
            opening(old, stored.id)
        assert contents(tmp_path) == before


@of_oldest_files
def test_a_file_of_another_network_is_left_alone(opener: Opener, old: Path) -> None:
    opener.network, before = bytes(32), version(old)
    with pytest.raises((IndexMismatch, JournalMismatch)):
        opener(old)
    assert version(old) == before


# ---- what goes wrong on the way ----------------------------------------------------------------


def write_much(connection: apsw.Connection) -> None:
    """There is more than fits into memory at once."""
    connection.execute("CREATE TABLE ballast(data BLOB)")
    connection.execute(
        "WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i + 1 FROM n WHERE i < 1500) "
        "INSERT INTO ballast SELECT zeroblob(4000) FROM n"
    )


@pytest.fixture
def longer(opener: Opener, monkeypatch: pytest.MonkeyPatch) -> Layout:
    """The layout after one more migration, which writes 6 MB."""
    module = LAYOUTS[opener.file]
    layout = module.LAYOUT
    made = replace(layout, migrations=(*layout.migrations, Migration("0.4.0", write_much)))
    monkeypatch.setattr(module, "LAYOUT", made)
    return made


@of_oldest_files
@pytest.mark.process
def test_a_migration_that_is_killed_has_done_nothing_and_the_next_start_does_all(
    opener: Opener, old: Path, longer: Layout, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_versions, "_STEPS", 2_000)  # Python hears of them, and can be killed there
    before, versions = rows(old), set()

    def check() -> None:
        versions.add(version(old))
        found = rows(old)
        assert found.pop("ballast", []) == [] or version(old) == longer.version
        assert found == before

    assert every_crash(lambda: opener(old), STRIDES[opener.file], check) > 20
    check()
    assert version(old) == longer.version
    assert versions == {longer.first, longer.version}


@of_oldest_files
def test_without_enough_room_nothing_changes(opener: Opener, old: Path, longer: Layout) -> None:
    before = rows(old), version(old)
    with pytest.raises(DiskFull, match="free disk space"):
        opener(old, bytes_max=old.stat().st_size + 1_000_000)
    assert (rows(old), version(old)) == before
    opener(old)
    assert version(old) == longer.version


@pytest.mark.parametrize(
    "loss",
    [
        "DELETE FROM entries WHERE key = (SELECT max(key) FROM entries)",
        "UPDATE once SET pruned = NULL",
        "DELETE FROM once WHERE kind = 'timeout'",
        "DELETE FROM owner WHERE name = 'network'",
    ],
)
@of_first_release
def test_a_journal_is_not_migrated_when_that_loses_anything(
    stored: StoredNetwork, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, loss: str
) -> None:
    opener = Opener("journal.db", stored.id, stored.consensus_key("v1"))
    old = stored.copy("journal.db", "v1", tmp_path)
    wrong = Migration("0.2.0", lambda connection: connection.execute(RELEASE_TABLE + loss))
    monkeypatch.setattr(
        journal_module, "LAYOUT", replace(journal_module.LAYOUT, migrations=(wrong,))
    )
    before = rows(old)
    with pytest.raises(MigrationRefused, match="install the release that wrote it again"):
        opener(old)
    assert (rows(old), version(old)) == (before, 1)


@of_first_release
def test_a_journal_is_migrated_without_room_for_a_copy(
    stored: StoredNetwork, tmp_path: Path
) -> None:
    old = stored.copy("journal.db", "v1", tmp_path)
    entries = [("ballast", bytes([number]), bytes(50_000)) for number in range(40)]
    database = apsw.Connection(str(old))
    with database:
        summed = [(*entry, entry_sum(*entry)) for entry in entries]
        database.executemany("INSERT INTO entries VALUES(?, ?, ?, ?)", summed)
    database.close()
    before, bytes_max = rows(old), old.stat().st_size * 11 // 10
    Opener("journal.db", stored.id, stored.consensus_key("v1"))(old, bytes_max=bytes_max)
    assert (rows(old), version(old)) == (before, journal_module.LAYOUT.version)


@of_first_release
def test_a_damaged_journal_is_not_migrated(stored: StoredNetwork, tmp_path: Path) -> None:
    old = stored.copy("journal.db", "v1", tmp_path)
    change(old, "UPDATE entries SET value = x'00' WHERE kind = 'vote'")
    with pytest.raises(JournalDamaged):
        Opener("journal.db", stored.id, stored.consensus_key("v1"))(old)
    assert version(old) == 1


def test_a_sealed_journal_stays_sealed_until_somebody_resumes_it(
    stored: StoredNetwork, tmp_path: Path
) -> None:
    owner = stored.consensus_key("v1")
    old = stored.copy("journal.db", "v1", tmp_path)
    change(old, "INSERT INTO owner VALUES('sealed', x'00')")
    with pytest.raises(JournalExported):
        Journal.open(old, owner, stored.id)
    assert not resume_journal(old, owner, stored.id).sealed
    Journal.open(old, owner, stored.id).close()


def test_the_next_key_goes_on_from_an_older_journal(stored: StoredNetwork, tmp_path: Path) -> None:
    owner = stored.consensus_key("v1")
    old = stored.copy("journal.db", "v1", tmp_path)
    blocks = len(rows(old)["entries"])
    with succession(old) as step:
        step.prepare(owner, stored.id, heir=OWNER, kept=("block",), watch=False, bytes_max=1 << 30)
        step.retire(owner)
        step.install()
    journal = Journal.open(old, OWNER, stored.id)
    assert 0 < len(journal.read("block")) < blocks
    assert journal.read("vote") == {}
    journal.close()


# ---- reading without changing ------------------------------------------------------------------


@of_last_release
@pytest.mark.long
def test_a_look_leaves_old_files_to_the_release_that_wrote_them(
    stored: StoredNetwork, tmp_path: Path
) -> None:
    index, journal = (stored.copy(file, "v1", tmp_path) for file in FILES)
    versions = version(index), version(journal)
    with IndexView.open(index, stored.id) as view:
        assert (view.statistics().height or 0) > 300
        assert list(view.verify()) == []
    assert inspect_journal(journal, stored.consensus_key("v1"), stored.id).kinds
    assert (version(index), version(journal)) == versions


@of_last_release
def test_what_cannot_be_read_as_it_is_waits_for_its_node(
    stored: StoredNetwork, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    index, journal = (stored.copy(file, "v1", tmp_path) for file in FILES)
    for module in (view_module, _transfer):
        monkeypatch.setattr(module, "LAYOUT", replace(module.LAYOUT, readable=99))
    with pytest.raises(SchemaOutdated, match="start its node once"):
        IndexView.open(index, stored.id)
    with pytest.raises(SchemaOutdated):
        inspect_journal(journal, stored.consensus_key("v1"), stored.id)


# ---- a journal with anything in it -------------------------------------------------------------

KINDS = st.sampled_from(["block", "proposal", "safety", "timeout", "vote"])
KEYS = st.binary(max_size=16)
ENTRIES = st.dictionaries(st.tuples(KINDS, KEYS), st.binary(max_size=200), max_size=40)
ONCE = st.dictionaries(KINDS, st.none() | KEYS)


@of_first_release
@settings(max_examples=30)  # each flushes a file
@given(ENTRIES, ONCE, st.booleans())
def test_a_journal_keeps_all_entries_and_all_closed_slots(
    stored: StoredNetwork,
    entries: dict[tuple[str, bytes], bytes],
    once: dict[str, bytes | None],
    watch: bool,
) -> None:
    edges = {kind: edge for kind, edge in once.items() if edge is not None}
    entries = {
        (kind, key): value
        for (kind, key), value in entries.items()
        if kind not in edges or key > edges[kind]
    }
    with TemporaryDirectory() as folder:
        path = Path(folder, "journal.db")
        tables = schema(stored.node("v1") / "data" / "journal.db")
        change(path, *tables, "PRAGMA user_version = 1", f"PRAGMA application_id = {0x4F544A31}")
        database = apsw.Connection(str(path))
        with database:
            marks = [("key", OWNER), ("network", NETWORK), *([("watch", b"")] if watch else [])]
            database.executemany("INSERT INTO owner VALUES(?, ?)", marks)
            database.executemany("INSERT INTO once VALUES(?, ?)", once.items())
            database.executemany(
                "INSERT INTO entries VALUES(?, ?, ?, ?)",
                [(*slot, value, entry_sum(*slot, value)) for slot, value in entries.items()],
            )
        database.close()
        journal = Journal.open(path, OWNER, NETWORK)
        try:
            assert journal.watch == watch
            found = {kind: journal.read(kind) for kind, _ in entries}
            assert {
                (kind, key): value for kind in found for key, value in found[kind].items()
            } == entries
            for kind, edge in edges.items():
                with pytest.raises(SlotTaken):
                    journal.write([(kind, edge, b"another")])
            for (kind, key), value in entries.items():
                if kind in once:
                    with pytest.raises(SlotTaken):
                        journal.write([(kind, key, value + b"!")])
        finally:
            journal.close()
