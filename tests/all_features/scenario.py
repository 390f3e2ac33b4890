"""What a seed fixes before the first block: genesis, limits, and what traders prefer.

Each history prefers a few topics and markets: if everything is equally likely, few things meet.
"""

import re
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from random import Random
from unittest.mock import patch

from msgspec.structs import replace

from outcry.exchange import Exchange
from outcry.exchange.types.genesis import (
    Budget,
    ExchangeGenesis,
    FeeRules,
    FeeTier,
    Market,
    MarketRules,
    OperatorGenesis,
    PoolTerms,
    StorageRules,
    Token,
)
from outcry.features.crosschain.types import terms
from outcry.features.feeds.types.records import TIME_MS_MAX
from outcry.features.funds.rules import tickets
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.ledgers.lock_ledger import UnsignedWallet
from tests.all_features.work import exchange_modules
from tests.exchange.pool_world import KEYS
from tests.exchange.staking.staking_world import VALIDATORS, VAULT, make_staking
from tests.exchange.world import FEES, NETWORK, make_genesis

HISTORY_BLOCKS = 250
XOM, USD, ETH, BTC = TOKENS = range(4)
AUCTION_MARKET = 1
OWNERS = (*(validator.evm for validator in VALIDATORS), b"\x01" * 20, b"\x02" * 20)
"""Everybody trades. The first four also are the operators and the nodes of the first validators."""

TOPICS = (
    "orders", "triggers", "parents", "auctions", "offers", "margin", "listings", "liquidity",
    "shop", "money", "staking", "people", "notes", "loans", "resolutions", "funds", "locks",
    "proven", "outcomes",
)  # fmt: skip
"""The groups of actions. Consecutive seeds take turns in having each as their main topic."""

COMPANIONS = dict.fromkeys(("parents", "listings", "margin", "liquidity"), ("triggers",))
"""The topics that come with a main one: orders that wait are still there when something ends."""

LATEST_MS = {"proven": 1_000 * (2**32 - 200), "outcomes": TIME_MS_MAX - 200_000}
"""The latest beginnings of histories whose main topics have times of fewer bits."""

LIMITS = re.compile(
    r"\w+_PER_(BLOCK|UPDATE|MINUTE)_\w*MAX|(BIDS|KEYS|OUTDATED|UNWANTED|UNHASHED)_ITEMS_MAX"
    r"|EMPTY_LEVELS_MAX|ROLLUP_WITHDRAWALS_MAX|IMPACT_ORDERS_MAX|ALWAYS_FULL_ACCOUNTS_MAX"
    r"|(OWNER_)?POSITIONS_MAX|SPONSORS_MAX|ENVELOPE_STEPS_MAX|(PURCHASES|ARBITERS)_ITEMS_MAX"
    r"|TICKETS_MAX|OPEN_LOCKS_ITEMS_MAX|(PROVEN|ASSURED)_ORDERS_MAX|DEVELOPMENT_FLOOR_SIZES"
    r"|(SETTLEMENT|PAYMENTS|COUNT)_WORK_MAX|EPOCH_SETTLEMENTS_MAX|(DELEGATION|UNBONDING)S_ITEMS_MAX"
    r"|(DEVELOPMENT_)?ALLOWANCE_FLOOR_SIZES|(MAKERS|REPORTED_FEEDS)_ITEMS_MAX"
)
"""The constants of the exchange that some seeds make small, so that small histories reach them."""


@dataclass(frozen=True)
class Scenario:
    """The settings of one history.

    traders   the owners who send most transactions
    wealth    by token, the units of a usual deposit
    focus     the markets that get most orders: spot, auction, listed, perpetual, one or all
    moves     by how many thousandths a price may move at once
    rates     how often the rare things happen, each a probability
    """

    seed: int
    genesis: ExchangeGenesis
    first_ms: int
    traders: tuple[bytes, ...]
    wealth: tuple[int, ...]
    topics: tuple[str, ...]
    focus: str
    moves: tuple[int, ...]
    rates: "Rates"
    has_small_limits: bool

    changes_parameters = True

    @property
    def is_governed(self) -> bool:
        """Whether operators keep changing parameters, whatever the topics are."""
        return self.changes_parameters and self.seed // len(TOPICS) % 3 == 1

    @property
    def dollar(self) -> int:
        """The units of one dollar."""
        return 10 ** self.genesis.tokens[USD].decimals

    def first_state(self) -> Exchange:
        """The exchange before the first block."""
        return Exchange(self.genesis, NETWORK, VALIDATORS, VAULT)

    @contextmanager
    def limits(self) -> Iterator[None]:
        """Let two owners make a batch, and consent without keys; perhaps make `LIMITS` small."""
        with ExitStack() as stack:
            stack.enter_context(patch.dict(tickets.OWNERS_MIN, {10: 2, 50: 3, 100: 4}))
            stack.enter_context(patch.object(terms, "secp256k1", UnsignedWallet))
            stack.enter_context(small_limits(self, LIMITS, [1, 2, 3]))
            yield


@contextmanager
def small_limits(scenario: Scenario, names: re.Pattern[str], values: list[int]) -> Iterator[None]:
    """Give each of these constants one of the `values`, if the scenario has small limits."""
    with ExitStack() as stack:
        for module in exchange_modules() if scenario.has_small_limits else ():
            for name in filter(names.fullmatch, list(vars(module))):
                value = Random(f"{name} {scenario.seed}").choice(values)
                stack.enter_context(patch.object(module, name, value))
        yield


