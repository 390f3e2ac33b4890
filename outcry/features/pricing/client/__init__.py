"""Paid services in the SDK: `viewer.pricing` and `trader.pricing`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.pricing.client.trader import PricingTrader as PricingTrader
    from outcry.features.pricing.client.viewer import PricingViewer as PricingViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
