"""Responses about validators: the sets, their scores, and proofs that one signed twice."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.node import SealingView as SealingView
from outcry.answers.texts import one_of

State = Literal["voting", "entering", "leaving", "jailed", "candidate", "unbonding"]


class KeysView(msgspec.Struct, frozen=True):
    """The public keys of a validator. `address` is where other nodes can reach it, or empty."""

    consensus: str
    peer_id: str
    address: str
    sealing: str
    anchor: str
    evm: str


class UnbondingView(msgspec.Struct, frozen=True):
    """Units of a stake that are free again when `epoch` begins.

    `time_ms` is the block time of that. Both assume epochs of today's length.
    """

    units: int
    epoch: int
    time_ms: int | None = None


class ValidatorView(msgspec.Struct, frozen=True):
    """A validator, or a candidate.

    status         voting: in the present set; entering: in the next one; candidate: in neither;
                   jailed: out until `jailed_until` and until its operator asks for its release;
                   leaving: has announced that it leaves; unbonding: out, and its stake not free yet
    reason         why it is not in the next set, or what limits its power
    place          in the present set, with `power` and `since`; null if it is not in it
    power_next     in the next set; null if that is not computed yet
    signs_rollups  whether rollup blocks that are not signed yet need it, in the set or not
    keys_next      its keys from the next set on; null if they stay the same

    If it `awaits_admission`, it is not elected until two thirds of the power have voted for it.
    """

    operator: str
    name: str
    status: Annotated[str, one_of(State)]
    reason: str
    place: int | None
    since: int | None
    power: int
    power_next: int | None
    stake: int
    unbonding: list[UnbondingView]
    score: int
    jailed_until: int
    signs_rollups: bool
    keys: KeysView
    keys_next: KeysView | None
    awaits_admission: bool = False

    @property
    def staked(self) -> int:
        """All units that are not free: the stake, and what is unbonding."""
        return self.stake + sum(item.units for item in self.unbonding)

    @property
    def newest_keys(self) -> KeysView:
        """The keys that were registered last, whether or not they are in force yet."""
        return self.keys_next or self.keys

    @property
    def is_outside(self) -> bool:
        """Whether it is in no set, nor elected for the next one, and no rollup block needs its
        signature any more: its node may be stopped."""
        return self.place is None and self.power_next == 0 and not self.signs_rollups


class NextMemberView(msgspec.Struct, frozen=True):
    """A member of the next validator set."""

    operator: str
    name: str
    place: int
    power: int


class NextSetView(msgspec.Struct, frozen=True):
    """The next validator set. `agreed` is true once a committed block holds the signatures of more
    than two thirds of the power under it."""

    epoch: int
    agreed: bool
    members: list[NextMemberView]


class ListingView(msgspec.Struct, frozen=True):
    """All validators after the block at `height`.

    The epoch ends with the first block whose time is at least `ends_ms`. `stake_wanted` is the
    smallest stake that registers a validator. `in_force` are the members of the present
    set by place, and `others` all other registrations, oldest first.

    If there are more than 256 others, the youngest of those that no set needs are `omitted`:
    `/v1/staking/validators` has them all.
    """

    epoch: int
    height: int
    time_ms: int
    began_ms: int
    ends_ms: int
    stake_token: str
    stake_wanted: int
    power_total: int
    in_force: list[ValidatorView]
    following: NextSetView | None
    others: list[ValidatorView]
    omitted: int = 0


class SaidView(msgspec.Struct, frozen=True):
    """One of two contents that were signed, and its signature."""

    content: str
    signature: str


class ContradictionView(msgspec.Struct, frozen=True):
    """A proof that the holder of `key` signed two contents for the same `number` of `kind` in
    `epoch`.

    `signer` is the place that it had in the set. The committed block at `height` holds the proof;
    `wire` are its canonical bytes, and `id` names it.
    """

    id: str
    kind: str
    epoch: int
    number: int
    signer: int
    height: int
    operator: str
    name: str
    key: str
    first: SaidView
    second: SaidView
    wire: str


class Contradictions(msgspec.Struct, frozen=True):
    """Proofs that validators signed twice, newest first. A node shows the newest ones that it has
    executed."""

    proofs: list[ContradictionView]


class MissedView(msgspec.Struct, frozen=True):
    """A duty that a validator missed, as the block at `height` shows: the block was certified
    without its vote, or no report link of it came for too long, or the block is the first one since
    its turn to lead, `round`, failed. If it was `passed_over`, another validator had that turn."""

    height: int
    round: int
    passed_over: bool


class CostView(msgspec.Struct, frozen=True):
    """The gain that the validator lost by missing a duty: in the quality of its epoch, in its share
    of the rewards, and in the factor (3 + Q) / 4 of its power. All are parts of 10**9; `power` is
    null if the score before is not known."""

    quality: int
    reward: int
    power: int | None


class DutyView(msgspec.Struct, frozen=True):
    """One duty of a validator in one epoch.

    `share` is the part that counts as done, or null if there was no chance; `weight` is that of the
    duty. `missed` lists missed chances; `cut` is true if there were more. `cost_each` is what one
    more hit would have gained, and `cost_all` what all would have.
    """

    name: str
    weight: int
    hits: int
    chances: int
    share: int | None
    missed: list[MissedView]
    cut: bool
    cost_each: CostView
    cost_all: CostView


class ConvictionView(msgspec.Struct, frozen=True):
    """A conviction: the block at `height` proves that the validator signed two statements of this
    `kind` where it may sign one, in `epoch`."""

    kind: str
    epoch: int
    height: int


class VerdictView(msgspec.Struct, frozen=True):
    """The reason for which the validator was punished, "contradiction" or "idle", and how."""

    reason: str
    slash_ppm: int
    jailed: bool


class ScoreView(msgspec.Struct, frozen=True):
    """The score of a validator in one epoch. If the epoch has not ended, the score is computed as
    if it ended now.

    `first` to `last` are the heights of the epoch's blocks. `reward` is the validator's share of
    its rewards, with its delegators and at the present stakes. `score_before` is
    null if the node does not know the epoch before any more. `note` says what is left out, and why.
    """

    operator: str
    name: str
    place: int
    epoch: int
    closed: bool
    first: int
    last: int
    power: int
    power_total: int
    quality: int
    score_before: int | None
    score_after: int
    reward: int
    jailed_until: int
    duties: list[DutyView]
    convictions: list[ConvictionView]
    verdict: VerdictView | None
    note: str
