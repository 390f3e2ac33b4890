"""`trader.routing`. The SDK loads it at its first use, as it does the namespaces of features."""

from __future__ import annotations

from contextlib import asynccontextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from outcry.client.namespace import TraderNamespace
from outcry.routing.faults import RecordUnusable
from outcry.routing.locations import settings_path

if TYPE_CHECKING:
    from collections.abc import AsyncIterator

    from outcry.routing.execution.swap import Swap
    from outcry.routing.intent import Intent
    from outcry.routing.quoting import SwapQuote
    from outcry.routing.session import Routing
    from outcry.routing.settings import RoutingSettings


class RoutingTrader(TraderNamespace):
    """`trader.routing`: swaps routed across Outcry and the DEXs on its EVM chain."""

    @asynccontextmanager
    async def session(
        self, settings: RoutingSettings | None = None, folder: Path | str | None = None
    ) -> AsyncIterator[Routing]:
        """Open a session for routing swaps across Outcry and external exchanges.

        `settings` and the `folder` for swap records default to those that the command line uses.

        Errors: `InvalidRoutingSettings`, `RecordUnusable`.
        """
        from outcry.routing.session import Routing
        from outcry.routing.settings_file import load_settings, settings_for

        trader, file = self._client, self._client.wallet.path
        if not (folder := folder or trader.wallet.store("swaps").folder):
            raise RecordUnusable("the wallet has no file; save it, or give the session a folder")
        if settings is None and (path := settings_path(file)):
            settings = load_settings(path)
        elif settings is None:
            settings = settings_for(trader.genesis.exchange.chain_id, trader.chain._rpc.urls)
        async with Routing.connect(settings, trader.wallet, folder, trader=trader) as routing:
            yield routing

    async def quote(self, intent: Intent) -> SwapQuote:
        """Call the `Routing` method of the same name in a temporary session.

        Each call has to discover the pools again, so use `session` if you make several.
        """
        async with self.session() as routing:
            return await routing.quote(intent)

    async def swap(self, quote: SwapQuote, *, swap_id: str = "") -> Swap:
        """See `quote`."""
        async with self.session() as routing:
            return await routing.swap(quote, swap_id=swap_id)
