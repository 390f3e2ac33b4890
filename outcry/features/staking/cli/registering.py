"""The commands that register a validator's keys: joining and key rotation.

Each has two parts. The node's machine makes a `Request`, and the operator's wallet submits it. With
`--config` one command does both; otherwise the request travels between the machines as a file.
"""

from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask, open_viewer
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.operating.init import LightOption
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import (
    NODE_DEFAULT,
    WALLET_DEFAULT,
    ApiOption,
    ConfigOption,
    JsonOption,
    WalletOption,
    YesOption,
)
from outcry.cli.output import confirm, print_json, say
from outcry.features.staking.cli.shared import (
    FollowOption,
    NodeFiles,
    act,
    check_least,
    effect_text,
    open_files,
)

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Wallet
    from outcry.features.staking.cli.request_file import Request

app = App()

AddressOption = Annotated[
    str,
    typer.Option(
        "--address",
        metavar="MULTIADDR",
        help="An address to register, such as /ip4/203.0.113.7/tcp/4001. With it, an attester "
        "passes blocks on and keeps files.",
    ),
]
LocalConfigOption = Annotated[
    Path | None,
    typer.Option(
        "--config", metavar="FILE", help="The node's node.toml, if its keys are on this machine."
    ),
]
RequestOption = Annotated[
    Path | None,
    typer.Option(
        "--request", metavar="FILE", help="The request that was written on the node's machine."
    ),
]
OperatorOption = Annotated[
    str,
    typer.Option(
        "--operator",
        metavar="ADDRESS",
        help="Address of the wallet that owns the stake, as outcry wallet show prints it.",
    ),
]
OutOption = Annotated[Path, typer.Option("--output", metavar="FILE", help="The file to write.")]
ElsewhereOption = Annotated[
    bool,
    typer.Option("--elsewhere", help="Do not check the node, because it runs on another machine."),
]


@app.command(
    "request-join",
    epilog="Example: outcry validator request-join --config eve/node.toml --operator 0x...",
)
def request_join(
    options: QueryOptions,
    config: ConfigOption,
    operator: OperatorOption,
    out: OutOption = Path("join.json"),
    address: AddressOption = "",
    elsewhere: ElsewhereOption = False,
) -> None:
    """Check the running node, and write its request to join for a wallet on another machine.

    The file holds no secret. Submit it there with outcry validator join --request FILE.
    """
    from outcry.client import parse_address

    account, files = parse_address(operator), open_files(config)
    request = checked_request(options.node, files, account, address, elsewhere=elsewhere)
    _write(request, out, "--stake AMOUNT --wait", as_json=options.as_json)


def checked_request(
    node: str, files: NodeFiles, account: bytes, address: str, *, elsewhere: bool
) -> "Request":
    """The request to join, after checking the node unless it runs `elsewhere`."""
    from outcry.cli.running import run
    from outcry.features.staking.cli.requesting import join_request

    async def make() -> "Request":
        async with open_viewer(node, files.genesis.network_id()) as viewer:
            return await join_request(viewer, files, account, address, elsewhere=elsewhere)

    return run(make)


@app.command(
    "join", epilog="Example: outcry validator join --request join.json --stake 10000 --wait"
)
def join(
    stake: Annotated[str, typer.Option("--stake", metavar="AMOUNT", help="The stake in tokens.")],
    request_file: RequestOption = None,
    config: LocalConfigOption = None,
    address: AddressOption = "",
    elsewhere: ElsewhereOption = False,
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    wait: FollowOption = False,
    yes: YesOption = False,
    as_json: JsonOption = False,
) -> None:
    """Register a validator, with a stake from the wallet's account.

    Give the --request that outcry validator request-join wrote, or --config if the node is on this
    machine. The account becomes the validator's operator. Keep the node running, because a
    validator that does not vote is jailed. If it is elected, it votes from the epoch after the next
    one on, at first with half its power. --wait waits for that seat. If it was interrupted, repeat
    the command: it stakes nothing twice.
    """
    source = _source(request_file, config, address=address, elsewhere=elsewhere)
    files = None
    if config is None:
        request, owner = review(source, "join", node, wallet, yes=yes)
    else:
        check_least(source, stake, node)
        files, owner = open_files(source), open_wallet(wallet)

    is_repeated = False

    async def check(trader: "Trader") -> None:
        nonlocal request, is_repeated
        consensus = request.keys.consensus if files is None else files.keys.signing().public
        is_repeated = wait and await _has_joined(trader, consensus, stake)
        if not is_repeated:
            await trader.validators.check_stake(stake)
        if files is not None:
            from outcry.features.staking.cli.requesting import join_request

            request = await join_request(trader, files, owner.account, address, elsewhere=elsewhere)

    async def work(trader: "Trader") -> "Submission | None":
        return None if is_repeated else await trader.validators.join(request.keys, stake)

    network = request.network if files is None else files.genesis.network_id()
    result = act(work, node, owner, network, check=check, wait_for="voting" if wait else "")
    keys = request.keys
    if as_json:
        print_json(result | {"name": keys.name, "address": keys.address})
        return
    typer.echo(f"{keys.name} is registered with {stake}; {effect_text(result)}")


