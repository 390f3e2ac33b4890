"""Relayers, which submit a proof to the exchange: a node for a fee, or the payer's own account."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from math import inf
from typing import TYPE_CHECKING, Final, Protocol

import trio

from outcry.client.envelopes.meanings import meaning, reason
from outcry.client.envelopes.submission import EXECUTED, LIFETIME_BLOCKS
from outcry.client.faults import NodeUnreachable, RefusedByNode, Unanswered
from outcry.client.orders.outcomes import EXECUTED_DEADLINE_S
from outcry.client.transport.http import Nodes
from outcry.client.transport.polling import poll
from outcry.client.viewer import open_nodes
from outcry.client.views import EnvelopeView
from outcry.features.funds.types.actions import BuyShares
from outcry.features.notes.client.unproven import makes_sense
from outcry.features.notes.types.actions import Spend
from outcry.features.notes.types.responses import CarriedView, PoolView
from outcry.primitives import codec

if TYPE_CHECKING:
    from outcry.client.trader import Trader

_REJECTED: Final = "rejected"
_NOT_FOUND: Final = 404


class Relayer(Protocol):
    """A relayer: the `account` that a proof is made for, and its whole `fee` for one."""

    @property
    def account(self) -> bytes: ...

    @property
    def fee(self) -> int: ...

    async def last_valid(self) -> int:
        """A new spend's last valid height, from this relayer: another node's could identify it.

        Errors: those of any request.
        """

    async def carry(self, spend: Spend | BuyShares) -> None:
        """Return when it says that the spend is executed.

        Errors: `RefusedByNode` and `NodeUnreachable` if it says that it was not, or did not get it;
        any other `ClientFault` if that is open. Only the log proves anything.
        """


@dataclass(frozen=True)
class NodeRelayer:
    """A node that relays with its own account.

    No other node is asked about the spend.
    """

    endpoint: str
    account: bytes
    fee: int

    async def last_valid(self) -> int:
        async with self._connected() as node:
            view = await node.get("/v1/pool", PoolView)
        if not makes_sense(view, len(view.tokens)):
            raise NodeUnreachable(self.endpoint, "it names no height")
        return view.height + LIFETIME_BLOCKS

    async def carry(self, spend: Spend | BuyShares) -> None:
        async with self._connected() as node:
            body = {"spend": "0x" + codec.encode(spend).hex()}
            carried = (await node.post("/v1/pool/spends", body)).read(CarriedView)
            ended = await poll(lambda: _ended(node, carried), inf)
        assert ended is not None
        if code := ended.code or dict(ended.rejections).get(carried.position):
            is_first = ended.code or ended.rejections[0][0] == carried.position
            why, advice = reason(ended, code) if is_first else meaning(code)
            raise RefusedByNode(code, f"refused when its turn came: {why}", advice)

    @asynccontextmanager
    async def _connected(self) -> AsyncIterator[Nodes]:
        """Connect to the relayer, with a deadline for the whole `with` block.

        Errors: `Unanswered` if the deadline passes, even while bytes are still arriving.
        """
        with trio.move_on_after(EXECUTED_DEADLINE_S):
            async with open_nodes(self.endpoint) as node:
                yield node
                return
        raise Unanswered("the relayer takes too long")


@dataclass(frozen=True)
class OwnRelayer:
    """A trader's own account as the relayer, which everybody then sees beside the spend."""

    trader: "Trader"
    fee: int

    @property
    def account(self) -> bytes:
        return self.trader.address

    async def last_valid(self) -> int:
        if self.trader._is_insisting:  # else validators could let it expire in the vault's inbox
            return codec.AMOUNT_MAX
        return (await self.trader.notes.pool()).height + LIFETIME_BLOCKS

    async def carry(self, spend: Spend | BuyShares) -> None:
        sent = await self.trader.batch([spend])
        await self.trader.confirm(sent)


async def offering(nodes: Nodes, token: int, tokens: int) -> list[NodeRelayer]:
    """The nodes that relay proofs in one of the network's tokens now, the cheapest first."""
    views = await nodes.get_each("/v1/pool", PoolView)
    if not views:  # all are slow, or gone
        view = await nodes.get("/v1/pool", PoolView)
        views = {nodes.endpoints[0]: view}
    found = [
        NodeRelayer(endpoint, bytes.fromhex(offer.account.removeprefix("0x")), offer.fees[token])
        for endpoint in nodes.endpoints
        if endpoint in views and makes_sense(views[endpoint], tokens)
        if (offer := views[endpoint].carrier)
    ]
    return sorted(found, key=lambda relayer: relayer.fee)


async def _ended(node: Nodes, carried: CarriedView) -> EnvelopeView | None:
    """The relayer's envelope, once it has had its turn. Errors: `Unanswered`."""
    try:
        found = await node.get(f"/v1/envelopes/{carried.envelope}", EnvelopeView)
    except (NodeUnreachable, RefusedByNode) as fault:
        if isinstance(fault, RefusedByNode) and fault.status == _NOT_FOUND:
            return None
        raise Unanswered(fault.told()[0]) from None
    return found if found.state in EXECUTED or found.state == _REJECTED else None
