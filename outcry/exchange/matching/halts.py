"""Opening auctions, and halts where a market would trade too far from its last trades.

    halts.end_block()              # after the transactions of a block
    halts.after_block(events)        # once all that happened in it is known

A market may begin with a *call*: orders only wait, until an auction lets them all meet at one price
and trading goes on continuously. And it may have a *band* around a reference price. No trade is
beyond it. An order without a price, or one that cannot wait, gets what there is up to there. A
limit order that insists halts the market, which is to say it begins a call.

The reference price follows the last one, but takes `FOLLOW_MS` of block time for the width of the
band, however far trades go: to move it takes time and not only money, and one odd trade moves it
by next to nothing. It jumps to the price of a market's first trades, and to that of an auction that
ends a call. Without trades it stays.

If the price of a reopening auction would be more than two bands away, the call goes on once for as
long again. Then the price counts, whatever it is: nobody is there to judge it. After it the market
does not halt for `OPEN_RATIO` times the length of a halt, or a trader could keep it shut for ever.
An order that insists on a price beyond the band is cancelled then.

The reasons. The band, the call and the auction come from Xetra's volatility interruption, the five
minutes from the American Limit Up-Limit Down plan. The reference price is

- no mean of trades: that needs sums for every trade, and traders could move it by trading with
  themselves;
- not the last price, which many small steps carry anywhere;
- not the middle of bid and ask: orders that are cancelled again cost nothing.

A market order never halts the market: in a thin book the smallest one would. Nobody can halt a
market by hand: only four fifths of the power can pause one, for a limited time.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.feature import Feature
from outcry.exchange.matching.auctions import Clearing
from outcry.exchange.matching.book import Book
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.events import Event, Filled, Reopened
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM, Market, MarketRules
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

FOLLOW_MS = 300_000  # block time in which the reference price moves by the width of the band
OPEN_RATIO = 6  # a market stays open at least so many times as long as it halts


class GuardedRecord(Record):
    """The fields of a `_Guarded` market that change."""

    market: Unsigned
    call_ms: Unsigned
    reference: int
    last: Unsigned
    trades: Unsigned
    extended: bool
    halts_ms: Unsigned


class HaltsRecord(Record):
    """The stored state of `Halts`: markets with an opening auction or a band, ascending."""

    markets: list[GuardedRecord]


@dataclass(slots=True)
class _Guarded:
    """A market that opens with an auction, or has a band.

    reference   price in millionths of a tick, 0 before the first trade
    last        price of the last trade, in ticks
    trades      how many there were when it was noted
    call_ms     how long the next call lasts
    extended    whether it lasts longer than it was meant to
    halts_ms    block time from which on it may halt
    """

    book: Book
    rules: MarketRules
    call_ms: int
    reference: int = 0
    last: int = 0
    trades: int = 0
    extended: bool = False
    halts_ms: int = 0

    def _around(self, bands: int) -> tuple[int, int]:
        """So many bands to both sides of the reference price, each one a tick at least."""
        middle = self.reference // PPM
        width = bands * max(1, middle * self.rules.band_ppm // PPM)
        return middle - width, middle + width

    def is_far(self, found: Clearing | None) -> bool:
        """Whether an auction's price is so far away that others should have time to come."""
        if found is None or not self.reference:
            return False
        low, high = self._around(2)
        return not low <= found.price <= high

    def follow(self, elapsed_ms: int) -> None:
        """Let the reference price move towards the last one."""
        last = self.last * PPM
        if not self.reference:
            self.reference = last
        parts = self.rules.band_ppm * min(elapsed_ms, FOLLOW_MS)
        reach = self.reference * parts // (PPM * FOLLOW_MS)
        self.reference += max(-reach, min(reach, last - self.reference))

    def due_ms(self) -> int:
        """When its call ends, its band moves, or it may halt again."""
        if self.book.is_calling:
            return self.book.reopens_ms or NEVER
        if self.rules.band_ppm and self.reference != self.last * PPM:
            return NOW
        return NEVER if self.book.may_halt else self.halts_ms

    def draw(self) -> None:
        """Tell the book where the band ends."""
        if self.rules.band_ppm and self.reference:
            self.book.limit(*self._around(1))


