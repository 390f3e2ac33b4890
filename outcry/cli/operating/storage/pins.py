"""`outcry storage pin` and `unpin`: keeping blocks under a name."""

from typing import Annotated

import typer

from outcry.cli.operating.storage.opening import open_index
from outcry.cli.operating.storage.text import parse_cid, print_pin
from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import print_json, progress

app = App()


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
    cid = parse_cid(root)
    with progress("pinning"), open_index(config) as index:
        print_pin(index.pins.pin(name, cid), as_json=as_json)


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
    with progress("reading"), open_index(config) as index:
        index.pins.unpin(name)
    if as_json:
        print_json({"name": name})
    else:
        typer.echo(f"removed the pin {name}; free its space with: outcry storage gc")
