"""The setting of a search for profit: a devnet's tokens and fees, at prices that never move.

XOM trades in three continuous markets. In `DEEP` an honest maker offers more than all others can
buy, in `WATCHED` an arbitrageur corrects false prices, and nobody looks after `QUIET`.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from random import Random

from msgspec.structs import replace

from outcry.devnet.creation import TOKENS
from outcry.devnet.markets import FEES, STANDARD
from outcry.exchange import Exchange
from outcry.exchange.types.genesis import (
    ExchangeGenesis,
    MarketRules,
    OperatorGenesis,
    StorageRules,
)
from outcry.primitives.liquidity.arithmetic import root_of, tick_at
from tests.all_features.scenario import OWNERS, TOPICS, Rates, Scenario, pool_terms, small_limits
from tests.exchange.staking.staking_world import VALIDATORS, make_staking
from tests.exchange.world import make_genesis

DEEP, WATCHED, QUIET = 0, 2, 3  # market 1 has auctions
COIN, DOLLAR = 10**8, 10**6  # the units of one XOM and of one USD
COIN_LOTS = COIN // STANDARD.lot_units
PAR = 10_000  # the outside price of XOM in ticks, which is one dollar
INDEXES = {"BTC-PERP": 500_000, "ETH-PERP": 250_000, "XOM-PERP": PAR}
SPACING = 60  # of the bounds in a pool with the usual fee
RANDOM_DOLLARS = 10_000  # that a random trader deposits in each token

CAPACITIES = re.compile(
    r"(OPEN_ORDERS|PLACES)_PER_ACCOUNT_MAX|PLACES_PER_MARKET_MAX|WITHDRAWALS_PER_OWNER_MAX"
    r"|(LEASES_PER_OWNER|(SELLER_)?LISTINGS|BUYER_PURCHASES|WAITING(_OWNER)?|RAISES)_ITEMS_MAX"
    r"|FOK_MAKERS_MAX|ORDERS_PER_MARKET_MAX|CARRIED_ITEMS_MAX"
)
"""The limits that are made small beside `LIMITS`, but leave room for an honest owner."""
BUDGETS = re.compile(r"(BLOCK|ENVELOPE)_UNITS_MAX")


def outside_value(exchange: Exchange, token: int, units: int) -> float:
    """What units of a token are worth in dollars. Each token's `size_units` are worth a cent."""
    return units / exchange.context.size_units(token) / 100


def bound_at(price: int) -> int:
    """The highest bound of a position that is not above a price in ticks."""
    return tick_at(root_of(price, STANDARD.lot_units)) // SPACING * SPACING


@dataclass(frozen=True)
class ProfitScenario(Scenario):
    """A scenario in which more limits can be small."""

    changes_parameters = False  # the honest owners have agreed to those of the genesis

    @contextmanager
    def limits(self) -> Iterator[None]:
        with (
            super().limits(),
            small_limits(self, CAPACITIES, [2, 4, 8]),
            small_limits(self, BUDGETS, [100, 200, 500]),
        ):
            yield


def profit_scenario(seed: int) -> ProfitScenario:
    """The scenario of a seed."""
    rng = Random(f"profit {seed}")
    main = TOPICS[seed % len(TOPICS)]
    return ProfitScenario(
        seed=seed,
        genesis=_genesis(rng),
        first_ms=1_800_000_000_000,
        traders=tuple(rng.sample(OWNERS, 3)),
        wealth=tuple(RANDOM_DOLLARS * 100 * token.void_bond_units for token in TOKENS),
        topics=(main, *rng.sample(("liquidity", "parents", "triggers", "shop", "margin"), 1)),
        focus=rng.choice(["spot", "listed", "perpetual", "all"]),
        moves=(0,),
        rates=Rates(
            extreme=rng.choice([0, 0.02, 0.2]),
            epoch=0.03,
            trade=0.1,
            flood=0,  # the strategy `flood` builds up state first
            crash=0,
            pause=rng.choice([0, 0, 0, 0.04]),
        ),
        has_small_limits=rng.random() < 0.3,
    )


def _genesis(rng: Random) -> ExchangeGenesis:
    rules = {
        "XOM-USD": rng.choice([MarketRules(), MarketRules(band_ppm=100_000, halt_ms=300_000)]),
        "AUCTION": MarketRules(5_000, reveal_ms=2_000, bond_units=5),
        "WATCHED": MarketRules(),
        "QUIET": MarketRules(cancels_first=rng.random() < 0.5),
    }
    operators = [OperatorGenesis(owner, 10_000) for owner in OWNERS[: len(VALIDATORS)]]
    return make_genesis(
        tokens=TOKENS,
        markets=[replace(STANDARD, symbol=symbol, rules=one) for symbol, one in rules.items()],
        staking=make_staking(operators=operators, unbonding_epochs=1),
        fees=rng.choice([FEES, replace(FEES, tiers=[])]),
        storage=StorageRules(free_bytes=2**17, units_per_gib=COIN),
        pool=pool_terms(rng),
    )
