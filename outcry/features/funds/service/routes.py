"""Routes about funds, queues and the treasury. A network without funds answers with empty lists."""

from itertools import islice

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.amm.service.statistics import read_activity
from outcry.features.funds.rules import FundQueues
from outcry.features.funds.service import views
from outcry.features.funds.service.monitor import FundMonitor
from outcry.features.funds.types import queries, responses
from outcry.features.funds.types.queries import ShieldingOwnersQuery
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed, unhexed


async def list_funds(call: Call[Nothing, Nothing]) -> responses.FundList:
    """All funds."""
    exchange = call.node.exchange
    async with call.services.allowance.computing_depth(call.client):
        context = exchange.context
        funds = [views.fund_view(context, fund) for fund in views.all_funds(context)]
    return responses.FundList(exchange.height, exchange.time_ms, funds)


async def list_fund_statistics(call: Call[Nothing, Nothing]) -> responses.FundStatisticsList:
    """The statistics of all funds."""
    context = call.node.exchange.context
    funds = views.all_funds(context)
    activity = await read_activity(call, (fund.opening.market for fund in funds))
    async with call.services.allowance.computing_depth(call.client):
        rows = [views.fund_statistics(context, fund, activity) for fund in funds]
    return responses.FundStatisticsList(activity.prices.height, activity.reference, rows)


async def list_fund_queues(call: Call[Nothing, Nothing]) -> responses.FundQueueList:
    """The queues of all funds."""
    exchange, monitor = call.node.exchange, call.node.service(FundMonitor)
    await monitor.refresh()
    async with call.services.allowance.computing_depth(call.client):
        queues = views.queue_views(exchange.context, monitor.history)
    return responses.FundQueueList(exchange.height, queues)


async def list_tickets(call: Call[AccountQuery, Nothing]) -> responses.AccountTickets:
    """An account's tickets. An unknown account has none."""
    exchange, address = call.node.exchange, unhexed(call.parameters.address)
    async with call.services.allowance.computing_depth(call.client):
        context = exchange.context
        queues, account = context.get(FundQueues), context.accounts.get(address)
        if queues is None or account is None:
            return responses.AccountTickets(exchange.height, [])
        owned = queues.tickets.by_owner.get(account.owner.address, {}).values()
        tickets = [views.ticket_view(context, one) for one in owned if one.account == address]
    return responses.AccountTickets(exchange.height, tickets)


async def read_treasury(call: Call[Nothing, Nothing]) -> responses.TreasuryView:
    """The treasury with its allocations."""
    return views.treasury_view(call.node.exchange.context)


async def list_fund_alerts(call: Call[Nothing, Nothing]) -> responses.FundAlerts:
    """The monitor's present alerts."""
    exchange, monitor = call.node.exchange, call.node.service(FundMonitor)
    await monitor.refresh()
    async with call.services.allowance.computing_depth(call.client):
        alerts = list(monitor.statistics().alerts())
    wrong_proofs = 0 if exchange.notes is None else exchange.notes.verifier.wrong
    return responses.FundAlerts(exchange.height, alerts, wrong_proofs)


async def list_shielding_owners(
    call: Call[ShieldingOwnersQuery, Nothing],
) -> responses.ShieldingOwners:
    """A page of the subaccounts in the pool's log."""
    query, monitor = call.parameters, call.node.service(FundMonitor)
    await monitor.refresh()
    async with call.services.allowance.computing_depth(call.client):
        owners = monitor.history.subaccounts
        page = islice(islice(owners.items(), query.offset, None), query.limit)
        pairs = [(hexed(account), hexed(owner)) for account, owner in page]
    treasury = views.treasury_view(call.node.exchange.context).address
    return responses.ShieldingOwners(len(owners), pairs, treasury)


ROUTES = [
    Route.of(queries.FUNDS, list_funds),
    Route.of(queries.STATISTICS, list_fund_statistics),
    Route.of(queries.QUEUES, list_fund_queues),
    Route.of(queries.TICKETS, list_tickets),
    Route.of(queries.TREASURY, read_treasury),
    Route.of(queries.ALERTS, list_fund_alerts),
    Route.of(queries.OWNERS, list_shielding_owners),
]
