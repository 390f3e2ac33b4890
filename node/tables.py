"""Collects the tables that features declare for a node's index."""

from functools import cache
from typing import Any

from outcry.features.parts.data import DataPart
from outcry.node.accounting.tables import FEE_TOTALS, POSTINGS
from outcry.storage import Table


@cache
def feature_tables() -> tuple[Table[Any], ...]:
    """Return the tables of all features and of ledgers, for `Index.open`."""
    return (*DataPart.gather(lambda part: part.tables), POSTINGS, FEE_TOTALS)
