"""`outcry storage export` and `import`: writing and reading CAR files."""

from pathlib import Path
from typing import Annotated

import typer

from outcry.cli.operating.storage.opening import locate_index, open_index, open_view
from outcry.cli.operating.storage.text import cid_text, parse_cid, print_pin
from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import check_target, print_json, progress, size_text

app = App()


@app.command(
    "export",
    epilog="Example: outcry storage export --config node.toml --heights 1-500 --output chain.car",
)
def export_to(
    config: ConfigOption,
    to: Annotated[Path, typer.Option("--output", metavar="FILE", help="The new file to write.")],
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
        raise typer.BadParameter(f"{to} exists; move it away, or choose another file with --output")
    span = _span(heights) if heights else None
    cid = parse_cid(root) if root else b""
    with progress("exporting"), open_view(config) as (_, view):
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
        print_json({"root": cid_text(cid), "blocks": blocks, "bytes": size})
    else:
        typer.echo(f"wrote {blocks:,} blocks with {size_text(size)} to {to}; root {cid_text(cid)}")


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
    with progress("importing"), open_index(config) as index:
        from outcry.node.history.rebuilding import mend_from_batches
        from outcry.storage import ArchiveReader, import_archive

        with index.pins.draft() as draft:
            root = import_archive(source, draft)
            blocks = draft.statistics().puts
            pin = draft.keep(name, root) if name else None
        with ArchiveReader.open(source) as archive:
            mend_from_batches(index, locate_index(config)[2], (data for _, data in archive))
    if pin is not None:
        print_pin(pin, as_json=as_json)
    elif as_json:
        print_json({"root": cid_text(root), "blocks": blocks})
    else:
        typer.echo(f"read {blocks:,} blocks; those that the node needs stay, without a pin")


def _span(text: str) -> tuple[int, int]:
    """The heights in `FIRST-LAST`, or in a single one. Errors: BadParameter, exit code 2."""
    first, _, last = text.partition("-")
    if not (first.isdecimal() and (last or first).isdecimal() and text.isascii()):
        raise typer.BadParameter(f"{text[:40]!r} is not a range of heights; write it as 1-500")
    return int(first), int(last or first)
