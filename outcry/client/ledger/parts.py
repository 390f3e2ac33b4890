"""What a feature adds to a ledger on the owner's device; see `Hooks._ledger_part`."""

from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from decimal import Context, Decimal
from typing import Final, NamedTuple

from outcry.answers.ledger import LedgerEntry
from outcry.client.amounts import plain
from outcry.client.wallet import Wallet

EXACT: Final = Context(prec=240)  # keeps every digit of a sum of amounts


class LedgerOwner(NamedTuple):
    """The numbers of an owner's `accounts` by address, the main one first, and its `wallet`."""

    accounts: Mapping[bytes, str]
    wallet: Wallet | None


class LedgerPart(NamedTuple):
    """Further `entries`, newest first. `amend` adds details to one of the node's entries."""

    entries: Sequence[LedgerEntry] = ()
    amend: Callable[[LedgerEntry], LedgerEntry] = lambda entry: entry
    warnings: Sequence[str] = ()


class Device(NamedTuple):
    """An owner's `wallet`, and a reader of the holdings that only its device knows.

    `unrealised` gets the other parts and a time, and returns what those parts have not booked.
    """

    wallet: Wallet
    unrealised: Callable[[Sequence[LedgerPart], int], Awaitable[LedgerPart]]


class Remainder:
    """What is left of some holdings, each a symbol and an amount, after entries explain them."""

    def __init__(self, holdings: Iterable[tuple[str, str]]) -> None:
        self._amounts: dict[str, Decimal] = {}
        for symbol, amount in holdings:
            self._amounts[symbol] = EXACT.add(self._amounts.get(symbol, 0), Decimal(amount))

    def subtract(self, entry: LedgerEntry) -> None:
        """Take away what an entry has added to the holdings."""
        for symbol, amount in entry.changes():
            self._amounts[symbol] = EXACT.subtract(self._amounts.get(symbol, 0), amount)

    def amounts(self) -> list[tuple[str, str]]:
        """Return each signed amount that is not 0, with its symbol."""
        return [(plain(left), symbol) for symbol, left in sorted(self._amounts.items()) if left]
