"""The check of `outcry doctor` that a solver or a trader on this machine can use its chains."""

from collections.abc import Iterator

from outcry.cli.doctor.findings import Finding, ok, warn
from outcry.cli.running import run
from outcry.client import Wallet
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.crosschain.cli.chains import chain_balances
from outcry.features.crosschain.lib.locations import CHAINS_NAME, chains_path
from outcry.node.config import Config


def check_other_chains(config: Config, _genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """Read each listed asset through two endpoints. The node itself needs no other chain."""
    if (path := chains_path(config.path(CHAINS_NAME))) is None:
        return
    for remark in run(lambda: chain_balances(Wallet.create(), path, path)):
        if remark.figures and remark.figures["balances"]:
            yield ok("chains", f"two endpoints of {remark.figures['chain']} show all its assets")
        else:
            yield warn("chains", f"balances {remark.text}", f"correct {path} before you swap")
