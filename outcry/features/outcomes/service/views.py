"""Outcome markets, positions and history as the API shows them."""

from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Side
from outcry.features.feeds.service.history import stored_feed
from outcry.features.feeds.service.views import feed_title, feed_view, value_text
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.rules.markets import OutcomeMarket, is_trading
from outcry.features.outcomes.service.rooms import outcome_room
from outcry.features.outcomes.service.tables import OutcomeEntryRow, PaidOutcomeRow
from outcry.features.outcomes.types import responses
from outcry.node.api.texts import hexed


def question_of(exchange: Exchange, market: OutcomeMarket) -> str:
    """A market's question, such as "Rain in Berlin: above 1 mm?"."""
    terms = market.feed.terms
    relation = "" if isinstance(terms, FeedTerms) and terms.choices else "above "
    return f"{feed_title(exchange, terms)}: {relation}{value_text(exchange, terms, market.target)}?"


def state_of(exchange: Exchange, market: OutcomeMarket) -> responses.OutcomeState:
    """The state of a market that has not paid all holders yet."""
    if market.feed.state == "pending":
        return "open" if is_trading(market.feed, exchange.time_ms) else "closed"
    return "paying" if market.feed.has_ended else "decided"


def _result_of(market: OutcomeMarket) -> responses.OutcomeResult | None:
    if market.feed.value is None:
        return "void" if market.feed.has_ended else None
    return "yes" if market.yes_ticks else "no"


def outcome_view(exchange: Exchange, market: OutcomeMarket) -> responses.OutcomeView:
    """The view of a market. One without a book has paid out."""
    outcomes = exchange.context.the(Outcomes)
    book = outcomes.trading.books.by_market.get(market)
    bids, asks = (book.bids.depth(1), book.asks.depth(1)) if book else ([], [])
    state = state_of(exchange, market) if book else "paid"
    halt = outcomes.halts.reason(market.feed) if state == "open" else ""
    return responses.OutcomeView(
        outcome=market.number,
        question=question_of(exchange, market),
        feed=feed_view(exchange, market.feed),
        target=market.target,
        opener=hexed(market.opener.address),
        state=state,
        result=_result_of(market),
        bid=bids[0][0] if bids else None,
        ask=asks[0][0] if asks else None,
        last=market.last_ticks or None,
        volume=market.volume,
        interest=market.interest,
        shared_interest=outcomes.collateral.interest[market.subject] if book else 0,
        cap=outcomes.cap(market.feed) if book else 0,
        room=outcome_room(market.number),
        halt=halt or None,
    )


def paid_view(exchange: Exchange, row: PaidOutcomeRow) -> responses.OutcomeView:
    """The view of a market that has left the state."""
    terms = row.outcome, stored_feed(row.record), row.target, Account(0, row.opener, 0)
    return outcome_view(exchange, OutcomeMarket(*terms, 0, row.last_ticks, row.volume))


def account_view(exchange: Exchange, account: Account) -> responses.OutcomeAccountView:
    """An account's positions and orders, by ascending numbers."""
    outcomes = exchange.context.the(Outcomes)
    positions = [
        responses.OutcomePositionView(
            market=outcome_view(exchange, market),
            yes=position.held["yes"],
            no=position.held["no"],
            yes_offered=position.offered["yes"],
            no_offered=position.offered["no"],
        )
        for market, position in outcomes.collateral.positions.get(account, {}).items()
    ]
    positions.sort(key=lambda one: one.market.outcome)
    orders = [
        responses.OutcomeOrderView(
            order=order.number,
            outcome=order.market.number,
            side="buy" if order.side is Side.BUY else "sell",
            answer=order.answer,
            price=order.price,
            size=order.size,
            remaining=order.remaining,
        )
        for order in outcomes.trading.books.by_account.get(account, {}).values()
    ]
    bond_units = outcomes.markets.bonds[account, outcomes.token]
    return responses.OutcomeAccountView(positions, orders, bond_units)


def trade_view(row: OutcomeEntryRow) -> responses.OutcomeTradeView:
    """The trade of a taker's fill."""
    return responses.OutcomeTradeView(
        position=row.position,
        time_ms=row.time_ms,
        side="buy" if (row.kind == "buy") == bool(row.yes_size) else "sell",
        price=row.trade_ticks,
        size=row.yes_size + row.no_size,
    )


def entry_view(row: OutcomeEntryRow) -> responses.OutcomeEntryView:
    """The view of a fill or payout."""
    amounts = row.yes_size, row.no_size, row.units, row.fee
    return responses.OutcomeEntryView(row.position, row.time_ms, row.outcome, row.kind, *amounts)
