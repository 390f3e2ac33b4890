"""The events of validators' registrations, stakes and rewards."""

from outcry.exchange.types.events.base import Event, Posting, PostingContext
from outcry.exchange.types.network import NodeRecord
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Joined(Event, tag=10, gc=False):
    """A validator was registered. Its stake follows in a `StakeChanged`."""

    source: Bytes32
    operator: Bytes20
    consensus: Bytes32
    node: NodeRecord
    stake: Unsigned


class StakeChanged(Event, tag=11, gc=False):
    """`units` of an operator's stake moved.

    change  bonded     out of the free balance
            unbonding  no longer staked, not yet free, still to be slashed
            released   into the free balance; the registration has ended
    reason  genesis, join, topup; leave, displaced (by a larger stake), convicted
    """

    operator: Bytes20
    units: Unsigned
    change: str
    reason: str

    def postings(self, context: PostingContext, /) -> list[Posting]:
        sign = {"bonded": -1, "released": 1}.get(self.change, 0)  # else it stays out of the balance
        return [(self.operator, context.stake_token, sign * self.units)]


class LeaveAnnounced(Event, tag=12, gc=False):
    """A validator will be in no further set.

    reason  leave, displaced; convicted of signing two rollup blocks under one number
    """

    operator: Bytes20
    reason: str


class Unjailed(Event, tag=13, gc=False):
    """An operator asked to be released from jail."""

    source: Bytes32
    operator: Bytes20


class KeysRotated(Event, tag=14, gc=False):
    """A validator has new keys from the next set on."""

    source: Bytes32
    operator: Bytes20
    consensus: Bytes32
    node: NodeRecord


class Slashed(Event, tag=15, gc=False):
    """An operator lost `units` of its stake to the reserve, `slash_ppm` of what it had."""

    operator: Bytes20
    units: Unsigned
    slash_ppm: Unsigned


class Jailed(Event, tag=16, gc=False):
    """A validator is in no further set until it was released."""

    operator: Bytes20
    epoch: Unsigned


class Released(Event, tag=17, gc=False):
    """A validator was released from jail."""

    operator: Bytes20
    epoch: Unsigned


class Rewarded(Event, tag=18, gc=False):
    """An operator was paid for its part in the epoch before. `source`: emission, fees.

    With the source "delegation", `operator` is a delegator, and the pay is that of several epochs.
    """

    operator: Bytes20
    token: Unsigned
    units: Unsigned
    source: str

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.operator, self.token, self.units)]


class EpochClosed(Event, tag=19, gc=False):
    """The epoch before `epoch` was settled: stake tokens emitted, and fees paid by token."""

    epoch: Unsigned
    emitted: Unsigned
    fees: list[Unsigned]
