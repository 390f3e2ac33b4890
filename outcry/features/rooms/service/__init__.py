"""A node's part in community rooms: it indexes and lists them, and opens them in its chat."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.rooms.service.api import ACCOUNT_EVENTS as ACCOUNT_EVENTS
    from outcry.features.rooms.service.api import ROUTES as ROUTES
    from outcry.features.rooms.service.holdings import HOLDINGS as HOLDINGS
    from outcry.features.rooms.service.service import RECORDERS as RECORDERS
    from outcry.features.rooms.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
