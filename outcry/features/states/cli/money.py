"""A trader's deposits, payments, keys and exit."""

import re
from typing import Annotated

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import TokenArgument
from outcry.cli.output import print_json, progress, say
from outcry.features.states.cli.holder_options import (
    ExitKeyOption,
    HolderOptions,
    OperatorOptions,
    time_text,
)
from outcry.features.states.cli.options import address_in
from outcry.features.states.cli.shared_options import (
    AmountArgument,
    ForceOption,
    PayeeOption,
    PaymentFeeOption,
    check_withdrawal,
)
from outcry.features.states.cli.trading import show_order
from outcry.primitives.text.human_text import harmless

_Label = Annotated[str, typer.Option(help="Any new text, to make an equal payment again.")]

app = App()


@app.command("deposit", epilog="Example: outcry state deposit 100 USD")
def deposit(
    options: HolderOptions,
    amount: AmountArgument,
    token: TokenArgument,
    new_account: Annotated[
        bool, typer.Option("--new-account", help="Open another account, which later commands use.")
    ] = False,
    exit_key: ExitKeyOption = None,
) -> None:
    """Deposit to a proven state, and open your account if you have none.

    First it verifies the contracts, and keeps beside your wallet what an exit needs. If it is
    interrupted, repeat it: it deposits once.
    """
    if new_account and options.account is not None:
        raise typer.BadParameter("give either --account or --new-account")
    with options.unsynced_holder(options.account) as holder:
        send = holder.open_account if new_account else holder.deposit
        with progress("keeping the exit's key, and depositing"):
            deadline_s = send(token, amount, exit_key)
        options.show({"account": holder.account, "deadline": time_text(deadline_s)})
        say(f"deposited; back up {holder.folder.path} with your wallet")


@app.command("transfer", epilog="Example: outcry state transfer 25 USD --to 2")
def transfer(
    options: HolderOptions,
    amount: AmountArgument,
    token: TokenArgument,
    to: PayeeOption,
    max_fee: PaymentFeeOption = None,
    label: _Label = "",
) -> None:
    """Pay another account of the state. If you repeat the command, it still pays once.

    The exception is all: repeating it also pays what has arrived since.
    """
    with options.holder(options.account) as holder:
        show_order(options, holder, holder.transfer(to, token, amount, max_fee, label))


@app.command("withdraw", epilog="Example: outcry state withdraw 25 USD")
def withdraw(
    options: HolderOptions,
    amount: AmountArgument,
    token: TokenArgument,
    force: ForceOption = False,
    max_fee: PaymentFeeOption = None,
    label: _Label = "",
) -> None:
    """Withdraw to your address on the chain. If you repeat the command, it still pays once."""
    check_withdrawal(amount, force=force)
    with options.holder(options.account) as holder:
        if force:
            with progress("waiting for the chain"):
                deadline_s = holder.force_withdrawal(token)
            options.show({"account": holder.account, "deadline": time_text(deadline_s)})
            say("if you are not paid by then, run: outcry state exit")
        else:
            show_order(options, holder, holder.withdraw(token, amount, max_fee, label))


@app.command("key", epilog="Example: outcry state key --new")
def key(
    options: HolderOptions,
    new: Annotated[bool, typer.Option("--new", help="Use your wallet's next key.")] = False,
    broker: Annotated[
        str, typer.Option(metavar="KEY", help="Use a broker's key, which can only trade.")
    ] = "",
    none: Annotated[bool, typer.Option("--none", help="Let no key sign.")] = False,
) -> None:
    """Replace your account's key, which ends its signed orders; or show your key as a broker."""
    point = re.fullmatch(r"0x([0-9a-f]{64})([0-9a-f]{64})", broker)
    if new + none + bool(broker) > 1:
        raise typer.BadParameter("give only one of --new, --broker and --none")
    if broker and not point:
        raise typer.BadParameter("that is not a valid key; ask the broker to run outcry state key")
    with options.holder(options.account) as holder:
        if not (new or none or point):
            options.show({"key_as_broker": "0x{:064x}{:064x}".format(*holder.broker_key.public)})
            return
        with progress("waiting for the chain"):
            if point:
                deadline_s = holder.appoint((int(point[1], 16), int(point[2], 16)))
            else:
                deadline_s = holder.new_key() if new else holder.remove_key()
        options.show({"account": holder.account, "deadline": time_text(deadline_s)})
        say("the old key can sign until a final block has the new one")


@app.command("exit", epilog="Example: outcry state exit")
def leave(
    options: OperatorOptions,
    owner: Annotated[str, typer.Argument(help="The owner's address; default: yours.")] = "",
    everybody: Annotated[bool, typer.Option("--all", help="Act for all owners.")] = False,
    exit_key: ExitKeyOption = None,
    tokens: Annotated[
        list[str] | None,
        typer.Option(
            "--token",
            metavar="TOKEN",
            help="Take out only this token, by its symbol, number or address, even if it is dust "
            "or was deferred. Can be repeated.",
        ),
    ] = None,
    snapshot: Annotated[
        str,
        typer.Option(
            metavar="FILE|URL|CID",
            help="Snapshot that replaces old logs: a file, its URL or CID, or a node's URL.",
        ),
    ] = "",
) -> None:
    """Take all your money out of a proven state, with only an endpoint of the chain.

    It takes each step that is possible now, and says how long to wait for the next. Repeat it
    until nothing is left. You pay the gas, and the money always goes to its owner. Dust is
    skipped, and only a few payments at a time are in tokens that you never traded or deposited.
    """
    if owner and everybody:
        raise typer.BadParameter("give either an owner or --all")
    address, steps = address_in(owner) if owner else None, []
    with options.holder(snapshot=snapshot) as holder:
        from outcry.cli.main import EXIT_NOT_THERE, EXIT_REFUSED
        from outcry.features.states.holder.exits import StateExit

        if not everybody:
            address = address or holder.wallet.address
        for step in StateExit(holder, address, exit_key, tokens or ()).steps():
            typer.echo(harmless(step.text), err=options.as_json)
            steps.append(step)
    kinds = {step.kind for step in steps}
    left = kinds & {"failed", "deferred", "waiting"}
    if options.as_json:
        rows = [{"kind": one.kind, "text": one.text, "until_s": one.until_s} for one in steps]
        print_json({"done": not left, "steps": rows})
    if kinds & {"failed", "deferred", "skipped"} and not tokens:
        say("to insist on a token, name it: outcry state exit --token TOKEN")
    if left:
        say("next: repeat this command later")
        raise typer.Exit(EXIT_REFUSED if "failed" in left else EXIT_NOT_THERE)
    scope = " of these tokens" if tokens else " but dust" if "skipped" in kinds else ""
    say(f"nothing{scope} is left to take out")
