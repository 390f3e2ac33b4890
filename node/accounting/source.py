"""The base class by which a feature contributes to the ledgers of owners."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from typing import TYPE_CHECKING, Any, TypeAlias

from outcry.features.parts.data import DataPart

if TYPE_CHECKING:
    from outcry.exchange import Event, Exchange
    from outcry.exchange.money.accounts import Account
    from outcry.node.accounting.posting import BlockPostings, Posting
    from outcry.node.accounting.reading import Entries, LedgerReading
    from outcry.node.risk.holdings import Holding

PostingRules: TypeAlias = "Mapping[type[Event], Callable[[BlockPostings, Any], None] | None]"


class LedgerSource:
    """A feature's part in ledgers, which it declares in `ledger_sources`. It has no state."""

    def rules(self) -> PostingRules:
        """Return the function that books each kind of event, or None if a table has it already.

        The `postings` of any other event become payments that are named after the event.
        """
        return {}

    def before_block(self, _exchange: Exchange, /) -> Callable[[], Iterable[Posting]] | None:
        """Return a function that gives, after the next block, postings which no event reports."""
        return None

    def entries(self, _reading: LedgerReading, /) -> Iterable[Entries]:
        """Return lists of entries from the feature's own tables. This runs in a thread."""
        return ()

    def unrealised(
        self,
        _reading: LedgerReading,
        _exchange: Exchange,
        _account: Account,
        _held: Sequence[Holding],
        /,
    ) -> Iterable[Holding]:
        """Return what an account holds in the feature beyond the sum of its entries.

        `_held` has all its holdings. Results that differ only in their units are added up.
        A thread iterates over them: it may read the index, but no longer the exchange.
        """
        return ()


@cache
def ledger_sources() -> Sequence[LedgerSource]:
    """Return the ledger sources of all features."""
    return DataPart.gather(lambda part: part.ledger_sources)
