"""The declaration of public market data."""

from typing import TYPE_CHECKING

from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.parts.client import ClientPart
from outcry.features.parts.data import DataPart
from outcry.primitives.lazy_imports import import_on_demand

if TYPE_CHECKING:
    from outcry.features.marketdata import client
    from outcry.features.marketdata.service import fee_totals, routes, tables
else:
    import_on_demand(__name__)

FEATURE = Declaration(
    DataPart(tables=lambda: tables.TABLES, recorders=lambda: [fee_totals.OpeningFeesRecorder()]),
    ApiPart(routes=lambda: routes.ROUTES),
    ClientPart(viewer=lambda: client.MarketdataViewer),
)
