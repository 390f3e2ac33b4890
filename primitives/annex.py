"""The annex of a rollup block: what it tells the second vault beside the balances of accounts.

    changes = encode_changes(accounts) + encode_annex(annex, entries)
    balance_root = keccak_tree.root([accounts_root, annex.leaf()])

The annex is the right half of the balance tree. So validators sign, send and dispute a rollup block
with an annex like one without, and the vault reads it only when somebody needs it. A network has
none until somebody shields money.

In what is published it follows the last account, as two zero bytes (no account's entry begins so,
because it would change nothing), the 32 bytes of its leaf, and an `Annexed` to the end.
"""

from typing import Final

from outcry.primitives import codec
from outcry.primitives.anchors import WORD_BYTES, keccak, word
from outcry.primitives.codec import Bytes32, Record, Unsigned

MARK: Final = bytes(2)
NOTHING: Final = bytes(WORD_BYTES)

_LEAF: Final = b"\x02"


class Annex(Record):
    """The state of all that is no account's.

    notes       the root of the tree of notes and positions
    nullifiers  the root of the tree of gaps between nullifiers
    keys        `primitives.notes.claims.vault_keys_hash`
    hidden      by token, the units in notes and positions together
    tokens      the running hash of the tokens that were registered after the founding
    loans       the hash of what the vault needs to settle positions and to pay lenders
    """

    notes: Bytes32
    nullifiers: Bytes32
    keys: Bytes32
    hidden: list[Unsigned]
    tokens: Bytes32 = NOTHING
    loans: Bytes32 = NOTHING

    def leaf(self) -> bytes:
        """The 32 bytes that stand for it in the balance tree, as the vault computes them."""
        roots = self.notes + self.nullifiers + self.keys + self.tokens + self.loans
        return keccak(_LEAF + roots + b"".join(map(word, self.hidden)))


class Annexed(Record):
    """An annex, and the entries that the pool's log has gained since the rollup block before."""

    annex: Annex
    entries: list[bytes]


def encode_annex(annex: Annex, entries: list[bytes]) -> bytes:
    """What a rollup block publishes behind the changes of accounts."""
    return MARK + annex.leaf() + codec.encode(Annexed(annex, entries))


def decode_annex(data: bytes) -> Annexed:
    """What `encode_annex` was given. Errors: ValueError."""
    head = len(MARK) + WORD_BYTES
    try:
        found = codec.decode(Annexed, data[head:], bytes_max=len(data))
    except codec.Malformed as fault:
        raise ValueError(f"the annex is malformed: {fault.sentence}") from None
    if data[:head] != MARK + found.annex.leaf():
        raise ValueError("the annex is not that of its leaf")
    return found
