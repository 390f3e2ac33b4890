"""`outcry ceremony`: contributors make the keys of private payments or of proven states."""

import re
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.exits.vault import RpcOption
from outcry.cli.option_groups import App
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption, chain_endpoints
from outcry.cli.output import check_folder, check_target, counted, print_json, print_table, say

if TYPE_CHECKING:
    from outcry.features.states.types.keys import StateKeys
    from outcry.primitives.notes.keys import VerifyingKeys
    from outcry.privacy.ceremony import Ceremony, Circuits, Standing

KEYS_SUFFIX = ".keys"
OUTSIDERS = (
    "the guarantee of proven states is empty if only validators or operators contribute; anybody "
    "with a wallet can join both rounds"
)

app = App(
    help="Make the keys of private payments or proven states together, so that nobody can forge.",
    no_args_is_help=True,
    epilog="Example: outcry ceremony join pool.ceremony",
)

FileArgument = Annotated[Path, typer.Argument(metavar="FILE", help="The ceremony's file.")]


@app.command("begin", epilog="Example: outcry ceremony begin pool.ceremony")
def begin(
    file: FileArgument,
    pieces: Annotated[
        str | None,
        typer.Option(
            "--states",
            metavar="SIZES",
            help="Make the keys of proven states, for pieces of 11 or 11,47 slots; 1 to rehearse.",
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Write the file that contributors pass from one to the next.

    It holds no secret, so anybody can begin. It goes round twice: everybody joins, somebody
    advances it, everybody joins again, and then each can finish it.

    For proven states, invite outsiders: the guarantee is empty if only validators or operators
    contribute.
    """
    from outcry.features.states.lib import ceremony as states
    from outcry.privacy.ceremony import Ceremony, files

    choices = {",".join(map(str, sizes)): sizes for sizes in states.PIECE_SIZES}
    if pieces is not None and pieces not in choices:
        raise typer.BadParameter(f"--states: give {' or '.join(choices)}")
    check_target(file)
    circuits = states.circuits_of(choices[pieces], counted) if pieces else _circuits()
    ceremony = Ceremony.begin(circuits)
    files.create(file, ceremony, files.STATES_FORMAT if pieces else files.FORMAT)
    _report(file, ceremony, {}, as_json=as_json)


@app.command("join", epilog="Example: outcry ceremony join pool.ceremony --wallet operator.json")
def join(
    file: FileArgument, wallet: WalletOption = WALLET_DEFAULT, as_json: JsonOption = False
) -> None:
    """Check the ceremony so far, and add secrets of your own to the present round.

    Anybody can join. The wallet only signs; if you run a validator, use its operator's. The secrets
    are drawn here and written nowhere. If this is interrupted, the file is unchanged: repeat it.
    """
    from outcry.cli.opened_wallet import open_wallet
    from outcry.primitives.secp256k1 import checksum_address
    from outcry.privacy.ceremony import files

    before = files.read(file).standing()
    key = open_wallet(wallet).evm
    account = checksum_address(key.address)
    if before.second and key.address not in before.first.receipts:
        say(f"warning: {account} is not in the first round, so you have to trust somebody who is")
    joined = files.change(file, lambda old: old.joined(_circuits_of(old), key, counted))
    _report(file, joined, {"receipt": _hex(joined.standing().present.running)}, as_json=as_json)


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
    advanced = files.change(file, lambda old: old.advanced(_circuits_of(old), counted))
    _report(file, advanced, {}, as_json=as_json)


@app.command("status", epilog="Example: outcry ceremony status pool.ceremony")
def status(file: FileArgument, as_json: JsonOption = False) -> None:
    """Show who has contributed, and what comes next.

    This checks signatures only. Before you trust the keys, run outcry ceremony verify.
    """
    from outcry.privacy.ceremony import files

    _report(file, files.read(file), {}, as_json=as_json)


@app.command("verify", epilog="Example: outcry ceremony verify pool.ceremony --keys pool.keys")
def verify(
    file: FileArgument,
    keys: Annotated[
        Path | None,
        typer.Option("--keys", metavar="PATH", help="Refuse unless these keys are its result."),
    ] = None,
    contributors: Annotated[
        list[str] | None,
        typer.Option(
            "--contributor",
            metavar="ADDRESS",
            help="Refuse unless this account has contributed to both rounds. Can be repeated.",
        ),
    ] = None,
    receipts: Annotated[
        list[str] | None,
        typer.Option(
            "--receipt",
            metavar="HASH",
            help="Refuse unless it has this contribution, and so all before. Can be repeated.",
        ),
    ] = None,
    contracts: Annotated[
        str | None,
        typer.Option(
            "--contract",
            metavar="ADDRESS",
            help="Refuse unless the contract States at this address uses its keys. Needs --evm.",
        ),
    ] = None,
    rpc: RpcOption = "",
    as_json: JsonOption = False,
) -> None:
    """Check every contribution and every point.

    Anybody who had the file could have dropped contributions from its end. So name your own
    account, and others that you trust, with --contributor.

    Before your first deposit into a proven state, run this with --contract.
    """
    from outcry.client import parse_address
    from outcry.features.states.lib import ceremony as states
    from outcry.privacy.ceremony import files

    expected = [parse_address(text) for text in contributors or ()]
    hashes = [_receipt(text) for text in receipts or ()]
    ceremony = files.read(file)
    standing = ceremony.standing()
    for account in expected:
        standing.expect(account)
    for receipt in hashes:
        standing.expect_receipt(receipt)
    facts = {"verified": "every contribution and every point"}
    if keys is None and contracts is None:
        ceremony.check(_circuits_of(ceremony), counted)
    elif states.sizes_of(ceremony):
        facts |= _compare_states(ceremony, keys, contracts, rpc)
    elif keys and contracts is None:
        facts |= _of_keys(keys, files.compare_keys(keys, ceremony, _circuits(), counted))
    else:
        raise typer.BadParameter(f"--contract: {file} is not a ceremony for proven states")
    _report(file, ceremony, facts, as_json=as_json)


@app.command("finish", epilog="Example: outcry ceremony finish pool.ceremony --keys pool.keys")
def finish(
    file: FileArgument,
    keys: Annotated[
        Path | None,
        typer.Option(
            "--keys",
            metavar="PATH",
            help=f"Where to write the keys. Default: beside the ceremony, ending in {KEYS_SUFFIX}.",
        ),
    ] = None,
    as_json: JsonOption = False,
) -> None:
    """Check everything, and write the keys: a file for the pool, a folder for proven states.

    The ceremony's file stays as it is, and everybody who finishes it gets the same keys.
    """
    from outcry.features.states.lib import ceremony as states
    from outcry.privacy.ceremony import files

    ceremony = files.read(file)
    target = keys or file.with_suffix(KEYS_SUFFIX)
    if states.sizes_of(ceremony):
        check_folder(target)
        made, contents = states.result_of(ceremony, counted)
        files.write_folder(target, contents)
        facts = {"keys": str(target), **_of_state_keys(made)}
    else:
        check_target(target)
        result = ceremony.result(_circuits(), counted)
        files.write_keys(target, result)
        facts = _of_keys(target, result.verifying)
    _report(file, ceremony, facts, as_json=as_json)


def _compare_states(
    ceremony: "Ceremony", folder: Path | None, contracts: str | None, rpc: str
) -> dict[str, str]:
    """Check that a folder, deployed contracts or both have the keys of a ceremony."""
    from outcry.features.states.lib import ceremony as states
    from outcry.features.states.lib.verified_keys import record_verified
    from outcry.privacy.ceremony import files
    from outcry.privacy.ceremony.faults import NotItsVerifier

    deployed = None if contracts is None else _deployed_keys(rpc, contracts)
    made, contents = states.result_of(ceremony, counted)
    facts = _of_state_keys(made)
    if folder is not None:
        files.compare_folder(folder, contents)
        facts["keys"] = str(folder)
    if contracts is not None:
        if deployed != made:
            raise NotItsVerifier(f"the keys of {contracts} are not the result of this ceremony")
        facts["contract"] = contracts
        try:
            facts["record"] = str(record_verified(made))
        except OSError as error:
            say(
                f"warning: deposits need a record of this, which cannot be written ({error}); "
                "set XDG_CACHE_HOME to a writable folder, and repeat this"
            )
    return facts


def _deployed_keys(rpc: str, contracts: str) -> "StateKeys":
    """The keys of the `Verifier`, after a check of all contracts' code and wiring."""
    from outcry.cli.running import quiet_logs
    from outcry.client import parse_address
    from outcry.features.states.settlement.connection import EvmConnection
    from outcry.features.states.settlement.deployment import verify_states

    if not rpc:
        raise typer.BadParameter("--contract: name its chain with --evm")
    quiet_logs()
    address = parse_address(contracts)
    with EvmConnection(chain_endpoints(rpc)) as chain:
        return verify_states(chain, address).plan.keys


def _circuits_of(ceremony: "Ceremony") -> "Circuits":
    from outcry.features.states.lib import ceremony as states

    sizes = states.sizes_of(ceremony)
    return states.circuits_of(sizes, counted) if sizes else _circuits()


def _circuits() -> "Circuits":
    from outcry.privacy.statements import STATEMENTS

    return {statement.name: statement.compile() for statement in STATEMENTS}


def _hex(hashed: bytes) -> str:
    return "0x" + hashed.hex()


def _receipt(text: str) -> bytes:
    if not re.fullmatch("(0x)?[0-9a-fA-F]{64}", text):
        raise typer.BadParameter("--receipt: give the 64 hexadecimal digits that join has printed")
    return bytes.fromhex(text.removeprefix("0x"))


def _of_keys(path: Path, keys: "VerifyingKeys") -> dict[str, str]:
    return {"keys": str(path), "sha256": _hex(keys.proving), "networks": _networks(keys.ceremony)}


def _of_state_keys(keys: "StateKeys") -> dict[str, str]:
    pieces = {f"piece_{size}": _hex(keys.pieces[size].file) for size in sorted(keys.pieces)}
    return {"exit": _hex(keys.exit.file), **pieces, "networks": _networks(keys.ceremony)}


def _networks(label: bytes) -> str:
    from outcry.primitives.notes.keys import NO_CEREMONY

    return "development only" if label == NO_CEREMONY else "any"


def _report(file: Path, ceremony: "Ceremony", facts: dict[str, str], *, as_json: bool) -> None:
    """Print the contributions, further `facts`, and the next step."""
    from outcry.features.states.lib.ceremony import sizes_of
    from outcry.primitives.secp256k1 import checksum_address

    standing = ceremony.standing()
    if sizes := sizes_of(ceremony):
        facts = {"states": ",".join(map(str, sizes)), **facts}
        say(f"note: {OUTSIDERS}")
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
    typer.echo(f"next: {_next_step(file, standing, facts)}", err=True)


def _next_step(file: Path, standing: "Standing", facts: dict[str, str]) -> str:
    from outcry.privacy.ceremony import CONTRIBUTORS_MIN

    keys = facts.get("keys")
    joining = (
        f"pass the file to each contributor in turn, who runs: outcry ceremony join {file.name}"
    )
    if "contract" in facts:
        return "deposit there only if you trust a contributor of each round"
    if standing.second and len(standing.first.receipts) < CONTRIBUTORS_MIN and keys:
        return f"for a network with money, begin again with {CONTRIBUTORS_MIN} contributors or more"
    if len(standing.present.receipts) < CONTRIBUTORS_MIN:
        return joining
    if keys and "states" in facts:
        return f"publish the file and the folder, then: outcry state deploy --keys {keys}"
    if keys:
        return f"publish both files, and vote with: outcry vote pool {keys}"
    ending = "finish" if standing.second else "advance"
    return f"{joining}\n      after the last one: outcry ceremony {ending} {file.name}"
