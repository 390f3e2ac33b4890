"""A rollup block's commitment to the shielded pool and later tokens, for the second vault.

    changes = encode_changes(accounts) + encode_pool_update(commitment, entries)
    balance_root = keccak_tree.root([accounts_root, commitment.leaf()])

This pool commitment is the right half of the balance tree. So validators sign, send and dispute a
rollup block with a pool commitment like one without, and the vault reads it only when somebody
needs it. A network has none until somebody shields money, or operators admit a token.

In what is published it follows the last account, as two zero bytes (no account's entry begins so,
because it would change nothing), the 32 bytes of its leaf, and a `PoolUpdate` to the end.
"""

from collections.abc import Iterable
from typing import Final

from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.anchors import WORD_BYTES, keccak, word
from outcry.primitives.notes.operations import BySlot

MARK: Final = bytes(2)
NOTHING: Final = bytes(WORD_BYTES)

_LEAF: Final = b"\x02"


class LaterToken(Record):
    """A token that was registered after genesis; `scale` is as for those of the genesis."""

    id: Unsigned
    contract: Bytes20
    scale: Unsigned


class Loans(Record):
    """The loan state that the vault needs to settle positions and to pay lenders.

    token    the one that is lent
    shares   the token of the lenders' shares, which is on no chain
    supply   how many of them accounts and notes hold
    index    what a share of debt is, in 2^-32 units of `token`
    cash     units of `token` that lenders own
    pledged  the token in each slot of a position
    prices   of one unit of each, in 2^-32 units of `token`
    seized   units of each that lenders own, because they were not sold yet
    """

    token: Unsigned
    shares: Unsigned
    supply: Unsigned
    index: Unsigned
    cash: Unsigned
    pledged: BySlot
    prices: BySlot
    seized: BySlot

    def hash(self) -> bytes:
        """The 32 bytes that stand for it in the pool commitment's leaf."""
        numbers = self.token, self.shares, self.supply, self.index, self.cash
        return keccak(b"".join(map(word, (*numbers, *self.pledged, *self.prices, *self.seized))))


class PoolCommitment(Record):
    """A rollup block's commitment to all state outside accounts.

    notes       the root of the tree of notes and positions
    nullifiers  the root of the tree of gaps between nullifiers
    keys        `primitives.notes.claims.vault_keys_hash`
    hidden      by token, the units in notes and positions together, and those that lenders own
    tokens      the `tokens_hash` of those that were registered after genesis
    loans       None while nothing can be lent
    """

    notes: Bytes32
    nullifiers: Bytes32
    keys: Bytes32
    hidden: list[Unsigned]
    tokens: Bytes32 = NOTHING
    loans: Loans | None = None

    def hashes(self) -> list[bytes]:
        """All that the vault receives of it but `hidden`, as five words."""
        loans = NOTHING if self.loans is None else self.loans.hash()
        return [self.notes, self.nullifiers, self.keys, self.tokens, loans]

    def leaf(self) -> bytes:
        """The 32 bytes that stand for it in the balance tree, as the vault computes them."""
        return keccak(b"".join([_LEAF, *self.hashes(), *map(word, self.hidden)]))


WITHOUT_NOTES: Final = PoolCommitment(NOTHING, NOTHING, NOTHING, [])
"""The commitment to which a network adds its later tokens while nobody has shielded money."""


class PoolUpdate(Record):
    """A pool commitment, and the log's new entries since the previous rollup block."""

    annex: PoolCommitment
    entries: list[bytes]


class PoolUpdateWithTokens(PoolUpdate):
    """One that lists the later `tokens`, because they have changed in a network with funds.

    The vault registers a fund's shares only with that list, and all validators may be gone.
    """

    tokens: list[LaterToken]


def tokens_hash(tokens: Iterable[LaterToken]) -> bytes:
    """The running hash of later tokens, in the order of their registration."""
    running = NOTHING
    for one in tokens:
        running = keccak(running + word(one.id) + word(one.contract) + word(one.scale))
    return running


def encode_pool_update(
    commitment: PoolCommitment, entries: list[bytes], tokens: list[LaterToken] | None = None
) -> bytes:
    """What a rollup block publishes behind the changes of accounts."""
    fields = commitment, entries
    update = PoolUpdateWithTokens(*fields, tokens) if tokens else PoolUpdate(*fields)
    return MARK + commitment.leaf() + codec.encode(update)


def decode_pool_update(data: bytes) -> PoolUpdate:
    """What `encode_pool_update` was given. Errors: ValueError."""
    head = len(MARK) + WORD_BYTES
    has_tokens = codec.has_fields_of(PoolUpdateWithTokens, data[head:])
    try:
        shape = PoolUpdateWithTokens if has_tokens else PoolUpdate
        found = codec.decode(shape, data[head:], bytes_max=len(data))
    except codec.Malformed as fault:
        raise ValueError(f"the pool commitment is malformed: {fault.sentence}") from None
    if data[:head] != MARK + found.annex.leaf():
        raise ValueError("the pool commitment does not match its leaf")
    return found
