"""The network file: the TOML specification of a new network, written by its founders.

    plan = load_network_file(Path("network.toml"))
    plan.draft, plan.tokens

docs/operations/own-network.md shows one. Amounts in it are whole tokens; the tables `fees`,
`storage`, `service_prices` and `budgets`, and the `rules` of a market, have the names and units of
the genesis.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal, InvalidOperation
from pathlib import Path
from typing import Annotated, Any, TypeVar

import msgspec

from outcry.exchange.money.rollups import SILENCE_MS_MAX
from outcry.exchange.types import genesis
from outcry.exchange.types.network import Name, ValidatorGenesis
from outcry.exchange.types.service_prices import ServicePrices
from outcry.exchange.types.vault_terms import TREE_USE_DAYS_MAX
from outcry.node.faults import GenesisInvalid
from outcry.node.genesis.founders import Founder, GenesisDraft, draft_genesis
from outcry.node.genesis.pool import pool_terms
from outcry.primitives.amounts import AmountSetting, format_units, parse_units
from outcry.primitives.codec import Malformed, Record
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.liquidity.curve import SPACINGS
from outcry.primitives.text import document
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_json, parse_toml, read_text
from outcry.settlement import Deployer, Gift, GuardPlan, Order, TokenDeployment, TokenPlan
from outcry.settlement.deploying import preparation

FILE_BYTES_MAX = 65_536  # a larger file, of the network or of a founder: refused with E431
DAY_S = 86_400
WINDOW_S_MIN = 1_800  # for objections and their dispute; two epochs suffice if they are shorter
WINDOW_S_MAX = 30 * DAY_S  # a longer window or grace period: refused with E431
SIGNERS_MAX = preparation.GUARDED_SIGNERS_MAX
# The defaults of the releases that deployed the first two vaults.
EARLIER_TIMES = {"silence_s": DAY_S, "deadline_s": DAY_S, "window_s": 0}
TEST, COIN = "test", "coin"  # what may stand where a token's address would
TEST_DECIMALS = 18
POOL_FEE_PPM = 3_000  # of every liquidity pool, if the genesis names none

Address = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^0x[0-9a-fA-F]{40}\Z", description="an address, 0x and 40 hexadecimal digits"
    ),
]
Contract = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^(0x[0-9a-fA-F]{40}|coin|test)\Z",
        description=f'an address, 0x and 40 hexadecimal digits, or "{COIN}", or "{TEST}"',
    ),
]
Seconds = Annotated[int, msgspec.Meta(ge=1, le=365 * DAY_S)]
Period = Annotated[int, msgspec.Meta(ge=0, le=WINDOW_S_MAX)]
R = TypeVar("R", bound=Record)


class TokenSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A token: `contract` is its address, "coin" for the chain's own, or "test" to have one made.

    The exchange counts it with the given `decimals`. Each operator is given `gift` of a test token.
    `void_bond` is what an envelope costs that hides no actions. Validators have the vault pay
    withdrawals that offer them `payout_fee`; without it, account owners claim their own.
    """

    symbol: genesis.Symbol
    contract: Contract
    decimals: Annotated[int, msgspec.Meta(ge=0, le=9)]
    gift: AmountSetting = 0
    void_bond: AmountSetting = 0
    payout_fee: AmountSetting | None = None


class MarketSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A market for `base`, paid in `quote`; sizes are multiples of `lot`, prices of `tick`."""

    symbol: genesis.Symbol
    base: str
    quote: str
    lot: AmountSetting
    tick: AmountSetting
    maker_ppm: int
    taker_ppm: int
    rules: dict[str, Any] = {}
    pool_fee_ppm: int = POOL_FEE_PPM


class StakingSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    token: str
    minimum: AmountSetting
    inflation_ppm: int = genesis.INFLATION_DEFAULT_PPM
    fee_share_ppm: int = genesis.FEE_SHARE_DEFAULT_PPM
    unbonding_epochs: int = 2
    day_s: Annotated[int, msgspec.Meta(ge=1, le=DAY_S)] | None = None
    admission: bool | None = None
    seats: Annotated[int, msgspec.Meta(ge=genesis.SEATS_MIN, le=SIGNERS_MAX)] | None = None


class FounderSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A validator: the file that `outcry init` printed, and whose wallet stakes how much.

    `address` is where others dial it, as /ip4/203.0.113.7/tcp/4001; it is not in the genesis.
    """

    keys: str
    operator: Address
    stake: AmountSetting
    address: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^/[0-9a-z]+/[0-9A-Za-z.:-]+/tcp/[0-9]{1,5}\Z",
            description="where others dial it, such as /ip4/203.0.113.7/tcp/4001",
        ),
    ]


class PoolSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Private payments from the start: `keys` is the file that a ceremony has made.

    By symbol, `fees` are the network's for each shielding and proof, and `daily` may always leave.
    """

    keys: str
    fees: dict[str, AmountSetting] = {}
    daily: dict[str, AmountSetting] = {}


class NetworkFile(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The contents of a network file.

    docs/operations/own-network.md explains the vault's times, and `_times` has further defaults.

    silence_s, deadline_s  from two epochs or 12 hours, whichever is shorter, to a year
    window_s               from two epochs or 30 minutes, whichever is shorter, to 30 days; or 0
    grace_s                from the window to 30 days
    extension_s            above the window
    tree_age_s             above the extension, and at most 13 days together with it
    blocks_min             at most all of the chain's blocks in a window (E745)
    """

    name: Name
    fee_account: Address
    tokens: Annotated[
        list[TokenSection], msgspec.Meta(min_length=2, max_length=genesis.TOKENS_ITEMS_MAX)
    ]
    markets: list[MarketSection]
    staking: StakingSection
    founders: Annotated[list[FounderSection], msgspec.Meta(min_length=1, max_length=SIGNERS_MAX)]
    epoch_s: Seconds = 3_600
    rollup_interval_s: Seconds = 60
    silence_s: Seconds = 7 * DAY_S
    deadline_s: Seconds = 7 * DAY_S
    window_s: Period = 7_200
    extension_s: Period | None = None
    tree_age_s: Period | None = None
    grace_s: Period | None = None
    blocks_min: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] | None = None
    fees: dict[str, Any] = {}
    storage: dict[str, Any] = {}
    pool: PoolSection | None = None
    service_prices: dict[str, Any] = {}
    budgets: Annotated[
        list[dict[str, Any]], msgspec.Meta(max_length=genesis.BUDGETS_ITEMS_MAX)
    ] = []


@dataclass(frozen=True)
class VaultTimes:
    """The times of a new vault. If `blocks_min` is None, the deployer measures the chain."""

    silence_s: int
    deadline_s: int
    window_s: int
    extension_s: int
    tree_age_s: int
    grace_s: int
    blocks_min: int | None


