"""The route that compares the cost of a third of the power with the vault's value."""

from outcry.answers.queries import Nothing
from outcry.answers.takeover import TakeoverView
from outcry.exchange.types.faults import NoStaking
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.service.directory import Validators
from outcry.features.staking.types import queries
from outcry.node.api.route import Call, Route
from outcry.node.risk.prices import usual_reference
from outcry.node.risk.reference import PriceSources, price_links, price_list
from outcry.primitives.codec import AMOUNT_MAX


async def read_takeover(call: Call[Nothing, Nothing]) -> TakeoverView:
    """The cost of a third of the power, and the vault's value.

    Only indexes and the markets of the genesis give prices, because anybody can open others.
    Errors: `NoStaking`.
    """
    node, context = call.node, call.node.exchange.context
    staking, markets = context.genesis.staking, context.genesis.markets
    if staking is None:
        raise NoStaking
    reference, sources = usual_reference(markets), PriceSources.of(node.exchange)
    trusted = {*sources.indexes, *range(len(markets))}
    ranks = {market: rank for market, rank in sources.ranks.items() if market in trusted}
    sources = sources._replace(ranks=ranks)
    links = await call.services.read(price_links, node.index, sources, reference)
    prices = {one.token: one for one in price_list(sources, links, reference).prices}

    def value(amounts: dict[int, int]) -> int:
        priced = amounts.keys() & prices.keys()
        return min(AMOUNT_MAX, sum(prices[one].value(amounts[one]) for one in priced))

    third = await node.service(Validators).cheapest_third()
    admission = context.the(ValidatorAdmission)
    held = {token: units for token, units in enumerate(context.supply) if units}
    return TakeoverView(
        stake_token=context.tokens[staking.token].symbol,
        stake=min(AMOUNT_MAX, third.stake),
        validators=third.validators,
        needs_admission=admission.is_required or admission.is_forced,
        reference=context.tokens[reference].symbol,
        stake_value=value({staking.token: third.stake}) if staking.token in prices else None,
        vault_value=value(held),
        unpriced=[context.tokens[token].symbol for token in held if token not in prices],
    )


ROUTES = [Route.of(queries.TAKEOVER, read_takeover)]
