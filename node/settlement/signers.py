"""The signers of rollup blocks: the anchor keys of a set of validators, with their powers.

    signers = signers_in(validator_set)          # by ascending place
    row.signers = encode_signers(signers)

The set that is in force when a rollup block is cut signs the next one: the vault learns of it with
the one that is cut.
"""

from typing import Annotated

import msgspec

from outcry.exchange.types.network import AnchorPublic, NetworkGenesis, decode_node_record
from outcry.primitives import codec
from outcry.primitives.codec import Unsigned
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX, ValidatorSet

SIGNERS_BYTES_MAX = 4_096  # the keys and powers of 64 validators fit

Signers = Annotated[
    list[tuple[AnchorPublic, Unsigned]], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)
]
"""(48-byte anchor key, power) of each; a signer is known by its position."""


def signers_in(found: ValidatorSet) -> Signers:
    """The members of a set."""
    return [(decode_node_record(item.node).anchor, item.power) for item in found.members]


def first_signers(genesis: NetworkGenesis) -> Signers:
    """Who signs the first rollup block, and all others where the set never changes."""
    return [(item.anchor, item.power) for item in genesis.validators]


def encode_signers(signers: Signers) -> bytes:
    """What the index keeps of them."""
    return codec.encode(signers)


def decode_signers(wire: bytes) -> Signers:
    """Decode a `Signers` record.

    Errors: `Malformed`, `Oversized`.
    """
    found: Signers = codec.decode(Signers, wire, bytes_max=SIGNERS_BYTES_MAX)
    return found
