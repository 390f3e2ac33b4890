"""Opens a sealed envelope once its place in the sequence is fixed, and proves the outcome.

The verdict does not depend on whose shares were used. A commitment fits one string of shares, or
SHA-256 has a collision. If some key re-derives all commitments, then all checked shares lie on
its polynomial and any of them that reach the threshold give this key; if none does, none is found.
"""

from collections.abc import Mapping

import msgspec

from outcry.primitives.sealing.allocation import Allocation
from outcry.primitives.sealing.faults import BadOpening
from outcry.primitives.sealing.sealed import Group, Sealed, check_shares, commit, decrypt
from outcry.primitives.sealing.shamir import KEY_BYTES, PRIME, SHARE_BYTES, combine, deal


class Opening(msgspec.Struct, frozen=True, gc=False):
    """The verdict on a sealed envelope, and what convinces others of it.

    plain  the payload; None when the envelope is void, because it was sealed wrongly
    proof  the 16-byte key if one re-derives all commitments, even if the payload is void under it;
           else a threshold of shares that give no such key: a byte for the place, then its shares

    A void envelope may have several proofs of the second kind, one for each set of places.
    """

    plain: bytes | None
    proof: bytes

    @property
    def key(self) -> bytes:
        """The key that was dealt, 16 bytes; empty if none was."""
        return self.proof if len(self.proof) == KEY_BYTES else b""


def open_sealed(
    sealed: Sealed, context: bytes, group: Group, shares: Mapping[int, bytes]
) -> Opening:
    """The verdict by `shares`, which are by place and passed `check_shares`.

    Errors: ValueError when they do not reach the threshold.
    """
    used = _just_enough(shares, group.allocation)
    key = combine(used, group.allocation)
    if _derives(key, sealed, context, group):
        return Opening(decrypt(sealed, context, key), key)
    return Opening(None, b"".join(place.to_bytes(1, "big") + used[place] for place in used))


def verify_opening(sealed: Sealed, context: bytes, group: Group, proof: bytes) -> Opening:
    """The verdict that `proof` shows to everybody, without any private key.

    Errors: `BadOpening` when it shows none, or is not what `open_sealed` would have written.
    """
    if len(proof) == KEY_BYTES:
        if not _derives(proof, sealed, context, group):
            raise BadOpening("the key in the proof does not give the envelope's commitments")
        return Opening(decrypt(sealed, context, proof), proof)
    shares = _parse(proof, group.allocation)
    if not all(check_shares(sealed, context, group, *item) for item in shares.items()):
        raise BadOpening("the shares in the proof are not those that the envelope commits to")
    if sum(map(len, shares.values())) < SHARE_BYTES * group.allocation.threshold:
        raise BadOpening("the proof has too few shares")
    opening = open_sealed(sealed, context, group, shares)
    if opening.proof != proof:
        raise BadOpening("these shares have another proof")
    return opening


def _derives(key: bytes, sealed: Sealed, context: bytes, group: Group) -> bool:
    """Whether `key` gives all shares that the envelope commits to.

    Keys from `PRIME` on are nobody's: `combine` never returns them, so a proof must not either.
    """
    if int.from_bytes(key, "big") >= PRIME:
        return False
    shares = deal(key, context, group.allocation)
    return commit(enumerate(shares), context) == sealed.commitments


def _just_enough(shares: Mapping[int, bytes], allocation: Allocation) -> dict[int, bytes]:
    """The shares of the lowest places that reach the threshold together."""
    used: dict[int, bytes] = {}
    missing = allocation.threshold
    for place in sorted(shares):
        if missing > 0 and shares[place]:
            used[place] = shares[place]
            missing -= allocation.shares[place]
    return used


def _parse(proof: bytes, allocation: Allocation) -> dict[int, bytes]:
    """The shares by place in a proof, as far as it is one; the caller compares the rest."""
    shares: dict[int, bytes] = {}
    start = 0
    for place in allocation.holders:
        if proof[start : start + 1] == place.to_bytes(1, "big"):
            end = start + 1 + SHARE_BYTES * allocation.shares[place]
            shares[place], start = proof[start + 1 : end], end
    return shares
