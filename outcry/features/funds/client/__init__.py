"""Funds in the SDK: `viewer.funds`, `trader.funds`, and a shielded wallet's shares."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.funds.client.trader import FundsTrader as FundsTrader
    from outcry.features.funds.client.viewer import FundsViewer as FundsViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
