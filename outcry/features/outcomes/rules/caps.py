"""The caps on open interest, which keep a false or void result from being worth its cost.

There are two ways to get one: corrupting the source, and bribing voters with a third of the power.

At the cap, two buyers cannot trade with each other, but holders can still sell. If the cap falls,
existing contracts stay. Voiding does not stop an owner who fills it, but a credential can.
"""

from fractions import Fraction
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.feeds.types.records import Feed, FeedTerms
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.pricing.rules import Pricing
from outcry.features.staking.rules.stakes import Staking

INDEX_CAP_PERCENT: Final = 1  # of the open interest from which its perpetual market is crowded
SLOW_CONTRACTS_MAX: Final = 1_000  # on a slow index, which may rest on a single pool
STAKE_CAP_PERCENT: Final = 50  # of the value of the least stake with a third of the power


def source_cap(context: ExchangeContext, feed: Feed) -> int:
    """The contracts that a feed's source can carry."""
    if isinstance(feed.terms, FeedTerms):
        return feed.terms.contracts_max
    terms = context.the(Perpetuals).find(feed.terms.index).contract.terms
    if terms.is_slow:
        return SLOW_CONTRACTS_MAX
    return terms.crowded[0] // terms.dollar * INDEX_CAP_PERCENT // 100


def stake_cap(context: ExchangeContext) -> int:
    """The contracts that the voters' own stakes can carry, rounded down."""
    inbox, staking = context.the(Inbox), context.the(Staking)
    voters = [
        (Fraction(context.accounts.known(operator).bonded, power), power)
        for operator, power in inbox.powers_by_operator().items()
        if power
    ]
    context.engine.meter.add(2 * len(voters))
    stake, missing = Fraction(), Fraction(sum(inbox.powers), 3)
    for stake_per_power, power in sorted(voters):
        bought = min(missing, Fraction(power))
        stake, missing = stake + bought * stake_per_power, missing - bought
    return (
        context.the(Pricing).value(staking.token, int(stake)) * STAKE_CAP_PERCENT // 100 // DOLLAR
    )
