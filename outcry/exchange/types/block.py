"""The exchange's input and output for one block."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Annotated, NamedTuple

import msgspec

from outcry.exchange.envelope import Admitted, Refused
from outcry.exchange.types.accusation import Accusation
from outcry.exchange.types.events import Event
from outcry.exchange.types.genesis import PPM, VALIDATORS_ITEMS_MAX, SharePpm
from outcry.exchange.types.pauses import Pause
from outcry.exchange.types.reports import ValidatorReport
from outcry.primitives.codec import AMOUNT_MAX, Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX, entry_accumulator
from outcry.primitives.prices import Price

ENTRIES_PER_OBSERVATION_ITEMS_MAX = 64  # more: reported with the next link
OPERATOR_BYTES_MAX = 20  # a place names its operator, or nobody


class EntryKind(IntEnum):
    """The kind of an entry in the vault's inbox.

    DEPOSIT   units of a token came for an account
    WITHDRAW  the account wants so many of them back, or all if `units` is 0
    CANCEL    it wants all its orders cancelled, and its trading keys revoked
    CLOSE     it wants that, and all its money
    ACT       it wants what else an envelope could say
    """

    DEPOSIT = 0
    WITHDRAW = 1
    CANCEL = 2
    CLOSE = 3
    ACT = 4


class Entry(Record):
    """Entry number `index` (from 0) of the vault's inbox, and the running hash after it.

    All but deposits are requests, which only the account's own address can make. `actions` are
    bytes as in an envelope's payload, and empty but for `ACT`.
    """

    index: Unsigned
    kind: EntryKind
    account: Bytes20
    token: Unsigned
    units: Unsigned
    accumulator: Bytes32
    actions: Annotated[bytes, msgspec.Meta(max_length=ACTIONS_BYTES_MAX)] = b""

    def follows(self, accumulator: bytes) -> bool:
        """Whether the running hash goes on with it after `accumulator`."""
        fields = self.index, self.kind, self.account, self.token, self.units, self.actions
        return self.accumulator == entry_accumulator(accumulator, *fields)


class Observation(Record):
    """What one validator reports to have seen on its own EVM node.

    `number` and `block_hash` name the newest confirmed EVM block, `count` and `accumulator` the
    vault's inbox up to it, `entries` those not reported before, in order, and `rollup` the newest
    rollup block there. It may accuse somebody.
    """

    number: Unsigned
    block_hash: Bytes32
    count: Unsigned
    accumulator: Bytes32
    entries: Annotated[list[Entry], msgspec.Meta(max_length=ENTRIES_PER_OBSERVATION_ITEMS_MAX)]
    rollup: Unsigned = 0
    accusation: Accusation | None = None


class VerdictInput(Record):
    """One operator's penalty for an epoch: parts of its stake, and jail or not."""

    operator: Bytes20
    slash_ppm: SharePpm
    jailed: bool


class WeightInput(Record):
    """A voter's power in the last epoch, times the quality that is paid."""

    operator: Bytes20
    weight: Unsigned


class VoterInput(Record):
    """A voter of the last epoch: its power there, the quality that is paid, and its new score."""

    operator: Bytes20
    power: Unsigned
    quality: Unsigned
    score: Unsigned


Holder = Annotated[bytes, msgspec.Meta(max_length=OPERATOR_BYTES_MAX)]


class EpochInput(Record):
    """The input that starts an epoch, in the first block that is executed in it.

    epoch      the one that begins
    verdicts   on the epoch before
    released   who leaves jail
    weights    of the last epoch's voters; the state root binds them, but pay follows `voters`
    holders    operators by place in the set of this epoch; empty bytes where a place is vacant
    powers     their powers by place, 0 where a place is vacant
    binding    digest of whatever else was judged, so that the state root binds it
    voters     those of the epoch before
    jailed     the operators whose time in jail lasts into the next epoch
    length_ms  the length of the epoch that begins
    """

    epoch: Unsigned
    verdicts: list[VerdictInput]
    released: list[Bytes20]
    weights: list[WeightInput]
    holders: Annotated[list[Holder], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)]
    powers: Annotated[list[Unsigned], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)]
    binding: Bytes32
    voters: list[VoterInput]
    jailed: list[Bytes20]
    length_ms: Unsigned

    def contradiction(self, epoch: int) -> str:
        """Why it cannot begin the next epoch after `epoch`; empty when it can."""
        held = [holder for holder in self.holders if holder]
        places = list(zip(self.holders, self.powers, strict=False))
        if self.epoch <= epoch:
            return f"epoch {self.epoch} cannot follow epoch {epoch}"
        if len(self.holders) != len(self.powers) or len(set(held)) < len(held):
            return "every place needs one power and a holder of its own"
        if any(bool(holder) != bool(power) for holder, power in places):
            return "a place has power exactly when it has a holder"
        if not 0 < sum(self.powers) <= AMOUNT_MAX:
            return "the powers must add up to more than 0 and below 2^63"
        if any(not 0 <= item.slash_ppm <= PPM for item in self.verdicts):
            return "a validator cannot lose less than nothing, or more than its whole stake"
        if any(item.weight < 0 for item in self.weights):
            return "no weight can be negative"
        return ""


