"""What a feature adds to a node's settings and history."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from outcry.features.parts import Items, Part, nothing

if TYPE_CHECKING:
    from msgspec import Struct

    from outcry.node.accounting.source import LedgerSource
    from outcry.node.execution.recorder import Recorder
    from outcry.node.risk.holdings import HoldingSource
    from outcry.storage import Table


@dataclass(frozen=True, kw_only=True)
class DataPart(Part):
    """A feature's settings, its rows in the history, and its part in owners' holdings and ledgers.

    settings         sections of node.toml by name: frozen structs that forbid unknown fields
    tables           its tables in the history
    recorders        the writers of its rows in the history
    holding_sources  its money among an owner's holdings, now and over time
    ledger_sources   its entries in an owner's ledger
    """

    settings: Items[tuple[str, type[Struct]]] = nothing
    tables: Items[Table[Any]] = nothing
    recorders: Items[Recorder] = nothing
    holding_sources: Items[HoldingSource] = nothing
    ledger_sources: Items[LedgerSource] = nothing
