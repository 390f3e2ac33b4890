"""Opens and ends the positions of all pools, and pays their earnings.

Closing an account or a market ends positions, and so does a withdrawal through the vault that needs
their money. Surplus positions end as the next block begins. Those with later tokens rank only
within their group, the pools with the same later tokens, and each group can keep an equal share of
the room.
"""

from bisect import bisect_left, insort
from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import TypeAlias

from outcry.exchange.money.accounts import Account
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.cover import Cover
from outcry.features.amm.rules.custody import Custody
from outcry.features.amm.rules.deposits import Deposit, least_size, plan_deposit
from outcry.features.amm.rules.pool import FEE_COUNTERS, Pool
from outcry.features.amm.types import terms
from outcry.features.amm.types.actions import AddLiquidity
from outcry.features.amm.types.cover import check_cover
from outcry.features.amm.types.errors import (
    CoverRefused,
    PositionTooYoung,
    TooManyPositions,
    UnknownPosition,
)
from outcry.features.amm.types.events import LiquidityAdded, LiquidityRemoved
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import BASE, QUOTE, amounts_of, ceil_div
from outcry.primitives.liquidity.lots import FINE

_Ranking: TypeAlias = list[tuple[int, int]]  # the largest first, then the oldest


class Positions:
    """All positions of a network `by_number`, ascending; `opened` counts those so far.

    `increased_ms` has the block time of each position's last increase, if it had any.
    """

    def __init__(self, custody: Custody, cover: Cover) -> None:
        self.by_number: dict[int, Position] = {}
        self.opened = 0
        self.increased_ms: dict[int, int] = {}
        self._context, self._custody, self._cover = custody.context, custody, cover
        self._ranks: _Ranking = []
        self._later_ranks: defaultdict[frozenset[int], _Ranking] = defaultdict(list)  # by tokens
        self._owned: Counter[Account] = Counter()

    def find(self, account: Account, number: int) -> Position:
        """One of an account's positions. Errors: `UnknownPosition`."""
        position = self.by_number.get(number)
        if position is None or position.account is not account:
            raise UnknownPosition(f"the account has no position {number}")
        return position

    def surplus(self) -> list[Position]:
        """The smallest positions, beyond as many as a network keeps."""
        if len(self.by_number) <= terms.POSITIONS_MAX:
            return []
        ending = self._ranks[terms.POSITIONS_MAX :] + self._later_surplus()
        return [self.by_number[number] for _, number in ending]

    def _later_surplus(self) -> list[tuple[int, int]]:
        """The places and numbers of surplus positions with later tokens.

        They are the last of the longest rankings, so sizes in different tokens are never compared.
        """
        rankings = self._later_ranks.values()
        excess = sum(map(len, rankings)) - terms.POSITIONS_MAX
        if excess <= 0:
            return []
        last = ((place, one[place][1]) for one in rankings for place in range(len(one))[-excess:])
        return sorted(last)[-excess:]

    def _ranking(self, pool: Pool) -> _Ranking:
        """The ranking in which the positions of a pool compete for room."""
        later = frozenset(filter(self._custody.is_separate, (pool.book.base, pool.book.quote)))
        return self._later_ranks[later] if later else self._ranks

    def _enter_ranking(self, position: Position) -> None:
        if not position.is_fund:
            insort(self._ranking(position.pool), _rank(position))

    def _leave_ranking(self, position: Position) -> None:
        if not position.is_fund:
            ranking = self._ranking(position.pool)
            del ranking[bisect_left(ranking, _rank(position))]

    # ---- opening ------------------------------------------------------------------------------

    def plan(self, account: Account, pool: Pool, action: AddLiquidity, more: int = 0) -> Deposit:
        """Check all but the funds for a position, if the owner had opened `more` before it.

        Errors: `TooManyPositions`, `CoverRefused`, and those of `plan_deposit`.
        """
        if self._owned[account.owner] + more >= terms.OWNER_POSITIONS_MAX:
            raise TooManyPositions(f"the owner has {terms.OWNER_POSITIONS_MAX} positions")
        deposit = plan_deposit(pool, action)
        if action.wants_cover:
            mean_tick = pool.mean_tick if pool.positions else None
            check_cover(action, deposit.move.end.tick, mean_tick, sum(pool.cover.values()))
            lots = deposit.principal[BASE] // pool.book.lot_units
            if lots < terms.COVER_LOTS_MIN:
                raise CoverRefused(
                    f"cover needs a deposit of {terms.COVER_LOTS_MIN} lots; add more"
                )
        return deposit

    def add(self, account: Account, pool: Pool, action: AddLiquidity, source: bytes) -> None:
        """Open a position.

        From: an envelope of the account with scope TRADE.
        Effects: the pool may move by less than a lot; `PoolTransfer` for that and for the
            principal; `LiquidityAdded`.
        Errors: `InsufficientFunds`, and those of `plan`; then nothing changed.
        """
        context, deposit = self._context, self.plan(account, pool, action)
        self._check_funds(account, pool, deposit)
        self.opened += 1
        position = Position(
            self.opened,
            account,
            pool,
            action.lower,
            action.upper,
            deposit.liquidity,
            context.time_ms,
            deposit.principal,
            deposit.sells,
            inside=[],
            collected=[0] * len(pool.tokens),
        )
        self._pay_in(position, deposit, source)
        if action.wants_cover:
            self._cover.set_aside(position)
        self._begin(position, source)

    def _check_funds(self, account: Account, pool: Pool, deposit: Deposit) -> None:
        for token in (BASE, QUOTE):
            self._context.money.check_free(
                account, pool.tokens[token], deposit.cost(token), "the position"
            )

    def _pay_in(self, position: Position, deposit: Deposit, source: bytes) -> None:
        for token in (BASE, QUOTE):
            self._pay(position, token, -deposit.move_cost[token], "move", source)
            self._pay(position, token, -deposit.principal[token], "principal", source)
        move = deposit.move
        token, output = (BASE, move.base) if move.is_rising else (QUOTE, move.quote)
        self._pay_network(position, token, output // FINE, "move", source)
        position.pool.move(move)

    def open_for_fund(
        self, account: Account, pool: Pool, bounds: tuple[int, int], liquidity: int, source: bytes
    ) -> None:
        """Open a fund's position. Effects: `PoolTransfer`, `LiquidityAdded`."""
        self.opened += 1
        principal = _principal(pool, bounds, liquidity)
        fields = self.opened, account, pool, *bounds, liquidity, self._context.time_ms, principal
        position = Position(
            *fields, None, inside=[], collected=[0] * len(pool.tokens), is_fund=True
        )
        for token, units in enumerate(principal):
            self._pay(position, token, -units, "principal", source)
        pool.accrue()
        self._begin(position, source)

    def _begin(self, position: Position, source: bytes) -> None:
        pool = position.pool
        self.insert(position)
        position.inside = position.growth()
        pool.book.bids.changes += 1
        pool.quote()
        where = pool.book.market, position.number, position.lower, position.upper
        what = *position.deposit, position.sells is not None, position.cover
        self._context.engine.emit(LiquidityAdded(source, position.account.address, *where, *what))

    def insert(self, position: Position) -> None:
        """Keep a position that is paid for."""
        self.by_number[position.number] = position
        self._owned[position.account.owner] += 1
        self._enter_ranking(position)
        position.pool.insert(position)
        self._custody.add(position)
        self._cover.watch(position)

    # ---- resizing -----------------------------------------------------------------------------

    def increase(self, position: Position, deposit: Deposit, source: bytes) -> None:
        """Add a deposit to a position, which is then young again.

        Its earnings are paid first, or stay due if it is too young for that.
        Effects: `PoolTransfer`.
        Errors: `InsufficientFunds`; then nothing changed.
        """
        self._check_funds(position.account, position.pool, deposit)
        self._cover.separate(position)
        self._pay_in(position, deposit, source)
        if not self.is_young(position):
            self.collect(position, source)
        before, after = position.liquidity, position.liquidity + deposit.liquidity
        counters = zip(position.growth(), position.inside, strict=True)
        position.inside = [now - (now - then) * before // after for now, then in counters]
        paid = zip(position.deposit, deposit.principal, strict=True)
        base, quote = (min(earlier + more, AMOUNT_MAX) for earlier, more in paid)
        position.deposit = base, quote
        self.increased_ms[position.number] = self._context.time_ms
        self._change(position, deposit.liquidity)

    def decrease(self, position: Position, kept: int, source: bytes) -> None:
        """Pay out a position's earnings, and all but `kept` liquidity. Effects: `PoolTransfer`."""
        self._cover.limit(position, kept)
        self.collect(position, source)
        position.scale_history(kept)
        self.resize(position, kept - position.liquidity, source)

    def resize(self, position: Position, liquidity: int, source: bytes) -> None:
        """Add liquidity to a position that has just collected, or below 0 take some out."""
        pool, bounds = position.pool, (position.lower, position.upper)
        if liquidity == -position.liquidity:
            self.remove([position], "removed", source)
            return
        for token, units in enumerate(_principal(pool, bounds, liquidity)):
            self._pay(position, token, -units, "principal", source)
        self._change(position, liquidity)

    def _change(self, position: Position, liquidity: int) -> None:
        pool = position.pool
        self._leave_ranking(position)
        position.liquidity += liquidity
        self._enter_ranking(position)
        pool.curve.change(position.lower, position.upper, liquidity)
        pool.book.bids.changes += 1
        pool.quote()

    # ---- earnings and the end -----------------------------------------------------------------

    def is_young(self, position: Position) -> bool:
        """Whether a position would forfeit its earnings if it ended now."""
        since_ms = self.increased_ms.get(position.number, position.since_ms)
        return not position.is_fund and self._context.time_ms - since_ms < terms.YOUNG_MS

    def check_collectable(self, position: Position) -> None:
        """Check that a position may collect. Errors: `PositionTooYoung`."""
        if self.is_young(position):
            raise PositionTooYoung(f"position {position.number} is less than a minute old")

    def collect(self, position: Position, source: bytes) -> None:
        """Pay out a position's earnings, to the network if it is young. Effects: `PoolTransfer`.

        Other providers do not get a forfeit: one of them could be the same person.
        """
        position.pool.accrue()
        position.pool.meter.add(len(position.pool.tokens))
        for counter, units in enumerate(position.earned()):
            position.collected[counter] += units
            if self.is_young(position):
                self._pay_network(position, counter, units, "forfeit", source)
            else:
                reason = "fees" if counter < FEE_COUNTERS else "rewards"
                self._pay(position, counter, units, reason, source)
        position.inside = position.growth()

    def remove(self, positions: Iterable[Position], reason: str, source: bytes) -> None:
        """End positions. Effects: `PoolTransfer` for what each holds, and `LiquidityRemoved`."""
        ending = list(positions)
        for position in ending:
            account, pool, principal = position.account, position.pool, position.principal()
            self.collect(position, source)
            for token, units in enumerate(principal):
                self._pay(position, token, units, "principal", source)
            self._cover.release(position)
            self._custody.remove(position)
            pool.delete(position)
            del self.by_number[position.number]
            self.increased_ms.pop(position.number, None)
            self._leave_ranking(position)
            self._owned[account.owner] -= 1
            pool.book.bids.changes += 1
            what = pool.book.market, position.number, *principal, reason
            self._context.engine.emit(LiquidityRemoved(source, account.address, *what))
        for pool in {position.pool for position in ending}:
            pool.quote()

    def _pay(
        self, position: Position, counter: int, units: int, reason: str, source: bytes
    ) -> None:
        pool, to = position.pool, position.account
        self._custody.transfer(
            to, pool, pool.tokens[counter], units, reason, source, position.number
        )

    def _pay_network(
        self, position: Position, counter: int, units: int, reason: str, source: bytes
    ) -> None:
        pool, to = position.pool, self._context.accounts.fees
        self._custody.transfer(
            to, pool, pool.tokens[counter], units, reason, source, position.number
        )


def _principal(pool: Pool, bounds: tuple[int, int], liquidity: int) -> tuple[int, int]:
    """The units that a pool gets for liquidity, rounded up; both are below 0 if it is taken out."""
    is_added = liquidity > 0
    amounts = amounts_of(pool.curve.point.root, *bounds, abs(liquidity), is_added)
    base, quote = (ceil_div(part if is_added else -part, FINE) for part in amounts)
    return base, quote


def _rank(position: Position) -> tuple[int, int]:
    return -least_size(position), position.number
