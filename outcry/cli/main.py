"""The entry point: all groups of commands, faults as sentences, and exit codes.

0 done, 1 refused, 2 wrong use, 3 the network does not answer or has not finished, 5 this release is
too old for the network, 130 interrupted.
"""

import os
import sys
from typing import Annotated

import typer

from outcry.cli.connect import speak_through_vault
from outcry.cli.opened_wallet import allow_unrecorded, warn_at_end
from outcry.cli.output import explain as explain
from outcry.cli.output import write_any_text
from outcry.cli.registry import Commands, all_commands
from outcry.primitives.faults import Fault
from outcry.primitives.runtime.collector import collect_rarely
from outcry.primitives.runtime.installing import install_advice

EXIT_REFUSED = 1
EXIT_WRONG_USE = 2
EXIT_NOT_THERE = 3
EXIT_OUTDATED = 5
EXIT_INTERRUPTED = 130

# By code: the classes would have to be imported for every command, even if nothing goes wrong.
_EXITS = {
    "E438": EXIT_OUTDATED,  # the network uses a protocol version that this release does not know
    "E321": EXIT_NOT_THERE,  # no signer answered
    "E442": EXIT_NOT_THERE,  # no node answered
    "E605": EXIT_NOT_THERE,  # no node has its history available
    "E446": EXIT_NOT_THERE,  # no node said what became of an envelope: it may be executed
    "E584": EXIT_NOT_THERE,  # likewise, for a payment that an earlier command has begun
    "E447": EXIT_NOT_THERE,  # likewise, until its last valid height has passed
    "E448": EXIT_NOT_THERE,  # the stream could not be resumed
    "E043": EXIT_NOT_THERE,  # too few endpoints of another chain answered
    "E450": EXIT_NOT_THERE,  # no EVM endpoint answered
    "E701": EXIT_NOT_THERE,  # likewise, for commands that need no node
    "E453": EXIT_NOT_THERE,  # a transaction is pending; nothing was refused
    "E455": EXIT_NOT_THERE,  # a request through the vault may have arrived
    "E456": EXIT_NOT_THERE,  # a deposit is on the chain, but not credited yet
    "E942": EXIT_NOT_THERE,  # a step in the proven ledger is still under way
    "E186": EXIT_NOT_THERE,  # a private payment may still be executed
    "E568": EXIT_NOT_THERE,  # a swap has signed something that may still trade
    "E867": EXIT_NOT_THERE,  # no operator of a proven state answered
    "E488": EXIT_NOT_THERE,  # no Kubo answered
    "E913": EXIT_NOT_THERE,  # no Dask scheduler answered
    "E460": EXIT_WRONG_USE,  # an amount that does not fit
    "E461": EXIT_WRONG_USE,  # no such token or market
    "E462": EXIT_WRONG_USE,  # not a wallet file
    "E463": EXIT_WRONG_USE,  # not a key or an address
    "E464": EXIT_WRONG_USE,  # no EVM endpoint given
    "E170": EXIT_WRONG_USE,  # not a private address, a viewing key or a proof
    "E171": EXIT_WRONG_USE,  # a memo that is too long
    "E180": EXIT_WRONG_USE,  # not a recovery phrase
    "E560": EXIT_WRONG_USE,  # not a possible swap
    "E561": EXIT_WRONG_USE,  # no settings for swaps, or wrong ones
    "E569": EXIT_WRONG_USE,  # no such swap
    "E580": EXIT_WRONG_USE,  # a token that no list has
    "E932": EXIT_WRONG_USE,  # not a market
    "E960": EXIT_WRONG_USE,  # not a bot's file
    "E962": EXIT_WRONG_USE,  # not the weights of a portfolio
}

app = typer.Typer(
    name="outcry",
    cls=Commands,
    help="Trade, chat and run validators on an Outcry network.",
    no_args_is_help=True,
    add_completion=False,
    pretty_exceptions_enable=False,
    rich_markup_mode="rich",
    epilog="To begin: outcry wallet new, then outcry status --node URL",
)


def _show_version(wanted: bool) -> None:
    if wanted:
        from importlib import metadata

        try:
            version = metadata.version("outcry")
        except metadata.PackageNotFoundError:
            version = "of a checkout that is not installed"
        typer.echo(f"outcry {version}")
        raise typer.Exit


def _check_vault_endpoints(text: str) -> str:
    """Check them before the command is looked up, whose first word may have been taken for them."""
    if text and not text.lstrip().startswith(("http://", "https://")):
        raise typer.BadParameter(
            "give the URL of an EVM endpoint before the command, as in: outcry --through-vault "
            "https://example.org order cancel-all"
        )
    return text


@app.callback()
def _root(
    context: typer.Context,
    _version: Annotated[
        bool,
        typer.Option(
            "--version", callback=_show_version, is_eager=True, help="Show the version and exit."
        ),
    ] = False,
    through_vault: Annotated[
        str,
        typer.Option(
            "--through-vault",
            metavar="URL[,URL]",
            callback=_check_vault_endpoints,
            help="Send the command through the vault contract instead of a node, using this "
            "JSON-RPC endpoint of its chain. No node can omit it. You pay for gas.",
        ),
    ] = "",
    unrecorded: Annotated[
        bool,
        typer.Option(
            "--allow-unrecorded",
            help="Send a payment even if its record beside the wallet is damaged or cannot be "
            "written. A repeated command may then pay twice.",
        ),
    ] = False,
) -> None:
    if through_vault and not all_commands()[str(context.invoked_subcommand)].through_vault:
        names = ", ".join(sorted(one.name for one in all_commands().values() if one.through_vault))
        raise typer.BadParameter(f"--through-vault works only with {names}; leave it out")
    speak_through_vault(through_vault)
    allow_unrecorded(is_allowed=unrecorded)
    context.call_on_close(warn_at_end)


def exit_code(fault: Fault) -> int:
    """The process' exit code for a fault."""
    return _EXITS.get(fault.code, EXIT_REFUSED)


def main() -> None:
    """Run the command line and exit."""
    collect_rarely()
    write_any_text()
    try:
        app(prog_name="outcry")
    except Fault as fault:
        typer.echo(explain(fault), err=True)
        raise SystemExit(exit_code(fault)) from None
    except ModuleNotFoundError as missing:
        if str(missing.name).startswith("outcry"):
            raise
        typer.echo(
            f"error: this needs the package {missing.name}, which is not installed\n"
            f"  next: {install_advice()}, then repeat the command",
            err=True,
        )
        raise SystemExit(EXIT_WRONG_USE) from None
    except KeyboardInterrupt:
        raise SystemExit(EXIT_INTERRUPTED) from None
    finally:
        _flush()


def _flush() -> None:
    """Write out what is buffered. A reader that has closed the pipe is no error."""
    try:
        sys.stdout.flush()
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


if __name__ == "__main__":
    main()
