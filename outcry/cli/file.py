"""`outcry file`: files that nodes store for you, and that everyone can download."""

import math
import os
from contextlib import ExitStack, closing
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import after_execution, as_trader, as_viewer, finish
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.options import MAIN_ACCOUNT, OwnerArgument, span
from outcry.cli.output import (
    check_target,
    if_unfinished,
    instant,
    print_json,
    print_table,
    size_text,
    transferred,
)
from outcry.cli.payments import payment
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import FilesView, FileView, Trader, Viewer
    from outcry.features.leases.client.viewer import LeasesView
    from outcry.features.leases.types import LeaseView

_KEY_BYTES = 32
_DAY_MS = 86_400_000

app = App(
    help="Store files on a node, share them, and download files of others.",
    no_args_is_help=True,
    epilog="Example: outcry file put report.pdf",
)

CidArgument = Annotated[
    str,
    typer.Argument(
        metavar="CID",
        callback=lambda text: text.strip().removeprefix("/ipfs/"),
        help="CID of the file, as outcry file put shows it.",
    ),
]


def _lease_span(text: str) -> float:
    """As `span`, but with a unit: "30" hardly means seconds. Errors: BadParameter, exit code 2."""
    if text.strip().rstrip(".")[-1:].isdecimal():
        raise typer.BadParameter(
            f"{text} has no unit; write {text}d for days, or {text}h for hours"
        )
    return span(text)


@app.command("put", epilog="Example: outcry file put report.pdf --name q3.pdf")
@payment
def put(
    options: OwnerOptions,
    path: Annotated[
        Path, typer.Argument(metavar="FILE", exists=True, dir_okay=False, help="File to store.")
    ],
    name: Annotated[
        str,
        typer.Option(
            "--name",
            help="Name to store it under; replaces your file with that name. Default: its own.",
        ),
    ] = "",
    lease: Annotated[
        float | None,
        typer.Option(
            "--lease",
            metavar="TIME",
            parser=_lease_span,
            help="Also have validators store it for this time, such as 12h or 30d.",
        ),
    ] = None,
    pay: Annotated[
        bool, typer.Option("--pay", help="Pay for the lease, so that it takes no free space.")
    ] = False,
) -> None:
    """Store a file on a node. Anyone who knows its CID can read it, so encrypt secret files first.

    With --lease, several validators store it too, even if the node is gone. Repeat the command to
    extend the lease.
    """
    if pay and lease is None:
        raise typer.BadParameter("only a lease costs anything; add --lease 30d", param_hint="--pay")

    async def work(trader: "Trader") -> "tuple[FileView, LeaseView | None]":
        with transferred("sending") as progress:
            kept = await trader.put_file(path, name=name, progress=progress)
        if lease is None:
            return kept, None
        with if_unfinished(f"the node keeps the file all the same: {kept.cid}"):
            if pay:
                sent = await trader.pricing.lease_file(path, math.ceil(lease * 1_000 / _DAY_MS))
            else:
                sent = await trader.leases.lease_file(path, lease)
            await finish(trader, sent, wait=True)
        with after_execution():
            leased = (await trader.leases()).leases
            return kept, next((item for item in leased if item.cid == kept.cid), None)
        return kept, None

    kept, leased = as_trader(options, work)
    if options.as_json:
        print_json({"cid": kept.cid, "name": kept.name, "size": kept.size, "lease": leased})
        return
    typer.echo(f"kept {harmless(kept.name)}, {size_text(kept.size)}: {kept.cid}")
    if leased is not None:
        typer.echo(
            f"leased until {instant(leased.until_ms)}; to see its validators: outcry file leases"
        )
    typer.echo(f"share it: outcry chat say ROOM 'see /ipfs/{kept.cid}'")


