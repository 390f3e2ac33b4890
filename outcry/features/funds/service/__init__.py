"""A node's part in funds: their routes, and the monitor."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.funds.service.history import RECORDERS as RECORDERS
    from outcry.features.funds.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.funds.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.funds.service.monitor import SERVICES as SERVICES
    from outcry.features.funds.service.routes import ROUTES as ROUTES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
