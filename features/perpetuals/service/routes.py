"""All routes of perpetual futures."""

from outcry.features.perpetuals.service import margin_routes, market_routes, oracle_routes

ROUTES = [*market_routes.ROUTES, *oracle_routes.ROUTES, *margin_routes.ROUTES]
