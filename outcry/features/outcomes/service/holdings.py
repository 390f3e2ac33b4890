"""An account's contracts, orders and bonds in outcome markets among its holdings."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.exchange.types.actions import Side
from outcry.features.feeds.rules import Feeds
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.service.worth import PastContracts, PricedContracts
from outcry.node.risk.holdings import Holding, HoldingSource
from outcry.node.risk.past import PastReader


class OutcomeHoldings(HoldingSource):
    """Contracts count at the last trade until there is a result. All add up to the collateral."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        outcomes, account = exchange.context.get(Outcomes), exchange.accounts.get(address)
        if outcomes is None or account is None:
            return
        token, tick_units = outcomes.token, outcomes.collateral.tick_units
        for market, position in outcomes.collateral.positions.get(account, {}).items():
            units = PricedContracts.of(market, position).worth_ticks * tick_units
            is_open = not outcomes.halts.reason(market.feed)
            locked = "can be sold, or awaits the payout" if is_open else "awaits the payout"
            item = f"outcome {market.number}"
            yield Holding("outcome", item, token, units, locked, _payout_ms(exchange, market))
        for order in outcomes.trading.books.by_account.get(account, {}).values():
            if order.side is Side.BUY:
                units = order.remaining * order.price * tick_units
                item = f"outcome {order.market.number}"
                yield Holding("orders", item, token, units, is_reserved=True)
        bond, locked = outcomes.markets.bonds[account, token], "until they have paid out"
        yield Holding("bond", "outcome markets", token, bond, locked, is_reserved=True)

    def past(self, exchange: Exchange, address: bytes) -> PastReader | None:
        outcomes = exchange.context.get(Outcomes)
        return PastContracts(exchange, address).read if outcomes and outcomes.opened else None


def _payout_ms(exchange: Exchange, market: OutcomeMarket) -> int:
    """The time at which a market pays out, unless its deadline moves or it becomes void."""
    if market.feed.state == "pending":
        return market.feed.next_ms + exchange.context.the(Feeds).timing.delay_ms
    return exchange.time_ms if market.feed.has_ended else market.feed.next_ms
