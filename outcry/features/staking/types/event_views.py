"""The views of stake, reward and fee events on channel `account`.

Stakes are in units of the stake token; `GET /v1/validators` names it.
"""

import msgspec

from outcry.answers.accounts import CollectedFeesView
from outcry.answers.texts import Hex32, Number


class JoinedView(msgspec.Struct, frozen=True, tag_field="type", tag="joined"):
    """The account has registered the validator `name`. The event `stake_changed` tells the
    stake."""

    envelope: Hex32
    name: str
    stake: Number


class StakeChangedView(msgspec.Struct, frozen=True, tag_field="type", tag="stake_changed"):
    """`units` of the account's stake have moved.

    `change`: bonded (from the free balance into the stake), unbonding (out of the stake, and not
    free yet), released (into the free balance). `reason`: genesis, join, topup, leave, displaced
    (by a larger stake), convicted (of signing two rollup blocks with one number).
    """

    units: Number
    change: str
    reason: str


class SlashedView(msgspec.Struct, frozen=True, tag_field="type", tag="slashed"):
    """The account lost `units` of its stake, which are `slash_ppm` millionths of it."""

    units: Number
    slash_ppm: Number


class RewardedView(msgspec.Struct, frozen=True, tag_field="type", tag="rewarded"):
    """The account got the reward of its validator for the epoch before. `source`: emission,
    fees; or delegation, for the pay of a delegator."""

    token: Number
    units: Number
    source: str


class JailedView(msgspec.Struct, frozen=True, tag_field="type", tag="jailed"):
    """The account's validator was jailed: it is in no set until it is released. `epoch` begins."""

    epoch: Number


class ReleaseAskedView(msgspec.Struct, frozen=True, tag_field="type", tag="release_asked"):
    """The account has asked for the release of its validator from jail."""

    envelope: Hex32


class ReleasedView(msgspec.Struct, frozen=True, tag_field="type", tag="released"):
    """The account's validator was released from jail and can be elected again. `epoch` begins."""

    epoch: Number


class LeavingView(msgspec.Struct, frozen=True, tag_field="type", tag="leaving"):
    """The account's validator leaves the set of validators. `reason`: leave, displaced,
    convicted."""

    reason: str


class KeysRotatedView(msgspec.Struct, frozen=True, tag_field="type", tag="keys_rotated"):
    """The account's validator has other keys from the next set on. `key` is the consensus key."""

    envelope: Hex32
    key: Hex32


StakeEventView = (
    JoinedView
    | StakeChangedView
    | SlashedView
    | RewardedView
    | JailedView
    | ReleaseAskedView
    | ReleasedView
    | LeavingView
    | KeysRotatedView
    | CollectedFeesView
)
