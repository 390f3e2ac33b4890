"""What a feature adds to the state machine."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.features.parts import Items, Part

if TYPE_CHECKING:
    from outcry.exchange.feature import Feature


@dataclass(frozen=True, kw_only=True)
class RulesPart(Part):
    """A feature's `classes` in the exchange.

    Those that `exchange.protocol` gives no place come after all others, in this order.
    """

    classes: Items[type[Feature]]