@app.command("get", epilog="Example: outcry file get bafybeib... --output report.pdf")
def get(
    options: OwnerOptions,
    cid: CidArgument,
    to: Annotated[
        Path | None,
        typer.Option("--output", metavar="FILE", help="File to write; default: a file named CID."),
    ] = None,
    key: Annotated[
        str, typer.Option("--key", help="Key of a file that was shared in a private room.")
    ] = "",
    pay: Annotated[
        bool, typer.Option("--pay", help="Use your credit if all free downloads are in use.")
    ] = False,
) -> None:
    """Download a file from a node, which asks its peers if it does not have the file.

    The file is written only when it is complete and matches the CID.
    """
    _check(cid)
    try:
        opener = bytes.fromhex(key.removeprefix("0x"))
    except ValueError:
        opener = b"?"
    if len(opener) not in (0, _KEY_BYTES):
        raise typer.BadParameter(
            "a key has 64 hex digits; copy it from the message that shares the file"
        )
    target = to or Path(cid)
    check_target(target)
    if target.exists():
        raise typer.BadParameter(f"{target} exists; give another name with --output")

    async def paid(trader: "Trader") -> int:
        with transferred("downloading") as progress:
            return await trader.pricing.get_file(cid, target, key=opener, progress=progress)

    size = as_trader(options, paid) if pay else _download(options.node, cid, target, opener)
    if options.as_json:
        print_json({"cid": cid, "file": str(target), "size": size})
    else:
        typer.echo(f"written {size_text(size)} to {target}")


def _download(node: str, cid: str, target: Path, key: bytes = b"") -> int:
    """Write a file of the network to `target`; its size."""

    async def work(viewer: "Viewer") -> int:
        with transferred("downloading") as progress:
            return await viewer.get_file(cid, target, key=key, progress=progress)

    return as_viewer(node, work)


@app.command("pin", epilog="Example: outcry file pin report.pdf --ipfs http://127.0.0.1:5001")
def pin(
    options: QueryOptions,
    source: Annotated[
        str,
        typer.Argument(metavar="FILE|CID", help="A file of yours, or the CID of one on a node."),
    ],
    ipfs: Annotated[
        str,
        typer.Option(
            "--ipfs",
            envvar="OUTCRY_IPFS",
            metavar="ADDRESS",
            help="URL or multiaddress of the RPC API of your Kubo.",
        ),
    ] = "http://127.0.0.1:5001",
) -> None:
    """Pin a file in your own Kubo, under the CID that it has on nodes.

    Kubo offers the file to everyone on IPFS, so encrypt secret files first.
    """
    from tempfile import TemporaryDirectory

    from outcry.cli._kubo import FileChangedError, Kubo
    from outcry.cli.running import sigterm_interrupts
    from outcry.primitives.ipfs.cid import to_text

    cid = _cid_unless_file(source)
    try:
        kubo = Kubo(ipfs)
    except ValueError as error:
        examples = "http://127.0.0.1:5001 or /ip4/127.0.0.1/tcp/5001"
        raise typer.BadParameter(f"{error}; write it as {examples}", param_hint="--ipfs") from None
    with closing(kubo), ExitStack() as cleanup:
        kubo.check()
        path = Path(source)
        if cid is not None:
            path = Path(cleanup.enter_context(TemporaryDirectory(prefix="outcry-"))) / "file"
            _download(options.node, to_text(cid), path)
        try:
            with sigterm_interrupts(), transferred("pinning") as progress:
                pinned = to_text(kubo.pin(path, cid, progress))
            size = path.stat().st_size
        except OSError as error:
            raise typer.BadParameter(f"{path} cannot be read: {error.strerror}") from None
        except FileChangedError:
            raise typer.BadParameter(f"{path} has changed while it was read; pin a copy") from None
    if options.as_json:
        print_json({"cid": pinned, "size": size})
    else:
        typer.echo(f"pinned {size_text(size)}: {pinned}")


