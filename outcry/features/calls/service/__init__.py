"""A node's part in calls: its operator's STUN and TURN servers."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.calls.service.servers import ROUTES as ROUTES
    from outcry.features.calls.service.servers import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
