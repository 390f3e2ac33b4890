"""What a client has to know about a feature's actions and rooms before it signs."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.features.parts import Items, Part, nothing

if TYPE_CHECKING:
    from outcry.exchange.types.actions import Action


@dataclass(frozen=True, kw_only=True)
class TypesPart(Part):
    """Facts about a feature's types, which the SDK reads without loading its client.

    always_sealed    actions that others could trade ahead of, so that they never travel open for
                     lack of a bond
    closes_position  whether such an action may travel open after all, because an account without
                     money must be able to send it
    subjects         an action, its field with the number of a term sheet's subject, and the kind of
                     that subject; markets and tokens are found by the types of the fields
    room_prefixes    of its numbered chat rooms, such as "listing" for `listing-7`
    """

    always_sealed: Items[type[Action]] = nothing
    closes_position: Callable[[Action], bool] = lambda _: False
    subjects: Items[tuple[type[Action], str, str]] = nothing
    room_prefixes: Items[str] = nothing
