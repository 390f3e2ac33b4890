"""An action, and whose it is: what every handler of an action gets."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.exchange.types.actions import Action
from outcry.primitives.codec import Bytes32, Record, Unsigned

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.exchange.money.accounts import Account


class AskedRecord(Record):
    """Whose an action is, by the index of the account, and where it was asked for."""

    account: Unsigned
    source: Bytes32
    position: Unsigned
    waited: Unsigned

    def of(self, action: Action, accounts: Sequence[Account]) -> Asked:
        """The action in its place; `accounts` are by index."""
        return Asked(accounts[self.account], action, self.source, self.position, self.waited)


@dataclass(slots=True, eq=False)
class Asked:
    """An action in its place: number `position` of the transaction `source`.

    It may place an order that had to wait outside the book, as number `waited`, 0 for any other.
    """

    account: Account
    action: Action
    source: bytes
    position: int
    waited: int = 0

    @property
    def record(self) -> AskedRecord:
        """All but the action."""
        return AskedRecord(self.account.index, self.source, self.position, self.waited)


Handler = Callable[[Asked], None]
"""Carries out an action, or raises an `ActionFault`; then nothing changed."""
