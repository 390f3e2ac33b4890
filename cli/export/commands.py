"""`outcry export`: all trades, fees, deposits and withdrawals as a table, for taxes."""

import csv
import json
import sys
from collections.abc import Iterator
from contextlib import AsyncExitStack, contextmanager
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, tzinfo
from io import TextIOWrapper
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, TextIO
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import open_viewer
from outcry.cli.export import ledger
from outcry.cli.extensions import export_histories
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import MAIN_ACCOUNT, EvmOption, OwnerArgument, chain_endpoints
from outcry.cli.options import moment as read_moment
from outcry.cli.output import check_target, instant, say
from outcry.primitives.text.times import read_time

if TYPE_CHECKING:
    from outcry.client import AccountView, Viewer

COLUMNS = [
    *("time", "zone", "type", "account", "market", "side", "price"),
    *("received", "received token", "sent", "sent token", "fee", "fee token", "reference"),
]
_NUMBERS = frozenset({"price", "received", "sent", "fee"})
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


@dataclass(frozen=True)
class Span:
    """Block times from `start_ms` to before `end_ms`, written in a time zone."""

    start_ms: int
    end_ms: int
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
) -> None:
    """Export all trades, fees, deposits and withdrawals of an owner as CSV, newest first.

    All markets and all accounts of the owner are included. Deposits and withdrawals are read
    from the chain, and need --evm. Perpetual futures have lines for realised profits and losses,
    funding and fees. If the node has pruned the period, an archive that it lists is read.
    """
    from outcry.cli.running import run

    span = _span(year, start, end, zone)
    check_target(output)
    find = shown_account(who, MAIN_ACCOUNT, options.wallet)

    async def work() -> int:
        count = 0
        # The file appears last, after the node has confirmed that it pruned nothing meanwhile.
        async with AsyncExitStack() as files, AsyncExitStack() as stack:
            given = await stack.enter_async_context(open_viewer(options.node))
            accounts = await given.accounts_of((await find(given))[0])
            viewer = await stack.enter_async_context(
                given.complete_history(start_ms=instant(span.start_ms), partial=partial)
            )
            if viewer.endpoints[0] not in given.endpoints:
                say(f"reading from the archive {viewer.endpoints[0]}")
            chain = chain_endpoints(evm) if evm else []
            history = await _history(stack, viewer, accounts, chain, options.wallet)
            file = files.enter_context(_opened(output))
            table = _Table(file, span.zone, decimal_comma=decimal_comma, as_json=options.as_json)
            async for entry in history.entries:
                if entry.time_ms < span.start_ms:
                    break
                if entry.time_ms < span.end_ms:
                    table.add(entry)
                    count += 1
            if partial and (first_ms := (await viewer.horizons()).fills.time_ms) > span.start_ms:
                say(f"warning: rows before {instant(first_ms)} may be missing")
        return count

    count = run(work)
    if not evm:
        say("the vault's deposits and withdrawals are not included; to read them, add --evm URL")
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
    return Span(first, _moment(end, known) if end else sys.maxsize, known)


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


async def _history(
    stack: AsyncExitStack,
    viewer: "Viewer",
    accounts: "list[AccountView]",
    evm: list[str],
    wallet: Path,
) -> ledger.History:
    """All entries of these accounts, newest first."""
    from outcry.client.evm.moves import chain_moves

    known = {bytes.fromhex(item.address[2:]): str(item.subaccount) for item in accounts}
    streams = [
        ledger.own_trades(viewer, address, account, market)
        for address, account in known.items()
        for market in viewer.symbols()
    ]
    streams += [
        ledger.private_trades(viewer, address, account) for address, account in known.items()
    ]
    for histories in export_histories:
        streams += [history.entries for history in histories(ledger.Owner(viewer, known, wallet))]
    if evm and known:
        given = await viewer.account_withdrawals_to_others(next(iter(known)), later=True)
        places = [(item.rollup, item.index) for item in given]
        moves = await stack.enter_async_context(
            chain_moves(evm, viewer.genesis, list(known), places)
        )
        streams.append(ledger.chain_entries(viewer, moves, known))
    return ledger.History(ledger.newest_first(streams))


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

    def __init__(self, file: TextIO, zone: tzinfo, *, decimal_comma: bool, as_json: bool) -> None:
        self._file, self._zone = file, zone
        self._has_comma, self._is_json = decimal_comma, as_json
        self._writer = csv.writer(
            file, delimiter=";" if decimal_comma else ",", lineterminator="\n"
        )
        if not as_json:
            self._writer.writerow(COLUMNS)

    def add(self, entry: ledger.Entry) -> None:
        fields = {name.replace("_", " "): value for name, value in asdict(entry).items()}
        moment = datetime.fromtimestamp(fields.pop("time ms") / 1_000, self._zone)
        offset = f"{moment:%z}"
        fields = {
            "time": f"{moment:%Y-%m-%d %H:%M:%S}",
            "zone": f"UTC{offset[:3]}:{offset[3:]}",
            "type": fields.pop("kind"),
            **fields,
        }
        if self._is_json:
            line = {name.replace(" ", "_"): value for name, value in fields.items()}
            self._file.write(json.dumps(line) + "\n")
            return
        self._writer.writerow([self._cell(name, fields[name]) for name in COLUMNS])

    def _cell(self, name: str, value: str) -> str:
        if name in _NUMBERS:
            return value.replace(".", ",") if self._has_comma else value
        return f"'{value}" if value.startswith(_FORMULA) else value
