"""A node's part in proven markets: routes, channels, history, and the validators' duties."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.proven.service.channels import CHANNELS as CHANNELS
    from outcry.features.proven.service.duties.service import SERVICES as SERVICES
    from outcry.features.proven.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.proven.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.proven.service.recorder import RECORDERS as RECORDERS
    from outcry.features.proven.service.routes import ROUTES as ROUTES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
