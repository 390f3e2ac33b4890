"""Cover for impermanent loss, out of money that a sponsor has set aside: nothing is minted.

Prices are the pool's mean over a day, which one trade cannot move.
"""

from collections import OrderedDict

from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.custody import NO_SOURCE, Custody
from outcry.features.amm.rules.deposits import check_size
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types import terms
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.primitives.liquidity.arithmetic import BASE, PPM, QUOTE, root_at


class Cover:
    """The cover of all pools."""

    def __init__(self, custody: Custody) -> None:
        self._context, self._custody = custody.context, custody
        self._covered: OrderedDict[int, Position] = OrderedDict()  # the oldest first

    # ---- sponsors -----------------------------------------------------------------------------

    def offer(self, sponsor: Account, pool: Pool, units: int, source: bytes) -> None:
        """Let a sponsor have so much free cover in a pool.

        From: an envelope of the account with the scopes TRANSFER and WITHDRAW.
        Effects: the smallest of too many sponsors gets its free cover back; `PoolTransfer`.
        Errors: `DepositTooSmall`, `InsufficientFunds`; then nothing changed.
        """
        token, more = pool.book.quote, units - pool.cover.get(sponsor, 0)
        if units:
            check_size(self._context, (token, units))
            self._context.money.check_free(sponsor, token, more, "the cover")
            if sponsor not in pool.cover and len(pool.cover) >= terms.SPONSORS_MAX:
                self._displace(pool, units)
            pool.cover[sponsor] = units
        else:
            pool.cover.pop(sponsor, None)
        self._pay_sponsor(sponsor, pool, -more, source)

    def _displace(self, pool: Pool, units: int) -> None:
        smallest = min(pool.cover, key=pool.cover.__getitem__)
        if units <= pool.cover[smallest]:
            raise DepositTooSmall(
                f"the pool has {terms.SPONSORS_MAX} sponsors; give more than "
                f"{pool.cover[smallest]} units of token {pool.book.quote}"
            )
        self.offer(smallest, pool, 0, NO_SOURCE)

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

    def watch(self, position: Position) -> None:
        """Settle a position's cover when it is due, if it has any."""
        if position.sponsor is not None:
            self._covered[position.number] = position

    def release(self, position: Position) -> None:
        """Free what is set aside for a position. A sponsor who has left gets it back."""
        sponsor, pool = position.sponsor, position.pool
        if sponsor is None:
            return
        if sponsor in pool.cover:
            pool.cover[sponsor] += position.cover
        else:
            self._pay_sponsor(sponsor, pool, position.cover, NO_SOURCE)
        position.sponsor, position.cover = None, 0
        del self._covered[position.number]

    def due_ms(self) -> int:
        """When the next position is old enough."""
        oldest = next(iter(self._covered.values()), None)
        return NEVER if oldest is None else oldest.since_ms + terms.COVER_MS

    def settle_due(self) -> None:
        """Pay the losses of the positions that are old enough. Effects: `PoolTransfer`."""
        while self.due_ms() <= self._context.time_ms:
            position = next(iter(self._covered.values()))
            assert position.sponsor is not None
            pool, token = position.pool, position.pool.book.quote
            units = max(0, min(position.cover, net_loss(position)))
            position.cover -= units
            self._custody.add_cover(position.sponsor, token, -units)
            self._context.touched.add(position.sponsor)  # a restart must not forget its leaf
            self._custody.transfer(
                position.account, pool, token, units, "cover", NO_SOURCE, position.number
            )
            self.release(position)


def net_loss(position: Position) -> int:
    """The loss against holding less the earnings in both tokens, in quote units at the mean."""
    pool, root = position.pool, root_at(position.pool.mean_tick)
    lost = [
        held - now for held, now in zip(position.deposit, position.principal(root), strict=True)
    ]
    for token, *earnings in zip(pool.tokens, position.earned(), position.collected, strict=True):
        if token in (pool.book.base, pool.book.quote):
            lost[pool.tokens.index(token)] -= sum(earnings)
    return lost[QUOTE] + (lost[BASE] * root * root >> 192)
