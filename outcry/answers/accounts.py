"""Responses about accounts: balances, keys, names, proofs, value and risk."""

from typing import Annotated, Final

import msgspec

from outcry.answers.texts import ALWAYS, Hex, Hex20, Hex32, Number

NAMES_ITEMS_MAX: Final = 100  # accounts whose names are returned at once; for more: E401


class BalanceView(msgspec.Struct, frozen=True):
    """The units of one token that an account can use (`free`), and those that its open orders
    reserve."""

    token: Number
    symbol: str
    free: Number
    reserved: Number


class KeyView(msgspec.Struct, frozen=True):
    """A trading key. `scope` is the sum of what it may do: 1 trade, 2 transfer, 4 withdraw, 8 chat,
    16 stake.

    `next_nonce` is higher than all nonces that were used; unused ones from `nonce_min` to
    `nonce_max` are accepted as well. If `subaccount` is 0, the key acts for all accounts of its
    owner, otherwise only for that one. `broker` is the account of the broker that holds the key, or
    null.
    """

    key: Hex32
    scope: Number
    expires_ms: Number
    next_nonce: Number
    nonce_min: Annotated[Number, ALWAYS] = 0
    nonce_max: Annotated[Number, ALWAYS] = 0
    subaccount: Annotated[Number, ALWAYS] = 0
    broker: Annotated[Hex20 | None, ALWAYS] = None


class RestingNameView(msgspec.Struct, frozen=True):
    """A former name of the owner. Nobody else can take it before block time `until_ms`."""

    name: str
    until_ms: Number


class StandingView(msgspec.Struct, frozen=True):
    """The tier of an account, on which its fees depend.

    `tier` is 0 for none. `volume` is that of the last 30 days, and `next_volume` what the next tier
    needs, or null in the highest one. `referrer` is the account that referred this one. A network
    without tiers and referrals counts no volumes.
    """

    tier: Number
    volume: Number
    next_volume: Number | None
    referrer: Hex20 | None


class AccountView(msgspec.Struct, frozen=True):
    """An account after the block at `height`.

    `authorization_sequence` is -1 before the first authorization. `bonded` and `unbonding` are the
    units of the stake token that back the owner's validator. If `cancel_at_ms` is not 0, all orders
    are cancelled at that block time, unless the account postpones it.

    `owner` is the address of the main account, and `subaccount` the number of this one, 0 for the
    main account. `keys` can act for this account; the main account shows all keys. `name` is that
    of the owner, or empty; the owner can take back `resting_names`.

    `balances` has the tokens of the genesis, and `later_balances` those admitted since.
    """

    address: Hex20
    owner: Hex20
    subaccount: Number
    index: Number
    height: Number
    balances: list[BalanceView]
    keys: list[KeyView]
    authorization_sequence: int
    open_orders: Number
    waiting_withdrawals: Number
    bonded: Number
    unbonding: Number
    cancel_at_ms: Number
    fees: StandingView
    name: str
    resting_names: list[RestingNameView]
    later_balances: list[BalanceView] = []


class AllowanceView(msgspec.Struct, frozen=True):
    """An owner's allowance after the block at `height`, in units of work.

    Its money refills it by `refill_per_hour`, up to its `size`; fees can add more. The owner is
    overdrawn while `available` is not above 0. While allowances are paused, `is_enforced` is false
    and these three numbers are 0.
    """

    height: Number
    is_enforced: bool
    available: int
    size: Number
    refill_per_hour: Number


class OwnAccounts(msgspec.Struct, frozen=True):
    """All accounts of an owner: the main account, then the subaccounts by number."""

    accounts: list[AccountView]


class ProofView(msgspec.Struct, frozen=True):
    """A proof that `leaf` is number `index` of the accounts below the state root at `height`.
    Validators sign the roots at some heights: see `SignedProofView`.

    `leaf` is the digest, under "outcry/account/1" and the network, of `content`: the msgpack of the
    whole account but its open orders. `path` has the 15 siblings, left to right, for each level of
    the 16-ary tree from the leaves up; it leads to `accounts_root`. `root` is the digest, under
    "outcry/state/1" and the network, of `accounts_root`, `history` and `counters`.
    """

    height: Number
    root: Hex32
    accounts_root: Hex32
    history: Hex32
    counters: Hex
    index: Number
    leaf: Hex32
    content: Hex
    path: list[list[Hex32]]


