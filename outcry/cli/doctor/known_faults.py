"""Findings about protocol versions with known faults."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from outcry.cli.doctor.findings import Finding, ok, warn
from outcry.primitives.protocol_versions import (
    OPERATOR_ADVICE,
    describe_faults,
    first_safe_version,
    known_faults,
)

if TYPE_CHECKING:
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.node.config import Config

CHECK = "security"


def check_version(version: int, *, is_reported: bool = False) -> Iterator[Finding]:
    """Warn if the version in force has a known fault, or a version that has to follow it.

    `is_reported` means that the node knows of a fault, which this release may not.
    """
    safe = first_safe_version(version)
    if what := describe_faults(version, is_reported=is_reported):
        yield warn(CHECK, what, OPERATOR_ADVICE)
    elif safe > version:
        unsafe = next(filter(known_faults, range(version, safe)))
        what = f"on its way to version {safe}, this network runs unsafe versions from {unsafe} on"
        yield warn(CHECK, what, "tell traders to withdraw before they start; see SECURITY.md")


def check_first_version(genesis: "NetworkGenesis") -> Finding:
    """Warn of a network that is safe only after upgrades, which its genesis cannot show."""
    safe = first_safe_version(genesis.version)
    what = f"the network begins with version {genesis.version} of the protocol"
    if safe == genesis.version:
        return ok(CHECK, f"{what}, which has no known theft")
    what += f", and is UNSAFE before version {safe}: one trader can take another's money"
    return warn(CHECK, what, f"deposit only if outcry status shows version {safe} or later")


def check_stored_version(config: "Config", genesis: "NetworkGenesis") -> Iterator[Finding]:
    """Check the version of the newest block of a node that does not run."""
    from outcry.node.upgrade.versions import stored_version  # too slow for outcry status
    from outcry.primitives.faults import Fault
    from outcry.storage import IndexView

    version = genesis.version
    if first_safe_version(version) > version and config.index_path.exists():
        try:
            with IndexView.open(config.index_path, genesis.network_id()) as view:
                version = max(version, stored_version(view, genesis.network_id()))
        except Fault:  # `check_protocol` says what is wrong with the index
            yield check_first_version(genesis)
            return
    yield from check_version(version)
