"""Owners' trading volumes of the last 30 days, and the fee tiers that follow.

    volumes.count(engine.fills(), time_ms)      # after the last trade of a block

Days are those of block time in UTC: the one that runs counts, and the 29 before it. A trade counts
for both sides, by its units of one token, whichever side of the market that is on; in a market
without it nothing counts. A new tier is in force from the next block on.

A trade counts only as far as its fees would pay for at half of the lowest taker's rate. That rate
is from the genesis, because anybody can open a market without fees. If the genesis has no fees at
all, all volume counts.

When a day is over its volumes are taken off account by account, a limited number in a block. The
others keep their tier some blocks longer.
"""

from bisect import bisect_right
from collections import Counter, deque
from collections.abc import Sequence
from typing import Protocol

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.feature import Feature
from outcry.exchange.matching.pools import POOL_ORDER
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Filled, TierChanged
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import PPM, Market
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

DAY_MS = 24 * 3_600_000
DAYS = 30
FORGOTTEN_PER_BLOCK_ITEMS_MAX = 10_000  # accounts whose volume of a day ends; then the next block
TOLERANCE_FACTOR = 2  # for reference prices that lag, and for conversions' lower rates


class TokenPrices(Protocol):
    """The prices by which fees in other tokens are valued."""

    def convert(self, units: int, token: int, other: int) -> int:
        """What units of a token are worth in units of another, rounded down."""


class VolumesRecord(Record):
    """The stored state of `Volumes`: the owners who ever traded, by the index of their main
    accounts, and what they traded on each day that still counts, the oldest first."""

    owners: list[Unsigned]
    days: list[tuple[Unsigned, list[tuple[Unsigned, int]]]]


class Volumes(Feature):
    """The volumes of all who ever traded, in units of the genesis' volume token.

    What an owner's accounts trade adds up: the main account stands for all of them. What they trade
    with each other counts for nothing.
    """

    form = Form("volumes", 1, VolumesRecord)
    prices: TokenPrices  # set by the feature that keeps them

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        fees = context.genesis.fees
        self._token = fees.volume_token
        self._worth = [_worth(market, fees.volume_token) for market in context.markets]
        self._steps = [tier.volume for tier in fees.tiers]
        self._units: dict[Account, int] = {}
        self._days: deque[tuple[int, dict[Account, int]]] = deque()  # the oldest first
        books = context.engine.books[: len(context.genesis.markets)]
        self._rate_ppm = min((ppm for book in books for ppm in book.taker_ppm if ppm), default=0)

    def open_market(self, _number: int, market: Market) -> None:
        self._worth.append(_worth(market, self.context.genesis.fees.volume_token))

    def __contains__(self, account: Account) -> bool:
        """Whether the owner of an account has traded, however long ago."""
        return account.owner in self._units

    def of(self, account: Account) -> int:
        """What the owner of an account has traded in 30 days."""
        return self._units.get(account.owner, 0)

    def count(self, fills: Sequence[Filled], time_ms: int) -> None:
        """Add the trades of a block, and take off those of days that are over.

        Effects: `TierChanged` for accounts with another tier than before.
        """
        day, worth, known = time_ms // DAY_MS, self._worth, self.context.accounts.known
        traded: dict[Account, int] = {}
        for fill in fills:
            maker, taker = known(fill.maker_account).owner, known(fill.taker_account).owner
            per_tick, per_lot = worth[fill.market]
            units = 0 if maker is taker else fill.size * (fill.price * per_tick + per_lot)
            if units and self._rate_ppm:
                units = self._paid_part(fill, units)
            if fill.maker != POOL_ORDER:
                traded[maker] = traded.get(maker, 0) + units
            traded[taker] = traded.get(taker, 0) + units
        if traded:
            if not self._days or self._days[-1][0] != day:
                self._days.append((day, {}))
            today = self._days[-1][1]
            for owner, units in traded.items():
                today[owner] = today.get(owner, 0) + units
                self._change(owner, units)
        self._forget(day - DAYS)

    def _paid_part(self, fill: Filled, volume: int) -> int:
        """The part of a trade's volume that its fees have paid for."""
        book, counted = self.context.engine.books[fill.market], self._token
        base_fee, quote_fee = fill.taker_fee, fill.maker_fee
        if fill.side is Side.SELL:
            base_fee, quote_fee = quote_fee, base_fee
        paid = 0
        for token, fee in (book.quote, quote_fee), (book.base, base_fee):
            units = fee * TOLERANCE_FACTOR * PPM // self._rate_ppm
            if token != counted:
                units = self.prices.convert(units, token, counted)
            if (paid := paid + units) >= volume:
                return volume
        return paid

    def due_ms(self) -> int:
        return (self._days[0][0] + DAYS) * DAY_MS if self._days else NEVER

    def _forget(self, last_day: int) -> None:
        """Take off volumes up to and including those of `last_day`."""
        left = FORGOTTEN_PER_BLOCK_ITEMS_MAX
        while left and self._days and self._days[0][0] <= last_day:
            traded = self._days[0][1]
            while left and traded:
                account, units = traded.popitem()
                self._change(account, -units)
                left -= 1
            if not traded:
                self._days.popleft()

    def _change(self, account: Account, units: int) -> None:
        volume = self._units[account] = self._units.get(account, 0) + units
        tier = bisect_right(self._steps, volume)
        if tier != account.tier:
            account.tier = tier
            self.context.engine.emit(TierChanged(account.address, tier))

    def audit(self) -> None:
        """Raise `StateCorrupt` if a total volume or fee tier disagrees with the daily volumes."""
        found: Counter[Account] = Counter()
        for _, traded in self._days:
            found.update(traded)
        for account in self.context.accounts.by_index:
            volume = self._units.get(account, 0)
            if found[account] != volume or account.tier != bisect_right(self._steps, volume):
                raise StateCorrupt(f"account {account.index} has a wrong volume, or a wrong tier")

    def record(self) -> VolumesRecord:
        days = [
            (day, [(account.index, units) for account, units in traded.items()])
            for day, traded in self._days
        ]
        return VolumesRecord(sorted(account.index for account in self._units), days)

    def restore(self, record: VolumesRecord) -> None:
        accounts = self.context.accounts.by_index
        self._units = dict.fromkeys((accounts[index] for index in record.owners), 0)
        self._days = deque(
            (day, {accounts[index]: units for index, units in traded})
            for day, traded in record.days
        )
        for _, traded in self._days:
            for account, units in traded.items():
                self._units[account] += units


def _worth(market: Market, token: int) -> tuple[int, int]:
    """What a lot is worth in units of `token`: so much for each tick of its price, and so much."""
    if market.quote == token:
        return market.tick_units, 0
    return 0, market.lot_units if market.base == token else 0
