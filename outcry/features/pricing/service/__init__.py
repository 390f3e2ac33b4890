"""A node's part in paid services."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.pricing.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.pricing.service.payments import RECORDERS as RECORDERS
    from outcry.features.pricing.service.routes import ROUTES as ROUTES
    from outcry.features.pricing.service.routes import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
