"""`outcry devnet env`: one terminal acts for a funded account of a network on this machine."""

from shlex import quote
from typing import Annotated

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, running_cluster

_USE = 'eval "$(outcry devnet env {})"'
EXAMPLE = f"Example: outcry devnet env alice; to set the variables: {_USE.format('alice')}"
_TRADERS_NAMED_MAX = 8  # in a message


def env(
    trader: Annotated[
        str,
        typer.Argument(
            help="A funded account of `outcry devnet status`, or a validator for its operator."
        ),
    ] = "alice",
    directory: DirectoryOption = UP_DIRECTORY,
) -> None:
    """Print the variables with which this terminal trades as a funded account.

    They name the network's nodes, chains, vault and outside pools, and the account's wallet.
    """
    from outcry.client import Wallet
    from outcry.devnet.environment import variables

    cluster = running_cluster(directory)
    state = cluster.state
    secrets = {one.name: one.evm_secret for one in state.traders}
    if any((node.name, node.role) == (trader, "validator") for node in state.nodes):
        from outcry.devnet.membership import operator_wallet

        secrets[trader] = operator_wallet(cluster, trader).evm.secret.hex()
    if trader == "solver" and trader in state.services:
        from outcry.devnet.chains.services import solver_wallet

        secrets[trader] = solver_wallet(cluster).evm.secret.hex()
    if trader not in secrets:
        names = ", ".join(list(secrets)[:_TRADERS_NAMED_MAX])
        raise typer.BadParameter(f"no funded account is called {trader!r}; choose one of {names}")
    for name, value in variables(cluster, trader, Wallet.from_hex(secrets[trader])).items():
        typer.echo(f"export {name}={quote(value)}")
    place = "" if directory == UP_DIRECTORY else f" --dir {quote(str(directory))}"
    typer.echo(f"# To set them: {_USE.format(trader + place)}")
