"""The exchange's genesis: its tokens, markets, fee account, validators' power and stakes.

The genesis of the exchange is part of the network's genesis; two networks with different
parameters have different ids, so nothing signed for one is valid on the other.
"""

from collections.abc import Iterable
from itertools import pairwise
from typing import Annotated, Final, Literal

import msgspec

from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.service_prices import ServicePrices
from outcry.primitives.codec import AMOUNT_MAX, Bytes20, Record, Unsigned
from outcry.primitives.liquidity.curve import SPACINGS
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.validator_set import LEGACY_VALIDATORS_MAX
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX as VALIDATORS_ITEMS_MAX

PPM: Final = 1_000_000
TOKENS_ITEMS_MAX = 16
VAULT_TOKENS_MAX = 256  # as in the vault; an action that names a higher id is refused with E101
MARKETS_ITEMS_MAX = 64
SEATS_MIN = 4  # fewer voters could not do without one of them: the genesis is refused
SEATS_MAX = VALIDATORS_ITEMS_MAX  # of any network; see `seats_max`
SEATS_DEFAULT = 16  # of a new network, unless it has more founders
NO_VAULT: Final = 0  # the `vault_version` of simulations and benchmarks, which settle nothing
LAST_UNGUARDED_VAULT: Final = 2
VAULT_SIGNERS_MAX: Final = {1: 32, 2: 32, 3: 64}  # by version of the vault
COPIES_MAX = 32  # of a leased file; more: the genesis is refused
AUCTION_MS_MAX = 86_400_000  # a longer time between two auctions: the genesis is refused
REVEAL_MS_MIN = 2_000  # less time to reveal committed orders: the genesis is refused. One block
#                        takes 500 ms off it at most, so there are four however slow they are
REVEAL_MS_MAX = 5_000  # likewise when it is more,
AUCTION_RATIO = 2  # or when auctions are not so many times as far apart
BAND_PPM_MAX = 900_000  # a wider band: the genesis is refused
HALT_MS_MAX = 3_600_000  # a longer halt: the genesis is refused
TIERS_ITEMS_MAX = 10  # more tiers: the genesis is refused
BUDGETS_ITEMS_MAX = 8  # more budgets: the genesis is refused
HANDED_BACK_MAX_PPM = 500_000  # refused if traders could get back more than half of the fees
UNBONDING_DAYS: Final = 21
UNBONDING_EPOCHS_MAX = 10_000  # a longer wait for a stake: the genesis is refused
VALIDATOR_DAY_MS_MAX = 86_400_000  # also the default; a longer day: the genesis is refused
INFLATION_DEFAULT_PPM = 20_000  # of the stake tokens in the exchange, a year
FEE_SHARE_DEFAULT_PPM = 700_000  # of the fees, for those who validate
DOLLARS = ("USD", "USDC", "USDT", "DAI")  # the first that a network has is the margin
DEVELOPMENT_CHAINS: Final = frozenset({1_337, 31_337})  # only there may prices be simulated
MINUTE_MS: Final = 60_000
FUNDING_MS_MIN = 1_000  # instalments that follow each other faster: the genesis is refused

Symbol = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^[A-Z0-9]{1,12}(-[A-Z0-9]{1,12})?$",
        description="up to 12 capitals and digits, and for a market two such with a dash between",
    ),
]
FeePpm = Annotated[int, msgspec.Meta(ge=0, le=100_000)]
SharePpm = Annotated[int, msgspec.Meta(ge=0, le=PPM)]
Units = Annotated[int, msgspec.Meta(ge=1, le=AMOUNT_MAX)]


