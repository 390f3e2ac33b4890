"""`outcry storage stat`: what a node stores, and how much space it takes."""

from pathlib import Path
from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.operating.storage.opening import open_view
from outcry.cli.operating.storage.text import cid_text, pin_json, sizes_text
from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import print_json, print_table, progress, say, size_text

if TYPE_CHECKING:
    from outcry.node import Config
    from outcry.storage import Snapshot
    from outcry.storage.history.space import HistoryExtent

app = App()


@app.command("stat", epilog="Example: outcry storage stat --config alice/node.toml --json")
def stat(config: ConfigOption, as_json: JsonOption = False) -> None:
    """Show what a node stores, and how much space it takes. The node may be running."""
    with progress("reading"), open_view(config) as (settings, view):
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
                "pins": [pin_json(pin) for pin in pins],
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
        "size": sizes_text(found),
        "wal": f"{size_text(wal_bytes)} more in write-ahead logs",
        "disk": f"{size_text(disk.free_bytes)} free; the reserve is {size_text(reserve)}",
        "blocks": f"{found.blocks.blocks:,} with {size_text(found.blocks.bytes)}",
        "pinned": f"{pinned}, and {loose} without a pin; at most {most}",
        "files": f"{len(files):,} of accounts, with {size_text(sum(files))}",
        "leases": f"{len(leased):,} that validators must keep, with {size_text(sum(leased))}",
    }.items():
        typer.echo(f"{name:<9} {value}")
    rows = [
        [pin.name, cid_text(pin.root), pin.blocks, size_text(pin.bytes)]
        for pin in pins
        if not pin.name.startswith((FILE_PINS, KEPT_PINS))
    ]
    if rows:
        print_table("pins", ["name", "root", "blocks>", "size>"], rows)
    for title, snapshots in ("signed snapshots", signed), ("local snapshots", local):
        rows = [
            [
                item.manifest.height,
                cid_text(item.root),
                size_text(item.manifest.size),
                item.path.name,
            ]
            for item in snapshots
        ]
        if rows:
            print_table(title, ["height>", "root", "size>", "file"], rows)


def _extent(settings: "Config") -> "HistoryExtent | None":
    """Return how far back the history's file reaches, or say why it cannot be read."""
    from outcry.storage import StorageFault
    from outcry.storage.history.space import HistoryExtent

    try:
        return None if settings.storage.history else HistoryExtent.read(settings.index_path)
    except StorageFault as fault:
        say(f"warning {fault.code}: {fault.sentence}")
        return None


def _snapshots(folder: Path) -> "list[Snapshot]":
    """List a folder's snapshots without creating it: the node may run as another user."""
    from outcry.storage import SnapshotFolder

    return list(SnapshotFolder(folder)) if folder.is_dir() else []


def _snapshot(snapshot: "Snapshot") -> dict[str, Any]:
    return {
        "height": snapshot.manifest.height,
        "root": cid_text(snapshot.root),
        "bytes": snapshot.manifest.size,
        "file": str(snapshot.path),
    }
