"""A node's part in the marketplace: its catalog, its routes, and the opening of reviews."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.marketplace.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.marketplace.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.marketplace.service.routes import ROUTES as ROUTES
    from outcry.features.marketplace.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
