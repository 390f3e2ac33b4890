"""All routes of public market data."""

from outcry.features.marketdata.service import coingecko, daily, udf

ROUTES = [*coingecko.ROUTES, *daily.ROUTES, *udf.ROUTES]
