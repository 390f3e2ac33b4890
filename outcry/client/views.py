"""The answers of nodes, as the SDK shows them: in ticks, lots and units, like the API.

`outcry.answers` describes the answers, and most are shown as they are. Here are those to which the
SDK gives a name of its own, or adds something.

Five are described once more, with defaults and without limits on their values, so that the SDK can
read the nodes of other releases. A test holds each field to that of the answer.
"""

import msgspec

from outcry.answers.accounts import BalanceView, KeyView, RestingNameView, StandingView
from outcry.answers.files import Files
from outcry.answers.markets import CollectedView, LaterTokenView
from outcry.answers.node import (
    CheckpointView,
    EvmView,
    GasView,
    OwnView,
    P2pView,
    PauseView,
    PeerView,
    PoolStatus,
    ProtocolView,
)
from outcry.answers.orders import EnvelopeStatus, OwnTradeView

SCORE_PARTS = 10**9  # a whole score, quality, share or cost


class EnvelopeView(EnvelopeStatus, frozen=True):
    """An envelope's status: accepted, sequenced, executed, committed, final; or rejected."""


class FillView(OwnTradeView, frozen=True):
    """A trade of an account's `order`; `side`, `role` and `fee` are its own."""


class FillList(msgspec.Struct, frozen=True):
    trades: list[FillView]


class FilesView(Files, frozen=True):
    """The files that an account keeps on a node."""


# ---- described once more ---------------------------------------------------------------------


class Status(msgspec.Struct, frozen=True):
    """A node's status; `time_ms` is the newest block's time.

    `agreement_faults_max` and `fairness_faults_max` are how many validators may fail before
    agreement, or the fairness of the order, is at risk. `signing` is false for a gateway, and for
    a validator that only watches for now; `passed_over` names validators that do not lead at
    present, `accused` those that provably signed twice, in this epoch or the last. Nodes of the
    first release say nothing of the `protocol`.

    `own` says how a validator's node stands in the network, `gas` what it can pay at the vault, and
    `clock_ahead_ms` how wrong its clock is; None where that is not known. While no block comes,
    `stalled_s` says for how long; `signer_trouble` says why the signer of its key, if that is on
    another machine, does not sign. A validator that is `asking` signs nothing until the others have
    said what it signed before it was started. A new order would wait `wait_ms` to be executed.
    `pool` is None while the network has no private payments. If it has a successor, it runs until
    `ends_ms` at least. `paused` are the parts of the exchange that have made a block fail.
    `proven_trouble` says what holds up its duties in proven markets.
    A network that is `resting` makes no blocks because nothing is due. `unreachable` names the
    validators that the node reaches neither directly nor through a relay, and `p2p` has the node's
    own addresses. `pending_proposals` were accepted and will change parameters, which last changed
    with the block at `parameters_height`.
    `idle_stake_ppm` is the share of the stake that backs no voter.
    """

    name: str
    role: str
    version: str
    network: str
    pid: int
    rss_mb: float
    ready: bool
    height: int
    round: int
    time_ms: int
    root: str
    checkpoint: CheckpointView | None
    validators: int
    agreement_faults_max: int
    fairness_faults_max: int
    peers_connected: int
    evm: EvmView
    rollup: int
    peers: list[PeerView] = []
    mempool: int = 0
    epoch: int = 0
    signing: bool = False
    passed_over: list[str] = []
    accused: list[str] = []
    protocol: ProtocolView | None = None
    own: OwnView | None = None
    gas: GasView | None = None
    clock_ahead_ms: int | None = None
    stalled_s: int = 0
    asking: bool = False
    signer_trouble: str = ""
    wait_ms: int = 0
    pool: PoolStatus | None = None
    ends_ms: int = 0
    paused: list[PauseView] = []
    resting: bool = False
    proven_trouble: str = ""
    unreachable: list[str] = []
    p2p: P2pView | None = None
    pending_proposals: int = 0
    parameters_height: int = 0
    idle_stake_ppm: int | None = None

    @property
    def protocol_version(self) -> int:
        """The version of the protocol that is in force."""
        return 1 if self.protocol is None else self.protocol.version


