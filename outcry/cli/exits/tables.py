"""Reads the vault for a command, from the best balance table that can be found.

The first source is the progress that an earlier command has saved. Then comes `--table`, or else an
exit kit, the nodes in OUTCRY_NODE, and the chain. Each table is checked against the vault.
"""

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.options import endpoints
from outcry.cli.output import progress, say
from outcry.primitives.evm.balance_table import TABLE_FILE, UNREAD_ROLLUPS_MIN, BalanceTable

if TYPE_CHECKING:
    from outcry.settlement.rebuild import Rebuild

SAVED_LOG_BYTES_MIN = 100_000  # if a command has read less, it saves no progress at its end

TableOption = Annotated[
    str,
    typer.Option(
        "--table",
        metavar="FILE|URL|CID",
        help="Table of balances that replaces old logs: a file, its URL or CID, or a node's URL.",
    ),
]
ReplayOption = Annotated[
    bool,
    typer.Option("--replay", help="Read all logs of the vault, and use nobody else's table."),
]


@dataclass(frozen=True)
class TableSources:
    """A command's `--table` and `--replay`, and the folder of a `kit` that may have a table."""

    named: str = ""
    replay: bool = False
    kit: Path | None = None

    @property
    def is_chosen(self) -> bool:
        """Whether the user has said where to begin."""
        return self.replay or bool(self.named)


@contextmanager
def from_best_table(rebuild: "Rebuild", sources: TableSources) -> Iterator[None]:
    """Skip to the best table, and save the progress while the body reads the later logs.

    Errors: `TableUnusable` for the table that the user has named, `ChainFault`.
    """
    from outcry.privacy.cache import cache_folder
    from outcry.settlement.tables.files import SavedProgress

    if sources.named and sources.replay:
        raise typer.BadParameter("--replay uses no table; leave out either it or --table")
    name = f"{rebuild.deployment.chain_id}-{rebuild.deployment.vault.lower()}.table"
    saved = SavedProgress(rebuild, cache_folder() / "vaults" / name)
    saved.resume(may_be_unchecked=not sources.replay)
    resumed = rebuild.number
    if sources.named:
        table = _load(sources.named)
        if table.number > resumed or rebuild.unchecked:
            rebuild.adopt(table.untrusted())
    elif not sources.replay:
        _adopt_others(rebuild, sources.kit)

    def save_if_due() -> None:
        with _optional_saving():
            saved.save_if_due()

    rebuild.on_page = save_if_due
    yield
    has_skipped = rebuild.unchecked >= resumed + UNREAD_ROLLUPS_MIN
    if rebuild.log_bytes >= SAVED_LOG_BYTES_MIN or has_skipped or sources.is_chosen:
        with _optional_saving():
            saved.save()
    warn_of_omissions(rebuild.unchecked)


def warn_of_omissions(unchecked: int) -> None:
    """Say what somebody else's table of this rollup block could hide; nothing for 0."""
    if unchecked:
        say(
            f"the vault confirms the balances in the table of rollup block {unchecked}. A "
            "table could omit unclaimed withdrawals or private notes; if you miss any, use: "
            "outcry exit --replay"
        )


@contextmanager
def _optional_saving() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        say(f"the progress is not saved ({error.strerror}); set XDG_CACHE_HOME to another folder")


def _adopt_others(rebuild: "Rebuild", kit: Path | None) -> None:
    from outcry.settlement.faults import ChainContradiction, TableUnusable
    from outcry.settlement.tables.files import fallbacks
    from outcry.settlement.tables.published import adopt_published

    files = (kit / TABLE_FILE, *fallbacks(kit / TABLE_FILE)) if kit else ()
    in_kit = [str(path.absolute()) for file in files for path in file.parent.glob(file.name)]
    for source in (*in_kit, *known_nodes()):
        if source in in_kit or rebuild.unread() >= UNREAD_ROLLUPS_MIN:
            try:
                if (table := _load(source)).number > rebuild.number:
                    rebuild.adopt(table.untrusted())
            except (TableUnusable, ChainContradiction) as fault:
                say(f"{fault.sentence.partition(';')[0]}; going on without it")
    if rebuild.unread() >= UNREAD_ROLLUPS_MIN:
        with progress("searching the chain for a table of balances"):
            adopt_published(rebuild)


def known_nodes() -> list[str]:
    """Return the nodes in OUTCRY_NODE. An exit needs none, so a wrong value is ignored."""
    with suppress(typer.BadParameter):
        return endpoints(os.environ.get("OUTCRY_NODE", ""))
    return []


def _load(source: str) -> BalanceTable:
    """Read or download a table. Errors: `TableUnusable`."""
    from outcry.settlement.faults import TableUnusable
    from outcry.settlement.tables.fetching import FetchFailed, fetch, from_node
    from outcry.settlement.tables.files import decode_table

    own_table = partial(from_node, route="settlement", field="balance_table")
    try:
        with progress("fetching a table of balances"):
            return decode_table(fetch(source, known_nodes(), own_table))
    except FetchFailed as error:
        raise TableUnusable(str(error)) from None
