"""The loop over the actions of every envelope, in a module that can be compiled."""

from collections.abc import Sequence
from typing import Final

from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import Action

_SCOPES: Final = {action: int(action.scope) for action in FEATURE_OF}  # flags themselves are slow


def scope_needed(actions: Sequence[Action]) -> int:
    """The scope bits that a key needs to ask for all of `actions`."""
    needed = 0
    for action in actions:
        needed |= _SCOPES[type(action)]
    return needed
