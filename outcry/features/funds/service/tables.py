"""The index's table of tickets that have expired in the queues of funds."""

from typing import Final, NamedTuple

from outcry.storage import Table


class ExpiredTicketRow(NamedTuple):
    """A ticket for `shares` of a fund has expired."""

    height: int
    time_ms: int
    fund: int
    shares: int
    position: int = 0


EXPIRED: Final = Table("expired_tickets", ExpiredTicketRow, retention="short")
EXPIRED_BY_TIME: Final = EXPIRED.add_index("expired_tickets_by_time", "time_ms")

TABLES = [EXPIRED]
