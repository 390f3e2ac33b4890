"""Fully collateralised markets on the outcomes of feeds (docs/feeds/outcomes.md)."""
