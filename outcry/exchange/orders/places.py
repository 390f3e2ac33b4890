"""Quotas for orders that wait outside the books: each takes a place, and nobody can have all.

    check_room(account, book, 2)      # whether two more may wait
    take_place(book, waiting)
    leave_place(book, waiting)

To wait costs nothing, so the places of a market have to be shared out. An owner, with all its
accounts, may have a 400th of those that others have left, and one as long as there is any. Where
nobody else waits that is 50. An attacker who wants to take the last one from all others needs
more than two thousand owners, each with a deposit of its own on the chain.

A place that was given stays until its order ends: a refusal reaches somebody who is there, and an
order that had to go would be missed by somebody who is away. What takes over from an order that
waited has its place.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol, cast

from outcry.exchange.types.faults import TooManyConditionals

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book
    from outcry.exchange.money.accounts import Account
    from outcry.exchange.orders.parents import Parent
    from outcry.exchange.types.actions import Action, Place

PLACES_PER_ACCOUNT_MAX = 50  # in all markets; an order that needs one more: E246
PLACES_PER_MARKET_MAX = 20_000  # in one market, of all owners; one more: E246
OWNER_PARTS = 400  # an owner may have one part of what is left of them, see above


class OffBookOrder(Protocol):
    """An order that waits outside the book, such as a stop, a parent order or a private offer."""

    @property
    def number(self) -> int: ...

    @property
    def account(self) -> Account: ...

    @property
    def market(self) -> int: ...

    @property
    def action(self) -> Action: ...

    @property
    def order(self) -> Place: ...

    def cancel(self) -> None: ...


def check_room(account: Account, book: Book, orders: int = 1) -> None:
    """Whether this many more orders of an account may wait outside `book`.

    Errors: `TooManyConditionals`.
    """
    if len(account.waiting) + orders > PLACES_PER_ACCOUNT_MAX:
        raise TooManyConditionals(
            f"{len(account.waiting)} orders of the account are already waiting; cancel some first"
        )
    left = PLACES_PER_MARKET_MAX - book.watched
    if left < orders:
        raise TooManyConditionals(f"{book.watched} orders wait in this market; try again later")
    held = book.places.get(account.owner, 0)
    most = max(1, (left + held) // OWNER_PARTS)
    if held + orders > most:
        raise TooManyConditionals(
            f"{held} orders of yours wait in this market, and with so many others there an owner "
            f"can have {most}; cancel some first, or try again later"
        )


def parent_of(account: Account, number: int) -> Parent:
    """The parent order of an account that waits under this number."""
    return cast("Parent", account.waiting[number])


def take_place(book: Book, waiting: OffBookOrder) -> None:
    """Let an order wait outside `book`, where its owner finds it."""
    account, client_id = waiting.account, waiting.order.client_id
    book.watched += 1
    book.places[account.owner] = book.places.get(account.owner, 0) + 1
    account.waiting[waiting.number] = waiting
    if client_id:
        account.clients[book.market, client_id] = waiting


def leave_place(book: Book, waiting: OffBookOrder) -> None:
    """Let an order wait no longer."""
    account, client_id = waiting.account, waiting.order.client_id
    book.watched -= 1
    book.places[account.owner] -= 1
    if not book.places[account.owner]:
        del book.places[account.owner]
    del account.waiting[waiting.number]
    if client_id:
        del account.clients[book.market, client_id]
