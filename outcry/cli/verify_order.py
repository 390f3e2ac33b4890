"""`outcry verify-order`: the order of envelopes, recomputed and explained from public data."""

import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import open_viewer
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import envelope_id
from outcry.cli.output import counted, print_json, print_table

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.exchange.types.receipt import Receipt
    from outcry.node.audit.ordering import Chain, Comparison, PlacedEnvelope, Sighting

RECEIPT_BYTES_MAX = 262_144  # of a file with a receipt; larger: wrong use
HEIGHTS_PER_ARCHIVE = 250  # requested at once, because answers are bounded
PROVING_BLOCKS = 2  # that have to follow a block to prove that it is final
BLAMED_AFTER_BLOCKS = 10  # after a receipt; before that, its envelope may still be on its way
UNKNOWN = "E404"  # a node's answer for an envelope that it has not seen
EXAMPLES = (
    "Examples: outcry verify-order 120 | outcry verify-order --between 0xID 0xID | "
    "outcry order place XOM-USD buy 5 1.05 --json > o.json; outcry verify-order --receipt o.json | "
    "outcry verify-order 120 --archive chain.car --genesis genesis.json"
)

app = App()


@app.command("verify-order", epilog=EXAMPLES)
def verify_order(
    options: QueryOptions,
    height: Annotated[
        int | None, typer.Argument(min=1, help="Show the sequence of this block.")
    ] = None,
    between: Annotated[
        tuple[str, str] | None,
        typer.Option(
            "--between",
            metavar="ID ID",
            help="Explain why one of two envelopes came before the other.",
        ),
    ] = None,
    receipt: Annotated[
        Path | None,
        typer.Option(
            "--receipt",
            metavar="FILE",
            help="Check that an envelope was sequenced; FILE is the --json output of its command.",
        ),
    ] = None,
    archive: Annotated[
        list[Path] | None,
        typer.Option(
            "--archive",
            metavar="FILE",
            exists=True,
            dir_okay=False,
            help="Read this export of the chain instead of a node; repeat it for several files.",
        ),
    ] = None,
    genesis: Annotated[
        Path | None,
        typer.Option(
            "--genesis", metavar="FILE", help="Genesis file of the network; needed with --archive."
        ),
    ] = None,
) -> None:
    """Recompute the order of envelopes from the validators' signed reports, and explain it.

    The command verifies the chain by its certificates, from the genesis to the block in question,
    so it does not trust the node that sends the data. A thousand blocks take less than a second.
    With --archive no node is used: GET /v1/export?from=1&to=2000 returns such files.

    The exit code is 1 if a check fails, or if a receipt proves that an envelope was withheld.
    """
    if height is None and between is None and receipt is None:
        raise typer.BadParameter(
            "nothing to verify; give a height, --between ID ID, or --receipt FILE"
        )
    if bool(archive) != (genesis is not None):
        raise typer.BadParameter("--archive and --genesis need each other; give both")
    names = tuple(envelope_id(item) for item in between or ())
    query = _Query(height, names, None if receipt is None else _load_receipt(receipt))
    if archive and genesis is not None:
        chain, known = _read_archives(archive, genesis, query)
    else:
        chain, known = _read_node(options.node, query)
    if _answer(query, chain, known, as_json=options.as_json):
        raise typer.Exit(1)


@dataclass(frozen=True)
class _Query:
    """The parts of the chain that the user asked about."""

    height: int | None
    names: tuple[bytes, ...]
    receipt: "Receipt | None"

    def begin(self, known: "NetworkGenesis", newest: int) -> "Chain":
        """The chain to be read, `newest` blocks of it at most.

        Errors: BadParameter for a forged receipt, `CheckFailed` for a block that is not final yet.
        """
        from outcry.exchange.types.receipt import check_receipt

        names = [*self.names]
        if self.receipt is not None:
            names.append(self.receipt.envelope)
            if not check_receipt(self.receipt, known.network_id()):
                raise typer.BadParameter(
                    "the node named in the receipt did not sign it; use the unchanged receipt"
                )
        if self.height is not None:
            _check_reached(self.height, newest)
        # Imported here, so that wrong use is refused without delay.
        from outcry.node.audit.ordering import Chain

        return Chain(known, heights=[] if self.height is None else [self.height], names=names)


def _check_reached(height: int, newest: int) -> None:
    """Raise `CheckFailed` if the block is too recent to be proven final."""
    from outcry.node.audit.faults import CheckFailed

    if height > newest - PROVING_BLOCKS:
        raise CheckFailed(
            f"block {height} is not final yet, and the newest is {newest}; try again when two more "
            "blocks have followed it"
        )


def _read_archives(
    archives: list[Path], genesis: Path, query: _Query
) -> "tuple[Chain, NetworkGenesis]":
    """The needed part of the chain from files, which can be given in any order."""
    from outcry.node.audit.ordering import heights_in
    from outcry.node.genesis.document import load_genesis

    known = load_genesis(genesis)
    spans = sorted((heights_in(path, known.network_id()), path) for path in archives)
    newest = max(last for (_, last), _ in spans)
    chain = query.begin(known, newest)
    with counted("verifying blocks", query.height or newest) as count:
        for _, path in spans:
            for height in () if chain.is_complete else chain.read(path):
                count(height)
    return chain, known


