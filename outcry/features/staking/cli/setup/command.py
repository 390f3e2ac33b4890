"""`outcry validator setup`. It stores no progress: files, node and network show what is done."""

from dataclasses import dataclass
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.opened_wallet import open_wallet
from outcry.cli.operating import init
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import YesOption
from outcry.cli.output import print_json, print_remarks
from outcry.features.staking.cli import registering
from outcry.features.staking.cli.setup.questions import answer

if TYPE_CHECKING:
    from outcry.client import Wallet
    from outcry.features.staking.cli.request_file import Request

app = App()


@dataclass(frozen=True)
class SetupOptions(OwnerOptions):
    """The answers to the questions of the setup."""

    name: init.NameOption = ""
    directory: init.DirectoryOption = Path()
    stake: Annotated[
        str, typer.Option("--stake", metavar="AMOUNT", help="The stake in tokens.")
    ] = ""
    ballot: Annotated[
        str,
        typer.Option(
            "--ballot",
            metavar="NAME[,NAME]",
            help="The validators that you approve. Include your own if it stands for a seat.",
        ),
    ] = ""
    operator: registering.OperatorOption = ""
    address: registering.AddressOption = ""
    request_file: registering.RequestOption = None
    service: Annotated[
        bool | None,
        typer.Option(
            "--service/--no-service",
            help="Start the node as a systemd service of this user, with its passphrase in a file.",
        ),
    ] = None
    evm: init.EvmOption = ""
    p2p_listen: init.P2pOption = init.P2P_DEFAULT
    api_listen: init.ListenOption = init.API_DEFAULT
    light: init.LightOption = False
    yes: YesOption = False


@app.command("setup", epilog="Example: outcry validator setup --dir eve --node URL")
def setup(options: SetupOptions) -> None:
    """Create, check, start and register a validator, step by step.

    It asks for what the options leave open. If it stops, repeat it: it goes on where it was, and
    stakes nothing twice. If the wallet is on another machine, give its address as --operator, and
    finish there with --request.
    """
    if options.request_file is None:
        result = _set_up_node(options)
    else:
        result = _submit_request(options, options.request_file)
    if options.as_json:
        print_json(result)
    else:
        print_remarks(result)


def _set_up_node(options: SetupOptions) -> dict[str, Any]:
    """All steps on the node's machine. The questions come before the long wait for the node."""
    from outcry.features.staking.cli.setup import machine
    from outcry.features.staking.cli.setup.application import Application

    node, (operator, owner) = options.node, _operator(options)
    plan = init.Plan(options.name, "validator", options.p2p_listen, options.api_listen, options.evm)
    files = machine.prepare_files(plan, options.directory, node, light=options.light)
    network, name = files.genesis.network_id(), files.config.node.name
    application = Application.look_up(node, network, operator, name, files.keys.signing().public)
    stake = application.choose_stake(options.stake)
    ballot = {} if owner is None else application.choose_ballot(options.ballot)
    needs_gas = application.terms is None or operator in ballot
    checks = {"checks": machine.check_machine(files, node, needs_gas=needs_gas)}
    keys = None
    if application.registered is None:
        machine.start_node(files, node, as_service=options.service)
        address = options.address or machine.choose_address(files, yes=options.yes)
        request = registering.checked_request(node, files, operator, address, elsewhere=False)
        if owner is None:
            return _hand_over(request, options.directory / "join.json", stake) | checks
        keys = request.keys
    else:
        machine.require_running(files)
    if owner is not None:
        application.submit(owner, keys, stake, ballot, yes=options.yes)
    return application.outcome() | checks


def _operator(options: SetupOptions) -> "tuple[bytes, Wallet | None]":
    """The operator's address, and its wallet if that is on this machine."""
    from outcry.client import parse_address

    if not options.operator and options.wallet.exists():
        owner = open_wallet(options.wallet)
        return owner.account, owner
    if options.ballot:
        raise typer.BadParameter(
            "only the wallet can cast the ballot; give its file as --wallet in place of "
            "--operator, or give --ballot on the wallet's machine"
        )
    question = f"There is no {options.wallet} here. Address of your wallet on another machine"
    return parse_address(answer(options.operator, "--wallet or --operator", question)), None


def _hand_over(request: "Request", path: Path, stake: str) -> dict[str, Any]:
    """Write the request for the wallet's machine, and say how to go on there."""
    request.save(path)
    summary = request.summary()
    remarks = [
        f"the node is ready, and its request has the fingerprint {summary['fingerprint']}",
        f"copy {path} to the machine with the wallet, and run there:",
        f"outcry validator setup --request {path.name} --stake {quote(stake)}",
    ]
    return {"state": "requested", "request": summary, "file": str(path), "remarks": remarks}


def _submit_request(options: SetupOptions, path: Path) -> dict[str, Any]:
    """All steps on the wallet's machine."""
    from outcry.features.staking.cli.setup.application import Application

    if options.address:
        raise typer.BadParameter("give --address on the node's machine, which signs the request")
    request, owner = registering.review(path, "join", options.node, options.wallet, yes=options.yes)
    keys = request.keys
    application = Application.look_up(
        options.node, request.network, owner.account, keys.name, keys.consensus
    )
    stake = application.choose_stake(options.stake)
    ballot = application.choose_ballot(options.ballot)
    missing = keys if application.registered is None else None
    application.submit(owner, missing, stake, ballot, yes=options.yes)
    return application.outcome()
