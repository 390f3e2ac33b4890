"""The check of `outcry doctor` that a validator can check showings."""

from collections.abc import Iterator

from outcry.cli.doctor.findings import Finding, ok, warn
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.credentials.lib import scheme
from outcry.features.credentials.types.errors import AnonCredsMissing
from outcry.node.config import Config


def check_credentials(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """Look for the package anoncreds, if the network can have issuers."""
    if config.node.role != "validator" or genesis is None or genesis.exchange.staking is None:
        return
    if scheme.is_installed():
        yield ok("credentials", "anoncreds is installed, which checks showings")
    else:
        missing = "without anoncreds this validator cannot check showings"
        yield warn("credentials", missing, AnonCredsMissing.advice)
