"""A node's routes for aggregators and charts, and its record of each day's fees."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.marketdata.service.fee_totals import RECORDERS as RECORDERS
    from outcry.features.marketdata.service.routes import ROUTES as ROUTES
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