@dataclass(frozen=True)
class Rates:
    """The probabilities of an `extreme` value in an action, and of the others in a block."""

    extreme: float
    epoch: float
    trade: float
    flood: float
    crash: float
    pause: float


def seeds_of(topic: str, seeds: range) -> range:
    """Those of some consecutive seeds that have this main topic."""
    return seeds[(TOPICS.index(topic) - seeds.start) % len(TOPICS) :: len(TOPICS)]


def scenario_of(seed: int) -> Scenario:
    """The same scenario for the same seed, on every machine."""
    rng, main = Random(f"scenario {seed}"), TOPICS[seed % len(TOPICS)]
    others = rng.sample(TOPICS, rng.choice([0, 1, 3, len(TOPICS)]))
    topics = (main, main, *COMPANIONS.get(main, ()), *others)
    genesis = _with_budgets(_genesis(rng, main), Random(f"budgets {seed}"))
    usual = tuple(10 ** (token.decimals + 6) for token in genesis.tokens)
    focus = {"auctions": "auction", "listings": "listed", "margin": "one", "parents": "spot"}
    focus["liquidity"] = focus["funds"] = focus["shop"] = "spot"
    has_small_limits = rng.random() < 0.3
    latest_ms = LATEST_MS.get(main, 2**53)
    return Scenario(
        seed=seed,
        genesis=genesis,
        first_ms=rng.choice([0, 1_800_000_000_000, 1_800_000_000_000, latest_ms]),
        traders=tuple(rng.sample(OWNERS, rng.choice([2, 3, 5]))),
        wealth=rng.choice([usual, usual, (AMOUNT_MAX // 7,) * len(TOKENS)]),
        topics=topics,
        focus=focus.get(main, rng.choice(["spot", "listed", "perpetual", "one", "one", "all"])),
        moves=rng.choice([(1, 3, 6), (3, 8, 8, 30), (5, 30, 95, 300)]),
        rates=Rates(
            extreme=rng.choice([0, 0.02, 0.2]),
            epoch=0.2 if main in ("listings", "staking") else rng.choice([0.01, 0.03]),
            trade=rng.choice([0.1, 0.2, 0.35]),
            flood=rng.choice([0, 0.004]) if has_small_limits else 0.0002,
            crash=rng.choice([0, 0.01, 0.05]),
            pause=rng.choice([0.04, 0.04, 0, 0.04] if main == "resolutions" else [0, 0, 0, 0.04]),
        ),
        has_small_limits=has_small_limits,
    )


def _genesis(rng: Random, topic: str) -> ExchangeGenesis:
    decimals = rng.choice([6, 6, 6, 6, 2, 9])
    dollar = 10**decimals
    bonds = Token("XOM", 8, 1_000), Token("USD", decimals, dollar // 100, rng.choice([None, 5]))
    continuous = rng.choice(
        [
            MarketRules(),
            MarketRules(cancels_first=True),
            MarketRules(band_ppm=200_000, halt_ms=500),
            MarketRules(band_ppm=50_000, halt_ms=2_000),
            MarketRules(band_ppm=30_000, halt_ms=1_000, opening_ms=500, cancels_first=True),
        ]
    )
    auctions = MarketRules(5_000, rng.random() < 0.5, reveal_ms=2_000, bond_units=5)
    tiers = [
        FeeTier(100 * dollar, 200_000, 100_000),
        FeeTier(10**5 * dollar, 10**6, 500_000, 300_000),
    ]
    generous = FeeRules(USD, tiers, 100_000, 100_000, b"f" * 20, 100_000)
    operators = [OperatorGenesis(owner, 10_000) for owner in OWNERS[: len(VALIDATORS)]]
    is_bare = topic in ("orders", "triggers", "parents") and rng.random() < 0.2
    staking = make_staking(operators=operators, unbonding_epochs=1)
    if topic == "staking":
        staking = replace(staking, day_ms=rng.choice([None, 2_000]), seats=rng.choice([4, 32]))
    return make_genesis(
        tokens=[*bonds, Token("ETH", 8, 100), Token("BTC", 8)],
        markets=[
            Market("XOM-USD", XOM, USD, 10**6, 1, 1_000, 2_000, continuous),
            Market("ETH-USD", ETH, USD, 10**5, rng.choice([1, 100]), 0, 2_000, auctions),
        ],
        fee_account=rng.choice([FEES, FEES, FEES, OWNERS[-1]]),
        staking=None if is_bare else staking,
        fees=generous if topic == "money" else rng.choice([FeeRules(), generous, generous]),
        storage=StorageRules(free_bytes=2**20, units_per_gib=rng.choice([0, 10**6])),
        funding_ms=rng.choice([1_000, 60_000]),
        vault_version=1 if is_bare else rng.choice([2, 3, 3, 3]),
        pool=None if is_bare or topic == "resolutions" else pool_terms(rng),
    )


def _with_budgets(genesis: ExchangeGenesis, rng: Random) -> ExchangeGenesis:
    """Each share may have a budget for a part of it or for all, also in a trader's account."""
    budgets = [
        Budget(share, share, rng.choice([b"b" * 20, OWNERS[-2]]), ppm // rng.choice([1, 3]))
        for share in ("company", "fund")
        if (ppm := genesis.share(share)[1]) and rng.random() < 0.4
    ]
    return replace(genesis, budgets=budgets or None)


def pool_terms(rng: Random) -> PoolTerms:
    """Terms with a fee of 10 units, and a narrow or a wide daily limit."""
    return PoolTerms(KEYS, [10] * len(TOKENS), [rng.choice([1_000, AMOUNT_MAX])] * len(TOKENS))
