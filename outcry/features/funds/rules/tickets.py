"""The tickets of all queues, and which of them make a batch.

An owner has one ticket in a queue, with all its subaccounts together, and the treasury has none.
The batch is the largest set of tickets that cover the cost, and in which no level exceeds its size;
of too many, the oldest go first. Each becomes a shielding with its account as origin.
"""

from collections import OrderedDict
from collections.abc import Iterable
from typing import Final, TypeAlias

from outcry.features.funds.types.actions import JoinQueue
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.terms import BATCH_TICKETS_MAX, LEVELS, TICKET_MS
from outcry.primitives.codec import Bytes20, Record, Unsigned

OWNERS_MIN: Final[dict[int, int]] = {level: level for level in LEVELS}  # of a batch, by its level

QueueId: TypeAlias = tuple[int, int]
"""A fund, and a number of shares."""


class QueueTicket(Record):
    """A place in a queue since block time `since_ms`."""

    number: Unsigned
    account: Bytes20
    owner: Bytes20
    terms: JoinQueue
    since_ms: Unsigned

    @property
    def queue(self) -> QueueId:
        return self.terms.fund, self.terms.shares

    @property
    def until_ms(self) -> int:
        return self.since_ms + TICKET_MS

    def covers(self, cost: Pair) -> bool:
        """Whether it offers this much of both tokens."""
        base, quote = cost
        return base <= self.terms.base and quote <= self.terms.quote


class Tickets:
    """All tickets `by_number`, `by_queue` and owner, and `by_owner` and queue; the oldest first."""

    def __init__(self) -> None:
        self.by_number: OrderedDict[int, QueueTicket] = OrderedDict()
        self.by_queue: dict[QueueId, dict[bytes, QueueTicket]] = {}
        self.by_owner: dict[bytes, dict[QueueId, QueueTicket]] = {}

    def oldest(self) -> QueueTicket | None:
        """The ticket that expires next."""
        return next(iter(self.by_number.values()), None)

    def add(self, ticket: QueueTicket) -> None:
        """Keep a ticket that is newer than all others."""
        self.by_number[ticket.number] = ticket
        self.by_queue.setdefault(ticket.queue, {})[ticket.owner] = ticket
        self.by_owner.setdefault(ticket.owner, {})[ticket.queue] = ticket

    def remove(self, ticket: QueueTicket) -> None:
        """Forget a ticket."""
        del self.by_number[ticket.number]
        del self.by_queue[ticket.queue][ticket.owner]
        del self.by_owner[ticket.owner][ticket.queue]
        if not self.by_queue[ticket.queue]:
            del self.by_queue[ticket.queue]
        if not self.by_owner[ticket.owner]:
            del self.by_owner[ticket.owner]


def largest_batch(tickets: Iterable[QueueTicket]) -> list[QueueTicket]:
    """The most tickets of which none has a level above their number; of too many, the first."""
    batch = list(tickets)
    for level, owners in reversed(OWNERS_MIN.items()):
        if len(batch) >= owners:
            return batch[:BATCH_TICKETS_MAX]
        batch = [ticket for ticket in batch if ticket.terms.level < level]
    return []
