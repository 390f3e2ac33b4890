"""The declaration of calls."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.calls.service import servers, settings
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    ServicePart(
        settings=lambda: [("calls", settings.CallsSection)],
        services=lambda: [servers.CallServers],
        routes=lambda: servers.ROUTES,
    ),
)
