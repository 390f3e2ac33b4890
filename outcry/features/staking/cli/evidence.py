"""`outcry evidence`: proofs that a validator contradicted itself, and checking one offline."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_viewer, open_viewer
from outcry.cli.faults import EvidenceInvalid, EvidenceUnknown
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import JsonOption, endpoints
from outcry.cli.output import check_target, print_json, print_table

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.staking.cli.evidence_file import EvidenceFile
    from outcry.features.staking.types.responses import ContradictionView

app = App(
    help="List, export and check proofs that a validator contradicted itself.",
    no_args_is_help=True,
    epilog="Example: outcry evidence list",
)

ROWS_DEFAULT = 100
ROWS_MAX = 1_000


@app.command("list", epilog="Example: outcry evidence list --node http://127.0.0.1:8001")
def list_evidence(
    options: QueryOptions,
    limit: Annotated[
        int, typer.Option("--limit", min=1, max=ROWS_MAX, help="Maximum number of proofs to list.")
    ] = ROWS_DEFAULT,
) -> None:
    """List the proofs in committed blocks, newest first."""
    found = _fetch(options.node, limit)[1]
    if options.as_json:
        print_json({"proofs": found})
        return
    if not found:
        typer.echo("no contradictions: none is proved in the blocks that this node has executed")
        return
    print_table(
        "contradictions",
        ["id", "validator", "operator", "kind", "epoch>", "number>", "block>"],
        [(i.id, i.name, i.operator, i.kind, i.epoch, i.number, i.height) for i in found],
    )


@app.command("export", epilog="Example: outcry evidence export --output proof.json")
def export(
    options: QueryOptions,
    proof: Annotated[
        str | None,
        typer.Argument(
            metavar="[ID]", help="The proof's id, as in list. Not needed if there is only one."
        ),
    ] = None,
    out: Annotated[
        Path | None,
        typer.Option("--output", metavar="FILE", help="The new file to write."),
    ] = None,
) -> None:
    """Write a proof to a file that anyone can check offline."""
    if out is None:
        raise typer.BadParameter("name the file to write: --output FILE")
    check_target(out)
    if out.exists():
        raise typer.BadParameter(
            f"{out} exists; move it away, or choose another file with --output"
        )
    network, found = _fetch(options.node, ROWS_MAX)
    chosen = [item for item in found if proof in (None, item.id)]
    if len(chosen) != 1:
        why = f"{len(chosen)} proofs are known" if chosen else "this node knows no such proof"
        raise EvidenceUnknown(f"{why}; give the id of one, as in: outcry evidence list")

    from outcry.features.staking.cli.evidence_file import describe, file_of, read_file
    from outcry.primitives.runtime.durable import replace_file

    text = file_of(chosen[0], network)
    replace_file(out.absolute(), text)
    result = describe(read_file(text))
    if options.as_json:
        print_json({"file": str(out), "id": chosen[0].id, "proves": result})
    else:
        typer.echo(f"wrote {out}: {result}")


@app.command("verify", epilog="Example: outcry evidence verify proof.json --genesis genesis.json")
def verify(
    file: Annotated[Path, typer.Argument(metavar="FILE", help="The file that export wrote.")],
    genesis: Annotated[
        Path | None,
        typer.Option("--genesis", metavar="FILE", help="Look the key up in this genesis, offline."),
    ] = None,
    api: Annotated[
        str,
        typer.Option("--node", metavar="URL[,URL]", help="Ask these nodes whose key it is."),
    ] = "",
    as_json: JsonOption = False,
) -> None:
    """Check offline that a proof is unaltered, and that one key signed contradictory statements.

    To learn whose key it is, add --genesis or --node. Exit code: 0 if the proof is valid, 1
    otherwise.
    """
    from outcry.features.staking.cli.evidence_file import check, describe, read_file

    found = read_file(_read(file))
    check(found)
    result: dict[str, Any] = {"valid": True, "proves": describe(found), "whose": None}
    if genesis is not None:
        result["whose"] = _founder(found, genesis)
    if api:
        result["whose"] = _confirmed(found, api)
    if as_json:
        print_json(result)
        return
    typer.echo(f"valid: {result['proves']}")
    if result["whose"]:
        typer.echo(f"the key belongs to {result['whose']}")
    else:
        typer.echo("to learn whose key it is, add --genesis FILE or --node URL")


def _read(path: Path) -> bytes:
    """Read an evidence file, stopping just past the size limit.

    Errors: `EvidenceInvalid`.
    """
    from outcry.features.staking.cli.evidence_file import FILE_BYTES_MAX

    try:
        with path.open("rb") as file:
            return file.read(FILE_BYTES_MAX + 1)
    except OSError as error:
        raise EvidenceInvalid(
            f"cannot read {path}: {error.strerror}; name a file that outcry evidence export wrote"
        ) from None


def _fetch(node: str, limit: int) -> tuple[bytes, "list[ContradictionView]"]:
    """The network's id, and the proofs that its nodes know."""

    async def work(viewer: "Viewer") -> "tuple[bytes, list[ContradictionView]]":
        return viewer.network, await viewer.validators.evidence(limit=limit)

    return as_viewer(node, work)


def _founder(found: "EvidenceFile", path: Path) -> str:
    """The validator of a genesis that has the key. Errors: `GenesisInvalid`, `EvidenceUnknown`."""
    from outcry.node.genesis.document import load_genesis

    genesis = load_genesis(path)
    if genesis.network_id() != found.network:
        raise EvidenceUnknown(
            f"the proof belongs to network 0x{found.network.hex()[:16]}..., and {path} to "
            "another network; give the genesis of the proof's network"
        )
    for item in genesis.validators:
        if item.consensus == found.key:
            return f"{item.name}, a validator of the genesis"
    raise EvidenceUnknown(
        "the genesis has no validator with this key: it may have joined later, or have changed its "
        "keys; ask a node with --node URL"
    )


def _confirmed(found: "EvidenceFile", api: str) -> str:
    """The validator that a node names for the key. Errors: `EvidenceUnknown`, those of `Viewer`."""
    from outcry.cli.running import run
    from outcry.primitives import codec

    wire = "0x" + codec.encode(found.evidence).hex()

    async def work() -> "list[ContradictionView]":
        async with open_viewer(",".join(endpoints(api)), found.network) as viewer:
            return await viewer.validators.evidence(limit=ROWS_MAX)

    for item in run(work):
        same = (item.wire, item.key, item.operator, item.height) == (
            wire,
            "0x" + found.key.hex(),
            "0x" + found.operator.hex(),
            found.height,
        )
        if same:
            return f"{item.name}, proved in block {item.height}"
    raise EvidenceUnknown(
        "the node knows no committed block with this proof against this operator: it may lack new "
        "blocks, or have forgotten old proofs; ask another node"
    )
