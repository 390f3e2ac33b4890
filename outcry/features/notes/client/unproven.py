"""Plausibility checks of a node's unproven view of the shielded pool, which may still be untrue."""

import re
from typing import Final

from outcry.client.faults import NodeMisbehaved
from outcry.client.transport.http import Nodes
from outcry.features.notes.types.responses import PoolView

_NUMBERS: Final = range(1 << 62)
_ACCOUNT: Final = re.compile("0x[0-9a-f]{40}")
_HASH: Final = re.compile("0x[0-9a-f]{64}")


async def pool_of(nodes: Nodes, tokens: int) -> PoolView:
    """Read a node's view of a pool with this many tokens. Errors: those of `Nodes.get`."""
    view = await nodes.get("/v1/pool", PoolView)
    if not makes_sense(view, tokens):
        raise NodeMisbehaved(nodes.endpoints[0], "a pool that this network cannot have")
    return view


def makes_sense(view: PoolView, tokens: int) -> bool:
    """Whether a network with this many tokens could have this pool."""
    numbers = [view.height, view.time_ms, view.entries]
    if view.keys is not None:
        if [held.token for held in view.tokens] != [*range(tokens)]:
            return False
        if view.keys.ceremony is not None and not _HASH.fullmatch(view.keys.ceremony):
            return False
    fees = [held.fee for held in view.tokens]
    if view.carrier is not None:
        if len(view.carrier.fees) != tokens or not _ACCOUNT.fullmatch(view.carrier.account):
            return False
        fees += view.carrier.fees
    return all(number in _NUMBERS for number in numbers) and min(fees, default=0) >= 0
