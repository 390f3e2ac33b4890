"""`outcry export`: an owner's ledger as a table, for taxes."""

import csv
import json
import re
import sys
from collections.abc import AsyncIterator, Iterator
from contextlib import (
    AbstractAsyncContextManager,
    AsyncExitStack,
    asynccontextmanager,
    contextmanager,
)
from dataclasses import dataclass
from datetime import UTC, datetime, tzinfo
from enum import StrEnum
from functools import partial as bind
from io import TextIOWrapper
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, TextIO
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

import typer

from outcry.cli.account_names import check_who, shown_address
from outcry.cli.connect import open_trader, open_viewer
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import EvmOption, OwnerArgument, chain_endpoints
from outcry.cli.options import moment as read_moment
from outcry.cli.output import check_target, instant, say
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.times import read_time

if TYPE_CHECKING:
    from outcry.answers.ledger import LedgerEntry
    from outcry.client import Viewer
    from outcry.client.ledger.reading import OwnerLedger

_NUMBER = re.compile(r"[0-9]+\.[0-9]+")
_FORMULA = (
    "=",
    "+",
    "-",
    "@",
    "\t",
    "\r",
)  # a cell that begins with one of these is a formula to spreadsheets
_YEARS = range(1970, 9_999)

app = App()


class Format(StrEnum):
    """The keys of `client.ledger.formats.FORMATS`."""

    OUTCRY = "outcry"
    KOINLY = "koinly"
    BITTYTAX = "bittytax"


@dataclass(frozen=True)
class Span:
    """Block times from `start_ms` to before `end_ms`, written in a time zone."""

    start_ms: int
    end_ms: int | None
    zone: tzinfo


@app.command("export", epilog="Example: outcry export --year 2026 --output 2026.csv")
def export(
    options: OwnerOptions,
    who: OwnerArgument = None,
    output: Annotated[
        Path | None,
        typer.Option(
            "--output", metavar="FILE", help="File to write; default: print to the screen."
        ),
    ] = None,
    year: Annotated[
        int | None,
        typer.Option("--year", min=_YEARS[0], max=_YEARS[-1], help="Export only this year."),
    ] = None,
    start: Annotated[
        str,
        typer.Option("--from", metavar="TIME", help="Begin with this time, such as 2026-04-06."),
    ] = "",
    end: Annotated[str, typer.Option("--to", metavar="TIME", help="End before this time.")] = "",
    zone: Annotated[
        str,
        typer.Option(
            "--zone", help="Time zone of all times, given and written, such as Europe/Berlin."
        ),
    ] = "UTC",
    decimal_comma: Annotated[
        bool,
        typer.Option(
            "--decimal-comma", help="Write 1,5 instead of 1.5, and separate columns by semicolons."
        ),
    ] = False,
    evm: EvmOption = "",
    partial: Annotated[
        bool,
        typer.Option(
            "--partial", help="Export what the node has if no archive has the whole period."
        ),
    ] = False,
    form: Annotated[
        Format, typer.Option("--format", help="Outcry's own columns, or a tax program's.")
    ] = Format.OUTCRY,
    unrealised: Annotated[
        bool,
        typer.Option(
            "--unrealised", help="Add unrealised amounts to a tax program's file, to audit it."
        ),
    ] = False,
) -> None:
    """Export everything that has changed an owner's holdings as CSV, newest first.

    For each token, the rows sum to what outcry portfolio shows. Your own export includes your
    private history and your outside swaps. --evm adds transaction hashes and emergency exits.
    If the node has pruned the period, an archive that it lists is read.
    """
    from outcry.cli.running import run

    span = _span(year, start, end, zone)
    if decimal_comma and form is not Format.OUTCRY:
        raise typer.BadParameter(f"{form} reads no decimal commas; leave out --decimal-comma")
    check_target(output)
    opening = _ledger(options, who, span, evm, partial=partial)

    async def work() -> int:
        count = 0
        # The file appears last, after the node has confirmed that it pruned nothing meanwhile.
        async with AsyncExitStack() as files, opening as ledger:
            file = files.enter_context(_opened(output))
            table = _Table(file, form, decimal_comma=decimal_comma, as_json=options.as_json)
            async for entry in ledger:
                if unrealised or form is Format.OUTCRY or entry.category != "unrealised":
                    count += table.add(entry, span.zone)
        for warning in ledger.warnings:
            say(f"warning: {harmless(warning)}")
        return count

    count = run(work)
    if output is not None:
        say(f"{count} lines written to {output}")


