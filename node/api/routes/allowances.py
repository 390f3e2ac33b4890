"""The route that shows an owner's allowance of work."""

from outcry.answers.accounts import AllowanceView
from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.exchange.work.allowance import SCALE
from outcry.exchange.work.allowances import Allowances
from outcry.node.api.route import Call
from outcry.node.api.texts import unhexed
from outcry.primitives.text.intervals import HOUR_MS


async def read_allowance(call: Call[AccountQuery, Nothing]) -> AllowanceView:
    """The allowance that all accounts of an owner share. Errors: `UnknownAccount`."""
    exchange = call.node.exchange
    account = exchange.accounts.known(unhexed(call.parameters.address))
    if not exchange.engine.meter.is_enforced:
        return AllowanceView(exchange.height, False, 0, 0, 0)
    allowance = exchange.context.the(Allowances).table.of(account)
    return AllowanceView(
        height=exchange.height,
        is_enforced=True,
        available=allowance.available(exchange.time_ms),
        size=allowance.size,
        refill_per_hour=allowance.refill(HOUR_MS) // SCALE,
    )
