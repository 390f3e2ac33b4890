"""What a feature runs in a node."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.features.parts import Items, Part

if TYPE_CHECKING:
    from outcry.node.service import Service


@dataclass(frozen=True, kw_only=True)
class ServicePart(Part):
    """A feature's `services`: its background tasks, metrics and status."""

    services: Items[type[Service]]
