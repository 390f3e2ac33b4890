"""All contracts, and the money behind them.

A buyer pays its price into the collateral, and a seller takes its price out. Prices of Yes and No
add up to one token. So two buyers create a fully paid pair, two sellers dissolve one, and a trade
between a buyer and a seller leaves the collateral as it is.

A result causes no rollup block, or a market's small fee would buy one.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Literal

from outcry.exchange.context import ExchangeContext
from outcry.exchange.counting import count
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.valuation import Valuation
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.outcomes.rules.markets import OutcomeMarket, OutcomePosition, Subject
from outcry.features.outcomes.types.actions import CONTRACT_TICKS, OutcomeAnswer
from outcry.features.outcomes.types.events import OutcomePaid


class Collateral:
    """The `units` of the margin `token` that back all contracts.

    positions  those of each account, by market
    interest   the open interest, by feed or index
    """

    def __init__(self, context: ExchangeContext, token: int) -> None:
        self._context, self.token = context, token
        self.contract_units: int = 10 ** context.tokens[token].decimals
        self.tick_units: int = self.contract_units // CONTRACT_TICKS
        self.units = 0
        self.positions: dict[Account, dict[OutcomeMarket, OutcomePosition]] = {}
        self.interest = Counter[Subject]()
        self._contracts = Counter[Account]()

    def worth(self, account: Account) -> int:
        """The units that an account would get for its contracts if all markets ended now."""
        positions = self.positions.get(account, {}).items()
        ticks = sum(
            market.payout_ticks(one.held["yes"], one.held["no"]) for market, one in positions
        )
        return ticks * self.tick_units

    def add_worth(self, valuation: Valuation, markets: Iterable[OutcomeMarket]) -> None:
        """Add their `worth` to the accounts of a valuation, which has all holders of results.

        This cannot be spread over blocks. So all contracts count one half, and only the positions
        in `markets` with a result are looked at.
        """
        token, half = self.token, self.contract_units // 2
        for account, contracts in self._contracts.items():
            if account in valuation:
                valuation[account][token] += contracts * half
        for market in markets:
            if market.feed.value is not None:
                gain = market.yes_ticks * self.tick_units - half
                for account, one in market.positions.items():
                    valuation[account][token] += (one.held["yes"] - one.held["no"]) * gain

    def pay_in(self, account: Account, units: int) -> None:
        """Move free units of an account into the collateral, or below zero out of it."""
        self._context.money.change(account, self.token, -units, 0)
        self.units += units

    def add(
        self, market: OutcomeMarket, account: Account, answer: OutcomeAnswer, size: int, paid: int
    ) -> int:
        """Give an account contracts for `paid` units, or below zero take some; return their cost.

        Those that leave cost the average, rounded up. No empty position is kept.
        """
        own = self.positions.setdefault(account, {})
        if market not in own:
            own[market] = market.positions[account] = OutcomePosition()
        cost = paid if size >= 0 else own[market].cost[answer] * size // own[market].held[answer]
        own[market].cost[answer] += cost
        own[market].held[answer] += size
        count(self._contracts, account, size)
        if answer == "yes":
            market.interest += size
            count(self.interest, market.subject, size)
        if not any(own[market].held.values()):
            del own[market], market.positions[account]
        if not own:
            del self.positions[account]
        return abs(cost)

    def redeem_pairs(self, market: OutcomeMarket, account: Account, source: bytes) -> None:
        """Pay for the pairs of Yes and No that an account has free. Effects: `OutcomePaid`."""
        position = market.positions.get(account)
        if position is not None and (pairs := min(position.free("yes"), position.free("no"))):
            self._redeem(market, account, (pairs, pairs), "pairs", source)

    def pay_out(self, market: OutcomeMarket, account: Account) -> None:
        """Pay a holder in a market whose feed has ended. Effects: `OutcomePaid`."""
        held, is_void = market.positions[account].held, market.feed.state == "void"
        sizes = held["yes"], held["no"]
        self._redeem(market, account, sizes, "void" if is_void else "result", NO_SOURCE)

    def _redeem(
        self,
        market: OutcomeMarket,
        account: Account,
        sizes: tuple[int, int],
        reason: Literal["pairs", "result", "void"],
        source: bytes,
    ) -> None:
        yes, no = sizes
        units = market.payout_ticks(yes, no) * self.tick_units
        cost = self.add(market, account, "yes", -yes, 0) + self.add(market, account, "no", -no, 0)
        self.pay_in(account, -units)
        paid = OutcomePaid(source, account.address, market.number, yes, no, units, reason, cost)
        self._context.engine.emit(paid)
