"""The accounting of liquidity pools: no pool pays with another's money, or to strangers."""

from collections import Counter

from outcry.exchange import Exchange
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Filled
from outcry.features.amm.rules import Amm
from outcry.features.amm.types.events import LiquidityAdded, LiquidityRemoved, PoolTransfer
from outcry.features.amm.types.terms import pools_address
from tests.all_features.findings import require
from tests.all_features.mandates import Mandates


class PoolLedger:
    """The money at the pools' `address`, by market and token."""

    def __init__(self, exchange: Exchange, mandates: Mandates) -> None:
        self.address = pools_address(exchange.network)
        self._exchange, self._mandates = exchange, mandates
        self.funds: dict[bytes, int] = {}  # their markets, by their accounts
        self._held: Counter[tuple[int, int]] = Counter()
        self._sponsored: Counter[tuple[object, ...]] = Counter()
        self._positions: dict[int, tuple[bytes, int]] = {}  # account and market

    def open(self, event: LiquidityAdded) -> None:
        """Book the beginning of a position."""
        self._positions[event.position] = event.account, event.market

    def end(self, event: LiquidityRemoved) -> None:
        """Book the end of a position."""
        require(self._positions.pop(event.position, None), "the position is not open")
        if event.reason == "removed" and event.account not in self.funds:
            self._mandates.use(event.source, event.account, 1, ("remove", event.position))

    def trade(self, event: Filled) -> None:
        """Book the pool's side of a trade."""
        require((event.maker_account, event.maker_fee) == (self.address, 0), "it is not the pool")
        market = self._exchange.markets[event.market]
        sold = event.size if event.side is Side.BUY else -event.size
        self._pay(event.market, market.base, sold * market.lot_units)
        self._pay(event.market, market.quote, -sold * event.price * market.tick_units)

    def transfer(self, event: PoolTransfer) -> None:
        """Book a payment of a pool, or to one."""
        purpose = "provide" if event.position else event.reason
        if event.units < 0 and event.account in self.funds:
            require(event.market == self.funds[event.account], "the fund is another market's")
        elif event.units < 0:
            allowed = purpose, event.market, self._token_as_named(event)
            self._mandates.use(event.source, event.account, -event.units, allowed)
        elif event.reason in ("move", "forfeit"):
            require(event.account == self._exchange.genesis.fee_account, "it is the network's")
        elif event.position:
            owner = self._positions.get(event.position)
            require(owner == (event.account, event.market), "the position is not the account's")
        if not event.position and event.reason != "forfeit":
            key = purpose, event.account, event.market, event.token
            self._sponsored[key] -= event.units
            require(self._sponsored[key] >= 0, "a sponsor gets more than it has given")
        self._pay(event.market, event.token, event.units)

    def _token_as_named(self, event: PoolTransfer) -> int | str | None:
        """Only a reward names its token by number."""
        market = self._exchange.markets[event.market]
        roles = {market.base: "base", market.quote: "quote"}
        return event.token if event.reason == "reward_funding" else roles.get(event.token)

    def _pay(self, market: int, token: int, units: int) -> None:
        self._held[market, token] -= units
        require(self._held[market, token] >= 0, f"pool {market} pays more than it has")

    def claims(self) -> Counter[tuple[bytes, int]]:
        """What pools owe by account and token, valued anew. Errors: `Violation` if one lacks it."""
        feature, found, left = self._exchange.context.get(Amm), Counter(), self._held.copy()
        for market, pool in () if feature is None else feature.pools.items():
            positions = pool.positions.values()
            cover = *pool.cover.items(), *((one.sponsor, one.cover) for one in positions)
            owed = [(sponsor, pool.book.quote, units) for sponsor, units in cover if units]
            for claim in (*positions, *pool.rewards):
                owed += [(claim.account, *holding) for holding in claim.holdings()]
            for account, token, units in owed:
                found[account.address, token] += units
                left[market, token] -= units
                require(min(units, left[market, token]) >= 0, f"pool {market} owes too much")
        return found