@dataclass(frozen=True)
class NetworkPlan:
    """A loaded network file, with the founders' keys.

    `tokens` tells where each token comes from, and `peers` where each validator is dialled.
    """

    draft: GenesisDraft
    tokens: list[TokenSection]
    peers: list[str]
    times: VaultTimes

    def order(self, deployer: Deployer, gas_money_wei: int = 0) -> Order:
        """The vault for it; each validator and operator gets so much of the chain's coin, too.

        Tokens that are there already are looked up. Errors: those of `Deployer.existing`.
        """
        operators = self.draft.operators()
        payers = [*operators, *(item.evm for item in self.draft.validators)]
        gifts = [Gift(account, gas_money_wei) for account in payers]
        tokens: list[TokenPlan | TokenDeployment] = []
        for number, item in enumerate(self.tokens):
            if item.contract != TEST:
                address = bytes(20) if item.contract == COIN else _address(item.contract)
                tokens.append(deployer.existing(item.symbol, address, item.decimals))
                continue
            scale = 10 ** (TEST_DECIMALS - item.decimals)
            tokens.append(TokenPlan(item.symbol, f"Test {item.symbol}", TEST_DECIMALS, scale))
            amount = scale * parse_units(item.gift, item.decimals)
            gifts += [Gift(operator, amount, number) for operator in operators]
        return Order(
            signers=self.draft.signers(),
            tokens=tokens,
            silence_s=self.times.silence_s,
            deadline_s=self.times.deadline_s,
            window_s=self.times.window_s,
            gifts=[gift for gift in gifts if gift.amount],
            version=self.draft.exchange.vault_version,
            guard=self._guard(deployer.chain_id),
        )

    def with_vault(self, version: int) -> "NetworkPlan":
        """The same network on another vault, without private payments if that cannot pay them."""
        exchange = msgspec.structs.replace(self.draft.exchange, vault_version=version)
        if not exchange.pays_notes:
            exchange = msgspec.structs.replace(exchange, pool=None)
        return replace(self, draft=replace(self.draft, exchange=exchange))

    def _guard(self, chain_id: int) -> GuardPlan | None:
        if not self.draft.exchange.has_guard:
            return None
        terms = self.draft.terms(chain_id)
        return GuardPlan(
            validators=terms.validators,
            allowances=dict(terms.allowances),
            extension_s=self.times.extension_s,
            tree_age_s=self.times.tree_age_s,
            grace_s=self.times.grace_s,
            blocks_min=self.times.blocks_min,
        )


def load_network_file(path: Path, vault_version: int = GUARDED_VERSION) -> NetworkPlan:
    """The plan in the TOML file at `path`; the files that it names lie beside it.

    With an earlier `vault_version`, the file is read as the releases with that vault have read it.
    Errors: `GenesisInvalid`, saying what to correct; `InvalidGenesis`, `KeysUnusable`.
    """
    text, defaults = _read(path), EARLIER_TIMES if vault_version < GUARDED_VERSION else {}
    try:
        spec = msgspec.convert(defaults | parse_toml(text), NetworkFile)
        _check_times(spec)
        keys = [_keys(path.parent / founder.keys) for founder in spec.founders]
        return plan_network(spec, keys, path.parent).with_vault(vault_version)
    except msgspec.ValidationError as error:
        found = mismatch(error, NetworkFile)
        what = f"{found.at(text)}{found.sentence}"
    except (TextUnreadable, Malformed) as error:
        what = str(error)
    raise GenesisInvalid(f"{path}: {what}; docs/operations/own-network.md shows such a file")


def _read(path: Path) -> str:
    """Read a network file as text.

    Errors: `GenesisInvalid`.
    """
    try:
        return read_text(path, bytes_max=FILE_BYTES_MAX)
    except OSError as error:
        raise GenesisInvalid(f"cannot read {path}: {error.strerror}") from None
    except TextUnreadable as error:
        raise GenesisInvalid(f"{path}: {error}") from None


