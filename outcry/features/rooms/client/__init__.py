"""The SDK's `viewer.rooms` and `trader.rooms`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.rooms.client.trader import RoomsTrader as RoomsTrader
    from outcry.features.rooms.client.viewer import RoomsViewer as RoomsViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
