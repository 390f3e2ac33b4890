"""The route that estimates how long a withdrawal would wait."""

from outcry.answers.parameters import AccountQuery, GivenNumber
from outcry.answers.queries import Nothing
from outcry.answers.settlement import OutflowLimitView, VaultWindowView, WithdrawalWait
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
    query = call.parameters
    account = call.node.exchange.context.accounts.known(unhexed(query.address))
    call.node.exchange.context.check_token(query.token)
    window = await call.node.vault_window(query.token)
    context = call.node.exchange.context
    limits = context.the(OutflowLimits)
    held_ms = limits.wait_ms(account.owner, query.token, query.units)
    light, rollup_ms = context.the(LightRollups), 0
    covered = light.payable(account.owner, query.token)
    if covered is not None and query.units > covered:
        rollup_ms = max(0, min(light.full_due_ms - context.time_ms, call.node.genesis.epoch_ms))
    exchange_ms, window_ms = max(held_ms, rollup_ms), 0
    # What the daily limit holds already is taken to be above the allowance, which is far smaller.
    if window and (query.units > (window.instant_units or 0) or (held_ms and not query.units)):
        window_ms = _window_wait_ms(window, context.time_ms + exchange_ms)
    return WithdrawalWait(
        height=context.height,
        time_ms=context.time_ms,
        wait_ms=exchange_ms + window_ms,
        limit_wait_ms=held_ms,
        limit=_limit_view(limits, query.token),
        rollup_wait_ms=rollup_ms,
        covered_units=covered,
        full_rollup_fee=light.price(query.token),
        window_wait_ms=window_ms,
        window=window,
    )


def _window_wait_ms(window: VaultWindowView, commit_ms: int) -> int:
    return max(window.window_ms, (window.alarm_until_ms or 0) - commit_ms)


def _limit_view(limits: OutflowLimits, token: int) -> OutflowLimitView | None:
    if (limit := limits.limit(token)) is None:
        return None
    missing = limits.missing[token]
    return OutflowLimitView(limit.units, max(0, limit.room - missing), limit.small, missing)
