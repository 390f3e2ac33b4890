"""The declaration of calls."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.data import DataPart
from outcry.features.parts.service import ServicePart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.calls.service import servers, settings
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    DataPart(settings=lambda: [("calls", settings.CallsSection)]),
    ServicePart(services=lambda: [servers.CallServers]),
    ApiPart(routes=lambda: servers.ROUTES),
)
