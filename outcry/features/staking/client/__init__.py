"""The SDK's `viewer.validators` and `trader.validators`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.staking.client.trader import StakingTrader as StakingTrader
    from outcry.features.staking.client.viewer import StakingViewer as StakingViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
