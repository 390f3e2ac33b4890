"""A node's part in credentials: it checks showings, restricts rooms, and answers queries."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.credentials.service.routes import ROUTES as ROUTES
    from outcry.features.credentials.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
