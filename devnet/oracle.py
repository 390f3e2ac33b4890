"""The perpetual markets of a running development network, and why one has no good price.

markets = await steerable(cluster, viewer, ["BTC"])
await why_not_good(viewer, markets[0])       # "BTC-PERP is stale. Only 60% of ..."
"""

from collections.abc import Sequence

import trio

from outcry.client import ClientFault, UnknownSymbol, Viewer
from outcry.client.markets.words import market_symbol
from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import PricesNotSimulated
from outcry.features.perpetuals.types.responses import PerpetualView

ASKING_S_MAX = 5.0  # a node that takes longer to name its sources is passed over


async def perpetuals_of(viewer: Viewer, names: Sequence[str] = ()) -> list[PerpetualView]:
    """The markets with these `names`, each as BTC-PERP or BTC; all of them without any.

    Errors: `UnknownSymbol`, and those of `client`.
    """
    markets = await viewer.perpetuals()
    named = [_named(markets, name) for name in names]
    return list({view.id: view for view in named or markets}.values())


async def steerable(
    cluster: Cluster, viewer: Viewer, names: Sequence[str] = ()
) -> list[PerpetualView]:
    """As `perpetuals_of`, if `devnet.steering` moves their prices. Errors: `PricesNotSimulated`."""
    markets, stopped = await perpetuals_of(viewer, names), cluster.stopped()
    for node in cluster.state.nodes:
        if node.role == "validator" and node.name not in stopped and await _simulates(node.api):
            return markets
    raise PricesNotSimulated("no validator that runs takes its prices from simulated sources")


async def why_not_good(viewer: Viewer, market: PerpetualView) -> str:
    """The state of a price in words, with the validators whose reports do not count.

    Errors: those of `client`.
    """
    reports = [
        report
        for one in (await viewer.perpetuals.oracle()).markets
        if one.market == market.symbol
        for report in one.reports
    ]
    missing = [f"{one.validator} ({one.verdict})" for one in reports if one.verdict != "counts"]
    reason = market.note.partition(". ")[0].rstrip(".")  # the rest is advice for traders
    message = f"{market.symbol} is {market.state}. {reason}"
    return f"{message}. Reports that do not count: {', '.join(missing)}" if missing else message


def _named(markets: Sequence[PerpetualView], name: str) -> PerpetualView:
    """Find a perpetual market by its symbol or asset.

    Errors: `UnknownSymbol`.
    """
    wanted = market_symbol(name)
    for view in markets:
        if wanted in (view.symbol, view.symbol.replace("-", ""), view.asset):
            return view
    raise UnknownSymbol("perpetual market", name, [view.symbol for view in markets])


async def _simulates(api: str) -> bool:
    with trio.move_on_after(ASKING_S_MAX):
        try:
            async with Viewer.connect(api) as viewer:
                return any(
                    one.kind == "simulated" for one in (await viewer.perpetuals.oracle()).sources
                )
        except ClientFault:
            return False
    return False
