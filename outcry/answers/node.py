"""Responses about a node itself: its status, its health, and its errors."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.texts import ALWAYS, Hex, Hex20, Number, one_of

PauseKind = Literal["action", "market", "feature"]
Verdict = Literal["same", "differs", "missing"]


class PeerView(msgspec.Struct, frozen=True):
    """A peer of this node. `validator` is its place in the present set, or null.

    name        the validator's name; empty for other peers
    relay       the peer id of the node through which it is reached; empty if there is none
    dial_error  why this node could not dial it; empty if it is connected directly
    """

    peer_id: str
    validator: int | None
    connected: bool
    address: str
    name: str = ""
    relay: str = ""
    dial_error: str = ""


class P2pView(msgspec.Struct, frozen=True):
    """This node as a peer: its id, the TCP port it listens on, and the addresses it announces."""

    peer_id: str
    port: int
    addresses: list[str]


class CheckpointView(msgspec.Struct, frozen=True):
    """The newest state root that validators with more than two thirds of the power have signed."""

    height: int
    root: str


class UnpayableToken(msgspec.Struct, frozen=True):
    """A token that `is_frozen` in the vault, or else of which the vault holds less than it owes.

    `trouble` says so, with a next step after a semicolon.
    """

    token: int
    is_frozen: bool
    trouble: str


class GuardTransaction(msgspec.Struct, frozen=True):
    """A vote against a rollup block: any wallet can send `data` to the address `to`."""

    chain_id: Number
    to: Hex20
    data: Hex

    @classmethod
    def of(cls, chain_id: int, to: bytes, data: bytes) -> "GuardTransaction":
        """The transaction with these bytes."""
        return cls(chain_id, "0x" + to.hex(), "0x" + data.hex())


class GuardView(msgspec.Struct, frozen=True):
    """The alarms against the vault's open rollup blocks. A number or time is 0 if there is none.

    suspect_rollup    the first one that differs from this node's, or that is missing for too long
    verdict           how that one compares with this node's
    extended_rollup   the newest one whose window a tenth of the stake has extended
    undecided_rollup  the first suspect or extended one that the node's operator has not declined
    deadline_ms       when the undecided one becomes final
    stoppable_ms      when anybody can stop the vault, because a missed deadline was announced
    is_listed         whether the vault counts this node's alarms
    signed_alarm      this node's alarm while the chain lacks it; anybody can submit it
    """

    suspect_rollup: int = 0
    verdict: Annotated[str, one_of(Verdict)] = "same"
    extended_rollup: int = 0
    undecided_rollup: int = 0
    deadline_ms: int = 0
    stoppable_ms: int = 0
    is_listed: bool = False
    signed_alarm: GuardTransaction | None = None


class EvmView(msgspec.Struct, frozen=True):
    """The EVM chain, as this node knows it.

    `entries_seen` counts the deposits and requests in the vault's inbox, and `entries_consumed`
    those that the exchange has processed. A vault that has `stopped` takes no more rollup blocks.
    If a rollup block is overdue or refused, `trouble` says so, with a next step after a semicolon.
    `window_s` is its dispute window, if the node has read it. `forged_rollup` is the number of a
    rollup block there that the node's blocks contradict, and `unknown_rollup` that of one whose
    blocks the node does not get; both are 0 if there is none. `guard` is null unless the vault
    takes alarms.
    """

    reachable: bool
    number: int
    entries_seen: int
    entries_consumed: int
    stopped: bool
    trouble: str = ""
    unpayable: list[UnpayableToken] = []
    window_s: int | None = None
    forged_rollup: int = 0
    unknown_rollup: int = 0
    guard: GuardView | None = None


class ProtocolView(msgspec.Struct, frozen=True):
    """The protocol version that the network runs, and those that this node knows.

    version             the version in force
    newest_known        the newest version that this node knows
    following           the next version; 0 if none was announced
    following_epoch     the epoch with which the next version begins; 0 if that is not certain yet
    following_ms        the expected time of that, in ms; 0 if it is not certain yet
    announced_ppm       the part of the power that has announced the next version, in millionths:
                        800,000 are enough
    stops_before_epoch  if not 0: the node stops before this epoch, because it does not know the
                        version that begins then; install a newer release
    known_faults        the ways to take other people's money that this node knows of in the version
                        in force; if there is one, do not deposit or trade
    """

    version: int
    newest_known: int
    following: Annotated[int, ALWAYS] = 0
    following_epoch: Annotated[int, ALWAYS] = 0
    following_ms: Annotated[int, ALWAYS] = 0
    announced_ppm: Annotated[int, ALWAYS] = 0
    stops_before_epoch: Annotated[int, ALWAYS] = 0
    known_faults: Annotated[list[str], ALWAYS] = []


class OwnView(msgspec.Struct, frozen=True):
    """The validator of this node, as of its newest block.

    status         as in `/v1/validators`, or "unregistered" if nobody has registered its keys
    reason         why it has this status, or what comes next
    jailed_until   the first epoch in which it can be released; 0 if it is not jailed
    asked          whether its operator has asked for the release
    stake          in units of the stake token
    short          elections in a row with too small a stake: after two the validator leaves
    score          in parts of 10**9
    needed         whether the node has to go on running, for a set or to sign a rollup block
    backs_voter    whether its ballot approves a voter; null if it is not registered
    stands         whether its ballot approves itself for a seat; null likewise
    quality        of its last duties or checks, in parts of 10**9; null likewise
    """

    status: str
    reason: str = ""
    jailed_until: Annotated[int, ALWAYS] = 0
    asked: Annotated[bool, ALWAYS] = False
    stake: Annotated[int, ALWAYS] = 0
    short: Annotated[int, ALWAYS] = 0
    score: Annotated[int, ALWAYS] = 0
    needed: Annotated[bool, ALWAYS] = True
    backs_voter: bool | None = None
    stands: bool | None = None
    quality: int | None = None

    @property
    def attests(self) -> bool:
        """Whether it works without a seat."""
        return self.status == "candidate" and self.stands is not None

    @property
    def needs_gas(self) -> bool:
        """Whether it has a seat or may get one, and so has to send rollup blocks."""
        return not self.attests or bool(self.stands)


class GasView(msgspec.Struct, frozen=True):
    """The coins of a validator's `account` on the EVM chain, and how many rollup blocks they pay
    for. The node looks every five minutes."""

    account: str
    coins: float
    rollups: int


class PoolStatus(msgspec.Struct, frozen=True):
    """The status of the shielded pool; `entries` is the length of its log.

    `not_carrying` says why this node does not carry private payments; it is empty if it does.
    """

    entries: Number
    not_carrying: str


class PauseView(msgspec.Struct, frozen=True):
    """A part of the exchange that has been paused since the block at `height`.

    name        of the action or feature, or the symbol of the market
    owner       if an action is paused for one owner only, its address; otherwise null
    is_ending   whether the operators have resolved that it ends when the next epoch begins
    until_ms    if operators have resolved the pause, the time after which the next epoch ends it;
                null if it follows from a failed block
    """

    kind: Annotated[str, one_of(PauseKind)]
    name: str
    owner: Hex20 | None
    height: int
    is_ending: bool
    until_ms: int | None = None


class Status(msgspec.Struct, frozen=True):
    """The state of a node at one moment.

    time_ms                block time: that of the newest block, but it goes on while the network
                           rests
    agreement_faults_max   validators that may fail before agreement is at risk: n > 3f
    fairness_faults_max    validators that may fail before the fair order is at risk: n > 4f
    ready                  whether it takes orders: it follows the chain and is not catching up
    signing                whether it votes and reports. Gateways do not, and a validator whose
                           journal was imported, lost or restored does from the next epoch on
    passed_over            names of validators that do not lead for a while: their turns failed
    accused                names of validators that provably signed twice in this epoch or the last
    protocol               null if a node of the first release answers
    own                    this node's validator; null for a gateway, or if nobody stakes
    gas                    what it can pay at the vault; null for a gateway, or if that is unknown
    clock_ahead_ms         how far this machine's clock is ahead of the median of the validators'
                           clocks; negative if it is behind, null if that is not known yet
    stalled_s              seconds since the last block, if that is longer than usual; otherwise 0
    asking                 whether the validator signs nothing yet, because it first asks the others
                           what its keys signed before it was started
    signer_trouble         why the signer on another machine does not sign; empty if it does, or if
                           there is none
    wait_ms                how long a new order would wait for those before it
    ends_ms                if the validators have named a successor of this network, the time until
                           which this one runs at least; otherwise 0
    pool                   private payments; null while the network has none
    paused                 the parts of the exchange that are paused after a block has failed
    resting                whether the network makes no blocks because nothing is due
    proven_trouble         what holds up its duties in proven markets; empty if nothing does
    idle_stake_ppm         the share of the stake that backs no voter; null without stakes
    unreachable            names of validators that it reaches neither directly nor through a relay
    p2p                    its own addresses; null if a node of release 0.3.0 or earlier answers
    pending_proposals      how many accepted proposals will change parameters; see /v1/proposals
    parameters_height      the block with which parameters last changed; 0 if they never have
    """

    name: str
    role: str
    version: str
    network: str
    pid: int
    rss_mb: float
    ready: bool
    signing: bool
    height: int
    epoch: int
    round: int
    time_ms: int
    root: str
    checkpoint: CheckpointView | None
    validators: int
    agreement_faults_max: int
    fairness_faults_max: int
    passed_over: list[str]
    accused: list[str]
    peers_connected: int
    peers: list[PeerView]
    evm: EvmView
    rollup: int
    mempool: int
    protocol: ProtocolView | None = None
    own: OwnView | None = None
    gas: GasView | None = None
    clock_ahead_ms: int | None = None
    stalled_s: Annotated[int, ALWAYS] = 0
    asking: Annotated[bool, ALWAYS] = False
    signer_trouble: Annotated[str, ALWAYS] = ""
    wait_ms: Annotated[int, ALWAYS] = 0
    ends_ms: Annotated[int, ALWAYS] = 0
    pool: PoolStatus | None = None
    paused: Annotated[list[PauseView], ALWAYS] = []
    resting: Annotated[bool, ALWAYS] = False
    proven_trouble: str = ""
    unreachable: list[str] = []
    p2p: P2pView | None = None
    pending_proposals: Annotated[int, ALWAYS] = 0
    parameters_height: Annotated[int, ALWAYS] = 0
    idle_stake_ppm: int | None = None


class Health(msgspec.Struct, frozen=True):
    """The response of a node that takes orders. Any other answers with a refusal, such as E494."""

    ready: bool
    height: Number
    time_ms: Number


class Alive(msgspec.Struct, frozen=True):
    """The response of a node whose process runs. `/readyz` says whether it takes orders."""

    live: bool


class Refusal(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A refusal: its code, the reason, and what to do next. A `code` never changes its meaning:
    docs/errors.md lists them all."""

    code: str
    message: str
    next: str


class Refused(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The body of each refusal."""

    error: Refusal


class SealingView(msgspec.Struct, frozen=True):
    """The validators to which orders are encrypted from `epoch` on, and the proof that it is they.

    `certificate` holds the set and the signatures of the epoch before under it
    (`primitives.validator_set.SetCertificate`); it is empty for the set of the genesis. Orders that
    are encrypted to this set are accepted until the end of the epoch after its last one. `left_ms`
    is the block time until the present epoch ends.
    """

    epoch: int
    left_ms: int
    certificate: str
