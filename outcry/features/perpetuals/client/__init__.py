"""Perpetual futures in the SDK: `viewer.perpetuals` and `trader.perpetuals`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.perpetuals.client.trader import PerpetualsTrader as PerpetualsTrader
    from outcry.features.perpetuals.client.viewer import PerpetualsViewer as PerpetualsViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
