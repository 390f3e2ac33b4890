"""`outcry storage verify`: finding damage, and saying how to repair it."""

from collections.abc import Iterator
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING

import typer

from outcry.cli.operating.storage.opening import open_view
from outcry.cli.operating.storage.text import cid_text
from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import counted, print_json, print_table, progress

if TYPE_CHECKING:
    from outcry.storage import Finding

app = App()

FINDINGS_SHOWN_MAX = 20  # of damaged and missing blocks; --json has all
_EXPORTED_HEIGHTS_MAX = 2_000  # in one archive of a node's API


@app.command("verify", epilog="Example: outcry storage verify --config alice/node.toml")
def verify(config: ConfigOption, as_json: JsonOption = False) -> None:
    """Check every stored block and its rows, every link of the chain, and the history's file.

    The node may be running. If blocks are damaged or missing, the output says how to repair them.
    Exit code: 0 if all blocks are intact, 1 otherwise.
    """
    with open_view(config) as (_, view):
        total = view.statistics().blocks.blocks
        with counted("checking blocks", total) as done:
            findings = list(view.verify(done))
        with progress("checking the history"):
            view.check_history()
    if as_json:
        wrong = [
            {"cid": cid_text(item.cid), "wrong": item.wrong, "height": item.height}
            for item in findings
        ]
        print_json({"ok": not findings, "blocks": total, "findings": wrong})
    elif findings:
        rows = [
            [item.wrong, cid_text(item.cid), "" if item.height is None else item.height]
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
