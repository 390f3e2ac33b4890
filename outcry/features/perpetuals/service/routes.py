"""All routes of perpetual futures."""

from outcry.features.perpetuals.service import (
    margin_routes,
    market_routes,
    oracle_routes,
    price_history,
)

ROUTES = [
    *market_routes.ROUTES,
    *price_history.ROUTES,
    *oracle_routes.ROUTES,
    *margin_routes.ROUTES,
]
