"""Helpers with which the sources of a ledger read one owner's rows and write amounts."""

from collections.abc import Callable, Iterator, Sequence
from decimal import Context, Decimal
from functools import partial
from typing import Final, NamedTuple, TypeAlias, TypeVar

from outcry.answers.ledger import LedgerEntry
from outcry.exchange import Exchange
from outcry.exchange.types.genesis import margin_token
from outcry.primitives.amounts import format_units, to_tokens
from outcry.storage import MARGIN_TOKEN, Index, Span
from outcry.storage.tables import TableIndex

READ_ROWS_MIN: Final = 8  # in the first query for a list; each further one reads four times as many
READ_ROWS_MAX: Final = 512
_PRICES: Final = Context(prec=120)  # as in the SDK's `Grid`

Row = TypeVar("Row", bound=NamedTuple)
Entries: TypeAlias = Iterator[tuple[int, LedgerEntry]]
"""Entries, each after the height of its block, newest first and always in the same order."""


class LedgerReading:
    """The reading of an owner's rows up to `height`, as they were in the block at `as_of`.

    It copies what it needs of the exchange, so a thread can use it. `accounts` has the number of
    each of the owner's accounts, by address.
    """

    def __init__(
        self, index: Index, exchange: Exchange, accounts: dict[bytes, int], as_of: int, height: int
    ) -> None:
        self.index, self.as_of, self.height = index, as_of, height
        self.owner = next(iter(accounts))
        self.accounts = {address: str(number) for address, number in accounts.items()}
        self.markets = tuple(exchange.markets)
        self._tokens = dict(exchange.context.tokens)
        self._tokens[MARGIN_TOKEN] = self._tokens[margin_token(exchange.genesis) or 0]
        contracts = {} if exchange.perpetuals is None else exchange.perpetuals.clearing.contracts
        self._contract_lots = {market: one.terms.lot for market, one in contracts.items()}

    def rows(self, by: TableIndex[Row], address: bytes) -> Iterator[Row]:
        """Yield the rows of an address in a declared table, newest first."""
        return self.paged(partial(self.index.page, by, (address,)), "position")

    def paged(self, read: Callable[..., Sequence[Row]], cursor: str) -> Iterator[Row]:
        """Yield the rows of a query, newest first. More are read only when all have been taken."""
        limit = READ_ROWS_MIN
        rows = read(limit, span=Span(last_height=self.height))
        yield from rows
        while len(rows) == limit:
            limit = min(4 * limit, READ_ROWS_MAX)
            rows = read(limit, getattr(rows[-1], cursor))
            yield from rows

    def complete_from_ms(self) -> int:
        """Return the time from which on the index has all rows; 0 if it lacks none."""
        history = self.index.history
        return max(history.horizon("long"), history.horizon("migrated")).time_ms

    def money(self, token: int, units: int) -> tuple[str, str]:
        """Return signed units as a decimal and a symbol."""
        return format_units(units, self._tokens[token].decimals), self._tokens[token].symbol

    def size(self, market: int, lots: int) -> str:
        """Return lots of a market as a decimal."""
        if (lot := self._contract_lots.get(market)) is not None:
            return _plain(_PRICES.divide(lots * lot.numerator, lot.denominator))
        return self.money(self.markets[market].base, lots * self.markets[market].lot_units)[0]

    def price(self, market: int, ticks: int) -> str:
        """Return ticks of a market in quote tokens per base token."""
        terms = self.markets[market]
        return self.unit_price(terms.quote, ticks * terms.tick_units, self.size(market, 1))

    def unit_price(self, quote: int, units: int, size: str) -> str:
        """Return the price at which `size` base tokens cost these units of the `quote` token."""
        return _plain(_PRICES.divide(to_tokens(units, self._tokens[quote].decimals), Decimal(size)))


def _plain(value: Decimal) -> str:
    return f"{value.normalize(_PRICES):f}"
