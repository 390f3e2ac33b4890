"""The feature that gives each continuous spot market a liquidity pool."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NOW
from outcry.exchange.matching.book import BookSide
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.events import NO_SOURCE, Event
from outcry.exchange.types.faults import StateCorrupt
from outcry.features.amm.rules.cover import BaselineWait, Cover
from outcry.features.amm.rules.custody import Custody
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.rules.positions import Positions
from outcry.features.amm.rules.quoting import QuoteGuard
from outcry.features.amm.rules.records import AMM, AmmRecord, LiquidityPoolRecord, PositionRecord
from outcry.features.amm.rules.rewards import Rewards
from outcry.features.amm.types.actions import (
    AddLiquidity,
    Collect,
    FundReward,
    OpenMarketWithPoolFee,
    RemoveLiquidity,
    SetCover,
)
from outcry.features.amm.types.errors import NoLiquidityPool
from outcry.features.amm.types.terms import USUAL_FEE_PPM
from outcry.features.listings.types import MarketRefused
from outcry.primitives.liquidity.curve import SPACINGS


class Amm(Custodian):
    """The liquidity `pools` by market. One that was never used is not among them."""

    actions = (AddLiquidity, RemoveLiquidity, Collect, FundReward, SetCover, OpenMarketWithPoolFee)
    exits = (RemoveLiquidity, SetCover)
    form = AMM

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.pools: dict[int, Pool] = {}
        self.custody = Custody(context)
        self.cover = Cover(self.custody)
        self._rewards = Rewards(self.custody)
        self.positions = Positions(self.custody, self.cover)
        self.guard = QuoteGuard(context)
        self._closed: set[int] = set()  # markets whose pools end with the next block
        context.the(Rollups).ask(self, self.custody.account)

    def pool(self, market: int) -> Pool:
        """The pool of an open market. Errors: `UnknownMarket`, `NoLiquidityPool`."""
        book = self.context.engine.open_for(market)
        if book.auction_ms or book.order_entry is not None:
            raise NoLiquidityPool(f"{book.symbol} has no liquidity pool")
        fees = self.context.genesis.pool_fees_ppm or ()
        fee_ppm = fees[market] if market < len(fees) else USUAL_FEE_PPM
        return self.pools.get(market) or self._empty_pool(market, fee_ppm)

    def _empty_pool(self, market: int, fee_ppm: int) -> Pool:
        book = self.context.engine.books[market]
        return Pool(self.context, book, fee_ppm, self.custody.account, self)

    def _keep(self, pool: Pool) -> None:
        self.pools[pool.book.market] = pool.book.pool = pool

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`. Errors: see where it leads; then nothing changed."""
        account, action, source = request.account, request.action, request.source
        if isinstance(action, RemoveLiquidity):
            self.positions.remove(
                [self.positions.find(account, action.position)], "removed", source
            )
        elif isinstance(action, Collect):
            position = self.positions.find(account, action.position)
            self.positions.check_collectable(position)
            self.positions.collect(position, source)
        elif isinstance(action, OpenMarketWithPoolFee):
            if action.fee_ppm not in SPACINGS:
                raise MarketRefused("no pool has this fee; choose 0.01%, 0.05%, 0.3% or 1%")
            self.context.act(replace(request, action=action.listing))
            self._keep(self._empty_pool(len(self.context.markets) - 1, action.fee_ppm))
        else:
            assert isinstance(action, AddLiquidity | FundReward | SetCover)
            pool = self.pool(action.market)
            if isinstance(action, AddLiquidity):
                self.positions.add(account, pool, action, source)
            elif isinstance(action, FundReward):
                self._rewards.fund(account, pool, action, source)
            else:
                self.cover.offer(account, pool, action.units, source)
            self._keep(pool)

    def on_move(self, pool: Pool, tick: int) -> None:
        self.custody.visit(pool, tick)
        if filled := pool.filled_range_orders():
            self.positions.remove(filled, "filled", NO_SOURCE)

    def on_close(self, pool: Pool) -> None:
        self._closed.add(pool.book.market)

    def may_quote(self, pool: Pool, side: BookSide) -> bool:
        return self.guard.allows(pool, side)

    def on_pauses_changed(self) -> None:
        for pool in self.pools.values():
            pool.republish()

    # ---- blocks -------------------------------------------------------------------------------

    def due_ms(self) -> int:
        if self._closed or self.positions.surplus() or self.guard.has_trades:
            return NOW
        return min(self._rewards.due_ms(), self.cover.due_ms())

    def begin_block(self) -> None:
        """Settle cover; end rewards, the pools of closed markets, and surplus positions.

        Then pools that cross their books trade.
        """
        self.cover.settle_due()
        self._rewards.end_due()
        for market in sorted(self._closed):
            self._dissolve(self.pools.pop(market))
        self._closed.clear()
        self.positions.remove(self.positions.surplus(), "displaced", NO_SOURCE)
        self.guard.uncross()

    def _dissolve(self, pool: Pool) -> None:
        self.positions.remove(pool.positions.values(), "closed", NO_SOURCE)
        for reward in list(pool.rewards):
            self._rewards.end(reward)
        for sponsor in list(pool.cover):
            self.cover.offer(sponsor, pool, 0, NO_SOURCE)
        pool.book.pool = None

    def after_block(self, _events: Sequence[Event]) -> None:
        self.guard.review()
        if self.context.the(Rollups).valued_height == self.context.height:
            self.custody.note_published()

    # ---- as a custodian -----------------------------------------------------------------------

    def holdings(self, account: Account) -> dict[int, int]:
        return self.custody.holdings(account)

    def holders(self) -> Iterable[Account]:
        return self.custody.holders()

    def revalued(self) -> Iterable[Account]:
        self.custody.revalued()  # so that `holdings` can use the cache
        return self.holders()

    def count_positions(self) -> int:
        return sum(len(pool.positions) for pool in self.pools.values())

    def wants_rollup(self) -> bool:
        return False

    def check_unbound(self, account: Account) -> None:
        """Nothing binds an account: what a sponsor has promised returns to it later."""
        self.custody.count_valuation(account)  # closing asks for its `holdings` next

    def leave(self, account: Account, source: bytes) -> None:
        for one in (account, *(other for _, other in sorted(account.subaccounts.items()))):
            self.positions.remove(self.custody.positions(one), "closed", source)
            for pool in self._covered_by(one):
                self.cover.offer(one, pool, 0, source)

    def give_back(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Take back free cover, and end positions that hold the token, the newest first."""
        wallet = account.wallets[token]
        wanted = wallet.free + units

        def is_short() -> bool:
            return not units or wallet.free < wanted

        for pool in self._covered_by(account):
            if is_short() and pool.book.quote == token:
                self.cover.offer(account, pool, 0, source)
        for position in reversed(self.custody.positions(account)):
            if is_short() and any(part for held, part in position.holdings() if held == token):
                self.positions.remove([position], "withdrawn", source)

    def _covered_by(self, sponsor: Account) -> list[Pool]:
        markets = sorted(self.pools) if self.custody.has_cover(sponsor) else ()
        self.context.engine.meter.look(len(markets))
        return [self.pools[market] for market in markets if sponsor in self.pools[market].cover]

    def forfeitable(self, _account: Account, _token: int) -> int:
        return 0

    def surrender(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Nothing in a pool is `forfeitable`."""

    # ---- what must hold, and what is kept -----------------------------------------------------

    def audit(self) -> None:
        """Raise `StateCorrupt` if a pool's in-range liquidity does not match its positions.

        This also runs `QuoteGuard.audit` and `Custody.audit`.
        """
        for pool in self.pools.values():
            point, positions = pool.curve.point, pool.positions.values()
            in_range = (one.liquidity for one in positions if one.lower <= point.tick < one.upper)
            if sum(in_range) != point.liquidity:
                raise StateCorrupt(f"the pool of {pool.book.symbol} has miscounted its liquidity")
            self.guard.audit(pool)
        self.custody.audit()

    def record(self) -> AmmRecord:
        cover, pools = self.cover, sorted(self.pools.items())
        return AmmRecord(
            opened=self.positions.opened,
            pools=[LiquidityPoolRecord.of(pool) for _, pool in pools],
            positions=[PositionRecord.of(one) for one in self.positions.by_number.values()],
            baselines=cover.baselines,
            waiting=[(number, *wait) for number, wait in cover.waiting.items()],
            hidden_ms={market: pool.hidden_ms for market, pool in pools if pool.hidden_ms},
            increased_ms=sorted(self.positions.increased_ms.items()),
            covered=[PositionRecord.of(cover.parts[number]) for number in sorted(cover.parts)],
        )

    def restore(self, record: AmmRecord) -> None:
        accounts = self.context.accounts.by_index
        self.positions.opened = record.opened
        self.positions.increased_ms = dict(record.increased_ms)
        for kept in record.pools:
            self._keep(self._empty_pool(kept.market, kept.fee_ppm))
        for stored in record.positions:
            position = stored.restored(self.pools[stored.market], accounts)
            self.positions.insert(position)
            if position.sponsor is not None:
                self.custody.add_cover(position.sponsor, position.pool.book.quote, position.cover)
        for kept in record.pools:
            pool = self.pools[kept.market]
            kept.restore(pool, accounts)
            pool.hidden_ms = record.hidden_ms.get(kept.market, 0)
            for reward in kept.rewards:
                self._rewards.insert(reward.restored(pool, accounts))
            for sponsor, units in pool.cover.items():
                self.custody.add_cover(sponsor, pool.book.quote, units)
            if pool.book.is_closed:
                self.on_close(pool)
        self.cover.baselines = record.baselines
        for number, *wait in record.waiting:
            self.cover.waiting[number] = BaselineWait(*wait)
        for part in record.covered:
            self.cover.parts[part.number] = part.restored(self.pools[part.market], accounts)
