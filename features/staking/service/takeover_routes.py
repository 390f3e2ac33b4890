"""The route that compares the cost of a third of the power with the vault's value."""

from outcry.answers.queries import Nothing
from outcry.answers.takeover import TakeoverView
from outcry.exchange.types.faults import NoStaking
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.service.directory import Validators
from outcry.features.staking.types import queries
from outcry.node.api.route import Call, Route
from outcry.node.risk.prices import prices_in, usual_reference
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import DAY_MS


async def read_takeover(call: Call[Nothing, Nothing]) -> TakeoverView:
    """The cost of a third of the power, and the vault's value.

    Only the markets of the genesis give prices, because anybody can open others.
    Errors: `NoStaking`.
    """
    node, context = call.node, call.node.exchange.context
    staking, markets = context.genesis.staking, context.genesis.markets
    if staking is None:
        raise NoStaking
    reference, today_ms = usual_reference(markets), node.exchange.time_ms // DAY_MS * DAY_MS
    prices = await call.services.read(prices_in, node.index, markets, reference, [today_ms])

    def value(amounts: dict[int, int]) -> int:
        priced = amounts.keys() & prices.keys()
        return min(AMOUNT_MAX, round(sum(amounts[one] * prices[one].at[-1] for one in priced)))

    third, admission = node.service(Validators).cheapest_third(), context.get(ValidatorAdmission)
    held = {token: units for token, units in enumerate(context.supply) if units}
    return TakeoverView(
        stake_token=context.tokens[staking.token].symbol,
        stake=min(AMOUNT_MAX, third.stake),
        validators=third.validators,
        needs_admission=admission is not None and admission.is_required,
        reference=context.tokens[reference].symbol,
        stake_value=value({staking.token: third.stake}) if staking.token in prices else None,
        vault_value=value(held),
        unpriced=[context.tokens[token].symbol for token in held if token not in prices],
    )


ROUTES = [Route.of(queries.TAKEOVER, read_takeover)]
