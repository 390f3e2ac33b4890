"""Migrations of stored files from one release to the next.

    TABLES = "CREATE TABLE ..." + RELEASE_TABLE
    LAYOUT = Layout(APPLICATION, TABLES, 24, "0.4.0", (Migration("0.5.0", add_column),), 24)
    establish(writer, LAYOUT, witness, progress)

To change the tables of a file: change `TABLES`, which new files get, and append a migration that
does the same to a file with the layout before. Migrations that a release has are never changed.
A file says which layout it has, and which release of Outcry opens it: an older one tells people.
"""

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import apsw

from outcry.storage import faults
from outcry.storage._database import Damaged, Writer, named_faults

PROGRESS_INTERVAL_S: Final = 1.0  # while a migration works
_STEPS: Final = 100_000  # of SQLite, between two looks at the clock
RELEASE_TABLE: Final = "CREATE TABLE opened_by(release TEXT NOT NULL) STRICT;\n"


@dataclass(frozen=True, slots=True)
class Migration:
    """The step from one layout to the next.

    release    the oldest Outcry that opens what comes out
    change     makes the step; the first line of its docstring says what is different then.
               None if the step only added tables or indexes that are now declared, or gone
    """

    release: str
    change: Callable[[apsw.Connection], None] | None


@dataclass(frozen=True, slots=True)
class Layout:
    """The tables of one kind of files.

    application    what names the kind in a file's header
    tables         makes a new file
    first          the oldest layout that this release opens; its predecessor converts older ones
    first_release  the oldest Outcry that opens that layout
    migrations     all steps from there to today's, in their order
    readable       the oldest layout that is read as it is: the steps after it only added to it
    declared       the CREATE statements of further tables and indexes, by name. A file of any
                   layout gets those that it lacks, and they need no migration
    """

    application: int
    tables: str
    first: int
    first_release: str
    migrations: tuple[Migration, ...]
    readable: int
    declared: Mapping[str, str] = field(default_factory=dict)

    @property
    def version(self) -> int:
        """That of `tables`."""
        return self.first + len(self.migrations)

    @property
    def release(self) -> str:
        """The oldest Outcry that opens `tables`."""
        return self.migrations[-1].release if self.migrations else self.first_release


@dataclass(frozen=True, slots=True)
class MigrationProgress:
    """The progress of migrating the file at `path`: `what` changes in step `step` of `steps`."""

    path: Path
    what: str
    step: int
    steps: int
    seconds: int


Progress = Callable[[MigrationProgress], None]


def silent(_state: MigrationProgress) -> None:
    """For those whom nobody watches."""


def establish(
    writer: Writer,
    layout: Layout,
    witness: Callable[[], object],
    progress: Progress = silent,
) -> None:
    """Make the tables in a new file, or bring those of an older one to today's layout.

    All steps are one transaction: a file has its old layout or today's, whatever happens.
    `witness` looks at the file before the first step and after the last one, and raises if it
    must not be touched. What it returns has to stay the same.
    Errors: those of `version_of` and `witness`, `MigrationRefused`, `TableMismatch`, `DiskFull`,
        `StorageUnusable`.
    """

    def add_declared(connection: apsw.Connection) -> None:
        """New tables and indexes are added."""
        for sql in _missing(connection, writer.path, layout):
            connection.execute(sql)

    with writer.reading() as connection:
        found = version_of(connection, writer.path, layout, writer.damaged)
        is_incomplete = bool(_missing(connection, writer.path, layout))
    if found is None:
        with writer.transaction() as connection:
            connection.execute(layout.tables)
            add_declared(connection)
            connection.pragma("application_id", layout.application)
            _sign(connection, layout)
    elif found < layout.version or is_incomplete:
        steps = [step.change for step in layout.migrations[found - layout.first :] if step.change]
        if is_incomplete:
            steps.append(add_declared)
        _migrate(writer, layout, steps, witness, progress)


def _missing(connection: apsw.Connection, path: Path, layout: Layout) -> list[str]:
    """Return the declared statements that a file lacks. Errors: `TableMismatch`."""
    stored = {
        name: str(sql) for name, sql in connection.execute("SELECT name, sql FROM sqlite_schema")
    }
    for name, sql in layout.declared.items():
        if stored.get(name, sql).split() != sql.split():
            raise faults.TableMismatch(path, name)
    return [sql for name, sql in layout.declared.items() if name not in stored]


def check_readable(
    connection: apsw.Connection, path: Path, layout: Layout, damaged: Damaged
) -> None:
    """Check that a file can be read without changing it.

    Errors: those of `version_of`.
    """
    found = version_of(connection, path, layout, damaged)
    if found is None:
        raise damaged(path, "it is not a file of this kind")
    if found < layout.readable:
        raise faults.SchemaOutdated(path)


def version_of(
    connection: apsw.Connection, path: Path, layout: Layout, damaged: Damaged
) -> int | None:
    """The layout of a file that this program can open; None for a new one, without any tables.

    Errors: what `damaged` makes for another program's file, `SchemaMismatch`, `SchemaOutdated`.
    """
    with named_faults(path, damaged):
        application = connection.pragma("application_id")
        found: int = connection.pragma("user_version")
        tables = {name for (name,) in connection.execute("SELECT name FROM sqlite_schema")}
        if not application and not tables:
            return None
        if application != layout.application:
            raise damaged(path, "it is not a file of this kind")
        if found > layout.version:
            named = "opened_by" in tables
            release = connection.execute("SELECT release FROM opened_by").get if named else None
            raise faults.SchemaMismatch(path, release)
    if found < layout.first:
        raise faults.SchemaOutdated(path)
    return found


def _migrate(
    writer: Writer,
    layout: Layout,
    steps: list[Callable[[apsw.Connection], None]],
    witness: Callable[[], object],
    progress: Progress,
) -> None:
    now = time.monotonic
    begun_s = reported_s = now()
    state = MigrationProgress(writer.path, "", 0, len(steps), 0)

    def report_progress(what: str, step: int) -> None:
        nonlocal state, reported_s
        state, reported_s = (
            MigrationProgress(writer.path, what, step, len(steps), int(now() - begun_s)),
            now(),
        )
        progress(state)

    def look_at_the_clock() -> bool:
        if now() >= reported_s + PROGRESS_INTERVAL_S:
            report_progress(state.what, state.step)
        return False

    with writer.transaction() as connection:
        connection.set_progress_handler(look_at_the_clock, _STEPS)
        try:
            report_progress("reading what it holds", 0)
            before = witness()
            for number, step in enumerate(steps, 1):
                report_progress((step.__doc__ or "").partition("\n")[0], number)
                step(connection)
            _sign(connection, layout)
            report_progress("comparing with what it held", len(steps))
            if not _is_kept(witness, before):
                raise faults.MigrationRefused(writer.path)
        finally:
            connection.set_progress_handler(None)


def _is_kept(witness: Callable[[], object], before: object) -> bool:
    """Whether `witness` still sees the same. Errors: `DiskFull`, `StorageUnusable`."""
    try:
        return witness() == before
    except (faults.DiskFull, faults.StorageUnusable):
        raise
    except faults.StorageFault:
        return False


def _sign(connection: apsw.Connection, layout: Layout) -> None:
    """Write into the file which layout it has, and which release opens it."""
    connection.execute("DELETE FROM opened_by")
    connection.execute("INSERT INTO opened_by VALUES(?)", (layout.release,))
    connection.pragma("user_version", layout.version)