class Reported(NamedTuple):
    """The price report of the validator at a place, from a link of `time_ms` by its own clock."""

    validator: int
    time_ms: int
    prices: list[Price]


@dataclass(frozen=True, slots=True)
class BlockInput:
    """One committed block, ready to execute.

    height        of the committed block, one more than that of the previous input
    time_ms       block time, never before that of the previous block
    transactions  in sequence
    observations  (validator index, what it reported) in the order of the block's links
    epoch         in the first block of an epoch but the first, where there is staking
    prices        in the order of the block's links; a network without an oracle ignores them
    proofs        verdicts that were made beforehand, by name; see `features.notes.rules.proofs`
    pauses        that begin with it, because it fails without them; see `exchange.recovery`
    reports       (validator index, its report to a feature) in the order of the links
    carried       only in a trial of the recovery: the part of the carry-over that is kept
    clocks        (validator index, the time in its link) in the order of the links
    is_upgrade    it is the first under a new version of the protocol, which ends all pauses
    """

    height: int
    time_ms: int
    transactions: tuple[Admitted | Refused, ...]
    observations: tuple[tuple[int, Observation], ...] = ()
    epoch: EpochInput | None = None
    prices: tuple[Reported, ...] = ()
    proofs: Mapping[bytes, bool] = field(default_factory=dict, compare=False)
    pauses: tuple[Pause, ...] = ()
    reports: tuple[tuple[int, ValidatorReport], ...] = ()
    carried: tuple[Admitted, ...] | None = None
    clocks: tuple[tuple[int, int], ...] = ()
    is_upgrade: bool = False


class Withdrawal(Record):
    """One leaf of a rollup block's withdrawal tree; its index is its position.

    `fee` of its `units` go to the sender of the claim.
    """

    account: Bytes20
    token: Unsigned
    units: Unsigned
    fee: Unsigned = 0


class Rollup(Record):
    """A rollup block: withdrawals, and the balances that remain without them.

    `entries` counts those of the inbox that are consumed so far, `accumulator` is their running
    hash. `balance_root` and `changes` are as in `primitives.evm.balances`. The state root is that
    of the checkpoint at `height`. `terms` are those of `primitives.evm.guard`.
    """

    later = 1

    number: Unsigned
    height: Unsigned
    withdrawals: list[Withdrawal]
    withdrawal_root: Bytes32
    entries: Unsigned
    accumulator: Bytes32
    balance_root: Bytes32
    changes: bytes
    terms: bytes = b""


class OpeningBalance(NamedTuple):
    """An account's balance of a token, free and reserved, when a day of block time (UTC) began."""

    account: bytes
    token: int
    units: int


@dataclass(frozen=True, slots=True)
class BlockResult:
    """A block's result: its events in order, the state root after it, a rollup if one was cut.

    `waiting` are the transactions of which an action waits for an auction or for a later block's
    budget, `resumed` those that waited before this block, and of which nothing does any more.
    `carried` are those of earlier blocks that had their turn in this one. `opening_balances` are
    those that this block was the first of its day to change. `told` name what owners had carried
    out through the vault, as if it were transactions. `askers` are the owners who asked for the
    withdrawals of the rollup, in their order. The history is now the digest of `history_before` and
    the `encoded` block.
    """

    height: int
    events: tuple[Event, ...]
    root: bytes
    rollup: Rollup | None
    waiting: frozenset[bytes] = frozenset()
    resumed: frozenset[bytes] = frozenset()
    opening_balances: tuple[OpeningBalance, ...] = ()
    told: tuple[bytes, ...] = ()
    askers: tuple[bytes, ...] = ()
    carried: tuple[Admitted, ...] = ()
    history_before: bytes = b""
    encoded: bytes = b""
