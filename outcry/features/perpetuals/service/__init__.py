"""A node's part in perpetual futures: routes, channels, history, and the oracle's sources."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.perpetuals.service.account_events import ACCOUNT_EVENTS as ACCOUNT_EVENTS
    from outcry.features.perpetuals.service.channels import CHANNELS as CHANNELS
    from outcry.features.perpetuals.service.fills import FILL_SOURCES as FILL_SOURCES
    from outcry.features.perpetuals.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.perpetuals.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.perpetuals.service.margin_history import RECORDERS as RECORDERS
    from outcry.features.perpetuals.service.routes import ROUTES as ROUTES
    from outcry.features.perpetuals.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
