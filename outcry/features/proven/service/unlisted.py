"""Finds the token of a movement that was made before the terms listed it.

The event of such a deposit or forced withdrawal names no token. So the index has the state's own
number of the token, and what the terms have called that number since.
"""

from collections.abc import Iterator, Sequence

from outcry.exchange import Event, Exchange
from outcry.exchange.types.resolutions import Voted
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.service.tables import (
    TOKENS_BY_NUMBER,
    UNLISTED_BY_ENTRY,
    ListedTokenRow,
    UnlistedEntryRow,
)
from outcry.features.proven.service.views import earlier_states, ledger_of
from outcry.features.proven.types.actions import OperateState
from outcry.features.proven.types.events import ProvenMoved
from outcry.features.states.types.slots import Source
from outcry.storage import Index


def token_rows(
    events: Sequence[Event], exchange: Exchange
) -> Iterator[ListedTokenRow | UnlistedEntryRow]:
    """Yield the rows for the last block's new terms, and for its movements without a token."""
    if (ledger := ledger_of(exchange)) is None:
        return
    earlier, unlisted = len(earlier_states(exchange)), set()
    for event in events:
        if type(event) is ProvenMoved and event.token is None:
            unlisted.add(event.reference)
        elif type(event) is Voted and event.is_resolved and event.kind == OperateState.kind:
            for number, listed in enumerate(ledger.terms.tokens):
                yield ListedTokenRow(earlier, number, listed.token, exchange.height)
    for entry, number in _pending_entries(ledger, min(unlisted)) if unlisted else ():
        if entry in unlisted:
            yield UnlistedEntryRow(exchange.height, exchange.time_ms, earlier, entry, number)


def _pending_entries(ledger: ProvenLedger, first: int) -> Iterator[tuple[int, int]]:
    """The index and the token's number of each inbox entry, from the newest back to `first`."""
    numbers = (
        one.slot.buys
        for block in reversed(ledger.backlog.blocks)
        for one in reversed(block.draft.slots)
        if one.slot.source == Source.INBOX
    )
    return zip(reversed(range(first, ledger.entries)), numbers, strict=False)


def token_listed_later(index: Index, earlier: int, entry: int, height: int) -> int | None:
    """Return the token of an inbox entry after `earlier` states, if it is listed at `height`."""
    moved = index.find(UNLISTED_BY_ENTRY, (earlier, entry))
    listed = moved and index.find(TOKENS_BY_NUMBER, (earlier, moved.number))
    return listed.token if listed and listed.since <= height else None
