"""A node's part in outcome markets: routes, history, holdings, the ledger, and rooms."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.outcomes.service.history import RECORDERS as RECORDERS
    from outcry.features.outcomes.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.outcomes.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.outcomes.service.rooms import SERVICES as SERVICES
    from outcry.features.outcomes.service.routes import ROUTES as ROUTES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
