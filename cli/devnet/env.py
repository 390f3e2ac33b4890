"""`outcry devnet env`: one terminal acts for a funded account of a network on this machine."""

from shlex import quote
from typing import Annotated

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, running_cluster
from outcry.routing.locations import SETTINGS_VARIABLE

_USE = 'eval "$(outcry devnet env {})"'
EXAMPLE = f"Example: outcry devnet env alice; to set the variables: {_USE.format('alice')}"
# The keys lie in the network's own files, unencrypted. The variable is that of wallets alone, so
# that no node gets keys under a passphrase that everybody knows.
_PASSPHRASE = "for-play-only"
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

    They name the network's nodes, chain, vault and outside pools, and the account's wallet.
    """
    from outcry.client import Wallet

    cluster = running_cluster(directory)
    state = cluster.state
    secrets = {one.name: one.evm_secret for one in state.traders}
    if any((node.name, node.role) == (trader, "validator") for node in state.nodes):
        from outcry.devnet.membership import operator_wallet

        secrets[trader] = operator_wallet(cluster, trader).evm.secret.hex()
    if trader not in secrets:
        names = ", ".join(list(secrets)[:_TRADERS_NAMED_MAX])
        raise typer.BadParameter(f"no funded account is called {trader!r}; choose one of {names}")
    file = cluster.layout.root.absolute() / "wallets" / f"{trader}-wallet.json"
    if not file.exists():
        file.parent.mkdir(exist_ok=True)
        Wallet.from_hex(secrets[trader]).save(file, _PASSPHRASE, light=True)
    variables = {
        "OUTCRY_NODE": ",".join(node.api for node in state.nodes),
        "OUTCRY_NETWORK": state.network,
        "OUTCRY_EVM": state.evm,
        "OUTCRY_VAULT": state.vault,
        "OUTCRY_WALLET": str(file),
        "OUTCRY_WALLET_PASSPHRASE": _PASSPHRASE,
    }
    if cluster.layout.routing.exists():
        variables[SETTINGS_VARIABLE] = str(cluster.layout.routing)
    for name, value in variables.items():
        typer.echo(f"export {name}={quote(value)}")
    place = "" if directory == UP_DIRECTORY else f" --dir {quote(str(directory))}"
    typer.echo(f"# To set them: {_USE.format(trader + place)}")