class Halts(Feature):
    """The call auctions and price bands of all markets that trade continuously."""

    is_shared = True
    form = Form("halts", 1, HaltsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._guarded: dict[int, _Guarded] = {}
        for number, market in enumerate(context.markets):
            self.open_market(number, market)

    def open_market(self, number: int, market: Market) -> None:
        book, rules = self.context.engine.books[number], market.rules
        if rules.opening_ms or rules.halt_ms:
            self._guarded[number] = _Guarded(book, rules, rules.opening_ms or rules.halt_ms)

    def pause_market(self, number: int) -> None:
        """Begin a call that does not end."""
        book = self.context.engine.books[number]
        book.call()
        book.reopens_ms = 0

    def resume_market(self, number: int) -> None:
        """Let a market trade at once that has no auction to end its call; no order came in it."""
        book = self.context.engine.books[number]
        if not (number in self._guarded or book.auction_ms or book.order_entry or book.is_closed):
            book.trade()

    def end_block(self) -> None:
        """Hold the auctions of those calls that end with this block.

        Effects: `Reopened`, and those of `Engine.hold_auction`.
        """
        time_ms = self.context.time_ms
        for market in self._guarded.values():
            book = market.book
            if not book.reopens_ms or time_ms < book.reopens_ms:
                continue
            found = book.clearing()
            if market.is_far(found) and not market.extended:
                market.extended = True
                book.reopens_ms = time_ms + market.call_ms
            else:
                self._reopen(market, found, time_ms)

    def _reopen(self, market: _Guarded, found: Clearing | None, time_ms: int) -> None:
        book, halt_ms = market.book, market.rules.halt_ms
        self.context.engine.emit(Reopened(book.market))
        self.context.engine.hold_auction(book)
        book.trade()
        if book.pool is not None:
            book.pool.republish()
        if found is not None:
            market.reference = found.price * PPM
        market.extended, market.call_ms = False, halt_ms
        market.halts_ms = time_ms + OPEN_RATIO * halt_ms
        market.draw()

    def after_block(self, events: Sequence[Event]) -> None:
        """Move the bands by what was traded, and say when the calls end that have begun."""
        before_ms, time_ms = self.context.before_ms, self.context.time_ms
        paused = self.context.the(Pauses).markets
        self._note_prices(reversed(events))
        for market in list(self._guarded.values()):
            book = market.book
            if book.is_closed:  # it needs no band, and must cost later blocks nothing
                del self._guarded[book.market]
                continue
            if book.market in paused:
                continue
            if book.is_calling:
                book.reopens_ms = book.reopens_ms or time_ms + market.call_ms
            elif market.last:
                market.follow(time_ms - before_ms)
                market.draw()
            book.may_halt = time_ms >= market.halts_ms

    def due_ms(self) -> int:
        return min((market.due_ms() for market in self._guarded.values()), default=NEVER)

    def _note_prices(self, events: Iterable[Event]) -> None:
        """Find the last price of each market that has traded, the newest event first."""
        traded = {
            number: market
            for number, market in self._guarded.items()
            if market.trades < market.book.trades
        }
        for event in events if traded else ():
            if type(event) is Filled and event.market in traded:
                market = traded.pop(event.market)
                market.last, market.trades = event.price, market.book.trades
                if not traded:
                    return

    def record(self) -> HaltsRecord:
        names = GuardedRecord.__struct_fields__[1:]
        return HaltsRecord(
            [
                GuardedRecord(number, *(getattr(market, name) for name in names))
                for number, market in sorted(self._guarded.items())
            ]
        )

    def restore(self, record: HaltsRecord) -> None:
        self._guarded = {kept.market: self._guarded[kept.market] for kept in record.markets}
        for kept in record.markets:
            for name in GuardedRecord.__struct_fields__[1:]:
                setattr(self._guarded[kept.market], name, getattr(kept, name))

    def audit(self) -> None:
        """Look whether books have crossed only while they call. Errors: `StateCorrupt`."""
        for book in self.context.engine.books:
            bid, ask = book.bids.best, book.asks.best
            crossed = bid is not None and ask is not None and bid.price >= ask.price
            waits = crossed or book.bids.owned or book.asks.owned or book.reopens_ms
            if waits and not book.is_calling:
                raise StateCorrupt(f"{book.symbol} trades although its orders wait for an auction")
