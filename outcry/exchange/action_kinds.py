"""The search for a kind of action in an envelope, in a module that can be compiled.

It knows no feature, so that features can use it.
"""

from outcry.exchange.types.actions import Action


def has_kind(actions: tuple[Action, ...], kind: type[Action]) -> bool:
    """Whether one of the actions has exactly this type."""
    return any(type(action) is kind for action in actions)
