"""The output of commands: tables for people, JSON for programs, progress on standard error."""

import os
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from datetime import UTC, datetime, timedelta
from io import TextIOWrapper
from pathlib import Path
from time import monotonic
from typing import TYPE_CHECKING, Any

import typer

from outcry.primitives.faults import Fault
from outcry.primitives.text.human_text import escaped, harmless
from outcry.primitives.text.wording import shortened

if TYPE_CHECKING:
    from rich.status import Status

    from outcry.client import LimitNeeded

LINE_S = 10.0  # between two progress lines if there is no terminal
INSTANT_MS_MAX = 253_402_300_799_000  # the end of the year 9999; a key may expire later
_STEP = 1_000  # from a unit of bytes to the next

WARNINGS: list[str] = []  # those that this command has printed with `warn`
_SPINNERS: "list[Status]" = []  # those that `progress` shows now


def write_any_text() -> None:
    """Write UTF-8 to files and pipes, and a question mark for what a terminal cannot show.

    Python would take the system's code page on Windows, and fail at a character outside it.
    """
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper) and stream.encoding.lower() != "utf-8":
            stream.reconfigure(encoding=None if stream.isatty() else "utf-8", errors="replace")


def say(message: str) -> None:
    """Print a remark or progress on standard error."""
    typer.echo(f"  {message}", err=True)


def warn(lines: Sequence[str]) -> None:
    """Print warnings on standard error. A result in JSON repeats them if it has "remarks"."""
    WARNINGS.extend(lines)
    for line in lines:
        typer.echo(f"warning: {harmless(line)}", err=True)


def confirm(question: str) -> None:
    """Go on only if the user agrees. Errors: Abort; BadParameter if there is no terminal."""
    if not sys.stdin.isatty():
        raise typer.BadParameter("there is no terminal to ask for confirmation; add --yes")
    typer.confirm(question, abort=True, err=True)


def confirm_limit(needed: "LimitNeeded") -> None:
    """Go on only if the user agrees to a limit that the node has suggested. --yes does not count.

    Errors: Abort; `needed` itself if there is no terminal.
    """
    if not sys.stdin.isatty():
        raise needed
    say(f"{needed.reason}, so check this limit, which the node suggests: {needed.terms}")
    confirm("Do you accept it?")


def explain(fault: Fault) -> str:
    """A fault as the terminal shows it: what went wrong, what was done, and what to do next."""
    sentence, advice = map(harmless, fault.told())
    notes = map(harmless, getattr(fault, "__notes__", ()))
    first = "\n  ".join([f"error {fault.code}: {shortened(sentence)}", *notes])
    return f"{first}\n  next: {advice}" if advice else first


def instant(time_ms: int) -> str:
    """A block time for people and programs, in UTC; the end of the year 9999 for any later one."""
    since = timedelta(milliseconds=min(time_ms, INSTANT_MS_MAX))
    return (datetime.fromtimestamp(0, UTC) + since).isoformat()  # Windows converts no late times


def size_text(count: float) -> str:
    """Bytes for people."""
    for unit in ("bytes", "kB", "MB"):
        if count < _STEP:
            return f"{count:.3g} {unit}"
        count /= _STEP
    return f"{count:,.3g} GB"


def print_json(value: Any) -> None:
    """`value` as indented JSON on standard output; structs become objects."""
    # Imported here: `outcry --help` prints no JSON.
    import msgspec

    if WARNINGS and isinstance(value, dict) and "remarks" in value:
        value = value | {"remarks": [*WARNINGS, *value["remarks"]]}
    text = msgspec.json.format(msgspec.json.encode(value, enc_hook=_encoded), indent=2)
    typer.echo(escaped(text.decode()))


def check_target(path: Path | None) -> None:
    """Check that a file can be written, before a long operation whose result goes there.

    Errors: BadParameter, exit code 2.
    """
    if path is None:
        return
    folder = path.absolute().parent
    if path.is_dir() or not folder.is_dir() or not os.access(folder, os.W_OK):
        raise typer.BadParameter(f"{path} cannot be written; choose a file in a folder that exists")


def check_folder(path: Path) -> None:
    """The same for a folder that is created when it is needed."""
    nearest = path.absolute()
    while not nearest.exists():
        nearest = nearest.parent
    try:
        tempfile.TemporaryDirectory(dir=nearest).cleanup()  # permissions do not show it in /proc
    except OSError as error:
        raise typer.BadParameter(
            f"{path} cannot be created in {nearest}; choose another folder"
        ) from error


def write_json(path: Path | None, value: Any) -> None:
    """Write `value` as indented JSON to a file, if one is given."""
    if path is None:
        return
    import msgspec

    from outcry.primitives.runtime.durable import replace_file

    data = msgspec.json.format(msgspec.json.encode(value), indent=2)
    replace_file(path.absolute(), data + b"\n")


def print_json_line(value: Any) -> None:
    """`value` as one line of JSON, flushed: for commands that go on printing."""
    import msgspec

    typer.echo(escaped(msgspec.json.encode(value, enc_hook=_encoded).decode()))
    sys.stdout.flush()


