"""Key scopes: what a key may do for an account."""

from enum import IntFlag
from typing import Final


class Scope(IntFlag):
    """The permissions of a key; an action names those that it needs."""

    TRADE = 1
    TRANSFER = 2
    WITHDRAW = 4
    CHAT = 8
    STAKE = 16


SCOPE_ALL: Final = int(Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW | Scope.CHAT | Scope.STAKE)

NOBODY: Final = bytes(20)
"""The broker of an owner's own keys."""


def scope_text(scope: int) -> str:
    """`trade,chat`: the scopes as `outcry wallet authorize --scope` takes them."""
    return ",".join(part.name.lower() for part in Scope if part & scope and part.name)
