"""CIDs, pins and sizes as the `outcry storage` commands read and print them."""

from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.output import print_json, size_text

if TYPE_CHECKING:
    from outcry.storage import IndexStatistics, Pin


def sizes_text(found: "IndexStatistics") -> str:
    """Describe the size of an index and of its parts."""
    rest = found.bytes - found.segment_bytes - found.history_bytes
    return (
        f"{size_text(found.bytes)}: segments {size_text(found.segment_bytes)}, "
        f"history {size_text(found.history_bytes)}, "
        f"index.db {size_text(rest)} ({size_text(found.free_bytes)} reusable)"
    )


def print_pin(pin: "Pin", *, as_json: bool) -> None:
    """Print what a pin keeps."""
    if as_json:
        print_json(pin_json(pin))
    else:
        typer.echo(f"{pin.name} keeps {pin.blocks:,} blocks with {size_text(pin.bytes)}")


def pin_json(pin: "Pin") -> dict[str, Any]:
    """Return a pin as `--json` shows it."""
    return {"name": pin.name, "root": cid_text(pin.root), "blocks": pin.blocks, "bytes": pin.bytes}


def cid_text(cid: bytes) -> str:
    """Return the text form of a CID."""
    from outcry.primitives.ipfs.cid import to_text

    return to_text(cid)


def parse_cid(text: str) -> bytes:
    """Parse a CID given on the command line.

    Errors: BadParameter, exit code 2.
    """
    from outcry.primitives.ipfs.cid import from_text

    try:
        return from_text(text)
    except ValueError as error:
        raise typer.BadParameter(f"{error}; see the CIDs in outcry storage stat") from None