def print_table(title: str, columns: Sequence[str], rows: Sequence[Sequence[Any]]) -> None:
    """A table; columns whose name ends in `>` are aligned to the right.

    If the terminal is too narrow, each cell gets a line of its own. Nothing is cut, because people
    copy keys and addresses from here.
    """
    from rich.console import Console
    from rich.table import Table

    table = Table(header_style="dim")
    for column in columns:
        name = column.removesuffix(">")
        table.add_column(name, justify="right" if column.endswith(">") else "left", no_wrap=True)
    rows = [[harmless(str(cell)) for cell in row] for row in rows]  # strangers choose their names
    for row in rows:
        table.add_row(*row)
    console = Console(highlight=False)
    width = _width(columns, rows)
    is_narrow = console.is_terminal and width > console.width
    if not console.is_terminal:
        console = Console(highlight=False, width=width)
    # Printed above the table, because Rich would wrap a long title to the table's width.
    console.print(title, style="bold", markup=False, soft_wrap=True)
    if is_narrow:
        for line in stacked(columns, rows):
            console.print(line, markup=False, soft_wrap=True)
    else:
        console.print(table, markup=False)


def print_rows(title: str, columns: Mapping[str, str], rows: Sequence[Mapping[str, Any]]) -> None:
    """A table of some fields of `rows`; `columns` are their headings. None is shown as a dash."""
    cells = [["-" if row[name] is None else row[name] for name in columns] for row in rows]
    print_table(title, list(columns.values()), cells)


def print_remarks(result: Mapping[str, Any]) -> None:
    """Print the "remarks" of a command's result, if it has any."""
    for remark in result.get("remarks", ()):
        typer.echo(harmless(remark))


def stacked(columns: Sequence[str], rows: Sequence[Sequence[Any]]) -> Iterator[str]:
    """The rows of a table below each other, a line for each cell."""
    names = [column.removesuffix(">") for column in columns]
    room = max(map(len, names))
    for row in rows:
        for place, (name, cell) in enumerate(zip(names, row, strict=True)):
            yield f"{'- ' if place == 0 else '  '}{name:{room}}  {cell}"


def clear_terminal() -> None:
    """Clear the screen, if there is a terminal."""
    from rich.console import Console

    console = Console()
    if console.is_terminal:
        console.clear()


@contextmanager
def waiting_may_end(following: str) -> Iterator[None]:
    """If the user interrupts the work in here, say that nothing is undone, and how to continue."""
    try:
        yield
    except KeyboardInterrupt:
        typer.echo(f"\nstopped; completed steps are kept. Continue with: {following}", err=True)
        raise


@contextmanager
def if_unfinished(remark: str) -> Iterator[None]:
    """If the work in here fails or is interrupted, say what the steps before it have left."""
    with ExitStack() as unfinished:
        unfinished.callback(say, remark)
        yield
        unfinished.pop_all()


@contextmanager
def progress(what: str) -> Iterator[None]:
    """Show that `what` is in progress, if there is a terminal."""
    from rich.console import Console

    console = Console(stderr=True)
    if not console.is_terminal:
        yield
        return
    with console.status(f"{what} ...") as spinner:
        _SPINNERS.append(spinner)
        try:
            yield
        finally:
            _SPINNERS.remove(spinner)


@contextmanager
def progress_paused() -> Iterator[None]:
    """Hide what `progress` shows, which would overwrite a question."""
    for spinner in reversed(_SPINNERS):
        spinner.stop()
    try:
        yield
    finally:
        for spinner in _SPINNERS:
            spinner.start()


@contextmanager
def counted(what: str, total: int) -> Iterator[Callable[[int], None]]:
    """A progress bar, updated with the number done; without a terminal, a line now and then."""
    from rich.console import Console
    from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeElapsedColumn

    console = Console(stderr=True)
    if not console.is_terminal:
        yield _in_lines(what, total)
        return
    columns = (TextColumn(what), BarColumn(), MofNCompleteColumn(), TimeElapsedColumn())
    with Progress(*columns, console=console) as bar:
        task = bar.add_task(what, total=total)
        yield lambda done: bar.update(task, completed=done)


def _in_lines(what: str, total: int) -> Callable[[int], None]:
    """A function that takes the number done, and prints it every `LINE_S`."""
    printed_at = monotonic()

    def report_progress(done: int) -> None:
        nonlocal printed_at
        if monotonic() - printed_at >= LINE_S:
            printed_at = monotonic()
            say(f"{what}: {done} of {total}")

    return report_progress


@contextmanager
def transferred(what: str) -> Iterator[Callable[[int, int], None]]:
    """A progress bar, updated with (bytes done, bytes in all); nothing without a terminal."""
    from rich.console import Console
    from rich.progress import BarColumn, DownloadColumn, Progress, TextColumn, TransferSpeedColumn

    console = Console(stderr=True)
    columns = (TextColumn(what), BarColumn(), DownloadColumn(), TransferSpeedColumn())
    with Progress(*columns, console=console, disable=not console.is_terminal) as bar:
        task = bar.add_task(what, total=None)
        yield lambda done, total: bar.update(task, completed=done, total=total)


def person(account: str, called: dict[str, str]) -> dict[str, str | None]:
    """An account for programs, with its name in `called`, or None."""
    return {"account": account, "name": called.get(account)}


def who_text(names: dict[str, str | None]) -> str:
    """The name of a `person`, or else the account."""
    return str(names["name"] or names["account"])


def _width(columns: Sequence[str], rows: Sequence[Sequence[Any]]) -> int:
    cells = [[str(cell) for cell in row] for row in [columns, *rows]]
    return sum(max(len(row[i]) for row in cells) + 3 for i in range(len(columns))) + 1


def _encoded(value: Any) -> Any:
    """Types that msgspec does not know, as text; bytes are 0x hex, as everywhere in the API."""
    return str(value)
