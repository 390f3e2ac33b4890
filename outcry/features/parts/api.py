"""What a feature adds to a node's API."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.features.parts import Items, Part, nothing

if TYPE_CHECKING:
    from outcry.node.api.channels.event_table import Entry
    from outcry.node.api.channels.topic_kind import TopicKind
    from outcry.node.api.hub import Channel
    from outcry.node.api.route import Route, Services
    from outcry.node.api.routes.fills import FillSource


@dataclass(frozen=True, kw_only=True)
class ApiPart(Part):
    """A feature's routes and channels.

    routes          its routes of the API
    topics          by the name of each of its channels, what a subscriber has to name
    channels        by the same names, the functions that make these channels
    account_events  how the channel `account` tells those of its events that have views
    fill_sources    details and further entries in an account's fills
    """

    routes: Items[Route] = nothing
    topics: Items[tuple[str, TopicKind]] = nothing
    channels: Items[tuple[str, Callable[[Services], Channel]]] = nothing
    account_events: Items[Entry] = nothing
    fill_sources: Items[FillSource] = nothing
