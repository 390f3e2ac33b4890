"""Limits in docs/internals/earlier-versions.md."""

from outcry.features.loans.rules import spare

FIGURES = [f"share {spare.SPARE_LEAVES:,} leaves"]