def plan_network(spec: NetworkFile, keys: Sequence[ValidatorGenesis], folder: Path) -> NetworkPlan:
    """The plan for a network file's contents, and the public `keys` of its founders in their order.

    Paths are relative to `folder`. Errors: `Malformed`, `GenesisInvalid`, `InvalidGenesis`.
    """
    tokens = [
        genesis.Token(
            item.symbol,
            item.decimals,
            parse_units(item.void_bond, item.decimals),
            None if item.payout_fee is None else parse_units(item.payout_fee, item.decimals),
        )
        for item in spec.tokens
    ]
    if len({token.void_bond_units > 0 for token in tokens}) > 1:
        raise Malformed(
            "some tokens have a void_bond and others none, so accounts with only the others could "
            "send no sealed orders; give all tokens one, or none"
        )
    ids = {token.symbol: number for number, token in enumerate(tokens)}
    stake_token = tokens[_id(ids, spec.staking.token)]
    prices = _changed(ServicePrices(), spec.service_prices)
    exchange = genesis.ExchangeGenesis(
        chain_id=0,
        tokens=tokens,
        markets=[_market(item, ids, tokens) for item in spec.markets],
        fee_account=_address(spec.fee_account),
        powers=[],
        rollup_interval_ms=1_000 * spec.rollup_interval_s,
        staking=genesis.StakingGenesis(
            token=_id(ids, spec.staking.token),
            stake_min=parse_units(spec.staking.minimum, stake_token.decimals),
            operators=[],
            inflation_ppm=spec.staking.inflation_ppm,
            fee_share_ppm=spec.staking.fee_share_ppm,
            unbonding_epochs=spec.staking.unbonding_epochs,
            day_ms=None if spec.staking.day_s is None else 1_000 * spec.staking.day_s,
            seats=_seats(spec),
        ),
        fees=_changed(genesis.FeeRules(), spec.fees),
        storage=_changed(genesis.StorageRules(), spec.storage),
        vault_version=GUARDED_VERSION,
        pool=None if spec.pool is None else _pool(spec.pool, ids, tokens, folder),
        pool_fees_ppm=_pool_fees(spec.markets),
        service_prices=None if prices == ServicePrices() else prices,
        budgets=[document.parse(genesis.Budget, one) for one in spec.budgets] or None,
    )
    founders = [
        Founder(public, _address(item.operator), parse_units(item.stake, stake_token.decimals))
        for item, public in zip(spec.founders, keys, strict=True)
    ]
    draft = draft_genesis(spec.name, exchange, founders, epoch_ms=1_000 * spec.epoch_s)
    draft = replace(draft, admission=spec.staking.admission)
    peers = [
        f"{item.address}/p2p/{founder.keys.peer_id}"
        for item, founder in zip(spec.founders, founders, strict=True)
    ]
    return NetworkPlan(draft, spec.tokens, peers, _times(spec))


def _seats(spec: NetworkFile) -> int:
    """The number of voters. Errors: `Malformed` if a founder would have no seat."""
    founders = len(spec.founders)
    seats = spec.staking.seats or max(genesis.SEATS_DEFAULT, founders)
    if seats < founders:
        raise Malformed(f"each founder needs a seat; set seats to {founders} or more")
    return seats


def _pool_fees(markets: list[MarketSection]) -> list[int] | None:
    """None if all are the usual one: a file keeps its network id. Errors: `Malformed`."""
    fees = [market.pool_fee_ppm for market in markets]
    if set(fees) - set(SPACINGS):
        raise Malformed(f"pool_fee_ppm is one of {', '.join(map(str, SPACINGS))}")
    return fees if set(fees) - {POOL_FEE_PPM} else None


def _times(spec: NetworkFile) -> VaultTimes:
    """Fill in the defaults. They grow with a long window, so that any window fits them."""
    extension_s, tree_age_s, grace_s = spec.extension_s, spec.tree_age_s, spec.grace_s
    if extension_s is None:
        extension_s = max(preparation.EXTENSION_S, spec.window_s + DAY_S)
    if tree_age_s is None:
        tree_age_s = max(preparation.TREE_AGE_S, extension_s + DAY_S)
    if grace_s is None:
        grace_s = max(preparation.GRACE_S, spec.window_s)
    stated = spec.silence_s, spec.deadline_s, spec.window_s
    return VaultTimes(*stated, extension_s, tree_age_s, grace_s, spec.blocks_min)


