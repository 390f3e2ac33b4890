"""The argument of every action's handler: the action, its account and its transaction."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.exchange.types.actions import Action
from outcry.primitives.codec import Bytes32, Record, Unsigned

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.exchange.money.accounts import Account


class ActionContextRecord(Record):
    """The stored form of an `ActionContext`, without its action; `account` is an index."""

    account: Unsigned
    source: Bytes32
    position: Unsigned
    waited: Unsigned

    def of(self, action: Action, accounts: Sequence[Account]) -> ActionContext:
        """The context of `action`; `accounts` are by index."""
        return ActionContext(
            accounts[self.account], action, self.source, self.position, self.waited
        )


@dataclass(slots=True, eq=False)
class ActionContext:
    """An action of `account`: number `position` of the transaction `source`.

    It may place an order that had to wait outside the book, as number `waited`, 0 for any other.
    """

    account: Account
    action: Action
    source: bytes
    position: int
    waited: int = 0

    @property
    def record(self) -> ActionContextRecord:
        """All but the action."""
        return ActionContextRecord(self.account.index, self.source, self.position, self.waited)


Handler = Callable[[ActionContext], None]
"""Carries out an action, or raises an `ActionFault`; then nothing changed."""
