"""Validators' signatures of snapshots: making, collecting and checking them.

    signatures = Signatures(network, committee_of)
    wire = signatures.sign(key, epoch, root)          # to all validators
    signatures.take(payload)                          # from each of them
    signatures.under(epoch, root)

Validators sign what they have written themselves, and all write the same. Nothing can be won by
signing another one, and nothing is lost by signing twice, so this is no slot of the journal and
no evidence: a version that writes other bytes has no quorum, and joiners take an older snapshot.
"""

from collections.abc import Callable, Container
from typing import Annotated

import msgspec

from outcry.consensus import VALIDATORS_ITEMS_MAX, Committee, Signer
from outcry.consensus.faults import ConsensusFault
from outcry.primitives import codec
from outcry.primitives.codec import Bytes64, Record, Unsigned
from outcry.primitives.validator_set import Place

SIGNATURE_BYTES_MAX = 256  # larger: refused with E002
EPOCHS_KEPT_ITEMS = 3  # signatures for older epochs are forgotten
UNKNOWN_ROOTS_KEPT_ITEMS = 2  # of one validator and epoch, for snapshots that this node lacks
SNAPSHOT_DOMAIN = "outcry/snapshot-signature/1"

Root = Annotated[bytes, msgspec.Meta(min_length=36, max_length=36)]


class SnapshotSignature(Record):
    """The signature of snapshot `root` by validator `voter` of `epoch`."""

    epoch: Unsigned
    root: Root
    voter: Place
    signature: Bytes64


Under = Annotated[list[SnapshotSignature], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]


class Signatures:
    """The newest snapshot signatures, by epoch, validator and root."""

    def __init__(
        self,
        network: bytes,
        committee_of: Callable[[int], Committee],
        stored: Callable[[], Container[bytes]] = frozenset,
    ) -> None:
        """`committee_of` raises `WrongEpoch` for those that are not known. `stored` gives the roots
        of this node's snapshots, whose signatures no other ones displace."""
        self._stored = stored
        self._network = network
        self._committee_of = committee_of
        self._known: dict[int, dict[int, dict[bytes, SnapshotSignature]]] = {}

    def sign(self, key: Signer, epoch: int, root: bytes) -> bytes | None:
        """This validator's own signature for others; None while it is not in the set.

        Errors: `WrongEpoch`, `SignerAway`.
        """
        place = self._committee_of(epoch).place_of(key.public)
        if place is None:
            return None
        signature = key.sign_as(SNAPSHOT_DOMAIN, self._network, _body(epoch, root))
        found = SnapshotSignature(epoch, root, place, signature)
        self._keep(found)
        return codec.encode(found)

    def take(self, payload: bytes) -> None:
        """Keep what a validator has signed.

        From: any validator.
        Checks: shape, epoch, signature.
        Effects: counts for those who join.
        Errors: `Malformed`, `Oversized`, `WrongEpoch`, `UnknownValidator`, `BadVoteSignature`.
        """
        found = codec.decode(SnapshotSignature, payload, bytes_max=SIGNATURE_BYTES_MAX)
        check_signature(found, self._committee_of(found.epoch))
        self._keep(found)

    def _keep(self, found: SnapshotSignature) -> None:
        by_root = self._known.setdefault(found.epoch, {}).setdefault(found.voter, {})
        by_root[found.root] = found
        stored = self._stored()
        unknown = [root for root in by_root if root not in stored]
        for root in unknown[:-UNKNOWN_ROOTS_KEPT_ITEMS]:
            del by_root[root]
        while len(self._known) > EPOCHS_KEPT_ITEMS:
            del self._known[min(self._known)]

    def under(self, epoch: int, root: bytes) -> list[SnapshotSignature]:
        """Those for one snapshot, by place."""
        known = self._known.get(epoch, {})
        return [by_root[root] for _, by_root in sorted(known.items()) if root in by_root]


def check_signature(found: SnapshotSignature, committee: Committee) -> None:
    """Verify a snapshot signature. Errors: `UnknownValidator`, `BadVoteSignature`."""
    committee.check(found.voter, SNAPSHOT_DOMAIN, _body(found.epoch, found.root), found.signature)


def is_signed(found: list[SnapshotSignature], committee: Committee) -> bool:
    """Whether more than two thirds of the power signed the same; wrong signatures do not count."""
    good = set()
    for item in found:
        try:
            check_signature(item, committee)
        except ConsensusFault:
            continue
        good.add(item.voter)
    return committee.is_quorum(sum(committee.power(voter) for voter in good))


def _body(epoch: int, root: bytes) -> bytes:
    return codec.encode([epoch, root])
