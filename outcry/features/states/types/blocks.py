"""Blocks of a proven state, their pieces, and what the proof of each piece claims.

block, pieces = build_block(ledger, domain, time_s, slots, size=SMALL_PIECE)
for claim, piece in zip(block.claims(), pieces): ...
"""

from collections.abc import Iterator, Sequence
from functools import reduce
from typing import Final, NamedTuple

from outcry.features.states.types.ledger import SlotPaths, StateLedger
from outcry.features.states.types.slots import Slot
from outcry.primitives.bn254.babyjubjub import BASE, JubjubSignature
from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.evm.anchors import keccak

SMALL_PIECE: Final = 11  # slots, which fit into 2^18 rows
LARGE_PIECE: Final = 47  # and into 2^20
PIECES_MAX: Final = 16  # of a block; the contract takes no more, as of the next two
EXTRAS_MAX: Final = 128
RUNS_MAX: Final = 32
AGE_S_MAX: Final = 3_600  # the contract takes no block of this age
PROVING_S: Final = 3_600  # after its commit; then an unproved block is overdue
GRACE_S_MAX: Final = 86_400  # after an announcement; also the default. A proof gets `PROVING_S`
GRACE_BLOCKS: Final = 150  # of the chain, that a grace period also lasts by default
GRACE_BLOCKS_MAX: Final = 7_200  # the contracts refuse more
PATH_GAS: Final = 1_250_000  # that an exit with a Merkle path takes beyond one with a proof
# The contracts allow more than the next three, but then a transaction's gas may not suffice.
RUN_WORDS_MAX: Final = 2 * PIECES_MAX * LARGE_PIECE  # in all runs of a block, which can overlap
SHARED_PIECES_MAX: Final = 3  # of each of two blocks that share orders
CLAIM_PAYOUTS_MAX: Final = 64  # that one claim pays
DIGEST_STEP: Final = 6  # scalars that one hash adds to a digest
UNSIGNED: Final = JubjubSignature(BASE, BASE, 0)  # the circuit needs a key in every slot


class AuthorizedSlot(NamedTuple):
    """A slot with its second word, and for an order with its packed `terms` and its signature."""

    slot: Slot
    extra: int = 0
    terms: int = 0
    signature: JubjubSignature = UNSIGNED
    may_move: bool = False


class PieceSecrets(NamedTuple):
    """All that a prover needs for one piece, which begins at `root`."""

    domain: int
    time_s: int
    root: int
    slots: list[tuple[AuthorizedSlot, SlotPaths]]


class PieceClaim(NamedTuple):
    """A piece's scalars have this Poseidon `digest`, and as a polynomial this `value` at `point`.

    The point is a hash over the published scalars and the digest. So it is drawn after both
    polynomials are fixed, and equal values mean equal scalars.
    """

    point: int
    digest: int
    value: int


class StateBlock(NamedTuple):
    """What a commit publishes: the root of its `parent`, a word for each slot, the `extras` of
    those that have one, and as `ends` each piece's root and digest."""

    domain: int
    time_s: int
    parent: int
    words: Sequence[int]
    extras: Sequence[int]
    ends: Sequence[tuple[int, int]]

    @property
    def size(self) -> int:
        """The slots of one piece."""
        return len(self.words) // len(self.ends)

    @property
    def root(self) -> int:
        """The state's root after the block."""
        return self.ends[-1][0]

    def slots(self) -> Iterator[tuple[Slot, int]]:
        """Each slot with its second word."""
        extras = iter(self.extras)
        for slot in map(Slot.of, self.words):
            yield slot, next(extras) if slot.has_extra else 0

    def hash(self) -> bytes:
        """The Keccak hash of its fields, as the ABI encodes them."""
        from eth_abi.abi import encode  # slow to import

        return keccak(encode([*["uint256"] * 3, *["uint256[]"] * 2, "uint256[2][]"], self))

    def claims(self) -> list[PieceClaim]:
        """The public inputs of its pieces, as the contract computes them."""
        point, slots, root, claims = (
            from_word(self.hash()) % ORDER,
            [*self.slots()],
            self.parent,
            [],
        )
        for number, (end, digest) in enumerate(self.ends):
            own = slots[number * self.size : (number + 1) * self.size]
            scalars = piece_scalars(self.domain, self.time_s, root, own, end)
            value = reduce(lambda total, scalar: (total * point + scalar) % ORDER, scalars)
            claims.append(PieceClaim(point, digest, value))
            root = end
        return claims


class BuiltBlock(NamedTuple):
    """What is committed, and what proves it."""

    block: StateBlock
    pieces: list[PieceSecrets]


def state_domain(chain_id: int, blocks: bytes, state: int) -> int:
    """The scalar that binds orders and proofs to one state of the contract at `blocks`."""
    return from_word(keccak(to_word(chain_id) + blocks.rjust(32, b"\0") + to_word(state))) % ORDER


def piece_scalars(
    domain: int, time_s: int, root: int, slots: Sequence[tuple[Slot, int]], end: int
) -> list[int]:
    """What circuit and contract both know of a piece."""
    return [
        domain,
        time_s,
        root,
        *(one for slot, extra in slots for one in (slot.word, extra)),
        end,
    ]


def piece_digest(scalars: Sequence[int]) -> int:
    """The Poseidon digest of a piece's scalars."""
    digest = scalars[0]
    for start in range(1, len(scalars), DIGEST_STEP):
        digest = poseidon(digest, *scalars[start : start + DIGEST_STEP])
    return digest


def build_block(
    ledger: StateLedger, domain: int, time_s: int, slots: Sequence[AuthorizedSlot], size: int
) -> BuiltBlock:
    """Apply one or more slots to the ledger, padded to whole pieces of this size."""
    padded = [*slots, *[AuthorizedSlot(Slot())] * (-len(slots) % size)]
    parent, pieces, ends = ledger.root, [], []
    for start in range(0, len(padded), size):
        own, root = padded[start : start + size], ledger.root
        traced = [(one, ledger.trace(one.slot, one.extra)) for one in own]
        pieces.append(PieceSecrets(domain, time_s, root, traced))
        scalars = piece_scalars(domain, time_s, root, [one[:2] for one in own], ledger.root)
        ends.append((ledger.root, piece_digest(scalars)))
    words = [one.slot.word for one in padded]
    extras = [one.extra for one in padded if one.slot.has_extra]
    return BuiltBlock(StateBlock(domain, time_s, parent, words, extras, ends), pieces)