class AccountView(msgspec.Struct, frozen=True):
    """An account. `authorization_sequence` is that of its last authorization, -1 before it.

    `bonded` and `unbonding` are units of the stake token that back its validator. All orders
    are cancelled at block time `cancel_at_ms`, unless that is 0 or the account says so again.
    `owner` is the address of the owner's main account, `subaccount` the number of this one. The
    owner is called `name`, or nothing if it is empty, and can go back to `resting_names`.
    `waiting_withdrawals` have not come into a rollup block yet.
    """

    address: str
    index: int
    height: int
    balances: list[BalanceView]
    keys: list[KeyView]
    authorization_sequence: int
    bonded: int = 0
    unbonding: int = 0
    cancel_at_ms: int = 0
    owner: str = ""
    subaccount: int = 0
    waiting_withdrawals: int = 0
    fees: StandingView | None = None
    name: str = ""
    resting_names: list[RestingNameView] = []
    later_balances: list[BalanceView] = []

    @property
    def all_balances(self) -> list[BalanceView]:
        """The `balances`, which are those of the genesis' tokens, and the `later_balances`."""
        return [*self.balances, *self.later_balances]

    def free(self, token: int) -> int:
        """The units of a token that nothing reserves."""
        return next((item.free for item in self.all_balances if item.token == token), 0)

    def key(self, public: bytes) -> KeyView | None:
        """The account's entry for one trading key."""
        wanted = "0x" + public.hex()
        return next((item for item in self.keys if item.key == wanted), None)


class OwnAccounts(msgspec.Struct, frozen=True):
    """The accounts of one owner by number, the main one first."""

    accounts: list[AccountView]


class OrderView(msgspec.Struct, frozen=True):
    """An order. `status` is "open" or the reason why it closed; `envelope` placed it.

    Where it had waited outside the book and could not be placed when its turn came, that is
    "refused", and `code` says why.
    An open order ends by itself when block time reaches `until_ms`, unless that is 0, and shows
    `visible` lots at a time, or all where that is 0. `position` is the node's cursor: give it as
    `before` to read on.

    One outside the book has a `kind`, such as "conditional" or "twap", and is "waiting" at first;
    `trigger` is the price for which it waits, `placed_for` the order that has placed this one. It
    came at `time_ms` and ended at `ended_ms`. It has traded `traded` lots, itself or by others, for
    `quote_volume` units of the quote token, and paid a `fee` in units of what it got. All these are
    0 where there is none.

    `type` is "limit", "market", "stop-loss", "take-profit" or "trailing-stop". If the order is
    merged, its status is that of the order `current`, as which it went on at `triggered_ms`.
    """

    order: int
    market: str
    side: str
    price: int
    size: int
    filled: int
    status: str
    client_id: str
    envelope: str
    height: int
    position: int
    until_ms: int = 0
    visible: int = 0
    code: str = ""
    kind: str = ""
    trigger: int = 0
    placed_for: int = 0
    time_ms: int = 0
    ended_ms: int = 0
    traded: int = 0
    quote_volume: int = 0
    fee: int = 0
    lifetime: str = ""
    type: str = ""
    current: int = 0
    triggered_ms: int = 0


class OrderList(msgspec.Struct, frozen=True):
    orders: list[OrderView]


class MarketView(msgspec.Struct, frozen=True):
    """A market as the node describes it.

    auction_ms     0: orders meet at once; else all together, whenever block time reaches a
                   multiple of it
    cancels_first  whether the cancellations in a block come before its other actions
    reveal_ms      how long an auction waits for orders that were committed to, 0: there are none
    bond_units     what such a commitment puts down at least, in quote units
    band_ppm       how far from the last ones a trade can be, 0: as far as it likes
    halt_ms        how long the market halts when somebody insists on a price beyond
    opening_ms     block time from the first block to the auction with which it opens, 0: none
    closed         whether it takes no more orders
    """

    id: int
    symbol: str
    base: str
    quote: str
    lot_units: int
    tick_units: int
    maker_ppm: int
    taker_ppm: int
    rule: str
    auction_ms: int = 0
    cancels_first: bool = False
    reveal_ms: int = 0
    bond_units: int = 0
    band_ppm: int = 0
    halt_ms: int = 0
    opening_ms: int = 0
    closed: bool = False


class MarketList(msgspec.Struct, frozen=True):
    markets: list[MarketView]
    later_markets: list[MarketView] = []
    later_tokens: list[LaterTokenView] = []
    perpetuals: int = 0


class FeesView(msgspec.Struct, frozen=True):
    """The receivers of all fees, and their sums so far.

    Referrers get `referral_ppm` of the fees of the traders they referred, and those traders
    `referred_ppm`. Of the rest, validators get `validators_ppm`, the account `fund` gets
    `fund_ppm`, and `company` the remainder. Volumes are in units of the token with the id
    `volume_token`.
    """

    height: int
    volume_token: int
    referral_ppm: int
    referred_ppm: int
    validators_ppm: int
    fund_ppm: int
    fund: str | None
    company: str
    collected: list[CollectedView]
    later_collected: list[CollectedView] = []
