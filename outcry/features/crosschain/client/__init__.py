"""Cross-chain swaps in the SDK: `viewer.crosschain`, `trader.crosschain`, and solvers."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.crosschain.client.trader import CrosschainTrader as CrosschainTrader
    from outcry.features.crosschain.client.viewer import CrosschainViewer as CrosschainViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
