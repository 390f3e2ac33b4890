"""Turns the state of funds, queues and the treasury into the API's responses."""

from collections import Counter
from fractions import Fraction

from msgspec.structs import asdict

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.conservation import DAY_MS
from outcry.features.amm.rules import Amm
from outcry.features.amm.service.statistics import PoolActivity
from outcry.features.funds.rules import FundQueues, Funds, Treasury
from outcry.features.funds.rules.fund import Fund
from outcry.features.funds.rules.tickets import QueueId, QueueTicket
from outcry.features.funds.service.history import FundHistory
from outcry.features.funds.types import responses
from outcry.features.funds.types.terms import BATCH_DELAY_MS, LEVELS, TICKET_MS
from outcry.node.api.texts import hexed
from outcry.primitives.liquidity.arithmetic import PPM, Q96
from outcry.primitives.liquidity.lots import FINE


def all_funds(context: ExchangeContext) -> list[Fund]:
    """The funds of a network, which may lack the feature."""
    funds = context.get(Funds)
    return [] if funds is None else list(funds.by_id.values())


def fund_view(context: ExchangeContext, fund: Fund) -> responses.FundView:
    """A fund with its earnings up to the newest block."""
    opening, assets, limit = fund.opening, fund.assets(), fund.limit()
    pool = context.the(Amm).pools.get(opening.market)
    base, quote = assets.proceeds(assets.shares) if assets.shares else (0, 0)
    idle_base, idle_quote = assets.idle
    value = base * assets.root**2 + quote * Q96**2
    idle_value = idle_base // FINE * assets.root**2 + idle_quote // FINE * Q96**2
    return responses.FundView(
        fund=fund.id,
        market=context.engine.books[opening.market].symbol,
        base_token=opening.base,
        quote_token=opening.quote,
        lower=opening.lower,
        upper=opening.upper,
        shares=assets.shares,
        liquidity=str(assets.liquidity),
        idle=(str(idle_base), str(idle_quote)),
        base=base,
        quote=quote,
        idle_ppm=idle_value * PPM // value if value else 0,
        root=str(assets.root),
        tick=0 if pool is None else pool.curve.point.tick,
        mean_tick=0 if pool is None else pool.mean_tick,
        base_size_units=context.size_units(opening.base),
        quote_size_units=context.size_units(opening.quote),
        factory=hexed(opening.factory),
        address=hexed(fund.account.address),
        redeemable=None if limit is None else min(limit.largest, assets.shares),
    )


def fund_statistics(
    context: ExchangeContext, fund: Fund, activity: PoolActivity
) -> responses.FundStatistics:
    """A fund's part of its pool's statistics; all 0 if it has no liquidity."""
    if (position := fund.position) is None:
        symbol = context.markets[fund.opening.market].symbol
        return responses.FundStatistics(symbol, 0, 0, 0, 0, fund.id)
    point, held = position.pool.curve.point, fund.assets().proceeds(fund.shares)
    is_in_range = position.lower <= point.tick < position.upper
    share = Fraction(position.liquidity, point.liquidity) if is_in_range else Fraction()
    found = activity.statistics(position.pool, held, share, fund.tokens)
    return responses.FundStatistics(**asdict(found), fund=fund.id)


def queue_views(context: ExchangeContext, history: FundHistory) -> list[responses.FundQueueView]:
    """The queues that are or were in use, by fund and size."""
    queues = context.get(FundQueues)
    waiting = {} if queues is None else queues.tickets.by_queue
    return [
        _queue_view(context, queue, list(waiting.get(queue, {}).values()), history)
        for queue in sorted({*waiting, *history.purchases, *+history.expired.sums})
    ]


def _queue_view(
    context: ExchangeContext, queue: QueueId, tickets: list[QueueTicket], history: FundHistory
) -> responses.FundQueueView:
    """A queue with its waits. Tickets that left in smaller batches do not hasten a level."""
    (fund, shares), expired, levels = queue, history.expired.sums[queue], []
    cost = context.the(Funds).find(fund).assets().cost(shares) if tickets else (0, 0)
    covering = Counter(ticket.terms.level for ticket in tickets if ticket.covers(cost))
    lacking = {size: size - sum(covering[one] for one in LEVELS if one <= size) for size in LEVELS}
    for level in LEVELS:
        missing = max(0, min(lacking[size] for size in LEVELS if size >= level) - 1)
        arrivals = history.filled.sums[queue, level] + expired + len(tickets)
        wait_ms = BATCH_DELAY_MS + missing * DAY_MS // max(1, arrivals)
        estimate = wait_ms if wait_ms < TICKET_MS else None
        levels.append(responses.QueueLevelView(level, covering[level], missing, estimate))
    past = history.purchases[queue], history.batches.sums[queue], expired
    return responses.FundQueueView(fund, shares, len(tickets), levels, *past)


def ticket_view(context: ExchangeContext, ticket: QueueTicket) -> responses.QueueTicketView:
    """A waiting ticket."""
    terms = ticket.terms
    cost = context.the(Funds).find(terms.fund).assets().cost(terms.shares)
    offer = terms.level, terms.base, terms.quote
    return responses.QueueTicketView(
        ticket.number, *ticket.queue, *offer, ticket.covers(cost), ticket.since_ms, ticket.until_ms
    )


def treasury_view(context: ExchangeContext) -> responses.TreasuryView:
    """The treasury, or an empty view if none is appointed."""
    treasury = context.get(Treasury)
    if treasury is None or treasury.address is None:
        return responses.TreasuryView(context.height, None, None, 0, None, 0, [])
    wallets, dollar = context.accounts.known(treasury.address).wallets, treasury.dollar_token
    return responses.TreasuryView(
        height=context.height,
        address=hexed(treasury.address),
        stake_token=treasury.stake_token,
        stake_units=wallets.free(treasury.stake_token),
        dollar_token=dollar,
        dollar_units=0 if dollar is None else wallets.free(dollar),
        allocations=[
            responses.AllocationView(*queue, left.stake_units, left.dollar_units, left.until_ms)
            for queue, left in treasury.allocations.items()
        ],
    )