def _check_times(spec: NetworkFile) -> None:
    """Raise `Malformed` if one of the vault's times is unsafe, alone or beside another."""
    # Requests are carried out at once, but the vault hears of it with the next rollup block.
    least_s = 2 * min(SILENCE_MS_MAX // 1_000, spec.epoch_s)
    if min(spec.silence_s, spec.deadline_s) < least_s:
        raise Malformed(
            "anyone could end the network between two epochs; set silence_s and deadline_s to "
            f"{least_s} or more"
        )
    if 0 < spec.window_s < (window_s := min(least_s, WINDOW_S_MIN)):
        raise Malformed(
            "validators need more time to notice a rollup block with stolen signatures; set "
            f"window_s to {window_s} or more, or to 0"
        )
    times, use_s = _times(spec), TREE_USE_DAYS_MAX * DAY_S
    if times.extension_s <= times.window_s:
        raise Malformed(f"an alarm has to extend the window; set extension_s above {spec.window_s}")
    if times.tree_age_s <= times.extension_s:
        raise Malformed(
            "a tree of validators must be final before it counts; set tree_age_s above "
            f"{times.extension_s}"
        )
    # Earlier files can have a window that is too long for this, and only get a warning.
    if times.tree_age_s + times.extension_s > use_s and (spec.tree_age_s or spec.extension_s):
        raise Malformed(
            "new nodes would lack the tree for an alarm, and stake that has left could still vote; "
            f"set extension_s and tree_age_s to at most {use_s} together"
        )
    if times.grace_s < times.window_s:
        raise Malformed(
            "validators need time to answer after an outage of the chain; set grace_s to "
            f"{times.window_s} or more"
        )


def _pool(
    section: PoolSection, ids: Mapping[str, int], tokens: list[genesis.Token], folder: Path
) -> genesis.PoolTerms:
    """Build the shielded pool's terms from its section of the network file.

    Errors: `Malformed`, `KeysUnusable`.
    """

    def in_units(amounts: Mapping[str, AmountSetting]) -> dict[str, int]:
        named = ((tokens[_id(ids, symbol.upper())], amount) for symbol, amount in amounts.items())
        return {token.symbol: parse_units(amount, token.decimals) for token, amount in named}

    return pool_terms(
        folder / section.keys, tokens, in_units(section.fees), in_units(section.daily)
    )


def _keys(path: Path) -> ValidatorGenesis:
    """What `outcry init` printed for a founder. Errors: `GenesisInvalid`."""
    try:
        return document.parse(ValidatorGenesis, parse_json(_read(path)))
    except (TextUnreadable, Malformed) as error:
        raise GenesisInvalid(f"{path} is not what outcry init printed: {error}") from None


def _market(
    section: MarketSection, ids: Mapping[str, int], tokens: list[genesis.Token]
) -> genesis.Market:
    """Build a market from its section of the network file.

    Errors: `Malformed`.
    """
    base, quote = _id(ids, section.base), _id(ids, section.quote)
    lot_units = parse_units(section.lot, tokens[base].decimals)
    try:
        price_of_lot = Decimal(section.tick) * Decimal(section.lot)
    except InvalidOperation:
        raise Malformed(f"{section.tick!r} is not a price") from None
    least = genesis.least_lot_units(section.maker_ppm, section.taker_ppm)
    if lot_units < least:
        lot = format_units(least, tokens[base].decimals)
        raise Malformed(
            f"a fee has at least one unit, which would be most of a lot in {section.symbol}; "
            f"set lot to {lot} {section.base} or more, or set maker_ppm and taker_ppm to 0"
        )
    return genesis.Market(
        symbol=section.symbol,
        base=base,
        quote=quote,
        lot_units=lot_units,
        tick_units=parse_units(str(price_of_lot), tokens[quote].decimals),
        maker_ppm=section.maker_ppm,
        taker_ppm=section.taker_ppm,
        rules=_changed(genesis.MarketRules(), section.rules),
    )


def _changed(usual: R, overrides: dict[str, Any]) -> R:
    """A record with what the file says otherwise. Errors: `Malformed`, naming the field."""
    return document.parse(type(usual), document.render(usual) | overrides)


def _id(ids: Mapping[str, int], symbol: str) -> int:
    """Return the id of the token with this symbol.

    Errors: `Malformed`.
    """
    if symbol not in ids:
        raise Malformed(f"there is no token {symbol}, only {', '.join(ids)}")
    return ids[symbol]


def _address(text: str) -> bytes:
    return bytes.fromhex(text[2:])
