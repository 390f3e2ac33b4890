"""`outcry storage prune` and `gc`: freeing space on a stopped node."""

from contextlib import closing
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.operating.storage.opening import locate_index, open_index
from outcry.cli.operating.storage.text import sizes_text
from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import counted, print_json, progress, say, size_text

if TYPE_CHECKING:
    from outcry.storage import Index

app = App()

ShrinkOption = Annotated[
    bool,
    typer.Option(
        "--shrink",
        help="Also shrink index.db. This needs as much free disk space as its remaining data.",
    ),
]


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
    settings, file, network = locate_index(config)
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
    typer.echo(f"the node stores {sizes_text(found)}")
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
    with progress("removing"), open_index(config) as index:
        from outcry.storage import Freed

        freed = sum(index.pins.collect(), Freed())
        if shrink:
            index.shrink()
        found = index.statistics()
    if as_json:
        print_json({"blocks": freed.blocks, "bytes": freed.bytes, "file_bytes": found.bytes})
    else:
        typer.echo(f"removed {freed.blocks:,} blocks with {size_text(freed.bytes)}")
        typer.echo(f"the node stores {sizes_text(found)}")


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
