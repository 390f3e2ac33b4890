"""`outcry devnet faucet`: play money for your own wallet."""

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, running_cluster
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.options import WALLET_DEFAULT, JsonOption, WalletOption
from outcry.cli.output import print_json, progress


def faucet(
    directory: DirectoryOption = UP_DIRECTORY,
    wallet: WalletOption = WALLET_DEFAULT,
    as_json: JsonOption = False,
) -> None:
    """Give a wallet play money: USD in the exchange, and USDC and gas on the other chains."""
    cluster, opened = running_cluster(directory), open_wallet(wallet)
    with progress("sending play money"):
        from outcry.devnet.chains.faucet import give

        gifts = give(cluster, [opened])
    if as_json:
        print_json({"account": opened.address, "gifts": gifts})
        return
    for place, gift in gifts.items():
        typer.echo(f"{place}: {gift}")
    typer.echo("They arrive within seconds; see: outcry wallet balance")
