"""Collects the tables that features declare for a node's index."""

from functools import cache
from typing import Any

from outcry import features
from outcry.storage import Table


@cache
def feature_tables() -> tuple[Table[Any], ...]:
    """Return the `TABLES` in `service/tables.py` of all features, for `Index.open`."""
    modules = features.submodules("service", "tables")
    return tuple(table for module in modules for table in module.TABLES)