class Token(Record):
    """An ERC-20 token that the vault accepts; its id is its position in the genesis.

    `decimals` say how people write amounts: one token is 10**decimals exchange units. A sealed
    envelope that hides no actions costs its sender `void_bond_units` of one token; one with 0 does
    not count. See `exchange.money.void_bonds`. Validators have the vault pay those withdrawals
    whose fee is at least `payout_fee_units`; None: none of them.
    """

    symbol: Symbol
    decimals: Annotated[int, msgspec.Meta(ge=0, le=9)]
    void_bond_units: Unsigned = 0
    payout_fee_units: Unsigned | None = None

    @property
    def size_units(self) -> int:
        """About a cent's worth: the void bond, or as a guess a hundredth of a token."""
        return self.void_bond_units or max(1, int(10**self.decimals) // 100)


class MarketRules(Record):
    """The rules by which a market executes sequenced actions.

    auction_ms     0: continuous trading, every order meets the book when its turn comes; else the
                   orders of so much block time meet all at once, at one price
    cancels_first  whether the cancellations in a batch come before its other actions
    reveal_ms      0: orders are sent sealed or open; else an order may also be committed to by its
                   hash before an auction, and revealed within so much block time when the book has
                   closed for it; more if blocks are rare, see
                   `exchange.orders.commitments.BLOCK_MS_MAX`
    bond_units     what such a commitment puts down at least, in quote units
    band_ppm       0: orders meet at any price; else no trade is further from the reference price,
    halt_ms        and an order that insists on one halts the market for so much block time. See
                   `exchange.matching.halts`
    opening_ms     0: orders meet from the first block on; else after so much block time, in an
                   auction
    """

    auction_ms: Annotated[int, msgspec.Meta(ge=0, le=AUCTION_MS_MAX)] = 0
    cancels_first: bool = False
    reveal_ms: Annotated[int, msgspec.Meta(ge=0, le=REVEAL_MS_MAX)] = 0
    bond_units: Annotated[int, msgspec.Meta(ge=0, le=AMOUNT_MAX)] = 0
    band_ppm: Annotated[int, msgspec.Meta(ge=0, le=BAND_PPM_MAX)] = 0
    halt_ms: Annotated[int, msgspec.Meta(ge=0, le=HALT_MS_MAX)] = 0
    opening_ms: Annotated[int, msgspec.Meta(ge=0, le=AUCTION_MS_MAX)] = 0

    @property
    def contradiction(self) -> str:
        """Why no market can have these rules, after its name; empty when one can."""
        if self.reveal_ms and (
            self.reveal_ms < REVEAL_MS_MIN
            or self.auction_ms < AUCTION_RATIO * self.reveal_ms
            or not self.bond_units
        ):
            return (
                f"takes committed orders only with a bond, {REVEAL_MS_MIN} ms or more to reveal "
                f"them, and auctions at least {AUCTION_RATIO} times as far apart"
            )
        if self.auction_ms and (self.band_ppm or self.halt_ms or self.opening_ms):
            return "holds auctions all the time, so it can neither open with one nor halt"
        if bool(self.band_ppm) != bool(self.halt_ms):
            return "needs both a band and the time for which it halts, or neither"
        return ""


class Market(Record):
    """A market; the id of a spot market is its position in the genesis.

    One lot is `lot_units` units of the base token; a price of one tick means `tick_units` units
    of the quote token for one lot. So price x size x tick_units is the notional in quote units.
    """

    symbol: Symbol
    base: Annotated[int, msgspec.Meta(ge=0, lt=VAULT_TOKENS_MAX)]
    quote: Annotated[int, msgspec.Meta(ge=0, lt=VAULT_TOKENS_MAX)]
    lot_units: Annotated[int, msgspec.Meta(ge=1, le=10**12)]
    tick_units: Annotated[int, msgspec.Meta(ge=1, le=10**12)]
    maker_ppm: FeePpm
    taker_ppm: FeePpm
    rules: MarketRules = MarketRules()

    @property
    def is_perpetual(self) -> bool:
        """Whether nothing is delivered: then both sides pay and get the quote token alone."""
        return self.base == self.quote


class FeeTier(Record):
    """The fee tier of an account that traded `volume` units or more in 30 days.

    It pays less than a market's fees by these parts of them. `rebate_ppm` is its part of what
    others pay for taking its orders.
    """

    volume: Units
    maker_discount_ppm: SharePpm
    taker_discount_ppm: SharePpm
    rebate_ppm: SharePpm = 0


class FeeRules(Record):
    """The rules of fee discounts and fee distribution. See `exchange.money.fees`.

    volume_token  volumes are counted in units of it
    tiers         by ascending volume; below the first one nothing is different
    referral_ppm  the part of an account's fees that goes to its referrer
    referred_ppm  the part that it gets back itself, if it was referred
    fund          the account of the development fund
    fund_ppm      the fund's part of what is left then; the validators' is in the rules of stakes,
                  and the rest belongs to the fee account
    """

    volume_token: Annotated[int, msgspec.Meta(ge=0, lt=TOKENS_ITEMS_MAX)] = 0
    tiers: Annotated[list[FeeTier], msgspec.Meta(max_length=TIERS_ITEMS_MAX)] = msgspec.field(
        default_factory=list
    )
    referral_ppm: SharePpm = 0
    referred_ppm: SharePpm = 0
    fund: Bytes20 = bytes(20)
    fund_ppm: SharePpm = 0


class Budget(Record):
    """An account that gets `ppm` of the fees, out of the company's or the fund's `share`."""

    name: Annotated[
        str, msgspec.Meta(pattern=r"^[a-z][a-z ]{0,31}\Z", description="up to 32 small letters")
    ]
    share: Literal["company", "fund"]
    account: Bytes20
    ppm: Annotated[int, msgspec.Meta(ge=1, le=PPM)]


def rates(ppm: int, discounts: Iterable[int]) -> tuple[int, ...]:
    """A market's fee by tier, from that of accounts in none on; each is rounded up."""
    return (ppm, *(ppm - ppm * discount // PPM for discount in discounts))


def least_lot_units(*fees_ppm: int) -> int:
    """The smallest lot for which each of these fees is a whole unit at least; 1 if all are 0.

    In a market with smaller ones a fee, which is a number of units, may be far from its rate.
    """
    return max((-(-PPM // ppm) for ppm in fees_ppm if ppm), default=1)


class StorageRules(Record):
    """The terms on which validators store files; see `features.leases.rules`. Only where there are
    stakes.

    copies         so many validators keep each file
    bytes_max      of all files together, each counted once
    free_bytes     what an owner's files may have for nothing
    units_per_gib  of the stake token, for each further GiB and epoch; 0: there is no more
    """

    copies: Annotated[int, msgspec.Meta(ge=1, le=COPIES_MAX)] = 3
    bytes_max: Annotated[int, msgspec.Meta(ge=0, le=2**50)] = 50 * 2**30
    free_bytes: Annotated[int, msgspec.Meta(ge=0, le=2**40)] = 2**30
    units_per_gib: Annotated[int, msgspec.Meta(ge=0, le=10**12)] = 0


class OperatorGenesis(Record):
    """The operator of a genesis validator: deposits to `account` are staked up to `stake` units."""

    account: Bytes20
    stake: Units


class StakingGenesis(Record):
    """The rules of stakes and rewards, and the operators of the first validators by index.

    token             id of the token that is staked
    stake_min         units that a registration needs
    inflation_ppm     what a year emits, in parts of the stake tokens outside the reserve; it is
                      paid out of the reserve, and only as far as that reaches
    fee_share_ppm     the validators' part of the fees
    unbonding_epochs  how long a stake can still be slashed after its validator was in a set
    day_ms            a shorter day for the limits on changes of the set; see `validator_day_ms`
    admission         whether the operators have to admit each candidate
    seats             how many voters are elected
    """

    later = 3

    token: Annotated[int, msgspec.Meta(ge=0, lt=TOKENS_ITEMS_MAX)]
    stake_min: Units
    operators: Annotated[
        list[OperatorGenesis], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)
    ]
    inflation_ppm: SharePpm
    fee_share_ppm: SharePpm
    unbonding_epochs: Annotated[int, msgspec.Meta(ge=1, le=UNBONDING_EPOCHS_MAX)]
    day_ms: Annotated[int, msgspec.Meta(ge=1, le=VALIDATOR_DAY_MS_MAX)] | None = None
    admission: bool = False
    seats: Annotated[int, msgspec.Meta(ge=SEATS_MIN, le=SEATS_MAX)] = LEGACY_VALIDATORS_MAX


class PoolTerms(Record):
    """The terms of the shielded pool (`features.notes.rules`). Lists are by token.

    fee_units  what the network takes for each shielding and each proof
    day_units  so much may leave the pool in a day even if that is more than a quarter of it
    """

    keys: VerifyingKeys
    fee_units: Annotated[list[Unsigned], msgspec.Meta(max_length=TOKENS_ITEMS_MAX)]
    day_units: Annotated[list[Unsigned], msgspec.Meta(max_length=TOKENS_ITEMS_MAX)]

    def contradiction(self, tokens: int, chain_id: int) -> str:
        """Why no pool on this chain can have these terms, after "the pool"; empty if one can."""
        from outcry.primitives.notes import soundness  # the kernel's loader: slow to import

        if not len(self.fee_units) == len(self.day_units) == tokens:
            return f"needs a fee and a daily amount for each of the {tokens} tokens"
        if flaw := soundness.flaw_of(self.keys):
            return f"cannot check proofs: {flaw}"
        if chain_id in DEVELOPMENT_CHAINS:
            return ""
        if soundness.is_forgeable(self.keys):
            return "needs the keys of a ceremony, except on a development chain"
        if not all(self.fee_units + self.day_units):
            return "needs fees and daily amounts above 0, except on a development chain"
        return ""


class ExchangeGenesis(Record):
    """Everything that the exchange's first state depends on.

    `chain_id` is the EVM chain that holds the money. `powers` are the validators' voting powers
    by index: deposits are credited when more than two thirds of their sum reported them.
    `rollup_interval_ms` is the shortest block time between two rollup blocks. Without `staking`
    the set of validators never changes. `fee_account` is that of the company that runs the
    exchange. `funding_ms` is the minute of perpetual markets, whose hour has sixty of them; only a
    development chain can have another one. Only from `vault_version` 2 on can the vault pay private
    notes; their `pool` is open from the start, or when the validators resolve that.
    `pool_fees_ppm` are the fees of the liquidity pools by market, if not all have the usual one.
    `service_prices` replace the usual ones, and `budgets` divide shares of the fees further.
    """

    later = 6

    chain_id: Unsigned
    tokens: Annotated[list[Token], msgspec.Meta(min_length=2, max_length=TOKENS_ITEMS_MAX)]
    markets: Annotated[list[Market], msgspec.Meta(min_length=1, max_length=MARKETS_ITEMS_MAX)]
    fee_account: Bytes20
    powers: Annotated[list[Unsigned], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)]
    rollup_interval_ms: Unsigned
    staking: StakingGenesis | None = None
    fees: FeeRules = FeeRules()
    storage: StorageRules = StorageRules()
    funding_ms: Annotated[int, msgspec.Meta(ge=FUNDING_MS_MIN, le=AMOUNT_MAX // 120)] = MINUTE_MS
    vault_version: Annotated[int, msgspec.Meta(ge=NO_VAULT, le=3)] = 1
    pool: PoolTerms | None = None
    pool_fees_ppm: Annotated[list[Unsigned], msgspec.Meta(max_length=MARKETS_ITEMS_MAX)] | None = (
        None
    )
    service_prices: ServicePrices | None = None
    budgets: Annotated[list[Budget], msgspec.Meta(max_length=BUDGETS_ITEMS_MAX)] | None = None

    @property
    def prices(self) -> ServicePrices:
        """The prices of services."""
        return self.service_prices or ServicePrices()

    def share(self, name: str) -> tuple[bytes, int]:
        """The account of the "fund" or the "company", and its part of the fees in ppm."""
        if name == "fund":
            return self.fees.fund, self.fees.fund_ppm
        validators_ppm = 0 if self.staking is None else self.staking.fee_share_ppm
        return self.fee_account, PPM - validators_ppm - self.fees.fund_ppm

    @property
    def pays_notes(self) -> bool:
        """Whether the vault can pay private notes after the end."""
        return self.vault_version > 1

    @property
    def has_guard(self) -> bool:
        """Whether rollup blocks state terms to the vault: allowances and trees of validators."""
        return self.vault_version > LAST_UNGUARDED_VAULT

    @property
    def validator_day_ms(self) -> int:
        """The day by which changes of the validator set are limited.

        On a development chain it is 0 unless the genesis names one: the limits go by epochs there.
        """
        if self.staking is not None and self.staking.day_ms is not None:
            return self.staking.day_ms
        return 0 if self.chain_id in DEVELOPMENT_CHAINS else VALIDATOR_DAY_MS_MAX

    def holders(self) -> list[bytes] | None:
        """Who holds the places in the first set; None where that does not matter."""
        return None if self.staking is None else [item.account for item in self.staking.operators]


def margin_token(genesis: ExchangeGenesis) -> int | None:
    """The token in which positions are settled; without one a network has no perpetual markets."""
    symbols = [token.symbol for token in genesis.tokens]
    return next((symbols.index(symbol) for symbol in DOLLARS if symbol in symbols), None)


def seats_max(genesis: ExchangeGenesis) -> int:
    """The most voters that a network can have: its vault must take all of them as signers.

    With `NO_VAULT`, which only a development chain allows, the limit is that of the agreement.
    """
    version = genesis.vault_version
    return SEATS_MAX if version == NO_VAULT else VAULT_SIGNERS_MAX[version]


def check_genesis(genesis: ExchangeGenesis) -> None:
    """What the shape alone does not say.

    Errors: `InvalidGenesis`.
    """
    tokens = len(genesis.tokens)
    for market in genesis.markets:
        if market.base >= tokens or market.quote >= tokens or market.base == market.quote:
            raise InvalidGenesis(
                f"market {market.symbol} must trade two different tokens of 0..{tokens - 1}"
            )
        if market.rules.contradiction:
            raise InvalidGenesis(f"market {market.symbol} {market.rules.contradiction}")
    for kind, names in (
        ("token", [token.symbol for token in genesis.tokens]),
        ("market", [market.symbol for market in genesis.markets]),
    ):
        if len(set(names)) < len(names):
            raise InvalidGenesis(f"every {kind} needs a symbol of its own, not {names}")
    if not 0 < sum(genesis.powers) <= AMOUNT_MAX:
        raise InvalidGenesis("the validators' powers must add up to more than 0 and below 2^63")
    if genesis.funding_ms != MINUTE_MS and genesis.chain_id not in DEVELOPMENT_CHAINS:
        raise InvalidGenesis("funding is paid every minute, except on a development chain")
    _check_seats(genesis)
    if genesis.staking is not None:
        _check_staking(genesis, genesis.staking)
    _check_fees(genesis, genesis.fees)
    _check_services(genesis, genesis.budgets or [])
    fees = genesis.pool_fees_ppm
    if fees is not None and (len(fees) != len(genesis.markets) or set(fees) - set(SPACINGS)):
        raise InvalidGenesis(f"pool_fees_ppm needs one of {list(SPACINGS)} for each market")
    if genesis.pool is not None:
        _check_pool(genesis, genesis.pool)


def _check_seats(genesis: ExchangeGenesis) -> None:
    """Raise `InvalidGenesis` unless the founders fit the seats, and the seats fit the vault."""
    if genesis.vault_version == NO_VAULT and genesis.chain_id not in DEVELOPMENT_CHAINS:
        raise InvalidGenesis("a network needs a vault, except on a development chain")
    founders, most = len(genesis.powers), seats_max(genesis)
    seats = most if genesis.staking is None else genesis.staking.seats
    if seats > most:
        raise InvalidGenesis(f"the vault takes {most} signers, too few for {seats} seats")
    if founders > seats:
        raise InvalidGenesis(f"{seats} seats are too few for {founders} founders")


def _check_services(genesis: ExchangeGenesis, budgets: list[Budget]) -> None:
    """Check the prices of services, and the budgets. Errors: `InvalidGenesis`."""
    if genesis.prices.featured_min > genesis.prices.featured_max:
        raise InvalidGenesis("the price featured_min must not be above featured_max")
    for budget in budgets:
        _, ppm = genesis.share(budget.share)
        if sum(one.ppm for one in budgets if one.share == budget.share) > ppm:
            raise InvalidGenesis(f"the budgets of the {budget.share} exceed its {ppm} ppm")
        if budget.account in (bytes(20), genesis.fee_account, genesis.fees.fund):
            raise InvalidGenesis(f"the budget for {budget.name} needs an account of its own")


def _check_pool(genesis: ExchangeGenesis, terms: PoolTerms) -> None:
    """Raise `InvalidGenesis` if the shielded pool's terms do not fit the genesis."""
    if not genesis.pays_notes:
        raise InvalidGenesis("a pool of private notes needs the second vault")
    if flaw := terms.contradiction(len(genesis.tokens), genesis.chain_id):
        raise InvalidGenesis(f"the pool {flaw}")


def _check_staking(genesis: ExchangeGenesis, staking: StakingGenesis) -> None:
    """Raise `InvalidGenesis` if the staking parameters are inconsistent."""
    operators = staking.operators
    if staking.token >= len(genesis.tokens):
        raise InvalidGenesis(f"token {staking.token}, the one to be staked, does not exist")
    if len(operators) != len(genesis.powers):
        raise InvalidGenesis("every validator needs exactly one operator")
    if len({item.account for item in operators}) < len(operators):
        raise InvalidGenesis("every validator needs an operator of its own")
    if any(item.stake < staking.stake_min for item in operators):
        raise InvalidGenesis(f"an operator stakes less than {staking.stake_min} units")
    if sum(item.stake for item in operators) > AMOUNT_MAX:
        raise InvalidGenesis("the operators' stakes must add up to less than 2^63")


def _check_fees(genesis: ExchangeGenesis, fees: FeeRules) -> None:
    """Raise `InvalidGenesis` if the fee schedule is inconsistent."""
    tiers = fees.tiers
    if fees.volume_token >= len(genesis.tokens):
        raise InvalidGenesis(
            f"token {fees.volume_token}, in which volumes are counted, does not exist"
        )
    for lower, higher in pairwise(tiers):
        if lower.volume >= higher.volume or not _is_better(higher, lower):
            raise InvalidGenesis(
                "a tier of fees has to need more volume than the one before it, and offer no less"
            )
    handed_back = max((tier.rebate_ppm for tier in tiers), default=0)
    handed_back += fees.referral_ppm + fees.referred_ppm
    if handed_back > HANDED_BACK_MAX_PPM:
        raise InvalidGenesis(
            f"{handed_back} ppm of a fee could go back to traders, more than {HANDED_BACK_MAX_PPM}"
        )
    validators_ppm = 0 if genesis.staking is None else genesis.staking.fee_share_ppm
    if validators_ppm + fees.fund_ppm > PPM:
        raise InvalidGenesis(
            "the shares of validators and the development fund add up to more than all fees"
        )
    if fees.fund_ppm and fees.fund in (bytes(20), genesis.fee_account):
        raise InvalidGenesis("the development fund needs an account of its own")


def _is_better(higher: FeeTier, lower: FeeTier) -> bool:
    """Whether a tier offers no less than another."""
    return (
        higher.maker_discount_ppm >= lower.maker_discount_ppm
        and higher.taker_discount_ppm >= lower.taker_discount_ppm
        and higher.rebate_ppm >= lower.rebate_ppm
    )
