"""Reading from an Outcry network, without a wallet.

    async with Viewer.connect(["http://127.0.0.1:8001"]) as viewer:
        book = await viewer.book("BTC-USD")

Answers come from one node. The network's id is recomputed from the genesis that it shows, and the
validators to which orders are sealed are proven from there on.
You can name several nodes: if one does not answer, the next one is asked.
"""

from __future__ import annotations

from contextlib import asynccontextmanager
from functools import cached_property
from typing import TYPE_CHECKING, Self, get_args

from outcry.answers.history import HistoryKind, Horizons
from outcry.client.amounts import Amount
from outcry.client.base_viewer import BaseViewer
from outcry.client.genesis import verified_genesis
from outcry.primitives.text.times import Time, read_time

if TYPE_CHECKING:  # methods that need more than answers import it: see `client.glance`
    from collections.abc import AsyncIterator, Sequence

    from outcry.client.ledger.reading import OwnerLedger
    from outcry.client.prices.limits import Limits
    from outcry.client.prices.price_check import PriceCheck
    from outcry.client.queries.term_sheets import ShownSheets, TermSheet
    from outcry.client.transport.http import Nodes


CHECKED_DEPTH = 1_000  # levels of each side; `check_price` ignores further ones


class Viewer(BaseViewer):
    """A read-only client for a network, which needs no wallet. Create one with `connect`.

    A call raises `NodeUnreachable`, `NodeMisbehaved` or `RefusedByNode` if no node returns a usable
    response. docs/programming/sdk.md lists the common errors, and each method documents any
    additional ones.
    """

    @cached_property
    def _limits(self) -> Limits:
        from outcry.client.prices.limits import Limits

        async def height() -> int:
            return (await self.status()).height

        return Limits(self, height)

    @cached_property
    def _shown(self) -> ShownSheets:
        from outcry.client.queries.term_sheets import ShownSheets

        return ShownSheets()

    @classmethod
    @asynccontextmanager
    async def connect(
        cls, url: str | Sequence[str], *, network: bytes | None = None
    ) -> AsyncIterator[Self]:
        """Connect to a network through one or more nodes.

        Errors: `NetworkMismatch` if the network's 32-byte id differs from `network`.
        """
        async with open_nodes(url) as nodes:
            genesis, status = await verified_genesis(nodes, network)
            viewer = cls(nodes, genesis)
            await viewer.learn_markets(status)
            yield viewer

    @asynccontextmanager
    async def complete_history(
        self, kind: HistoryKind = "fills", *, start_ms: Time | None = None, partial: bool = False
    ) -> AsyncIterator[Viewer]:
        """Connect to one node that has all history since `start_ms`, or since genesis.

        This is one of your nodes, or an archive that they list. Read all pages of a list from the
        returned viewer, because cursors are local to a node. With `partial`, your first node is
        used if none has everything.

        Errors: `HistoryIncomplete`, also at the end of the block if rows were pruned meanwhile.
        """
        from outcry.client.transport.archives import complete_node

        if kind not in get_args(HistoryKind):
            raise ValueError(f"kind must be one of {', '.join(get_args(HistoryKind))}")
        start = 0 if start_ms is None else read_time(start_ms)

        def covers(found: Horizons) -> bool:
            return bool(getattr(found, kind).time_ms <= start)

        async with complete_node(self._nodes, self.network, covers, partial=partial) as nodes:
            viewer = Viewer(nodes, self.genesis)
            await viewer.learn_markets(await viewer.status())
            yield viewer

    @asynccontextmanager
    async def ledger(
        self,
        address: bytes,
        *,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
        evm: str | Sequence[str] = (),
        partial: bool = False,
    ) -> AsyncIterator[OwnerLedger]:
        """Open the public ledger of an owner, whose entries sum to its holdings.

        It is read from a node that has the period, as in `complete_history`. With `evm` endpoints,
        it also has the transactions of deposits and withdrawals, and emergency exits.

        Errors: `HistoryIncomplete`, `NoLedger`.
        """
        from outcry.client.ledger.reading import LedgerRequest, open_ledger

        history = self.complete_history(start_ms=start_ms, partial=partial)
        request = LedgerRequest(start_ms, end_ms, evm)
        async with open_ledger(history, address, None, request) as ledger:
            yield ledger

    async def term_sheet(self, subject: str) -> TermSheet | None:
        """Return the terms that the node tells for a subject, or None if the genesis has them.

        A subject is the symbol of a market or token, or "outcome:7", "fund:192", "validator:NAME",
        "offer:ACCOUNT:5", "purchase:12" or "payout-fee:LINK". The sheet prints in plain figures,
        and has a `fingerprint` for `accept_terms`.
        """
        from outcry.client.queries.sheet_reading import read_sheet

        return await read_sheet(self, subject)

    async def check_price(
        self, market: str, side: str, size: Amount, price: Amount | None = None
    ) -> PriceCheck | None:
        """Compare an order's limit, or a market order's mean price, with the reference price.

        The result has `is_bad` and the `loss` in quote tokens, and prints as a warning. It is None
        for a market order that meets no offer. The node learns neither the side nor the size.
        """
        from outcry.client.prices.benchmarks import check_order, signed_lots

        grid, book = self.grid(market), await self.book(market, 1 if price else CHECKED_DEPTH)
        lots, limit = signed_lots(side, grid.size(size)), 0 if price is None else grid.price(price)
        return await check_order(self, grid, (book.bids, book.asks), lots, limit)


@asynccontextmanager
async def open_nodes(url: str | Sequence[str]) -> AsyncIterator[Nodes]:
    """HTTP to one or several endpoints, closed at the end."""
    import trio

    from outcry.client.transport.http import Nodes

    nodes = Nodes([url] if isinstance(url, str) else list(url))
    try:
        yield nodes
    finally:
        with trio.CancelScope(shield=True):
            await nodes.aclose()
