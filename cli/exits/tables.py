"""Reads the vault for a command, from the best balance table that can be found.

The first source is the progress that an earlier command has saved. Then comes `--table`, or else an
exit kit, the nodes in OUTCRY_NODE, and the chain. Each table is checked against the vault.
"""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated
from urllib.parse import urlsplit

import typer

from outcry.cli.options import endpoints
from outcry.cli.output import progress, say
from outcry.primitives.evm.balance_table import (
    TABLE_BYTES_MAX,
    TABLE_FILE,
    UNREAD_ROLLUPS_MIN,
    BalanceTable,
)

if TYPE_CHECKING:
    from outcry.settlement.rebuild import Rebuild

SILENCE_S_MAX = 10  # of a server; then its download fails
DOWNLOAD_BYTES_PER_S_MIN = 20_000  # a slower download fails, too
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
    if rebuild.log_bytes >= SAVED_LOG_BYTES_MIN or has_skipped or sources.replay:
        with _optional_saving():
            saved.save()
    if rebuild.unchecked:
        say(
            f"the vault confirms the balances in the table of rollup block {rebuild.unchecked}. A "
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
    from outcry.settlement.tables.published import adopt_published

    in_kit = [str(path.absolute()) for path in kit.glob(TABLE_FILE)] if kit else []
    for source in (*in_kit, *_nodes()):
        if source in in_kit or rebuild.unread() >= UNREAD_ROLLUPS_MIN:
            try:
                if (table := _load(source)).number > rebuild.number:
                    rebuild.adopt(table.untrusted())
            except (TableUnusable, ChainContradiction) as fault:
                say(f"{fault.sentence.partition(';')[0]}; going on without it")
    if rebuild.unread() >= UNREAD_ROLLUPS_MIN:
        with progress("searching the chain for a table of balances"):
            adopt_published(rebuild)


def _nodes() -> list[str]:
    """Return the nodes in OUTCRY_NODE. An exit needs none, so a wrong value is ignored."""
    with suppress(typer.BadParameter):
        return endpoints(os.environ.get("OUTCRY_NODE", ""))
    return []


def _load(source: str) -> BalanceTable:
    """Read or download a table. Errors: `TableUnusable`."""
    from outcry.settlement.faults import TableUnusable
    from outcry.settlement.tables.files import decode_table, read_table

    if source.startswith(("http://", "https://")):
        is_node = "/" not in source.partition("//")[2].rstrip("/")
        return decode_table(_from_node(source) if is_node else _download(source))
    if not _is_cid(source) or Path(source).exists():
        return read_table(Path(source))
    for node in _nodes():
        with suppress(TableUnusable):
            return decode_table(_from_node(node, source))
    raise TableUnusable(f"no node in OUTCRY_NODE has it (try https://GATEWAY/ipfs/{source})")


def _is_cid(text: str) -> bool:
    from outcry.primitives.ipfs.cid import from_text

    with suppress(ValueError):
        return bool(from_text(text))
    return False


def _from_node(url: str, cid: str | None = None) -> bytes:
    """Download a file from a node; by default its own table. Errors: `TableUnusable`."""
    import msgspec

    from outcry.answers.settlement import SettlementView
    from outcry.primitives.codec import UNDECODABLE
    from outcry.settlement.faults import TableUnusable

    api = f"{url.rstrip('/')}/v1"
    if cid is None:
        with suppress(*UNDECODABLE):
            answer = _download(f"{api}/settlement")
            cid = msgspec.json.decode(answer, type=SettlementView).balance_table
    if cid is None or not _is_cid(cid):
        raise TableUnusable(f"the node {urlsplit(url).hostname} has none")
    return _download(f"{api}/files/{cid}")


def _download(url: str) -> bytes:
    import httpx

    from outcry.primitives.runtime.tls import trust_for
    from outcry.settlement.faults import TableUnusable

    data, due_s = bytearray(), time.monotonic() + 2 * SILENCE_S_MAX
    try:
        with (
            progress("downloading a table of balances"),
            httpx.Client(timeout=SILENCE_S_MAX, verify=trust_for([url]), trust_env=False) as http,
            http.stream("GET", url, headers={"Accept-Encoding": "identity"}) as answer,
        ):
            if not answer.is_success:
                raise TableUnusable(f"{answer.url.host} answers with status {answer.status_code}")
            for piece in answer.iter_raw():
                data += piece
                due_s += len(piece) / DOWNLOAD_BYTES_PER_S_MIN
                if len(data) > TABLE_BYTES_MAX or time.monotonic() > due_s:
                    raise TableUnusable(f"{answer.url.host} sends too much, or too slowly")
    except (httpx.HTTPError, httpx.InvalidURL, ValueError) as error:
        raise TableUnusable(f"its download has failed ({type(error).__name__})") from None
    return bytes(data)
