"""Limits and defaults in docs/trading/perpetuals.md."""

from decimal import Decimal

from outcry.exchange.types.genesis import DOLLARS
from outcry.features.perpetuals.rules import (
    funding,
    guards,
    oracle,
    requirements,
    risk_limits,
    steps,
    terms,
)
from outcry.features.perpetuals.rules.deleveraging import CLASSES
from outcry.features.perpetuals.rules.departures import DEPARTURES_PER_UPDATE_MAX
from outcry.features.perpetuals.rules.liquidations import (
    DUST_DOLLARS,
    OFFERS_PER_UPDATE_MAX,
    REVIEWED_ORDERS_MIN,
    REVIEWED_ORDERS_PER_UPDATE_MAX,
)
from outcry.features.perpetuals.rules.margin import INSTALMENTS
from outcry.features.perpetuals.rules.queries import WARNING_PERCENT
from tests.exchange.perpetual_world import MARKETS, TOKENS
from tests.exchange.world import make_genesis

_TENTH = {100_000: "tenth", 10: "tenth"}
_BTC, _ETH, _XOM = terms.terms_of(make_genesis(tokens=TOKENS, markets=MARKETS))


def _percent(ppm):
    return f"{(Decimal(ppm) / 10_000).normalize():f}%"


def _tiers(market):
    return " | ".join(_percent(ppm) for _, ppm in market.tiers)


def _bounds(fund):
    limits = risk_limits.limits_for(fund, 3, 1, 1)
    row = fund, *limits, *(limit * 8 // 100 for limit in limits)
    return " | ".join(f"{dollars:,}" for dollars in row)


FIGURES = [
    f"fund, and at least {risk_limits.DAILY_DOLLARS_MIN:,} USD",
    f"more than {risk_limits.DAILY_PARTS} perpetual markets",
    f"*g* is at most {_percent(risk_limits.GAP_PPM)}",
    _bounds(0),
    _bounds(100_000),
    f"*gap margin*: {_percent(risk_limits.GAP_PPM)} of",
    f"{risk_limits.CAP_BUDGETS} budgets, and at least {risk_limits.CAP_DOLLARS_MIN:,} USD",
    *(
        f"| {it.leverage_max} | {it.asset}, {_percent(it.collateral.haircut_ppm)} |"
        for it in (_BTC, _ETH, _XOM)
    ),
    "called {}, {}, {} or {};".format(*DOLLARS),
    f"your leverage: {terms.LEVERAGE_DEFAULT} unless",
    f"a {_TENTH[requirements.STAYING_PPM]} of the positions' value stays",
    f"| BTC, ETH | {_tiers(_BTC)} |",
    f"| XOM | {_tiers(_XOM)} |",
    "from {} to {} million USD".format(*(units // 10**12 for units in _BTC.crowded)),
    "XOM: from {} to {} million".format(*(units // 10**12 for units in _XOM.crowded)),
    f"no more than {_percent(requirements.BAND_PPM)} worse than the mark",
    f"counts for {oracle.AGE_MS_MAX // 1_000} seconds",
    f"at least {oracle.SOURCES_MIN} sources that are within {_percent(oracle.SPREAD_PPM_MAX)}",
    f"differ by more than {_percent(oracle.DISSENT_PPM_MAX)}",
    f"more than {_percent(guards.JUMP_PPM_MAX)} from the mark",
    f"{guards.SILENCE_MS_MAX // 1_000} seconds without a good price",
    f"no block for {guards.OUTAGE_MS_MAX // 1_000} seconds",
    f"after {guards.CALM_UPDATES} good prices within {_percent(guards.CALM_PPM)}",
    {60_000: "after a minute of good ones"}[guards.RESTLESS_MS_MAX],
    f"takes {guards.OPENING_UPDATES} good prices ({guards.DEVELOPMENT_OPENING_UPDATES} on a",
    f"below {guards.ENDING_TICKS_MIN:,} ticks",
    f"a {INSTALMENTS}th of the rate",
    f"at most {_percent(funding.RATE_PPM_MAX)} for eight hours",
    f"more than {funding.SETTLED_PER_MINUTE_ITEMS_MAX:,} positions",
    {150: "below one and a half times"}[WARNING_PERCENT],
    f"a {_TENTH[steps.STEP_PARTS_MAX]} of it and {steps.STEP_DOLLARS_MIN:,} USD",
    f"a discount: {_percent(steps.DISCOUNT_PPM_MAX)}",
    "exceed {} times their equity, then {} times".format(*CLASSES),
    f"at most {OFFERS_PER_UPDATE_MAX:,} accounts",
    f"{REVIEWED_ORDERS_PER_UPDATE_MAX // REVIEWED_ORDERS_MIN} accounts or about",
    f"about {REVIEWED_ORDERS_PER_UPDATE_MAX:,} orders, and",
    f"worth less than {DUST_DOLLARS} USD",
    f"more than {DEPARTURES_PER_UPDATE_MAX} accounts are leaving",
    f"a {_TENTH[risk_limits.DAILY_PARTS]} of what it would have",
    f"or {risk_limits.DAILY_DOLLARS_MIN:,} USD if that is more",
]
