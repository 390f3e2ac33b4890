"""`outcry ceremony`: validators make the keys of private payments, in turn."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli._option_groups import App
from outcry.cli._options import WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli._output import check_target, counted, print_json, print_table, say

if TYPE_CHECKING:
    from outcry.primitives.notes.keys import VerifyingKeys
    from outcry.privacy.ceremony import Circuits, Standing

KEYS_SUFFIX = ".keys"

app = App(
    help="Make the keys of private payments together, so that nobody can forge notes.",
    no_args_is_help=True,
    epilog="Example: outcry ceremony join pool.ceremony",
)

FileArgument = Annotated[Path, typer.Argument(metavar="FILE", help="The ceremony's file.")]


@app.command("begin", epilog="Example: outcry ceremony begin pool.ceremony")
def begin(file: FileArgument, as_json: JsonOption = False) -> None:
    """Write the file that contributors pass from one to the next.

    It holds no secret, so anybody can begin. It goes round twice: everybody joins, somebody
    advances it, everybody joins again, and then each can finish it.
    """
    from outcry.privacy.ceremony import Ceremony, files

    check_target(file)
    ceremony = Ceremony.begin(_circuits())
    files.create(file, ceremony)
    _report(file, ceremony.standing(), {}, as_json=as_json)


@app.command("join", epilog="Example: outcry ceremony join pool.ceremony --wallet operator.json")
def join(
    file: FileArgument, wallet: WalletOption = WALLET_DEFAULT, as_json: JsonOption = False
) -> None:
    """Check the ceremony so far, and add secrets of your own to the present round.

    The wallet's account signs the contribution; use that of your validator's operator. The secrets
    are drawn here and written nowhere. If this is interrupted, the file is unchanged: repeat it.
    """
    from outcry.cli._connect import open_wallet
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.privacy.ceremony import files

    before = files.read(file).standing()
    key = open_wallet(wallet).evm
    account = checksum_address(key.address)
    if before.second and key.address not in before.first.receipts:
        say(f"warning: {account} is not in the first round, so you have to trust somebody who is")
    joined = files.change(file, lambda ceremony: ceremony.joined(_circuits(), key, counted))
    standing = joined.standing()
    _report(file, standing, {"receipt": _hex(standing.present.running)}, as_json=as_json)


@app.command("advance", epilog="Example: outcry ceremony advance pool.ceremony")
def advance(file: FileArgument, as_json: JsonOption = False) -> None:
    """End the first round, when everybody has joined it, and begin the second.

    This takes no secret, and the next contributor checks the result, so anybody can do it. Nobody
    can join the first round afterwards.
    """
    from outcry.privacy.ceremony import files

    before = files.read(file).standing()
    if not before.second and before.first.receipts and not before.is_enough:
        say("warning: with one contributor in a round, the keys are for development networks only")
    advanced = files.change(file, lambda ceremony: ceremony.advanced(_circuits(), counted))
    _report(file, advanced.standing(), {}, as_json=as_json)


@app.command("status", epilog="Example: outcry ceremony status pool.ceremony")
def status(file: FileArgument, as_json: JsonOption = False) -> None:
    """Show who has contributed, and what comes next.

    This checks signatures only. Before you trust the keys, run outcry ceremony verify.
    """
    from outcry.privacy.ceremony import files

    _report(file, files.read(file).standing(), {}, as_json=as_json)


@app.command("verify", epilog="Example: outcry ceremony verify pool.ceremony --keys pool.keys")
def verify(
    file: FileArgument,
    keys: Annotated[
        Path | None,
        typer.Option("--keys", metavar="FILE", help="Refuse unless these keys are its result."),
    ] = None,
    contributors: Annotated[
        list[str] | None,
        typer.Option(
            "--contributor",
            metavar="ADDRESS",
            help="Refuse unless this account has contributed to both rounds. Can be repeated.",
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Check every contribution and every point.

    Anybody who had the file could have dropped contributions from its end. So name your own
    account, and others that you trust, with --contributor.
    """
    from outcry.client import parse_address
    from outcry.privacy.ceremony import files

    expected = [parse_address(text) for text in contributors or ()]
    ceremony = files.read(file)
    standing = ceremony.standing()
    for account in expected:
        standing.expect(account)
    facts = {"verified": "every contribution and every point"}
    if keys is None:
        ceremony.check(_circuits(), counted)
    else:
        facts |= _of_keys(keys, files.compare_keys(keys, ceremony, _circuits(), counted))
    _report(file, standing, facts, as_json=as_json)


@app.command("finish", epilog="Example: outcry ceremony finish pool.ceremony --keys pool.keys")
def finish(
    file: FileArgument,
    keys: Annotated[
        Path | None,
        typer.Option(
            "--keys",
            metavar="FILE",
            help=f"Where to write the keys. Default: beside the ceremony, ending in {KEYS_SUFFIX}.",
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Check everything, and write the file of keys that a network needs.

    The ceremony's file stays as it is, and everybody who finishes it gets the same keys.
    """
    from outcry.privacy.ceremony import files

    ceremony = files.read(file)
    target = keys or file.with_suffix(KEYS_SUFFIX)
    check_target(target)
    result = ceremony.result(_circuits(), counted)
    files.write_keys(target, result)
    _report(file, ceremony.standing(), _of_keys(target, result.verifying), as_json=as_json)


def _circuits() -> "Circuits":
    from outcry.privacy.statements import STATEMENTS

    return {statement.name: statement.compile() for statement in STATEMENTS}


def _hex(hashed: bytes) -> str:
    return "0x" + hashed.hex()


def _of_keys(path: Path, keys: "VerifyingKeys") -> dict[str, str]:
    from outcry.primitives.notes.keys import NO_CEREMONY

    networks = "development only" if keys.ceremony == NO_CEREMONY else "any"
    return {"keys": str(path), "sha256": _hex(keys.proving), "networks": networks}


def _report(file: Path, standing: "Standing", facts: dict[str, str], *, as_json: bool) -> None:
    """Print the contributions, further `facts`, and the next step."""
    from outcry.primitives.secp256k1 import checksum_address

    rounds = [standing.first, *([standing.second] if standing.second else [])]
    rows = [
        {"round": number, "account": checksum_address(account), "receipt": _hex(receipt)}
        for number, chain in enumerate(rounds, 1)
        for account, receipt in chain.receipts.items()
    ]
    result: dict[str, Any] = {"round": len(rounds), "hash": _hex(standing.present.running), **facts}
    if as_json:
        print_json({**result, "contributions": rows})
        return
    if rows:
        cells = [list(row.values()) for row in rows]
        print_table("Contributions", ["round>", "account", "receipt"], cells)
    for name, value in result.items():
        typer.echo(f"{name:<9} {value}")
    typer.echo(f"next: {_next_step(file, standing, facts.get('keys'))}", err=True)


def _next_step(file: Path, standing: "Standing", keys: str | None) -> str:
    from outcry.privacy.ceremony import CONTRIBUTORS_MIN

    joining = (
        f"pass the file to each contributor in turn, who runs: outcry ceremony join {file.name}"
    )
    if standing.second and len(standing.first.receipts) < CONTRIBUTORS_MIN and keys:
        return f"for a network with money, begin again with {CONTRIBUTORS_MIN} contributors or more"
    if len(standing.present.receipts) < CONTRIBUTORS_MIN:
        return joining
    if keys:
        return f"publish both files, and vote with: outcry vote pool {keys}"
    ending = "finish" if standing.second else "advance"
    return f"{joining}\n      after the last one: outcry ceremony {ending} {file.name}"
