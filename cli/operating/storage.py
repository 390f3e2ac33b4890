"""`outcry storage`: the blocks and history on a node's disk, and whether they are intact."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import (
    check_target,
    counted,
    print_json,
    print_table,
    progress,
    say,
    size_text,
)

if TYPE_CHECKING:
    from outcry.node import Config
    from outcry.storage import Finding, Index, IndexStatistics, IndexView, Pin, Snapshot
    from outcry.storage.history.space import HistoryExtent

app = App(
    help="Show, check, repair, prune and shrink the data that a node stores.",
    no_args_is_help=True,
    epilog="Example: outcry storage stat --config alice/node.toml",
)

FINDINGS_SHOWN_MAX = 20  # of damaged and missing blocks; --json has all
_EXPORTED_HEIGHTS_MAX = 2_000  # in one archive of a node's API

ShrinkOption = Annotated[
    bool,
    typer.Option(
        "--shrink",
        help="Also shrink index.db. This needs as much free disk space as its remaining data.",
    ),
]


@app.command("stat", epilog="Example: outcry storage stat --config alice/node.toml --json")
def stat(config: ConfigOption, as_json: JsonOption = False) -> None:
    """Show what a node stores, and how much space it takes. The node may be running."""
    with progress("reading"), _view(config) as (settings, view):
        from outcry.node.files.space import DiskSpace
        from outcry.node.files.uploads import FILE_PINS, KEPT_PINS
        from outcry.node.sync.snapshots.local import LOCAL_NAME

        found, pins, wal_bytes = view.statistics(), view.pins.all(), view.wal_bytes()
        data = settings.path(settings.node.data)
        signed, local = _snapshots(data / "snapshots"), _snapshots(data / "snapshots" / LOCAL_NAME)
        disk = DiskSpace.measure(data)
    extent = _extent(settings)
    reserve = 0 if settings.storage.keep == "all" else disk.reserve_bytes
    if as_json:
        print_json(
            {
                "heights": None if found.height is None else [found.oldest, found.height],
                "keep": settings.storage.keep,
                "bytes": found.bytes,
                "free_bytes": found.free_bytes,
                "segment_bytes": found.segment_bytes,
                "history_bytes": found.history_bytes,
                "wal_bytes": wal_bytes,
                "orders_from": None if extent is None else extent.short,
                "fills_from": None if extent is None else extent.long,
                "blocks": {"number": found.blocks.blocks, "bytes": found.blocks.bytes},
                "pinned_bytes": found.pins.pinned_bytes,
                "loose_bytes": found.pins.loose_bytes,
                "pinned_bytes_max": found.pins.bytes_max,
                "pins": [_pin(pin) for pin in pins],
                "snapshots": [_snapshot(item) for item in signed],
                "local_snapshots": [_snapshot(item) for item in local],
                "disk": {"free_bytes": disk.free_bytes, "reserve_bytes": reserve},
            }
        )
        return
    history = "none" if found.height is None else f"heights {found.oldest} to {found.height}"
    pinned, loose, most = (
        size_text(size)
        for size in (found.pins.pinned_bytes, found.pins.loose_bytes, found.pins.bytes_max)
    )
    files, leased = (
        [pin.bytes for pin in pins if pin.name.startswith(beginning)]
        for beginning in (FILE_PINS, KEPT_PINS)
    )
    for name, value in {
        "history": f"{history}; keeps {settings.storage.keep}",
        **({} if extent is None else {"orders": f"from height {extent.short}"}),
        **({} if extent is None else {"fills": f"from height {extent.long}"}),
        **({"fills": f"in PostgreSQL: {url}"} if (url := settings.history_url) else {}),
        "size": _sizes(found),
        "wal": f"{size_text(wal_bytes)} more in write-ahead logs",
        "disk": f"{size_text(disk.free_bytes)} free; the reserve is {size_text(reserve)}",
        "blocks": f"{found.blocks.blocks:,} with {size_text(found.blocks.bytes)}",
        "pinned": f"{pinned}, and {loose} without a pin; at most {most}",
        "files": f"{len(files):,} of accounts, with {size_text(sum(files))}",
        "leases": f"{len(leased):,} that validators must keep, with {size_text(sum(leased))}",
    }.items():
        typer.echo(f"{name:<9} {value}")
    rows = [
        [pin.name, _text(pin.root), pin.blocks, size_text(pin.bytes)]
        for pin in pins
        if not pin.name.startswith((FILE_PINS, KEPT_PINS))
    ]
    if rows:
        print_table("pins", ["name", "root", "blocks>", "size>"], rows)
    for title, snapshots in ("signed snapshots", signed), ("local snapshots", local):
        rows = [
            [item.manifest.height, _text(item.root), size_text(item.manifest.size), item.path.name]
            for item in snapshots
        ]
        if rows:
            print_table(title, ["height>", "root", "size>", "file"], rows)


@app.command("prune", epilog='Example: outcry storage prune --config node.toml --keep "30 days"')
def prune(
    config: ConfigOption,
    keep: Annotated[
        str | None,
        typer.Option(
            "--keep",
            metavar="LIMIT",
            help='History to keep instead of the setting: "auto", "20 GB", "30 days" or '
            '"500000 heights".',
        ),
    ] = None,
    shrink: ShrinkOption = False,
    as_json: JsonOption = False,
) -> None:
    """Remove the oldest history, as a running node does. The node must not be running.

    Pins, files and the blocks that a restart needs always stay. You can interrupt this command at
    any time, and repeat it.
    """
    settings, file, network = _place(config)
    from outcry.node.files.retention import prune_history, removable_heights
    from outcry.node.sync.snapshots.resync import require_index
    from outcry.node.sync.snapshots.starting import oldest_intact_height
    from outcry.node.tables import feature_tables
    from outcry.storage import Freed, Index, SnapshotFolder

    keep = _limit(settings.storage.keep if keep is None else keep)
    require_index(settings, network)
    with closing(
        Index.open_for_pruning(file, network, feature_tables(), settings.history_url)
    ) as index:
        with progress("reading"):
            start = oldest_intact_height(SnapshotFolder(file.parent / "snapshots"), index, network)
            freed = sum(index.pins.collect(), Freed())
        removable = removable_heights(index.statistics(), start)
        with counted("pruning heights", len(removable)) as done:
            for step in prune_history(index, keep, start):
                freed += step
                done((index.statistics().oldest or 0) - removable.start)
        if shrink:
            _shrink(index)
        found = index.statistics()
    left = len(removable_heights(found, start))
    if as_json:
        print_json(
            {
                "rows": freed.rows,
                "blocks": freed.blocks,
                "bytes": freed.bytes,
                "heights": None if found.height is None else [found.oldest, found.height],
                "removable_heights": left,
                "file_bytes": found.bytes,
                "free_bytes": found.free_bytes,
            }
        )
        return
    typer.echo(f"removed {len(removable) - left:,} heights and {freed.rows:,} rows")
    typer.echo(f"the node stores {_sizes(found)}")
    if left:
        typer.echo(f"a lower --keep can remove up to {left:,} more heights")
    else:
        reason = "a restart needs them" if start else "there is no intact signed snapshot"
        typer.echo(f"the remaining blocks stay, because {reason}")


@app.command("gc", epilog="Example: outcry storage gc --config alice/node.toml --shrink")
def collect(
    config: ConfigOption,
    shrink: ShrinkOption = False,
    as_json: JsonOption = False,
) -> None:
    """Remove blocks that the node does not need and no pin keeps. The node must not be running.

    The file index.db keeps its size, and reuses the free space before it grows.
    """
    with progress("removing"), _index(config) as index:
        from outcry.storage import Freed

        freed = sum(index.pins.collect(), Freed())
        if shrink:
            index.shrink()
        found = index.statistics()
    if as_json:
        print_json({"blocks": freed.blocks, "bytes": freed.bytes, "file_bytes": found.bytes})
    else:
        typer.echo(f"removed {freed.blocks:,} blocks with {size_text(freed.bytes)}")
        typer.echo(f"the node stores {_sizes(found)}")


@app.command(
    "pin", epilog="Example: outcry storage pin report bafyreib... --config alice/node.toml"
)
def pin_root(
    name: Annotated[
        str, typer.Argument(metavar="NAME", help="Name of the pin; an existing one is replaced.")
    ],
    root: Annotated[
        str, typer.Argument(metavar="CID", help="The block to keep, with all that it links to.")
    ],
    config: ConfigOption,
    as_json: JsonOption = False,
) -> None:
    """Keep a block, and all that it links to, under a name. The node must not be running.

    All these blocks must be stored already: add them with outcry storage import.
    """
    cid = _cid(root)
    with progress("pinning"), _index(config) as index:
        _print_pin(index.pins.pin(name, cid), as_json=as_json)


@app.command("unpin", epilog="Example: outcry storage unpin report --config alice/node.toml")
def unpin(
    name: Annotated[
        str, typer.Argument(metavar="NAME", help="Name of the pin, as in outcry storage stat.")
    ],
    config: ConfigOption,
    as_json: JsonOption = False,
) -> None:
    """Remove a pin. The node must not be running.

    outcry storage gc then removes the blocks that only this pin has kept.
    """
    with progress("reading"), _index(config) as index:
        index.pins.unpin(name)
    if as_json:
        print_json({"name": name})
    else:
        typer.echo(f"removed the pin {name}; free its space with: outcry storage gc")


@app.command(
    "export",
    epilog="Example: outcry storage export --config node.toml --heights 1-500 --to chain.car",
)
def export_to(
    config: ConfigOption,
    to: Annotated[Path, typer.Option("--to", metavar="FILE", help="The new file to write.")],
    heights: Annotated[
        str,
        typer.Option("--heights", metavar="FIRST-LAST", help="Export these blocks of the chain."),
    ] = "",
    name: Annotated[
        str, typer.Option("--pin", metavar="NAME", help="Export what this pin keeps.")
    ] = "",
    root: Annotated[
        str,
        typer.Option("--root", metavar="CID", help="Export this block and all that it links to."),
    ] = "",
    as_json: JsonOption = False,
) -> None:
    """Write blocks to a CAR file, which any IPFS tool can read. The node may be running.

    Choose the blocks with one of --heights, --pin and --root.
    """
    if sum(map(bool, (heights, name, root))) != 1:
        raise typer.BadParameter("choose the blocks with one of --heights, --pin and --root")
    check_target(to)
    if to.exists():
        raise typer.BadParameter(f"{to} exists; move it away, or choose another file with --to")
    span = _span(heights) if heights else None
    cid = _cid(root) if root else b""
    with progress("exporting"), _view(config) as (_, view):
        from outcry.storage import export_dag, export_heights
        from outcry.storage.faults import PinUnknown

        if span is not None:
            written = export_heights(view, to, *span)
            cid, blocks, size = written.root, written.blocks, written.bytes
        else:
            pin = view.pins.get(name) if name else None
            if name and pin is None:
                raise PinUnknown(name)
            cid = pin.root if pin else cid
            blocks, size = export_dag(view.blocks.get, to, cid)
    if as_json:
        print_json({"root": _text(cid), "blocks": blocks, "bytes": size})
    else:
        typer.echo(f"wrote {blocks:,} blocks with {size_text(size)} to {to}; root {_text(cid)}")


@app.command(
    "import",
    epilog="Example: outcry storage import --config node.toml --from report.car --pin report",
)
def import_from(
    config: ConfigOption,
    source: Annotated[
        Path,
        typer.Option(
            "--from", metavar="FILE", exists=True, dir_okay=False, help="The CAR file to read."
        ),
    ],
    name: Annotated[
        str,
        typer.Option("--pin", metavar="NAME", help="Keep all blocks of the file under this name."),
    ] = "",
    as_json: JsonOption = False,
) -> None:
    """Read blocks from a CAR file into the node's store. The node must not be running.

    Each block is checked against its CID, and replaces a damaged copy. Without --pin, only blocks
    that the node needs stay: use this to repair what outcry storage verify has found.
    """
    with progress("importing"), _index(config) as index:
        from outcry.node.history.rebuilding import mend_from_batches
        from outcry.storage import ArchiveReader, import_archive

        with index.pins.draft() as draft:
            root = import_archive(source, draft)
            blocks = draft.statistics().puts
            pin = draft.keep(name, root) if name else None
        with ArchiveReader.open(source) as archive:
            mend_from_batches(index, _place(config)[2], (data for _, data in archive))
    if pin is not None:
        _print_pin(pin, as_json=as_json)
    elif as_json:
        print_json({"root": _text(root), "blocks": blocks})
    else:
        typer.echo(f"read {blocks:,} blocks; those that the node needs stay, without a pin")


@app.command("verify", epilog="Example: outcry storage verify --config alice/node.toml")
def verify(config: ConfigOption, as_json: JsonOption = False) -> None:
    """Check every stored block and its rows, every link of the chain, and the history's file.

    The node may be running. If blocks are damaged or missing, the output says how to repair them.
    Exit code: 0 if all blocks are intact, 1 otherwise.
    """
    with _view(config) as (_, view):
        total = view.statistics().blocks.blocks
        with counted("checking blocks", total) as done:
            findings = list(view.verify(done))
        with progress("checking the history"):
            view.check_history()
    if as_json:
        wrong = [
            {"cid": _text(item.cid), "wrong": item.wrong, "height": item.height}
            for item in findings
        ]
        print_json({"ok": not findings, "blocks": total, "findings": wrong})
    elif findings:
        rows = [
            [item.wrong, _text(item.cid), "" if item.height is None else item.height]
            for item in findings[:FINDINGS_SHOWN_MAX]
        ]
        print_table(f"blocks to repair: {len(findings):,}", ["block is", "cid", "height>"], rows)
        typer.echo("\n".join(_repair(findings, config)))
    else:
        typer.echo(f"all {total:,} blocks are intact")
    if findings:
        raise typer.Exit(1)


def _repair(findings: "list[Finding]", config: Path) -> Iterator[str]:
    """The commands that restore damaged and missing blocks."""
    heights = sorted({item.height for item in findings if item.height is not None})
    if heights:
        yield "a running node mends the chain by itself when it meets the damage; to do it now:"
    yield "next: stop the node, then fetch the blocks from another one, whose API is at NODE"
    for _, run in groupby(enumerate(heights), lambda pair: pair[1] - pair[0]):
        found = [height for _, height in run]
        for first in range(found[0], found[-1] + 1, _EXPORTED_HEIGHTS_MAX):
            last = min(found[-1], first + _EXPORTED_HEIGHTS_MAX - 1)
            yield f"  curl -o {first}.car 'NODE/v1/export?from={first}&to={last}'"
            yield f"  outcry storage import --config {config} --from {first}.car"
    if any(item.height is None for item in findings):
        yield "others: outcry storage export --root CID on a node that has them, then import"


@contextmanager
def _view(path: Path) -> "Iterator[tuple[Config, IndexView]]":
    """The node's index for reading, also while the node runs. Errors: those of configuration and
    index."""
    settings, file, network = _place(path)
    from outcry.storage import IndexView

    with IndexView.open(file, network, pinned_bytes_max=settings.storage.pinned_bytes) as view:
        yield settings, view


@contextmanager
def _index(path: Path) -> "Iterator[Index]":
    """The node's index for this command alone. Errors: likewise, and `IndexInUse`."""
    settings, file, network = _place(path)
    from outcry.node.sync.snapshots.resync import require_index
    from outcry.node.tables import feature_tables
    from outcry.storage import Index

    require_index(settings, network)
    index = Index.open(
        file,
        network,
        tables=feature_tables(),
        history_url=settings.history_url,
        pinned_bytes_max=settings.storage.pinned_bytes,
    )
    try:
        yield index
    finally:
        index.close()


