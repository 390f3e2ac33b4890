"""The results of a simulation, epoch by epoch, by the names of the cast.

All of it is read from one member's execution when the first block of an epoch was executed; that
all members saw the same is a check of its own.
"""

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Seat:
    """A member of a set: its power in parts of `POWER_TOTAL`, and since when it is in."""

    place: int
    power: int
    since: int


@dataclass(frozen=True, slots=True)
class Sentence:
    """A verdict: `reason` is "contradiction" or "idle"."""

    name: str
    reason: str
    slash_ppm: int
    jailed: bool


@dataclass(frozen=True, slots=True)
class Offence:
    """A contradiction of `epoch` whose proof is in the block of `height`."""

    name: str
    epoch: int
    height: int


@dataclass(frozen=True, slots=True)
class Money:
    """The network's token totals after the first block of an epoch, in units.

    held        of the stake token in all accounts, free, reserved and staked
    reserve     what of them can still be emitted
    pools       fees that wait to be paid, by token
    collected   all fees ever, by token; `shared` is the part of them that went to the pool
    slashed     stakes taken by this block, into the reserve
    due         what all stake could have earned from the reserve, as the exchange says
    emitted     the part of that which was earned, and paid by this block
    fees        paid out of the pool, likewise, by token
    forfeited   fees that were not earned and went to the reserve, by token
    elapsed_ms  block time for which this was
    """

    held: int
    reserve: int
    pools: tuple[int, ...]
    collected: tuple[int, ...]
    shared: tuple[int, ...]
    slashed: int
    due: int
    emitted: int
    fees: tuple[int, ...]
    forfeited: tuple[int, ...]
    elapsed_ms: int


@dataclass(frozen=True, slots=True)
class EpochRecord:
    """An epoch at its beginning, and the judgement of the one before.

    seats      who is in force, by name
    stakes     units, bonded or unbonding
    statuses   of everybody who has ever registered, in a word or two
    scores     in parts of SCORE_ONE, after the judgement
    qualities  of the members of the epoch before
    duties     (hits, chances) of these, by name of the duty
    failing    members of the set in force who do not vote in this epoch, or not always
    rewards    units paid with this block, by name: of the stake token from the reserve, then
               fees by token
    """

    epoch: int
    height: int
    time_ms: int
    seats: Mapping[str, Seat]
    stakes: Mapping[str, int]
    statuses: Mapping[str, str]
    scores: Mapping[str, int]
    qualities: Mapping[str, int]
    duties: Mapping[str, Mapping[str, tuple[int, int]]]
    failing: tuple[str, ...]
    sentences: tuple[Sentence, ...]
    offences: tuple[Offence, ...]
    rewards: Mapping[str, tuple[int, ...]]
    money: Money

    @property
    def total(self) -> int:
        """The power of the set."""
        return sum(seat.power for seat in self.seats.values())

    def power(self, name: str) -> int:
        """An operator's power, 0 outside the set."""
        seat = self.seats.get(name)
        return 0 if seat is None else seat.power

    def share(self, name: str) -> float:
        """Its part of the power of the set."""
        return self.power(name) / self.total


@dataclass(frozen=True, slots=True)
class MemberTrace:
    """The results of one member's execution: sets by epoch and roots by height, in hexadecimal."""

    name: str
    sets: Mapping[int, str]
    roots: tuple[str, ...]
    audited: bool


@dataclass(frozen=True)
class History:
    """The results of a whole participation simulation.

    `profiles` are the names of the operators by profile, in the order of the cast. `sybils_held`
    is how many of the sybils were registered at the same time, at most. `virtual_ms` is the time
    that passed in the simulated world. `deposited` are all units of the stake token that ever
    came in. `doubles` counts members that saw somebody else sign with their key.
    """

    seed: int
    profiles: Mapping[str, tuple[str, ...]]
    epochs: tuple[EpochRecord, ...]
    members: tuple[MemberTrace, ...]
    sybils_held: int
    blocks: int
    messages: int
    virtual_ms: int
    inflation_ppm: int
    deposited: int
    doubles: int

    def at(self, epoch: int) -> EpochRecord | None:
        """The record of an epoch; None when the run did not come so far."""
        first = self.epochs[0].epoch
        return self.epochs[epoch - first] if first <= epoch < first + len(self.epochs) else None

    @property
    def last_epoch(self) -> int:
        """The newest epoch that began."""
        return self.epochs[-1].epoch

    def profile_share(self, profile: str, record: EpochRecord) -> float:
        """The part of the power that one profile has together."""
        return sum(record.power(name) for name in self.profiles[profile]) / record.total