class RootSignatureView(msgspec.Struct, frozen=True):
    """The signature of the validator with this place in the set of the epoch."""

    place: Number
    signature: Hex


class SignedProofView(msgspec.Struct, frozen=True):
    """A proof, and signatures of its root by more than two thirds of the power of `epoch`.

    Each is an Ed25519 signature of the digest, under "outcry/checkpoint/1" and the network, of the
    msgpack array [epoch, height, root].
    """

    proof: ProofView
    epoch: Number
    signatures: list[RootSignatureView]


class NameView(msgspec.Struct, frozen=True):
    """The name of the owner of `account`; empty if there is none."""

    account: Hex20
    name: str


class Names(msgspec.Struct, frozen=True):
    """One name for each account, in the order of the request."""

    names: list[NameView]


class MeasureView(msgspec.Struct, frozen=True):
    """A risk or performance figure, computed from `days` days. If too little is known it is
    null, and `reason` says why."""

    figure: float | None
    days: Number
    reason: str


class HoldingView(msgspec.Struct, frozen=True):
    """The units of a token that an account has, free and reserved, and their part of its value.

    `value` and `share_ppm` are null if the token has no reference price.
    """

    token: Number
    symbol: str
    units: Number
    value: Number | None
    share_ppm: Number | None


class AccountDayView(msgspec.Struct, frozen=True):
    """A day (UTC) on which the account had a balance. The last one has not ended.

    `opening` and `closing` are the values of the account at both ends. `gain` is the time-weighted
    return of the day: it leaves out deposits, withdrawals and transfers.
    """

    start_ms: Number
    opening: Number
    inflow: Number
    outflow: Number
    closing: Number
    gain: float


class RiskView(msgspec.Struct, frozen=True):
    """The value and the risk of an account after the block at `height`.

    Values are in units of the token `reference`, at reference prices, rounded down, and without
    stakes. `in_orders` is the part that orders reserve, and `exposure` the part that is not in the
    reference token. `value_at_risk` is the part of the value that one day in twenty costs or more,
    `maximum_drawdown` the deepest fall below an earlier peak, and `sharpe_ratio` that of a year.
    docs/trading/risk.md explains them.
    """

    address: Hex20
    height: Number
    reference: str
    value: Number
    in_orders: Number
    exposure: Number
    holdings: list[HoldingView]
    value_at_risk: MeasureView
    sharpe_ratio: MeasureView
    maximum_drawdown: MeasureView
    days: list[AccountDayView]
    later_holdings: list[HoldingView] = []


class ValuePointView(msgspec.Struct, frozen=True):
    """A point of a value history: the `value` of the holdings, and the part in `margin`."""

    time_ms: Number
    value: int
    margin: int


class ValueHistory(msgspec.Struct, frozen=True):
    """The value of all accounts of an owner in units of the token `reference`.

    `points` are at the beginnings of intervals, oldest first, at the reference prices of their
    time. The last is the total of the holdings after the block at `height`. A point that the node
    cannot tell is left out.

    Those are the points between the beginning of a day and its last deposit, withdrawal or
    transfer, and those before the oldest block that the node keeps or the owner's newest 10,000
    trades and entries. Earlier points leave out escrows, money in transit and stakes that were
    released since. In them, a liquidity position counts with the tokens that it holds now or has
    paid out since, and outcome contracts count at the owner's latest fill.
    """

    owner: Hex20
    height: Number
    reference: str
    points: list[ValuePointView]


class CollectedFeesView(msgspec.Struct, frozen=True, tag_field="type", tag="fees_collected"):
    """The share of this block's fees that an account got because the genesis gives it a part of all
    fees. `source`: fees, bond (one that another account lost)."""

    token: Number
    units: Number
    source: str