def _place(path: Path) -> "tuple[Config, Path, bytes]":
    """A configuration, the path of its index, and the id of its network."""
    from outcry.node import load_config
    from outcry.node.genesis.document import load_genesis

    settings = load_config(path)
    genesis = load_genesis(settings.path(settings.node.genesis))
    return settings, settings.index_path, genesis.network_id()


def _extent(settings: "Config") -> "HistoryExtent | None":
    """Return how far back the history's file reaches, or say why it cannot be read."""
    from outcry.storage import StorageFault
    from outcry.storage.history.space import HistoryExtent

    try:
        return None if settings.storage.history else HistoryExtent.read(settings.index_path)
    except StorageFault as fault:
        say(f"warning {fault.code}: {fault.sentence}")
        return None


def _sizes(found: "IndexStatistics") -> str:
    rest = found.bytes - found.segment_bytes - found.history_bytes
    return (
        f"{size_text(found.bytes)}: segments {size_text(found.segment_bytes)}, "
        f"history {size_text(found.history_bytes)}, "
        f"index.db {size_text(rest)} ({size_text(found.free_bytes)} reusable)"
    )


def _shrink(index: "Index") -> None:
    """Shrink the file after pruning. Errors: `DiskFull`, after saying how much space it takes."""
    from outcry.storage import DiskFull

    found = index.statistics()
    try:
        with progress("shrinking"):
            index.shrink()
    except DiskFull:
        needed = size_text(
            found.bytes - found.segment_bytes - found.history_bytes - found.free_bytes
        )
        say(f"pruning is done, but shrinking needs {needed} here and in the temporary directory")
        raise


