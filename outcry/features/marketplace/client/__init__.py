"""The marketplace in the SDK: `viewer.marketplace` and `trader.marketplace`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.marketplace.client.drafts import DraftShipping as DraftShipping
    from outcry.features.marketplace.client.drafts import DraftVariant as DraftVariant
    from outcry.features.marketplace.client.drafts import ListingDraft as ListingDraft
    from outcry.features.marketplace.client.sheets.plans import ImportOptions as ImportOptions
    from outcry.features.marketplace.client.trader import MarketplaceTrader as MarketplaceTrader
    from outcry.features.marketplace.client.viewer import MarketplaceViewer as MarketplaceViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
