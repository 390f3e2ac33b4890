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
from outcry.settlement.faults import ChainContradiction, ChainFault

if TYPE_CHECKING:  # web3 takes a second to import
    from outcry.node.settlement.anchor import Anchor

RETRY_S: Final = 10  # then the network goes on without its chain, if all endpoints have failed
CHAIN_WAIT_S_MAX: Final = 60  # then in any case
REPEAT_S: Final = 1

log = structlog.get_logger(__name__)


async def tell_anchored_height(
    anchor: "Anchor", agreement: AgreementInterface, replica: ReplicaView
) -> None:
    """Keep the agreement informed, until it has ended the check of its journal."""
    await _wait_for_look(anchor)
    missing = height = logged = 0
    while not replica.progress.is_answered:
        if anchor.missing_height != missing:
            missing = anchor.missing_height
            height = missing and await _confirmed(anchor, missing)
        agreement.anchored(height)
        await trio.sleep(REPEAT_S)
        if replica.height < height != logged:
            logged = height
            log.warning(
                "behind_vault",
                height=replica.height,
                vault_height=height,
                meaning="this validator signs when it has all blocks that the vault has",
                next="start a node that has them, or restore a newer backup; if the vault has no "
                "such block, add another endpoint under [evm] in node.toml",
            )


async def _wait_for_look(anchor: "Anchor") -> None:
    """An endpoint that hangs is no failure before the others have been asked."""
    with trio.move_on_after(CHAIN_WAIT_S_MAX):
        while not anchor.has_looked.is_set():
            with trio.move_on_after(RETRY_S):
                await anchor.has_looked.wait()
            if anchor.statistics().failures:
                return


async def _confirmed(anchor: "Anchor", height: int) -> int:
    """As much of the height as all endpoints show, so that no single one stops the network."""
    try:
        return min(height, await anchor.chain.lowest_rollup_height())
    except ChainContradiction:
        return 0
    except ChainFault:
        return height
