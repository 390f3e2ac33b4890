"""The refusal to sign for a network that still runs the rules of an earlier release."""

from outcry.client.faults import NetworkOutdated
from outcry.client.transport.http import Nodes
from outcry.client.views import Status
from outcry.primitives.protocol_versions import PROTOCOL_VERSION


async def require_live_rules(nodes: Nodes) -> None:
    """Make sure that the network runs this release's rules. Errors: `NetworkOutdated`.

    Versions only rise, so a node is asked again only while the network is behind. A program thus
    goes on after the upgrade, and no node can interrupt what was begun under the live rules.
    """
    if nodes.protocol_version < PROTOCOL_VERSION:
        nodes.protocol_version = (await nodes.get("/v1/status", Status)).protocol_version
    check_live_rules(nodes.protocol_version)


def check_live_rules(protocol_version: int) -> None:
    """Raise `NetworkOutdated` for a version before this release's."""
    if protocol_version < PROTOCOL_VERSION:
        raise NetworkOutdated(protocol_version)
