"""Payloads that nobody can read before their place in the sequence is fixed.

    group = Group(epoch, keys, allocate(powers))
    sealed = seal(payload, context, group)                        # the trader

    check_shape(sealed, group)                                    # each validator, on arrival
    shares = open_box(sealed, context, group, place, private)

    opening = open_sealed(sealed, context, group, {place: shares, ...})     # once sequenced
    verify_opening(sealed, context, group, opening.proof).plain == payload  # everybody, for ever

For many envelopes there are `Sealer`, `SecretCache`, `open_many` and `verify_openings`.

Coalitions below a third of the voting power cannot open it, any above 5/12 can. What can be wrong
is in `primitives.sealing.faults`.
"""

from outcry.primitives.sealing.allocation import Allocation as Allocation
from outcry.primitives.sealing.allocation import allocate as allocate
from outcry.primitives.sealing.batches import open_many as open_many
from outcry.primitives.sealing.batches import verify_openings as verify_openings
from outcry.primitives.sealing.faults import BadBox as BadBox
from outcry.primitives.sealing.faults import BadOpening as BadOpening
from outcry.primitives.sealing.faults import BadSeal as BadSeal
from outcry.primitives.sealing.faults import SealFault as SealFault
from outcry.primitives.sealing.faults import TooLongToSeal as TooLongToSeal
from outcry.primitives.sealing.opening import Opening as Opening
from outcry.primitives.sealing.opening import open_sealed as open_sealed
from outcry.primitives.sealing.opening import verify_opening as verify_opening
from outcry.primitives.sealing.sealed import PADDED_BYTES as PADDED_BYTES
from outcry.primitives.sealing.sealed import PLAIN_BYTES_MAX as PLAIN_BYTES_MAX
from outcry.primitives.sealing.sealed import Group as Group
from outcry.primitives.sealing.sealed import Sealed as Sealed
from outcry.primitives.sealing.sealed import agree as agree
from outcry.primitives.sealing.sealed import check_shape as check_shape
from outcry.primitives.sealing.sealed import check_shares as check_shares
from outcry.primitives.sealing.sealed import open_box as open_box
from outcry.primitives.sealing.sealed import open_box_by as open_box_by
from outcry.primitives.sealing.sealed import seal as seal
from outcry.primitives.sealing.sealer import Sealer as Sealer
from outcry.primitives.sealing.secret_cache import SecretCache as SecretCache
from outcry.primitives.sealing.shamir import KEY_BYTES as KEY_BYTES
from outcry.primitives.sealing.shamir import SHARE_BYTES as SHARE_BYTES