def _span(year: int | None, start: str, end: str, zone: str) -> Span:
    """Parse the date and time zone options into the period to export.

    Errors: BadParameter.
    """
    try:
        known = UTC if zone.upper() == "UTC" else ZoneInfo(zone)
    except (ZoneInfoNotFoundError, ValueError, OSError):
        raise typer.BadParameter(
            f"{zone[:40]!r} is not a time zone; write one such as Europe/Berlin"
        ) from None
    if year is not None:
        if start or end:
            raise typer.BadParameter("--year excludes --from and --to; leave one or the other out")
        start, end = f"{year}-01-01", f"{year + 1}-01-01"
    first = _moment(start, known) if start else 0
    return Span(first, _moment(end, known) if end else None, known)


def _moment(text: str, zone: tzinfo) -> int:
    """Milliseconds since 1970; a time without a time zone is in `zone`."""
    try:
        moment = datetime.fromisoformat(text.strip().upper())
    except ValueError:
        moment = None
    try:
        if moment is not None and moment.tzinfo is None and not text.strip().isdigit():
            return read_time(moment.replace(tzinfo=zone))
        return read_moment(text)
    except ValueError as error:
        raise typer.BadParameter(str(error)) from None


def _ledger(
    options: OwnerOptions, who: str | None, span: Span, evm: str, *, partial: bool
) -> "AbstractAsyncContextManager[OwnerLedger]":
    """The public ledger of `who`, or else the whole one of the wallet, which is opened at once."""
    if who:
        check_who(who)
    chain = chain_endpoints(evm) if evm else []
    wallet = None if who else open_wallet(options.wallet)
    start, end = instant(span.start_ms), None if span.end_ms is None else instant(span.end_ms)

    @asynccontextmanager
    async def reading() -> "AsyncIterator[OwnerLedger]":
        async with AsyncExitStack() as stack:
            viewer: Viewer
            if wallet is None:
                viewer = await stack.enter_async_context(open_viewer(options.node))
                opening = bind(viewer.ledger, await shown_address(viewer, who or ""))
            else:
                trader = await stack.enter_async_context(open_trader(options.node, wallet, evm))
                viewer, opening = trader, bind(trader.ledger)
            async with opening(start_ms=start, end_ms=end, evm=chain, partial=partial) as ledger:
                if ledger.node not in viewer.endpoints:
                    say(f"reading from the archive {ledger.node}")
                yield ledger

    return reading()


@contextmanager
def _opened(output: Path | None) -> Iterator[TextIO]:
    """The place to write to. A file appears only when it is complete."""
    from outcry.primitives.runtime.durable import replacing

    if output is None:
        yield sys.stdout
        return
    with replacing(output.absolute()) as file:
        text = TextIOWrapper(file, "utf-8", newline="")
        yield text
        text.detach()  # which writes what is left


class _Table:
    """Lines for spreadsheets."""

    def __init__(self, file: TextIO, form: Format, *, decimal_comma: bool, as_json: bool) -> None:
        from outcry.client.ledger.formats import FORMATS

        self._file, self._format = file, FORMATS[form]
        self._has_comma, self._is_json = decimal_comma, as_json
        self._writer = csv.writer(
            file, delimiter=";" if decimal_comma else ",", lineterminator="\n"
        )
        if not as_json:
            self._writer.writerow(self._format.columns)

    def add(self, entry: "LedgerEntry", zone: tzinfo) -> int:
        """Write the lines for an entry, and return their number."""
        rows = list(self._format.rows(entry, zone))
        for row in rows:
            if self._is_json:
                names = (name.replace(" ", "_") for name in self._format.columns)
                self._file.write(json.dumps(dict(zip(names, row, strict=True))) + "\n")
            else:
                self._writer.writerow(map(self._cell, row))
        return len(rows)

    def _cell(self, value: str) -> str:
        if self._has_comma and _NUMBER.fullmatch(value):
            return value.replace(".", ",")
        value = value if value.isprintable() else harmless(value)
        return f"'{value}" if value.startswith(_FORMULA) else value
