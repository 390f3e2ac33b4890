"""The stream's views of an account's shielded pool events. `entry` is a place in the pool's log."""

import msgspec

from outcry.answers.texts import Hex32, Number


class ShieldedView(msgspec.Struct, frozen=True, tag_field="type", tag="shielded"):
    """Free `units` of the account became a private note. It paid the network's `fee` on top."""

    envelope: Hex32
    position: Number
    token: Number
    units: Number
    fee: Number
    entry: Number


class ProofCarriedView(msgspec.Struct, frozen=True, tag_field="type", tag="carried"):
    """The account relayed the proof of a private payment, and earned `units` of its fee."""

    envelope: Hex32
    position: Number
    token: Number
    units: Number
    entry: Number


class UnshieldedView(msgspec.Struct, frozen=True, tag_field="type", tag="unshielded"):
    """The account got `units` out of somebody's private notes. The envelope is the relayer's."""

    envelope: Hex32
    position: Number
    token: Number
    units: Number
    entry: Number


PoolEventView = ShieldedView | ProofCarriedView | UnshieldedView
