"""A node's part in cross-chain swaps: routes, proofs of locks, their history, and the relay."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.crosschain.service.history import RECORDERS as RECORDERS
    from outcry.features.crosschain.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.crosschain.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.crosschain.service.routes import ROUTES as ROUTES
    from outcry.features.crosschain.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
