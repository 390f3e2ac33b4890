"""Cover for impermanent loss, out of money that a sponsor has set aside: nothing is minted.

A provider can open a position at any price in an empty pool, and trade it back to the true one at
once. So a loss counts only since the position's *baseline*: what it holds at the reference price
after its first day. To falsify that, it must be open to arbitrage.

A new position's cover is set aside as far as the sponsor with most free cover has it. The reference
price is the oracle's if it prices both tokens, and otherwise the pool's mean. Free cover can be
taken back at once, so displacing a sponsor costs a fee. A decrease first takes the liquidity
without cover, and then frees cover in proportion.
"""

from collections import Counter, OrderedDict
from dataclasses import replace
from typing import NamedTuple

from outcry.exchange.counting import count
from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.custody import Custody
from outcry.features.amm.rules.deposits import check_size
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types import terms
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.primitives.liquidity.arithmetic import BASE, PPM, QUOTE


class BaselineWait(NamedTuple):
    """A baseline is taken at block time `due_ms`, if the pool's clock has reached `clock_ms`."""

    due_ms: int
    clock_ms: int


class Cover:
    """The cover of all pools.

    New positions are `waiting` for their baselines, the soonest first. `baselines` are units of
    base and quote, by the position's number; a stored position that is in neither has its deposit
    as its baseline. If a position was resized, its entry in `parts` is the liquidity that is still
    covered, as if it had been left alone.
    """

    def __init__(self, custody: Custody) -> None:
        self._context, self._custody = custody.context, custody
        self._covered: OrderedDict[int, Position] = OrderedDict()  # the oldest first
        self._set_aside: Counter[tuple[Pool, Account]] = Counter()
        self.waiting: OrderedDict[int, BaselineWait] = OrderedDict()
        self.baselines: dict[int, tuple[int, int]] = {}
        self.parts: dict[int, Position] = {}

    # ---- sponsors -----------------------------------------------------------------------------

    def offer(self, sponsor: Account, pool: Pool, units: int, source: bytes) -> None:
        """Let a sponsor have so much free cover in a pool.

        From: an envelope of the account with the scopes TRANSFER and WITHDRAW.
        Effects: `PoolTransfer`. The smallest of too many sponsors gets its free cover back, and the
            new one pays a fee.
        Errors: `DepositTooSmall`, `InsufficientFunds`; then nothing changed.
        """
        token, more, fee = pool.book.quote, units - pool.cover.get(sponsor, 0), 0
        if units:
            check_size(self._context, (token, units))
            self._context.money.check_free(sponsor, token, more, "the cover")
            if sponsor not in pool.cover and len(pool.cover) >= terms.SPONSORS_MAX:
                fee = self._displace(pool, units)
            pool.cover[sponsor] = units - fee
        else:
            pool.cover.pop(sponsor, None)
        self._pay_sponsor(sponsor, pool, -more, source)
        self._custody.add_cover(sponsor, token, -fee)
        self._custody.pay_displacement(pool, token, fee, source)

    def _displace(self, pool: Pool, units: int) -> int:
        """End the smallest sponsor's cover; the fee for that. Errors: `DepositTooSmall`.

        What is set aside counts, too, or a short-lived position would make displacing it free.
        """
        sizes = {one: free + self._set_aside[pool, one] for one, free in pool.cover.items()}
        smallest = min(sizes, key=sizes.__getitem__)
        if units <= sizes[smallest]:
            raise DepositTooSmall(
                f"the pool has {terms.SPONSORS_MAX} sponsors; give more than "
                f"{sizes[smallest]} units of token {pool.book.quote}"
            )
        self.offer(smallest, pool, 0, NO_SOURCE)
        return self._custody.displacement_fee(sizes[smallest])

    def _pay_sponsor(self, sponsor: Account, pool: Pool, units: int, source: bytes) -> None:
        self._custody.add_cover(sponsor, pool.book.quote, -units)
        self._custody.transfer(sponsor, pool, pool.book.quote, units, "cover_funding", source)

    # ---- positions ----------------------------------------------------------------------------

    def set_aside(self, position: Position) -> None:
        """Give a new position cover from the sponsor who has most."""
        free = position.pool.cover
        sponsor = position.sponsor = max(free, key=free.__getitem__)
        position.cover = min(free[sponsor], position.deposit[QUOTE] * terms.COVER_PPM // PPM)
        free[sponsor] -= position.cover
        self._wait(position, position.pool.clock_ms + terms.BASELINE_MS)

    def _wait(self, position: Position, clock_ms: int) -> None:
        due_ms = self._context.time_ms + terms.BASELINE_MS
        self.waiting[position.number] = BaselineWait(due_ms, clock_ms)

    def watch(self, position: Position) -> None:
        """Settle a position's cover when it is due, if it has any."""
        if position.sponsor is not None:
            self._covered[position.number] = position
            count(self._set_aside, (position.pool, position.sponsor), position.cover)

    def separate(self, position: Position) -> None:
        """Note what is covered of a position that is about to be resized."""
        if position.sponsor is not None and position.number not in self.parts:
            self.parts[position.number] = self._covered_part(position)

    def limit(self, position: Position, liquidity: int) -> None:
        """Cover at most so much of a position's liquidity, and free the rest of its cover."""
        self.separate(position)
        part, number = self.parts.get(position.number), position.number
        if part is None or liquidity >= part.liquidity:
            return
        self._free(position, position.cover - position.cover * liquidity // part.liquidity)
        if number in self.baselines:
            self.baselines[number] = part.share_of(self.baselines[number], liquidity)
        part.scale_history(liquidity)
        part.liquidity = liquidity
        if part.deposit[BASE] // part.pool.book.lot_units < terms.COVER_LOTS_MIN:
            self.release(position)

    def _covered_part(self, position: Position) -> Position:
        """A copy of what is covered of a position, with all counters that its pool has by now."""
        part = self.parts.get(position.number, position)
        later = [0] * (len(position.inside) - len(part.inside))
        inside, collected = part.inside + later, part.collected + later
        return replace(part, inside=inside, collected=collected, cover=0, sponsor=None)

    def _free(self, position: Position, units: int) -> None:
        sponsor, pool = position.sponsor, position.pool
        assert sponsor is not None
        if sponsor in pool.cover:
            pool.cover[sponsor] += units
        else:
            self._pay_sponsor(sponsor, pool, units, NO_SOURCE)
        count(self._set_aside, (pool, sponsor), -units)
        position.cover -= units

    def release(self, position: Position) -> None:
        """Free what is set aside for a position. A sponsor who has left gets it back."""
        if position.sponsor is None:
            return
        self._free(position, position.cover)
        position.sponsor = None
        self.parts.pop(position.number, None)
        del self._covered[position.number]
        self.waiting.pop(position.number, None)
        self.baselines.pop(position.number, None)

    def due_ms(self) -> int:
        """When the next position is old enough for its baseline, or to be paid."""
        return min(self._baseline_ms, self._payment_ms)

    @property
    def _baseline_ms(self) -> int:
        return next(iter(self.waiting.values())).due_ms if self.waiting else NEVER

    @property
    def _payment_ms(self) -> int:
        oldest = next(iter(self._covered.values()), None)
        return NEVER if oldest is None else oldest.since_ms + terms.COVER_MS

    def settle_due(self) -> None:
        """Take the baselines and pay the losses that are due. Effects: `PoolTransfer`."""
        while self._baseline_ms <= self._context.time_ms:
            number, wait = self.waiting.popitem(last=False)
            position = self._covered[number]
            if position.pool.clock_ms < wait.clock_ms:
                self._wait(position, wait.clock_ms)
            else:
                part = self._covered_part(position)
                self.baselines[number] = part.principal(position.pool.reference_root)
        while self._payment_ms <= self._context.time_ms:
            position = next(iter(self._covered.values()))
            assert position.sponsor is not None
            pool, token = position.pool, position.pool.book.quote
            units = self._payment(position)
            count(self._set_aside, (pool, position.sponsor), -units)
            position.cover -= units
            self._custody.add_cover(position.sponsor, token, -units)
            self._context.touched.add(position.sponsor)  # a restart must not forget its leaf
            self._custody.transfer(
                position.account, pool, token, units, "cover", NO_SOURCE, position.number
            )
            self.release(position)

    def _payment(self, position: Position) -> int:
        """The covered part of a position's loss; nothing if it never got its baseline."""
        if position.number in self.waiting:
            return 0
        part = self._covered_part(position)
        starts = part.deposit, self.baselines.get(position.number, part.deposit)
        return max(0, min(position.cover, *(net_loss(part, held) for held in starts)))


def net_loss(position: Position, held: tuple[int, int]) -> int:
    """The loss against holding `held`, less all earnings, in quote units at the reference price."""
    pool, root = position.pool, position.pool.reference_root
    lost = [then - now for then, now in zip(held, position.principal(root), strict=True)]
    for token, *earnings in zip(pool.tokens, position.earned(), position.collected, strict=True):
        if token in (pool.book.base, pool.book.quote):
            lost[pool.tokens.index(token)] -= sum(earnings)
    return lost[QUOTE] + (lost[BASE] * root * root >> 192)