def _cid_unless_file(source: str) -> bytes | None:
    """None for the name of a file, else the CID in `source`. Errors: BadParameter, exit code 2."""
    from outcry.primitives.ipfs.cid import from_text

    if os.path.isfile(source):  # Path.is_file raises for a name that is too long
        return None
    if os.path.isdir(source):
        raise typer.BadParameter("a folder cannot be pinned; pack it into one file, as with tar")
    try:
        return from_text(source.removeprefix("/ipfs/"))
    except ValueError:
        raise typer.BadParameter(
            "that is neither a file nor a CID; outcry file list shows the CIDs of your files"
        ) from None


@app.command("list", epilog="Example: outcry file list --json")
def list_files(options: OwnerOptions, address: OwnerArgument = None) -> None:
    """List the files that a node stores for an owner, and the space that they use."""
    find = shown_account(address, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> "FilesView":
        return await viewer.files_of((await find(viewer))[0])

    found = as_viewer(options.node, work)
    if options.as_json:
        print_json(found)
        return
    rows = [[item.name, size_text(item.size), item.cid] for item in found.files]
    title = f"{size_text(found.bytes)} of {size_text(found.bytes_max)}"
    print_table(title, ["name", "size>", "cid"], rows)


@app.command("leases", epilog="Example: outcry file leases --json")
def list_leases(options: OwnerOptions, address: OwnerArgument = None) -> None:
    """List the leased files of an owner with their ends and validators, and the price of more."""
    find = shown_account(address, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> "tuple[LeasesView, str]":
        found = await viewer.leases.of((await find(viewer))[0])
        return found, await _price(viewer, found)

    found, price = as_viewer(options.node, work)
    if options.as_json:
        print_json(found)
        return
    rows = [
        [item.cid, size_text(item.size), instant(item.until_ms), _keepers(item)]
        for item in found.leases
    ]
    used, free = size_text(found.free_bytes_used), size_text(found.free_bytes)
    print_table(
        f"{used} of {free} free space used; {price}",
        ["cid", "size>", "until", "kept by"],
        rows,
    )


async def _price(viewer: "Viewer", found: "LeasesView") -> str:
    from outcry.client import text
    from outcry.exchange.types.service_prices import DOLLAR

    if not found.units_per_gib:
        if not await viewer.pricing.is_available():
            return "the network sells no more"
        dollars = viewer.pricing.table.storage / DOLLAR
        return f"with --pay, a GB costs ${dollars:g} for 30 days"
    units = -(-found.units_per_gib * _DAY_MS // found.epoch_ms)
    token = next(one for one in viewer.genesis.exchange.tokens if one.symbol == found.token)
    return f"each further GiB costs {text(units, token)} {token.symbol} a day"


def _keepers(lease: "LeaseView") -> str:
    return ", ".join([*lease.keepers, *lease.attesters]) or "not drawn yet"


@app.command("end-lease", epilog="Example: outcry file end-lease bafybeib...")
def end_lease(options: OwnerOptions, cid: CidArgument) -> None:
    """End the lease of a file, so that validators stop storing it. There is no refund."""
    _check(cid)

    async def work(trader: "Trader") -> dict[str, object]:
        return await finish(trader, await trader.leases.end_lease(cid), wait=True)

    result = as_trader(options, work)
    if options.as_json:
        print_json({"cid": cid, **result})
    else:
        typer.echo(f"validators no longer store {cid} for you")


@app.command("remove", epilog="Example: outcry file remove bafybeib...")
def remove(options: OwnerOptions, cid: CidArgument) -> None:
    """Remove your file from a node. Others who downloaded it still have it."""
    _check(cid)

    async def work(trader: "Trader") -> None:
        await trader.remove_file(cid)

    as_trader(options, work)
    if options.as_json:
        print_json({"cid": cid})
    else:
        typer.echo(f"{cid} is no longer stored for you")


def _check(cid: str) -> None:
    """Raise BadParameter (exit code 2) unless the text is a valid CID."""
    from outcry.primitives.ipfs.cid import from_text

    try:
        from_text(cid)
    except ValueError as error:
        raise typer.BadParameter(
            f"{error}; outcry file list shows the CIDs of your files"
        ) from None
