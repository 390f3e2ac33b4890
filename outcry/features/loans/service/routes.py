"""Routes about loans. Owners read their positions from the pool's log, and ask for none here."""

from bisect import bisect
from typing import Final

import msgspec

from outcry.answers.queries import Nothing
from outcry.exchange import Exchange
from outcry.features.loans.rules import Loans
from outcry.features.loans.types import queries, responses
from outcry.features.loans.types.errors import NoLoans
from outcry.features.loans.types.queries import BidsQuery, RoundsQuery
from outcry.features.notes.service.relayer import open_pool
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed
from outcry.primitives.notes.cover import debt_units
from outcry.primitives.notes.entries import Round, Sold, decode_entry

BIDS_PER_TOKEN_ITEMS_MAX: Final = 1_000  # in one answer; more are on the next page


def _loans_of(exchange: Exchange) -> Loans:
    """Return the exchange's loans feature.

    Errors: `NoLoans`, `PoolClosed`.
    """
    if exchange.loans is None:
        raise NoLoans
    open_pool(exchange)
    return exchange.loans


async def read_loans(call: Call[Nothing, Nothing]) -> responses.LoansView:
    """The lenders, and the prices of collateral.

    The answer has no proof. Index and prices are in 2^-32 units of the lent token. Owners read
    their positions from the pool's log, and send a `Deal` like a payment. Without loans, these
    routes answer E133.

    The channel `account` has `bid_set`, `pledges_bought`, `round_held` and `finder_rewarded` as
    events of the type `other`.
    """
    exchange = call.node.exchange
    loans, tokens = _loans_of(exchange), exchange.genesis.tokens
    terms, sale, watch_key = loans.terms, loans.sale, loans.watch.public
    prices, good = loans.quotes.prices, loans.quotes.good
    ceilings, backing = loans.quotes.ceilings, loans.quotes.backing
    collateral = [
        responses.PledgeView(
            token,
            tokens[token].symbol,
            prices[slot],
            good[slot],
            sale.left[slot],
            sale.discounts_ppm[slot],
            sum(bid.units for bid in sale.bids[slot].values()),
            ceilings.get(slot),
            backing[slot],
            loans.deals.collateral_surcharge(token, gains=True),
            loans.deals.collateral_surcharge(token, gains=False),
        )
        for slot, token in enumerate(terms.collateral)
    ]
    return responses.LoansView(
        height=exchange.height,
        time_ms=exchange.time_ms,
        token=terms.token,
        symbol=tokens[terms.token].symbol,
        shares=terms.shares,
        lenders=msgspec.convert(loans.lenders, responses.LendersView, from_attributes=True),
        pledges=collateral,
        watch_key=None if watch_key is None else hexed(watch_key),
        is_selling=sale.is_on,
        are_lenders_waiting=loans.deals.are_lenders_waiting,
        rounds=len(loans.rounds.entries),
    )


async def list_rounds(call: Call[RoundsQuery, Nothing]) -> responses.RoundsView:
    exchange, before = call.node.exchange, call.parameters.before
    loans = _loans_of(exchange)
    count = len(loans.rounds.entries)
    newest = count if before is None else min(count, before - 1)
    numbers = range(newest, 0, -1)[: call.parameters.limit]
    return responses.RoundsView([_round_view(exchange, loans, number) for number in numbers])


def _round_view(exchange: Exchange, loans: Loans, number: int) -> responses.RoundView:
    log, place = open_pool(exchange)[0].entries, loans.rounds.entries[number - 1]
    held, tokens = decode_entry(log[place]), exchange.genesis.tokens
    assert isinstance(held, Round)
    slots = zip(held.tokens, held.taken, held.quote.prices, strict=False)
    first = bisect(loans.sale.entries, place)
    later = loans.sale.entries[first : first + 1]
    return responses.RoundView(
        number=number,
        entry=place,
        time_ms=held.time_ms,
        finder=hexed(held.finder),
        positions=len(held.positions),
        is_single=len(held.positions) == 1,
        debt=debt_units(held.debt, held.quote.index),
        seized=[
            responses.SeizedView(token, tokens[token].symbol, *values) for token, *values in slots
        ],
        health_percent=held.health_percent,
        sale=_sale_view(later[0], log[later[0]]) if later else None,
    )


def _sale_view(place: int, wire: bytes) -> responses.SaleView:
    sold = decode_entry(wire)
    assert isinstance(sold, Sold)
    surplus = sold.proceeds - sold.claim - sold.rewards
    losses = sold.reserve_loss, max(0, -surplus) - sold.reserve_loss
    money = sold.claim, sold.proceeds, sold.rewards, max(0, surplus)
    return responses.SaleView(place, sold.time_ms, *money, *losses)


async def list_bids(call: Call[BidsQuery, Nothing]) -> responses.BidsView:
    exchange = call.node.exchange
    loans, tokens = _loans_of(exchange), exchange.genesis.tokens
    queues = [loans.sale.queue(slot) for slot in range(len(loans.terms.collateral))]
    start, end = call.parameters.after, call.parameters.after + BIDS_PER_TOKEN_ITEMS_MAX
    return responses.BidsView(
        [
            responses.BidView(
                hexed(who.address), token, tokens[token].symbol, bid.discount_ppm, bid.units
            )
            for token, queue in zip(loans.terms.collateral, queues, strict=True)
            for who, bid in queue[start:end]
        ],
        end if any(len(queue) > end for queue in queues) else None,
    )


ROUTES = [
    Route.of(queries.LOANS, read_loans),
    Route.of(queries.ROUNDS, list_rounds),
    Route.of(queries.BIDS, list_bids),
]
