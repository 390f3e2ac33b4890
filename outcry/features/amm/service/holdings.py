"""An account's money in liquidity pools among its holdings."""

from collections import Counter
from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.amm.rules import Amm
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.service.worth import pool_holdings
from outcry.node.risk.holdings import Holding, HoldingSource
from outcry.node.risk.past import PastReader


class PoolHoldings(HoldingSource):
    """Positions with their uncollected earnings, and a sponsor's rewards and cover."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        amm, account = exchange.context.the(Amm), exchange.accounts.get(address)
        if account is None:
            return
        for claim in amm.custody.claims(account):
            market = claim.pool.book.symbol
            if isinstance(claim, Position):
                for token, units in claim.holdings():
                    yield Holding("pool", f"{market} position {claim.number}", token, units)
            else:
                item, locked = f"{market} rewards", "is being paid out to providers"
                yield Holding("pool", item, claim.token, claim.unspent(), locked, claim.until_ms)
        if cover := amm.custody.cover(account):
            free = Counter[int]()
            for pool in amm.pools.values():
                token, units = pool.book.quote, pool.cover.get(account, 0)
                free[token] += units
                yield Holding("pool", f"{pool.book.symbol} cover", token, units)
            for token, units in (cover - free).items():
                yield Holding("pool", "cover", token, units, "promised to providers")

    def past(self, exchange: Exchange, address: bytes) -> PastReader | None:
        return pool_holdings(exchange, address)
