"""A node's part in leases: it stores the leased files, and answers queries about them."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.leases.service.account_events import ACCOUNT_EVENTS as ACCOUNT_EVENTS
    from outcry.features.leases.service.ledger import LEDGER_SOURCES as LEDGER_SOURCES
    from outcry.features.leases.service.routes import ROUTES as ROUTES
    from outcry.features.leases.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
