"""`outcry restart`: validators agree to go on from the highest certified block."""

import shlex
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, Final

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import ConfigOption, JsonOption, YesOption, passphrase, span
from outcry.cli.output import check_target, confirm, instant, print_json, progress

if TYPE_CHECKING:
    from outcry.consensus import Restart, Signer
    from outcry.node.agreement.restarting import StoppedNode
    from outcry.settlement import VaultRollup

VALID_S_MAX: Final = 86_400  # of --valid; longer: wrong use
FILES_ITEMS_MAX: Final = 64  # one for each validator of two sets; more: wrong use
SHOWN_ITEMS_MAX: Final = 10  # ids of one list in the text; --json has the others
_LARGEST: Final = 2**62  # height or epoch that an option takes

app = App(
    help="Restart a network whose validators were restored from backups, or lost their journals.",
    no_args_is_help=True,
    epilog="Example: outcry restart plan --config node.toml",
)


@dataclass(frozen=True)
class _Opened:
    """A stopped node, the vault's last rollup block, and a validator's consensus key."""

    node: "StoppedNode"
    rollup: "VaultRollup"
    key: "Signer | None"


@app.command("plan", epilog="Example: outcry restart plan --config node.toml --valid 2h")
def plan(
    config: ConfigOption,
    valid: Annotated[
        str,
        typer.Option(
            "--valid", metavar="DURATION", help="How long the operators have to sign; up to 24h."
        ),
    ] = "1h",
    height: Annotated[
        int | None,
        typer.Option(
            "--height", min=1, max=_LARGEST, help="List what a restart at this height would lose."
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Show this node's highest certified block, what would be lost, and the command to sign it.

    The node must not be running, and nothing is signed. A validator's passphrase is read from
    OUTCRY_PASSPHRASE, or asked for.
    """
    from outcry.primitives.ipfs.cid import to_text

    valid_s = span(valid)
    if not 0 < valid_s <= VALID_S_MAX:
        raise typer.BadParameter("--valid has to be more than 0 and at most 24h")
    with _opened(config, signs=False) as opened:
        rules = opened.node.plan
        height = rules.best.height if height is None else height
        result = _loss(opened, height)
        try:
            rules.check_height(height)
            point = rules.point(height)
            until_ms = _now_ms() + int(1_000 * valid_s)
            block, epoch = to_text(point.cid), rules.first_epoch(point, until_ms)
            result |= {"block": block, "time": instant(point.time_ms), "epoch": epoch}
            result |= {"skipped_epochs": epoch - point.epoch - 1, "valid_until": instant(until_ms)}
        finally:  # a refusal lists the loss too
            _show(result, as_json=as_json)
    if not as_json:
        typer.echo(
            "next, if no other node shows a greater height, each operator runs:\n"
            f"  outcry restart sign --config node.toml --height {height} --block {block} "
            f"--epoch {epoch} --output NAME.restart"
        )


@app.command(
    "sign",
    epilog="Example: outcry restart sign --config node.toml --height 8214 --block bafyrei... "
    "--epoch 41 --output alice.restart",
)
def sign(
    config: ConfigOption,
    height: Annotated[
        int, typer.Option("--height", min=1, max=_LARGEST, help="The block's height.")
    ],
    block: Annotated[str, typer.Option("--block", metavar="CID", help="The block's CID.")],
    epoch: Annotated[
        int, typer.Option("--epoch", min=1, max=_LARGEST, help="The epoch that begins on it.")
    ],
    to: Annotated[
        Path, typer.Option("--output", metavar="FILE", help="The file for the signature.")
    ],
    yes: YesOption = False,
    as_json: JsonOption = False,
) -> None:
    """Sign that a new epoch begins on a block, as outcry restart plan has proposed.

    This cannot be undone: the validator signs nothing in any earlier epoch, even if the restart
    does not happen. The node must not be running. The passphrase is read from OUTCRY_PASSPHRASE, or
    asked for.
    """
    from outcry.node.agreement.restarting import write_signatures
    from outcry.primitives.ipfs.cid import from_text

    try:
        cid = from_text(block)
    except ValueError:
        raise typer.BadParameter("--block is not a CID; copy it from outcry restart plan") from None
    check_target(to)
    _check_replaceable(to)
    with _opened(config, signs=True) as opened:
        assert opened.key is not None
        result = _loss(opened, height) | {"block": block, "epoch": epoch}
        if not as_json:
            _show(result, as_json=False)
        opened.node.plan.check_signing(opened.key.public, cid, height, epoch, _now_ms())
        if not yes:
            confirm(f"Give up all after block {height}, and sign nothing before epoch {epoch}?")
        write_signatures(to, opened.node.sign(opened.key, cid, height, epoch, _now_ms()))
    if as_json:
        print_json(result | {"file": str(to)})
        return
    typer.echo(f"wrote {to}; send it to the other operators, and keep the node stopped")
    typer.echo(f"next: outcry restart begin --config {shlex.quote(str(config))} *.restart")


@app.command("begin", epilog="Example: outcry restart begin --config node.toml *.restart")
def begin(
    config: ConfigOption,
    files: Annotated[
        list[Path], typer.Argument(metavar="FILE...", help="The files that the operators signed.")
    ],
    as_json: JsonOption = False,
) -> None:
    """Check the operators' signatures, so that this validator starts in the new epoch.

    They need more than two thirds of the power. The node must not be running. The passphrase is
    read from OUTCRY_PASSPHRASE, or asked for.
    """
    from outcry.node.agreement.restarting import read_signatures

    if len(files) > FILES_ITEMS_MAX:
        raise typer.BadParameter(f"give at most {FILES_ITEMS_MAX} files")
    restarts = {path: read_signatures(path) for path in files}
    with _opened(config, signs=True) as opened:
        restart = _same(restarts)
        has_begun = opened.node.has_begun(restart)
        if not has_begun:
            for path, item in restarts.items():
                with _naming(path):
                    opened.node.plan.check_signed(item)
            opened.node.begin(list(restarts.values()))
    if as_json:
        print_json({"height": restart.height, "epoch": restart.begins, "has_begun": has_begun})
    elif has_begun:
        typer.echo(f"this node has reached epoch {restart.begins} already; nothing was changed")
    else:
        typer.echo(f"epoch {restart.begins} begins on block {restart.height}")
        typer.echo(f"next: outcry node run --config {shlex.quote(str(config))}")


@contextmanager
def _opened(path: Path, *, signs: bool) -> Iterator[_Opened]:
    """The node of a configuration; if it `signs`, it has to be a validator.

    Errors: BadParameter; those of configuration, genesis, keystore, chain and storage.
    """
    from outcry.cli.operating.stored_node import load_node
    from outcry.node.agreement.restarting import last_rollup, open_stopped
    from outcry.node.keys import load_keys
    from outcry.node.opening import rotation_files
    from outcry.node.signing.opening import signer_of
    from outcry.node.validators.rotation import finish_rotation

    config, genesis = load_node(path)
    key: Signer | None = None
    with ExitStack() as stack:
        if config.node.role == "validator":
            finish_rotation(rotation_files(config))
            keys = load_keys(config.path(config.node.keystore), passphrase())
            key = signer_of(config, keys) or keys.signing()
        elif signs:
            raise typer.BadParameter(f"{path} belongs to a gateway, which follows by itself")
        with progress("reading the vault and the node's blocks"):
            rollup = last_rollup(config, genesis)
            public = None if key is None else key.public
            node = stack.enter_context(open_stopped(config, genesis, public, rollup.height))
        yield _Opened(node, rollup, key)


def _check_replaceable(path: Path) -> None:
    """Refuse to write over anything but an earlier signature. Errors: BadParameter."""
    from outcry.consensus.faults import BadRestart
    from outcry.node.agreement.restarting import read_signatures

    try:
        if path.exists():
            read_signatures(path)
    except BadRestart:
        raise typer.BadParameter(f"{path} exists and holds no restart; choose another") from None


@contextmanager
def _naming(path: Path) -> Iterator[None]:
    """Name the file whose signatures are wrong. Errors: `BadRestart`."""
    from outcry.consensus.faults import BadRestart

    try:
        yield
    except BadRestart as fault:
        raise BadRestart(f"{path}: {fault.sentence}") from None


def _same(restarts: "dict[Path, Restart]") -> "Restart":
    """The restart that all files name. Errors: `BadRestart`."""
    from outcry.consensus.faults import BadRestart

    (first, restart), *others = restarts.items()
    for path, other in others:
        if other.body() != restart.body():
            raise BadRestart(
                f"{first} begins epoch {restart.begins} at height {restart.height}, and {path} "
                f"names another block or epoch: epoch {other.begins} at height {other.height}"
            )
    return restart


def _loss(opened: _Opened, height: int) -> dict[str, Any]:
    """What a restart at this height gives up, as far as the node knows."""
    loss = opened.node.loss_above(height)
    return {
        "height": height,
        "vault_rollup": opened.rollup.number,
        "vault_height": opened.rollup.height,
        "lost_blocks": loss.blocks,
        "lost_envelopes": ["0x" + name.hex() for name in loss.executed],
        "waiting_envelopes": ["0x" + name.hex() for name in loss.unexecuted],
    }


def _show(result: dict[str, Any], *, as_json: bool) -> None:
    if as_json:
        print_json(result)
        return
    lines = {"height": result["height"], "block": result.get("block"), "time": result.get("time")}
    lines["vault"] = (
        f"has rollup block {result['vault_rollup']}, of height {result['vault_height']}"
    )
    lines["new epoch"] = result.get("epoch")
    if "valid_until" in result:
        lines["skipped"] = f"{result['skipped_epochs']} epochs; sign before {result['valid_until']}"
    lines["lost"] = (
        f"{result['lost_blocks']} certified blocks that this node knows of, "
        "and all that it never saw"
    )
    lines["undone"] = _listed(result["lost_envelopes"], "that this node has executed")
    lines["waiting"] = _listed(result["waiting_envelopes"], "that get a new place, or are void")
    for name, value in lines.items():
        if value is not None:
            typer.echo(f"{name:<10} {value}")


def _listed(names: list[str], which: str) -> str:
    more = ["and others: see --json"] if len(names) > SHOWN_ITEMS_MAX else []
    lines = [f"{len(names)} envelopes {which}", *names[:SHOWN_ITEMS_MAX], *more]
    return f"\n{'':<11}".join(lines)


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
