"""The route that estimates how long a withdrawal would wait."""

from outcry.answers.parameters import AccountQuery, GivenNumber
from outcry.answers.queries import Nothing
from outcry.answers.settlement import OutflowLimitView, WithdrawalWait
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.outflow import OutflowLimits
from outcry.node.api.route import Call
from outcry.node.api.texts import unhexed


class WithdrawalQuery(AccountQuery, frozen=True, forbid_unknown_fields=True):
    """A new withdrawal of `units` of the token with this id; without units, those that are held."""

    token: GivenNumber
    units: GivenNumber = 0


async def read_withdrawal_wait(call: Call[WithdrawalQuery, Nothing]) -> WithdrawalWait:
    """The wait after the newest block. Errors: `UnknownAccount`, `UnknownToken`."""
    context, query = call.node.exchange.context, call.parameters
    account = context.accounts.known(unhexed(query.address))
    context.check_token(query.token)
    limits = context.get(OutflowLimits)
    held_ms = 0 if limits is None else limits.wait_ms(account.owner, query.token, query.units)
    light, covered, rollup_ms = context.get(LightRollups), None, 0
    if light is not None:
        covered = light.payable(account.owner, query.token)
        if covered is not None and query.units > covered:
            rollup_ms = max(0, min(light.full_due_ms - context.time_ms, call.node.genesis.epoch_ms))
    return WithdrawalWait(
        height=context.height,
        time_ms=context.time_ms,
        wait_ms=max(held_ms, rollup_ms),
        limit_wait_ms=held_ms,
        limit=_limit_view(limits, query.token),
        rollup_wait_ms=rollup_ms,
        covered_units=covered,
        full_rollup_fee=0 if light is None else light.price(query.token),
    )


def _limit_view(limits: OutflowLimits | None, token: int) -> OutflowLimitView | None:
    if limits is None or (limit := limits.limit(token)) is None:
        return None
    missing = limits.missing[token]
    return OutflowLimitView(limit.units, max(0, limit.room - missing), limit.small, missing)
