"""Tells a validator that starts how far its blocks must reach before it signs.

Validators that were all restored from backups vouch for each other. If they went on below the
vault's last rollup block, they would fork, and take that block for a forgery.
Source: docs/internals/consensus.md, Journal recovery.
"""

from typing import TYPE_CHECKING, Final

import structlog
import trio

from outcry.node.agreement.interface import AgreementInterface
from outcry.node.agreement.view import ReplicaView

if TYPE_CHECKING:  # web3 takes a second to import
    from outcry.node.settlement.anchor import Anchor

CHAIN_WAIT_S_MAX: Final = 10  # then the network goes on without its chain
REPEAT_S: Final = 1

log = structlog.get_logger(__name__)


async def tell_anchored_height(
    anchor: "Anchor", agreement: AgreementInterface, replica: ReplicaView
) -> None:
    """Keep the agreement informed, until it has ended the check of its journal."""
    with trio.move_on_after(CHAIN_WAIT_S_MAX):
        await anchor.has_looked.wait()
    has_logged = False
    while not replica.progress.is_answered:
        height = anchor.missing_height
        agreement.anchored(height)
        await trio.sleep(REPEAT_S)
        if replica.height < height and not has_logged:
            has_logged = True
            log.warning(
                "behind_vault",
                height=replica.height,
                vault_height=height,
                meaning="this validator signs when it has all blocks that the vault has",
                next="start a node that has them, or restore a newer backup",
            )
