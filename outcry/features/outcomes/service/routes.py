"""Routes about outcome markets. A network without the feature answers with empty lists."""

from itertools import islice

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.exchange import Exchange
from outcry.features.credentials.types.requirements import ClaimRequirementView
from outcry.features.feeds.rules import Feeds
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.service import tables, views
from outcry.features.outcomes.types import queries, responses
from outcry.features.outcomes.types.actions import CONTRACT_TICKS
from outcry.features.outcomes.types.errors import UnknownOutcome
from outcry.node.api.route import Call, Route, if_found
from outcry.node.api.texts import unhexed


async def read_outcome_terms(call: Call[Nothing, Nothing]) -> responses.OutcomeTermsView:
    """The terms in force. Errors: `OutcomesOff` if the network lacks the feature."""
    context = call.node.exchange.context
    if (outcomes := context.get(Outcomes)) is None:
        raise Outcomes.refusal()
    timing = context.the(Feeds).timing
    return responses.OutcomeTermsView(
        token=context.tokens[outcomes.token].symbol,
        contract_units=outcomes.collateral.contract_units,
        bond_units=outcomes.bond,
        opening_fee_units=outcomes.opening_fee,
        taker_ppm=outcomes.trading.taker_ppm,
        window_ms=timing.window_ms,
        delay_ms=timing.delay_ms,
        is_on=outcomes.access.is_on,
        requirement=ClaimRequirementView.of(outcomes.access.requirement),
    )


async def list_outcomes(call: Call[queries.OutcomesQuery, Nothing]) -> responses.OutcomeList:
    """A page of the markets in the state, or of the paid ones in the index.

    Prices are hundredths of the margin token, and sizes are contracts. A market is `open`, then
    `closed` while it waits for its feed, `decided` while operators can still void its `result`,
    `paying` once that is final or void, and at last `paid`. A network without outcome markets has
    empty lists, and refuses `GET /v1/outcome-terms` with E382.

    The channel `account` has `outcome_opened`, `outcome_placed`, `outcome_filled`,
    `outcome_order_closed`, `outcome_paid` and `outcome_ended` as events of the type `other`. Books
    and feeds have no channel, so poll their routes.
    """
    query, exchange = call.parameters, call.node.exchange
    if (outcomes := exchange.context.get(Outcomes)) is None:
        return responses.OutcomeList([])
    if query.state == "paid":
        return await _list_paid(call)
    async with call.services.allowance.computing_depth(call.client):
        found = (
            views.outcome_view(exchange, market)
            for market in reversed(outcomes.markets.by_number.values())
            if (query.before is None or market.number < query.before)
            and query.feed in (None, market.feed.number)
            and query.state in (None, views.state_of(exchange, market))
        )
        return responses.OutcomeList(list(islice(found, query.limit)))


async def _list_paid(call: Call[queries.OutcomesQuery, Nothing]) -> responses.OutcomeList:
    query, node = call.parameters, call.node
    prefix = () if query.feed is None else (query.feed,)
    by = tables.PAID_OF_FEED if prefix else tables.PAID_BY_NUMBER
    await call.services.wait_recorded(node.exchange.height)
    rows = await call.services.read(node.index.page, by, prefix, query.limit, query.before)
    async with call.services.allowance.computing_depth(call.client):
        return responses.OutcomeList([views.paid_view(node.exchange, row) for row in rows])


async def read_outcome(call: Call[queries.OutcomeQuery, Nothing]) -> responses.OutcomeView:
    """A market from the state, or else from the index. Errors: `UnknownOutcome`."""
    number, exchange = call.parameters.outcome, call.node.exchange
    if (market := _unpaid(exchange, number)) is not None:
        return views.outcome_view(exchange, market)
    await call.services.wait_recorded(exchange.height)
    row = await call.services.read(call.node.index.find, tables.PAID_BY_NUMBER, (number,))
    if row is None:
        raise UnknownOutcome(
            f"outcome market {number} paid out before this node's history; ask another node"
        )
    return views.paid_view(exchange, row)


async def read_outcome_book(call: Call[queries.OutcomeQuery, Nothing]) -> responses.OutcomeBookView:
    """All levels of a book. Errors: `UnknownOutcome`."""
    exchange = call.node.exchange
    if (market := _unpaid(exchange, call.parameters.outcome)) is None:
        return responses.OutcomeBookView([], [])
    book = exchange.context.the(Outcomes).trading.books.by_market[market]
    return responses.OutcomeBookView(
        book.bids.depth(CONTRACT_TICKS), book.asks.depth(CONTRACT_TICKS)
    )


async def list_outcome_trades(
    call: Call[queries.OutcomeTradesQuery, Nothing],
) -> responses.OutcomeTrades:
    """A page of a market's trades. Errors: `UnknownOutcome`."""
    query = call.parameters
    _unpaid(call.node.exchange, query.outcome)
    asked = (query.outcome,), query.limit, query.before
    rows = await call.services.read(call.node.index.page, tables.TRADES_OF_OUTCOME, *asked)
    return responses.OutcomeTrades([views.trade_view(row) for row in rows])


def _unpaid(exchange: Exchange, number: int) -> OutcomeMarket | None:
    """A market, or None if it has paid out. Errors: `UnknownOutcome` if it has never existed."""
    outcomes = exchange.context.get(Outcomes)
    if outcomes is None or not 0 < number <= outcomes.opened:
        raise UnknownOutcome(f"there is no outcome market {number}; {UnknownOutcome.advice}")
    return outcomes.markets.by_number.get(number)


async def read_outcome_account(call: Call[AccountQuery, Nothing]) -> responses.OutcomeAccountView:
    """An account's positions and orders. An unknown account has none."""
    exchange = call.node.exchange
    account = exchange.accounts.get(unhexed(call.parameters.address))
    if account is None or exchange.context.get(Outcomes) is None:
        return responses.OutcomeAccountView([], [], 0)
    async with call.services.allowance.computing_depth(call.client):
        return views.account_view(exchange, account)


async def list_outcome_history(
    call: Call[queries.OutcomeHistoryQuery, Nothing],
) -> responses.OutcomeHistory:
    """A page of an account's fills and payouts."""
    query = call.parameters
    asked = (unhexed(query.address),), query.limit, query.before
    rows = await call.services.read(call.node.index.page, tables.ENTRIES_OF_ACCOUNT, *asked)
    return responses.OutcomeHistory([views.entry_view(row) for row in rows])


def _is_from_state(query: queries.OutcomesQuery) -> bool:
    return query.state != "paid"


ROUTES = [
    Route.of(queries.TERMS, read_outcome_terms),
    Route.of(queries.OUTCOMES, list_outcomes, history=["fills"], is_complete=_is_from_state),
    Route.of(queries.OUTCOME, read_outcome, history=["fills"], is_complete=if_found),
    Route.of(queries.BOOK, read_outcome_book),
    Route.of(queries.TRADES, list_outcome_trades, history=["fills"]),
    Route.of(queries.ACCOUNT, read_outcome_account),
    Route.of(queries.HISTORY, list_outcome_history, history=["fills"]),
]
