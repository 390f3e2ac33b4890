"""Liquidity pools and conversions in the SDK: `viewer.liquidity` and `trader.liquidity`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.amm.client.performance import Performance as Performance
    from outcry.features.amm.client.planning import PositionPlan as PositionPlan
    from outcry.features.amm.client.routing import Quote as Quote
    from outcry.features.amm.client.trader import AmmTrader as AmmTrader
    from outcry.features.amm.client.viewer import AmmViewer as AmmViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
