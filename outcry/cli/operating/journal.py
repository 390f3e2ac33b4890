"""`outcry journal`: the record of what a validator has signed, and moving it elsewhere."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption, passphrase
from outcry.cli.output import print_json, progress

if TYPE_CHECKING:
    from outcry.storage import JournalSummary, KindSummary

app = App(
    help="Show a validator's vote journal, or move it to another machine.",
    no_args_is_help=True,
    epilog="Example: outcry journal show --config alice/node.toml",
)

Place = tuple[Path, bytes, bytes]  # the journal, the consensus key, the network

# The unit of the number in a slot. It follows the epoch, if the slot has one.
_COUNTED = {
    "vote": "round",
    "timeout": "round",
    "proposal": "round",
    "report": "sequence",
    "checkpoint": "height",
    "rollup": "number",
}
_NUMBER_BYTES = 8
_SIGNS = "may sign"
_WATCHES = "waits: signs nothing until the next epoch begins"
_SEALED = "sealed: it was exported, and signs nothing here"


@app.command(
    "export", epilog="Example: outcry journal export --config node.toml --output alice.moved"
)
def export_to(
    config: ConfigOption,
    to: Annotated[Path, typer.Option("--output", metavar="FILE", help="The new file to write.")],
    as_json: JsonOption = False,
) -> None:
    """Write a stopped validator's journal to a file, to move the validator to another machine.

    The journal here is sealed, and the validator cannot start here any more: with two copies it
    would sign twice. The file contains no keys. The keystore's passphrase is read from
    OUTCRY_PASSPHRASE, or asked for.
    """
    with progress("exporting"):
        from outcry.node.opening import JOURNAL_BYTES_MAX
        from outcry.storage import export_journal

        path, owner, network = _place(config)
        found = export_journal(path, to, owner, network, bytes_max=JOURNAL_BYTES_MAX)
    _print_summary(found, as_json=as_json)
    if not as_json:
        typer.echo(f"wrote {to}; the journal on this machine is sealed")
        typer.echo(f"next, on the other machine: outcry journal import --config FILE --from {to}")


@app.command(
    "import", epilog="Example: outcry journal import --config node.toml --from alice.moved"
)
def import_from(
    config: ConfigOption,
    source: Annotated[
        Path,
        typer.Option(
            "--from",
            metavar="FILE",
            exists=True,
            dir_okay=False,
            help="The file that export wrote.",
        ),
    ],
    as_json: JsonOption = False,
) -> None:
    """Import the journal that was exported on the validator's former machine.

    The validator signs again when the next epoch begins. An existing journal is replaced only if
    the file contains everything that it has signed. The keystore's passphrase is read from
    OUTCRY_PASSPHRASE, or asked for.
    """
    with progress("importing"):
        from outcry.node.opening import JOURNAL_BYTES_MAX
        from outcry.storage import import_journal

        path, owner, network = _place(config)
        _make_directory(path.parent)
        found = import_journal(source, path, owner, network, bytes_max=JOURNAL_BYTES_MAX)
    _print_summary(found, as_json=as_json)
    if not as_json:
        typer.echo(f"imported; delete {source}, and never import it on another machine")


@app.command("show", epilog="Example: outcry journal show --config alice/node.toml --json")
def show(config: ConfigOption, as_json: JsonOption = False) -> None:
    """Show a journal's owner and state, and what the validator signed last.

    The node must not be running. The keystore's passphrase is read from OUTCRY_PASSPHRASE, or asked
    for.
    """
    with progress("reading"):
        from outcry.node.opening import JOURNAL_BYTES_MAX
        from outcry.storage import inspect_journal

        path, owner, network = _place(config)
        found = inspect_journal(path, owner, network, bytes_max=JOURNAL_BYTES_MAX)
    _print_summary(found, as_json=as_json)


@app.command(
    "resume",
    epilog="Example: outcry journal resume --config alice/node.toml --copy-never-started",
)
def resume(
    config: ConfigOption,
    copy_never_started: Annotated[
        bool,
        typer.Option(
            "--copy-never-started",
            help="Confirm that no validator was ever started with the exported file.",
        ),
    ] = False,
    as_json: JsonOption = False,
) -> None:
    """Undo an export, so that the validator signs here again when the next epoch begins.

    Only you can know that the exported file was never used. If it was, the validator signs twice,
    and is slashed. The keystore's passphrase is read from OUTCRY_PASSPHRASE, or asked for.
    """
    if not copy_never_started:
        raise typer.BadParameter(
            "add --copy-never-started if no validator was ever started with the exported file; "
            "otherwise export the journal there, and import it here"
        )
    with progress("resuming"):
        from outcry.node.opening import JOURNAL_BYTES_MAX
        from outcry.storage import resume_journal

        path, owner, network = _place(config)
        found = resume_journal(path, owner, network, bytes_max=JOURNAL_BYTES_MAX)
    _print_summary(found, as_json=as_json)


def _place(config_path: Path) -> Place:
    """The path of a configuration's journal, with the key and the network that it must have.

    An interrupted change of keys is finished first.
    Errors: those of configuration, genesis, keystore and rotation; BadParameter for a gateway.
    """
    from outcry.node.config import load_config
    from outcry.node.genesis.document import load_genesis
    from outcry.node.keys import load_keys
    from outcry.node.opening import JOURNAL_NAME, rotation_files
    from outcry.node.validators.rotation import finish_rotation

    config = load_config(config_path)
    if config.node.role != "validator":
        raise typer.BadParameter(f"{config_path} belongs to a gateway, which has no journal")
    genesis = load_genesis(config.path(config.node.genesis))
    finish_rotation(rotation_files(config))
    keys = load_keys(config.path(config.node.keystore), passphrase())
    path = config.path(config.node.data) / JOURNAL_NAME
    return path, keys.signing().public, genesis.network_id()


def _make_directory(folder: Path) -> None:
    """Create a directory and any missing parents.

    Errors: `StorageUnusable`.
    """
    from outcry.storage.faults import StorageUnusable

    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise StorageUnusable(folder, error.strerror or type(error).__name__) from error


def _print_summary(found: "JournalSummary", *, as_json: bool) -> None:
    if as_json:
        print_json(
            {
                "owner": "0x" + found.owner.hex(),
                "network": "0x" + found.network.hex(),
                "sealed": found.sealed,
                "watch": found.watch,
                "kinds": [
                    {
                        "kind": item.kind,
                        "once": item.once,
                        "entries": item.entries,
                        "last": _last(item),
                    }
                    for item in found.kinds
                ],
            }
        )
        return
    state = _SEALED if found.sealed else _WATCHES if found.watch else _SIGNS
    lines = {
        "owner": "0x" + found.owner.hex(),
        "network": "0x" + found.network.hex(),
        "state": state,
    }
    for item in found.kinds:
        last = _last(item)
        suffix = "" if last is None else ", last " + " ".join(f"{k} {v}" for k, v in last.items())
        lines[item.kind] = f"{item.entries} kept{suffix}"
    for name, value in lines.items():
        typer.echo(f"{name:<10} {value}")


def _last(item: "KindSummary") -> dict[str, Any] | None:
    """The last signed slot, for a kind whose slots are signed once."""
    if not item.once or item.last is None:
        return None
    counted = _COUNTED.get(item.kind)
    if counted is not None and len(item.last) == 2 * _NUMBER_BYTES:
        epoch, number = item.last[:_NUMBER_BYTES], item.last[_NUMBER_BYTES:]
        return {"epoch": int.from_bytes(epoch, "big"), counted: int.from_bytes(number, "big")}
    if counted is not None and len(item.last) == _NUMBER_BYTES:
        return {counted: int.from_bytes(item.last, "big")}
    return {"key": "0x" + item.last.hex()}
