"""What a feature adds to the SDK."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.features.parts import Items, Part, nothing

if TYPE_CHECKING:
    from outcry.client.hooks import Hooks
    from outcry.client.queries.term_sheets import SheetReader
    from outcry.client.unwinding.draft import Planner


@dataclass(frozen=True, kw_only=True)
class ClientPart(Part):
    """A feature's part of the SDK.

    namespace      the name of its attribute on a client, if that is not the feature's own name
    viewer         the `Namespace` in that attribute of a `Viewer`
    trader         the `TraderNamespace` of a `Trader`, if the feature has one
    sheet_readers  the functions that read its term sheets, by the kind of their subject
    planners       its steps in withdrawing everything
    """

    namespace: str = ""
    viewer: Callable[[], type[Hooks]] | None = None
    trader: Callable[[], type[Hooks]] | None = None
    sheet_readers: Items[tuple[str, SheetReader]] = nothing
    planners: Items[Planner] = nothing
