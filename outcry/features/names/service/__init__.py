"""A node's part in names: it answers queries about them."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.names.service.api import ACCOUNT_EVENTS as ACCOUNT_EVENTS
    from outcry.features.names.service.api import ROUTES as ROUTES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