def _read_node(node: str, query: _Query) -> "tuple[Chain, NetworkGenesis]":
    """The needed part of the chain from a node, which is not trusted."""
    from outcry.cli.running import run

    async def fetch(folder: Path) -> "tuple[Chain, NetworkGenesis]":
        async with open_viewer(node) as viewer:
            newest = (await viewer.status()).height
            chain = query.begin(viewer.genesis, newest)
            placed = [await _height_of(viewer, name, newest) for name in query.names]
            wanted = [] if query.height is None else [query.height]
            enough = newest if query.receipt else max(placed + wanted) + PROVING_BLOCKS
            file, read = folder / "part.car", 0
            with counted("verifying blocks", enough) as count:
                while not chain.is_complete and read < newest:
                    last = min(read + HEIGHTS_PER_ARCHIVE, enough if read < enough else newest)
                    file.write_bytes(await viewer.export(read + 1, last))
                    read = last
                    for height in chain.read(file):
                        count(height)
            return chain, viewer.genesis

    with tempfile.TemporaryDirectory(prefix="outcry-order-") as folder:
        return run(lambda: fetch(Path(folder)))


async def _height_of(viewer: "Viewer", name: bytes, newest: int) -> int:
    """The height at which a node has an envelope. It is verified later.

    Errors: `CheckFailed` if it is in no block, or in one that is too new; `NodeUnreachable`.
    """
    from outcry.client import RefusedByNode
    from outcry.node.audit.ordering import not_placed

    try:
        height = (await viewer.envelope(name)).height
    except RefusedByNode as fault:
        if fault.code != UNKNOWN:
            raise
        height = None
    if height is None:
        raise not_placed(name, newest)
    _check_reached(height, newest)
    return height


def _answer(query: _Query, chain: "Chain", known: "NetworkGenesis", *, as_json: bool) -> bool:
    """Print the answers from the chain; True if a receipt proves that a node withheld an envelope.

    Errors: `CheckFailed`.
    """
    result: dict[str, Any] = {"network": "0x" + known.network_id().hex(), "height": chain.height}
    if query.height is not None:
        found = chain.sequence(query.height)
        result["sequence"] = found
        if not as_json:
            _show_sequence(query.height, found)
    if query.names:
        compared = chain.compare(*query.names)
        result["between"] = compared
        if not as_json:
            _show_comparison(compared)
    kept_back = False
    if query.receipt is not None:
        kept_back, sentence = _judge_receipt(query.receipt, chain, known)
        result["receipt"] = {"kept_back": kept_back, "verdict": sentence}
        if not as_json:
            typer.echo(sentence)
    if as_json:
        print_json(result)
    return kept_back


def _show_sequence(height: int, found: "list[PlacedEnvelope]") -> None:
    print_table(
        f"block {height}: {len(found)} envelopes, in the order of the reports",
        ["#>", "envelope", "account", "sealed", "in a circle of>"],
        [
            (
                item.position,
                item.id,
                item.account[:14] + "...",
                "yes" if item.is_sealed else "no",
                "-" if item.circle == 1 else item.circle,
            )
            for item in found
        ],
    )


def _show_comparison(found: "Comparison") -> None:
    print_table(
        "which envelope each validator reported first",
        ["validator at place>", "the first", "the second", "saw first"],
        [
            (place, _seen(one), _seen(other), _earlier(one, other))
            for place, (one, other) in found.sightings.items()
        ],
    )
    for name, item in (("first", found.first), ("second", found.second)):
        typer.echo(f"{name:<7} {item.id}, block {item.height}, position {item.position}")
    typer.echo(found.reason)


def _seen(found: "Sighting | None") -> str:
    return "-" if found is None else f"epoch {found.epoch}, link {found.sequence}, {found.place}"


def _earlier(one: "Sighting | None", other: "Sighting | None") -> str:
    if one is None or other is None:
        return "the first" if one is not None else "the second"
    return "the first" if one < other else "the second"


def _load_receipt(path: Path) -> "Receipt":
    """The receipt in a file, alone or within the JSON output of a command.

    Errors: BadParameter, exit code 2.
    """
    from outcry.exchange.types.receipt import Receipt
    from outcry.primitives.codec import Malformed
    from outcry.primitives.text import document
    from outcry.primitives.text.text_files import parse_json, to_text

    try:
        with path.open("rb") as file:
            found = parse_json(to_text(file.read(RECEIPT_BYTES_MAX)))
        if isinstance(found, dict) and "receipt" in found:
            found = found["receipt"]
        return document.parse(Receipt, found)
    except OSError as error:
        raise typer.BadParameter(f"{path} cannot be read: {error.strerror}") from None
    except (ValueError, Malformed):
        raise typer.BadParameter(
            f"{path} contains no receipt; give the output of outcry order place --json"
        ) from None


def _judge_receipt(receipt: "Receipt", chain: "Chain", known: "NetworkGenesis") -> tuple[bool, str]:
    """Whether a receipt proves that an envelope was withheld, with a sentence about it.

    Errors: `CheckFailed` if it is too early to tell.
    """
    from outcry.node.audit.faults import CheckFailed

    found = chain.find(receipt.envelope)
    if found is not None:
        return False, f"sequenced: block {found.height}, position {found.position}"
    passed = chain.height - receipt.height
    if passed < BLAMED_AFTER_BLOCKS:
        raise CheckFailed(
            f"no block up to {chain.height} has the envelope, which the node accepted at height "
            f"{receipt.height}; it may still come: repeat the command in a few seconds"
        )
    who = next(
        (item.name for item in known.validators if item.consensus == receipt.node),
        "the node with key 0x" + receipt.node.hex()[:16] + "...",
    )
    return True, (
        f"NOT sequenced in the {passed} blocks since {who} accepted it at height {receipt.height}. "
        "The node's signature proves that it had the envelope; keep this receipt as evidence"
    )
