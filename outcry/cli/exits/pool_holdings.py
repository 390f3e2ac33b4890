"""Asks all features for a wallet's holdings in the vault's pool."""

from typing import TYPE_CHECKING

from outcry.cli.exits.holdings import POOL, ExitRequest
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.settlement.pool_exit import LastPool


def find_holdings(request: ExitRequest, last: "LastPool | None") -> None:
    """Search the pool's log. Each feature sees the holdings of those before it."""
    from outcry.settlement.pool_exit import PoolExit

    request.pool, request.holdings = PoolExit(request.exits, last) if last else None, []
    for find in CliPart.gather(lambda part: part.exit_holdings):
        with request.attempt(POOL):
            for found in find(request):
                request.holdings.append(found)
