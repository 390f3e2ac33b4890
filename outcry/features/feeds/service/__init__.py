"""A node's part in feeds: their sources and reports, routes, proofs, and history."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.feeds.service.history import RECORDERS as RECORDERS
    from outcry.features.feeds.service.routes import ROUTES as ROUTES
    from outcry.features.feeds.service.services import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