def _limit(keep: str) -> str:
    """Check how much history is to be kept. Errors: BadParameter, exit code 2."""
    import msgspec

    from outcry.node.config import StorageSection

    advice = 'give --keep as "auto", or as 1 or more whole GB, days or heights, such as "20 GB"'
    try:
        checked = msgspec.convert({"keep": keep.strip()}, StorageSection).keep
    except msgspec.ValidationError:
        raise typer.BadParameter(f"{keep[:40]!r} is not a limit; {advice}") from None
    if checked == "all":
        raise typer.BadParameter(f"an archive keeps all history; to prune it anyway, {advice}")
    return checked


def _snapshots(folder: Path) -> "list[Snapshot]":
    """List a folder's snapshots without creating it: the node may run as another user."""
    from outcry.storage import SnapshotFolder

    return list(SnapshotFolder(folder)) if folder.is_dir() else []


def _snapshot(snapshot: "Snapshot") -> dict[str, Any]:
    return {
        "height": snapshot.manifest.height,
        "root": _text(snapshot.root),
        "bytes": snapshot.manifest.size,
        "file": str(snapshot.path),
    }


def _print_pin(pin: "Pin", *, as_json: bool) -> None:
    if as_json:
        print_json(_pin(pin))
    else:
        typer.echo(f"{pin.name} keeps {pin.blocks:,} blocks with {size_text(pin.bytes)}")


def _pin(pin: "Pin") -> dict[str, Any]:
    return {"name": pin.name, "root": _text(pin.root), "blocks": pin.blocks, "bytes": pin.bytes}


def _text(cid: bytes) -> str:
    from outcry.primitives.ipfs.cid import to_text

    return to_text(cid)


def _cid(text: str) -> bytes:
    """Parse a CID given on the command line.

    Errors: BadParameter, exit code 2.
    """
    from outcry.primitives.ipfs.cid import from_text

    try:
        return from_text(text)
    except ValueError as error:
        raise typer.BadParameter(f"{error}; see the CIDs in outcry storage stat") from None


def _span(text: str) -> tuple[int, int]:
    """The heights in `FIRST-LAST`, or in a single one. Errors: BadParameter, exit code 2."""
    first, _, last = text.partition("-")
    if not (first.isdecimal() and (last or first).isdecimal() and text.isascii()):
        raise typer.BadParameter(f"{text[:40]!r} is not a range of heights; write it as 1-500")
    return int(first), int(last or first)
