"""The entries that say which accounts an event concerns, and how their streams show it."""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any, Protocol, TypeVar

from outcry.answers.account_events import (
    EventView,
)
from outcry.exchange import Exchange
from outcry.features.perpetuals.rules.terms import insurance_address

Notifications = Iterable[tuple[bytes, EventView]]
"""Accounts, and what each is told."""


@dataclass(frozen=True)
class Names:
    """What views need beside an event: the markets' symbols by id, the account that gets lost
    bonds, and that of the insurance."""

    markets: list[str]
    fee_account: bytes
    insurance: bytes

    @classmethod
    def of(cls, exchange: Exchange) -> "Names":
        symbols = [market.symbol for market in exchange.markets]
        return cls(symbols, exchange.genesis.fee_account, insurance_address(exchange.network))


Notifier = Callable[[Any, Names], Notifications]


class _OfAccount(Protocol):
    @property
    def account(self) -> bytes: ...


class _OfOperator(Protocol):
    @property
    def operator(self) -> bytes: ...


E = TypeVar("E")
A = TypeVar("A", bound=_OfAccount)
V = TypeVar("V", bound=_OfOperator)
Entry = tuple[type, Notifier]


def to_account(kind: type[A], view: Callable[[A, Names], EventView]) -> Entry:
    """The account that the event names is told."""
    return kind, lambda event, names: [(event.account, view(event, names))]


def to_operator(kind: type[V], view: Callable[[V], EventView]) -> Entry:
    """The validator's operator is told."""
    return kind, lambda event, _: [(event.operator, view(event))]


def to_several(kind: type[E], told: Callable[[E, Names], Notifications]) -> Entry:
    return kind, told


def to_nobody(kind: type, _why: str) -> Entry:
    """No account is told anything."""
    return kind, lambda _event, _names: ()


def complete(entries: list[Entry], kinds: Iterable[type]) -> dict[type, Notifier]:
    """The entries by kind of event.

    Errors: `TypeError` unless there is exactly one for each kind.
    """
    given = Counter(kind for kind, _ in entries)
    if wrong := [kind.__name__ for kind in {*kinds, *given} if given[kind] != 1]:
        raise TypeError(f"say once whom each event concerns: {', '.join(sorted(wrong))}")
    return dict(entries)
