"""Percentage-of-volume (POV) orders, which trade near the volume-weighted average price.

After each block an order may trade `rate_ppm` of the lots that its market has traded since it came,
rounded down, less what it was allowed before. What the book does not offer within the limit at that
moment is not caught up: it would be more than the order's part of what is traded later.

The volume is that of all trades but those that such orders make themselves, of any owner. So
two of them never feed each other, and one never feeds itself. Trades of its owner's accounts do
not count for an order either: it follows others only.

Stop orders may trade between two children, so each order counts up to its own turn. Otherwise a
trade of its owner in between could make its child's size negative.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from outcry.exchange.due import NOW
from outcry.exchange.orders.places import parent_of
from outcry.exchange.orders.timetable import Timetable, TimetableRecord, Timetables, waits
from outcry.exchange.types.genesis import PPM
from outcry.primitives.codec import Record

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account, Accounts
    from outcry.exchange.orders.parents import Parent
    from outcry.exchange.types.events import Filled
    from outcry.exchange.work.meter import WorkMeter

CHILD_ORDERS_PER_BLOCK_MAX = 500  # markets in which any are due share them; the next block goes on


@dataclass(slots=True)
class Share:
    """The progress of one percentage-of-volume order.

    It came when its market had traded `begin` lots, and `allowed` counts the lots allowed since.
    """

    rate_ppm: int
    begin: int
    allowed: int = 0

    def allow(self, volume: int) -> int:
        """The lots more that it may trade now that its market has traded `volume`."""
        before, self.allowed = self.allowed, (volume - self.begin) * self.rate_ppm // PPM
        return self.allowed - before

    @property
    def next_volume(self) -> int:
        """That at which it may trade one lot more."""
        return self.begin - (-(self.allowed + 1) * PPM // self.rate_ppm)


class ParticipantsRecord(Record):
    """The stored state of `Participants`.

    By market: the lots traded, and the volume at which each order's turn comes. `ends` has the time
    at which each order ends.
    """

    volumes: list[int]
    turns: list[TimetableRecord]
    ends: TimetableRecord


class Participants:
    """The scheduler of percentage-of-volume orders.

    It has each market's volume in lots, and the volume at which each order's turn comes.
    """

    def __init__(self, markets: int, accounts: Accounts, meter: WorkMeter) -> None:
        self._accounts, self._meter = accounts, meter
        self._shares: defaultdict[tuple[int, Account], dict[int, Share]] = defaultdict(dict)
        """By market and main account, then by the order's number."""
        self._volumes = list[int]()  # counted while anybody waits in the market
        self._turns = Timetables()  # lots in place of milliseconds
        self._ends = Timetable(waits)
        self._own = 0
        for _ in range(markets):
            self.open_market()

    def open_market(self) -> None:
        """There is one more, behind all others."""
        self._volumes.append(0)
        self._turns.open_market()

    def add(self, parent: Parent, rate_ppm: int) -> None:
        """Let an order take part in what its market trades from now on."""
        self.know(parent, Share(rate_ppm, self._volumes[parent.market]))
        self._put(parent)
        self._ends.put(parent.number, parent.account, parent.until_ms)

    def know(self, parent: Parent, share: Share) -> None:
        """Let this be an order's share."""
        parent.share = self._shares[parent.market, parent.account.owner][parent.number] = share

    def remove(self, parent: Parent) -> None:
        """Forget an order that has ended."""
        owner = parent.market, parent.account.owner
        del self._shares[owner][parent.number]
        if not self._shares[owner]:
            del self._shares[owner]

    def _put(self, parent: Parent) -> None:
        assert parent.share is not None, "see `know`"
        self._turns.put(parent.market, parent.number, parent.account, parent.share.next_volume)

    def hear(self, event: Filled) -> None:
        """Count a trade."""
        if event.taker == self._own:
            return
        market, size = event.market, event.size
        self._volumes[market] += size
        if self._shares:
            known = self._accounts.known
            for owner in {known(event.maker_account).owner, known(event.taker_account).owner}:
                for share in self._shares.get((market, owner), {}).values():
                    share.begin += size  # as if it had come that much later

    def work(self, time_ms: int) -> Iterator[None]:
        """End those whose time is over, and place the children of the others; pauses after each."""
        for account, number in self._ends.take(time_ms, CHILD_ORDERS_PER_BLOCK_MAX):
            parent_of(account, number).end("over")
        due = [
            (turns, self._volumes[market])
            for market, turns in self._turns.filled()
            if turns.is_due(self._volumes[market])
        ]
        for turns, volume in due:
            children = max(1, CHILD_ORDERS_PER_BLOCK_MAX // len(due))
            orders = turns.take(volume, children)
            for _, (account, number) in zip(self._meter.turns(children), orders, strict=False):
                parent = parent_of(account, number)
                if parent.until_ms <= time_ms or parent.share is None:
                    continue  # it ends with one of the next blocks
                lots = min(parent.share.allow(self._volumes[parent.market]), parent.left)
                if lots and parent.finds_offers and parent.has_allowance:
                    parent.place(lots)
                    self._own = parent.child
                    yield
                if parent.is_waiting:
                    self._put(parent)

    def due_ms(self) -> int:
        """The block time of the next turn or end, if nobody trades."""
        has_turn = any(one.is_due(self._volumes[market]) for market, one in self._turns.filled())
        return NOW if has_turn else self._ends.next_ms

    def record(self) -> ParticipantsRecord:
        return ParticipantsRecord(list(self._volumes), self._turns.record(), self._ends.record())

    def restore(self, record: ParticipantsRecord, accounts: Sequence[Account]) -> None:
        self._volumes = list(record.volumes)
        self._turns.restore(record.turns, accounts)
        self._ends.restore(record.ends, accounts)
