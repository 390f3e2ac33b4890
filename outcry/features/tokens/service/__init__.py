"""A node's part in later tokens: it tries contracts, tells the vault, and lists proposals."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.tokens.service.routes import ROUTES as ROUTES
    from outcry.features.tokens.service.service import SERVICES as SERVICES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
