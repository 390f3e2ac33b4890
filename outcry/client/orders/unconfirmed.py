"""The notes of payments that were sent, and whose outcome the program has not asked for yet."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final

import trio

from outcry.client.envelopes.intents import Intent
from outcry.client.pending import PendingTransaction, PendingTransactions

SENDING_ITEMS_MAX: Final = 64  # payments under way at a time; further calls wait
UNCONFIRMED_ITEMS_MAX: Final = 256  # accepted and not waited for; the oldest then loses its note

PaymentKey = Intent | bytes
"""The intent of a payment through a node, or the id of one through the vault."""


@dataclass(frozen=True)
class Note:
    """A payment's `record`, and the wallet's `records` that have it.

    If it `is_request` to the vault, it has a single turn, so any refusal of the whole is final.
    """

    records: PendingTransactions
    record: PendingTransaction
    is_request: bool = False

    def release(self) -> None:
        """Leave it to a repetition."""
        self.records.release(self.record)

    def settle(self) -> None:
        """Delete it, because the payment was made."""
        self.records.settle(self.record)

    def end(self) -> None:
        """Delete it, because the payment has failed for certain."""
        self.records.end(self.record)


class Unconfirmed:
    """The notes that one connection holds."""

    def __init__(self) -> None:
        self._items: dict[PaymentKey, Note] = {}
        self.sending = trio.Semaphore(SENDING_ITEMS_MAX)

    def add(self, key: PaymentKey, note: Note) -> None:
        """Keep a payment's note until it is confirmed."""
        self._items[key] = note
        if len(self._items) > UNCONFIRMED_ITEMS_MAX:
            _settle_held([self._items.pop(next(iter(self._items)))])

    def find(self, key: PaymentKey) -> Note | None:
        """The note of a payment, if it has one here."""
        return self._items.get(key)

    def remove(self, key: PaymentKey) -> Note:
        """Hand the note of a payment over to the caller."""
        return self._items.pop(key)

    def discard(self, key: PaymentKey) -> None:
        """Forget a note that has ended."""
        self._items.pop(key, None)

    @contextmanager
    def closing(self) -> Iterator[None]:
        """Afterwards delete the notes that are held; if the body raises, leave them behind."""
        try:
            yield
            _settle_held(self._items.values())
        finally:
            for note in self._items.values():
                note.release()


def _settle_held(notes: Iterable[Note]) -> None:
    """Delete notes, but not those that an error has left to a repetition."""
    for note in notes:
        if note.record in note.records.held:
            note.settle()
