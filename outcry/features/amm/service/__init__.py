"""A node's part in liquidity pools: routes, and the history of providers and sponsors."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.amm.service.history import RECORDERS as RECORDERS
    from outcry.features.amm.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.amm.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.amm.service.routes import ROUTES as ROUTES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