@app.command(
    "request-rotation",
    epilog="Example: outcry validator request-rotation --config eve/node.toml --operator 0x...",
)
def request_rotation(
    options: QueryOptions,
    config: ConfigOption,
    operator: OperatorOption,
    out: OutOption = Path("rotation.json"),
    address: AddressOption = "",
    light: LightOption = False,
) -> None:
    """Create a validator's next keys, and write a request for a wallet on another machine.

    The file holds no secret. Submit it there with outcry validator rotate-keys --request FILE. If
    you repeat this command before the keys take effect, it writes a request for the same keys.
    """
    from outcry.client import parse_address
    from outcry.features.staking.cli.requesting import rotation_request
    from outcry.node.keys import next_keystore

    account, files = parse_address(operator), open_files(config)
    request = rotation_request(options.node, files, account, address, light=light)
    say(f"the next keys are in {next_keystore(files.keystore)}: back it up, and leave it there")
    _write(request, out, "--wait", as_json=options.as_json)


@app.command(
    "rotate-keys", epilog="Example: outcry validator rotate-keys --request rotation.json --wait"
)
def rotate_keys(
    request_file: RequestOption = None,
    config: LocalConfigOption = None,
    address: AddressOption = "",
    node: ApiOption = NODE_DEFAULT,
    wallet: WalletOption = WALLET_DEFAULT,
    light: LightOption = False,
    wait: FollowOption = False,
    yes: YesOption = False,
    as_json: JsonOption = False,
) -> None:
    """Replace a validator's consensus, network, sealing and anchor keys; the EVM key stays.

    Give the --request that outcry validator request-rotation wrote. If the node is on this machine,
    give --config instead: the new keys are then written beside the present ones, with the same
    passphrase. The running node switches to them by itself when they take effect. If you repeat the
    command before that, it registers the same keys.
    """
    source = _source(request_file, config, address=address, light=light)
    local: dict[str, Any] = {}
    if config is None:
        request, owner = review(source, "rotate-keys", node, wallet, yes=yes)
    else:
        from outcry.features.staking.cli.requesting import rotation_request
        from outcry.node.keys import next_keystore

        files, owner = open_files(source), open_wallet(wallet)
        request = rotation_request(node, files, owner.account, address, light=light)
        source = next_keystore(files.keystore)
        local = {"keystore": str(source)}
    keys, consensus = request.keys, "0x" + request.keys.consensus.hex()

    async def work(trader: "Trader") -> "Submission | None":
        known = await trader.validators.get("0x" + owner.account.hex())
        registered = known.name, known.newest_keys.consensus, known.newest_keys.address
        if registered == (keys.name, consensus, keys.address):
            return None
        return await trader.validators.rotate_keys(keys)

    result = act(work, node, owner, request.network, wait_for=consensus if wait else "")
    if as_json:
        print_json(result | local | {"consensus": consensus, "address": keys.address})
        return
    typer.echo(f"registered the keys in {source}; {effect_text(result)}")
    if wait:
        typer.echo("the new keys are in force")
    else:
        typer.echo(
            "leave the new keys in their place and the node running: it switches to them by "
            "itself when they take effect, in the epoch after the next one"
        )


async def _has_joined(trader: "Trader", consensus: bytes, stake: str) -> bool:
    """Whether the account's validator has this key and this stake, and votes or is going to."""
    from outcry.client import amounts

    known = await trader.validators.find("0x" + trader.address.hex())
    return (
        known is not None
        and known.status in ("candidate", "entering", "voting")
        and known.newest_keys.consensus == "0x" + consensus.hex()
        and known.stake == amounts.units(stake, trader.stake_token)
    )


def _source(request_file: Path | None, config: Path | None, **node_options: object) -> Path:
    """The one file that was given; `node_options` need `config`. Errors: BadParameter."""
    source = request_file or config
    if source is None or (request_file and config):
        raise typer.BadParameter(
            "give either --request FILE, or --config FILE if the node is on this machine"
        )
    for name, value in node_options.items():
        if value and request_file:
            raise typer.BadParameter(f"give --{name} to the command that writes the request")
    return source


def _write(request: "Request", out: Path, options: str, *, as_json: bool) -> None:
    """Save and show a request, and name the command that submits it with these `options`."""
    request.save(out)
    if as_json:
        print_json(request.summary() | {"file": str(out)})
    else:
        typer.echo(_summary_text(request))
    say(f"next: copy {out} to the machine with the wallet, and run there:")
    say(f"  outcry validator {request.command} --request {quote(out.name)} {options}")


def review(
    path: Path, command: str, node: str, wallet: Path, *, yes: bool
) -> "tuple[Request, Wallet]":
    """Check and show a request, and return it with the opened wallet if the operator agrees."""
    from outcry.features.staking.cli.request_file import Request

    request, owner = Request.load(path), open_wallet(wallet)
    request.check_submitter(command, owner.account)
    ask(node, request.check_current)
    typer.echo(_summary_text(request), err=True)
    if not yes:
        say("If these keys belong to somebody else, you can lose the whole stake.")
        confirm("Did your node's machine print the same fingerprint?")
    return request, owner


def _summary_text(request: "Request") -> str:
    facts = request.summary().items()
    return "\n".join(f"{name:<12} {value or 'not given'}" for name, value in facts)
