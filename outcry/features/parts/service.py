"""What a feature adds to a node."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from outcry.features.parts import Items, Part, nothing

if TYPE_CHECKING:
    from msgspec import Struct

    from outcry.node.accounting.source import LedgerSource
    from outcry.node.api.channels.event_table import Entry
    from outcry.node.api.channels.topic_kind import TopicKind
    from outcry.node.api.hub import Channel
    from outcry.node.api.route import Route, Services
    from outcry.node.api.routes.fills import FillSource
    from outcry.node.execution.recorder import Recorder
    from outcry.node.risk.holdings import HoldingSource
    from outcry.node.service import Service
    from outcry.storage import Table


@dataclass(frozen=True, kw_only=True)
class ServicePart(Part):
    """A feature's part of a node.

    settings         sections of node.toml by name: frozen structs that forbid unknown fields
    tables           its tables in the history
    services         background tasks, metrics and status
    recorders        the writers of its rows in the history
    routes           its routes of the API
    topics           by the name of each of its channels, what a subscriber has to name
    channels         by the same names, the functions that make these channels
    account_events   how the channel `account` tells those of its events that have views
    fill_sources     details and further entries in an account's fills
    holding_sources  its money among an owner's holdings, now and over time
    ledger_sources   its entries in an owner's ledger
    """

    settings: Items[tuple[str, type[Struct]]] = nothing
    tables: Items[Table[Any]] = nothing
    services: Items[type[Service]] = nothing
    recorders: Items[Recorder] = nothing
    routes: Items[Route] = nothing
    topics: Items[tuple[str, TopicKind]] = nothing
    channels: Items[tuple[str, Callable[[Services], Channel]]] = nothing
    account_events: Items[Entry] = nothing
    fill_sources: Items[FillSource] = nothing
    holding_sources: Items[HoldingSource] = nothing
    ledger_sources: Items[LedgerSource] = nothing
