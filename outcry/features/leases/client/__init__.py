"""The SDK's `viewer.leases` and `trader.leases`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.leases.client.trader import LeasesTrader as LeasesTrader
    from outcry.features.leases.client.viewer import LeasesViewer as LeasesViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
