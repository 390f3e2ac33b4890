"""The SDK's `viewer.names` and `trader.names`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.names.client.trader import NamesTrader as NamesTrader
    from outcry.features.names.client.viewer import NamesViewer as NamesViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
