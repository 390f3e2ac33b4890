"""The formulas of the third vault and its guard: terms, the tree of validators, and their votes.

    tree = ValidatorTree([Staker(alarm_key, operator, stake), ...])
    terms = Terms(tree.root, {token: units}).encode()
    digest = vote_digest(VoteKind.ALARM, chain_id, vault, number, content)

`settlement/contracts/v3/` holds the other half; a test runs both against each other.
"""

import struct
from collections.abc import Mapping, Sequence
from enum import IntEnum
from typing import Final, NamedTuple

from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.evm.anchors import EMPTY_ACCUMULATOR, WORD_BYTES, keccak, word
from outcry.primitives.evm.eip712 import TypedMessage, vault_separator
from outcry.primitives.evm.keccak_tree import KeccakTree

GUARDED_VERSION: Final = 3  # the first version of the vault that has a guard
GRACE_NOT_BEGUN: Final = 2**256 - 1  # the end of a grace period that nobody has announced
SAME_TREE: Final = bytes(WORD_BYTES)
VOTES_ITEMS_MAX: Final = 64  # in one call of the guard; more need further calls

_CHANGE: Final = struct.Struct(">BQ")
_HEAD: Final = struct.Struct("32s32s32s")
TERMS_BYTES_MAX: Final = _HEAD.size + 256 * _CHANGE.size  # with a change for every token
_STAKER: Final = struct.Struct(">20s20sQ")
_LEAF: Final = b"\x04"
_VOTE_FIELDS: Final = (("uint256", "number"), ("bytes32", "content"))


class VoteKind(IntEnum):
    """An alarm extends a rollup block's window, and a confirmation ends the exchange before it."""

    ALARM = 0
    CONFIRMATION = 1

    def message(self) -> TypedMessage:
        """The type of message that is signed, with the name that a wallet shows."""
        return TypedMessage("Alarm" if self is VoteKind.ALARM else "EndExchange", _VOTE_FIELDS)


def vote_digest(kind: VoteKind, chain_id: int, vault: bytes, number: int, content: bytes) -> bytes:
    """The 32 bytes to sign against the rollup block that the vault has under this number."""
    return kind.message().digest(vault_separator(chain_id, vault), number, content)


def encode_allowances(allowances: Mapping[int, int]) -> bytes:
    """Units by token, as the vault reads them."""
    return b"".join(_CHANGE.pack(*change) for change in sorted(allowances.items()))


class Terms(NamedTuple):
    """The changes that a rollup block makes to the tree of validators and to the allowances.

    If the exchange has `executed` more entries of the inbox than the rollup block consumes, the
    vault checks their `accumulator` too. Otherwise voters could invent entries that affect it.
    """

    validators: bytes
    allowances: Mapping[int, int]
    executed: int = 0
    accumulator: bytes = EMPTY_ACCUMULATOR

    def encode(self) -> bytes:
        """Terms that say nothing are empty."""
        if self == Terms(SAME_TREE, {}):
            return b""
        head = self.validators + word(self.executed) + self.accumulator
        return head + encode_allowances(self.allowances)


def decode_terms(data: bytes) -> Terms:
    """Read terms as the vault does, which ignores an incomplete change at their end."""
    validators, executed, accumulator = _HEAD.unpack_from(data.ljust(_HEAD.size, b"\x00"))
    starts = range(_HEAD.size, len(data) - _CHANGE.size + 1, _CHANGE.size)
    changes = (_CHANGE.unpack_from(data, start) for start in starts)
    return Terms(validators, dict(changes), int.from_bytes(executed, "big"), accumulator)


class Staker(Record):
    """A validator in the guard's tree. Both addresses can raise an alarm; the operator confirms."""

    alarm_key: Bytes20
    operator: Bytes20
    stake: Unsigned


def pack_stakers(stakers: Sequence[Staker]) -> bytes:
    """The stored form of a tree's validators, with 48 bytes for each."""
    return b"".join([_STAKER.pack(one.alarm_key, one.operator, one.stake) for one in stakers])


def unpack_stakers(packed: bytes) -> list[Staker]:
    """The inverse of `pack_stakers`. Errors: ValueError."""
    if len(packed) % _STAKER.size:
        raise ValueError(f"a validator has {_STAKER.size} bytes")
    return [Staker(*fields) for fields in _STAKER.iter_unpack(packed)]


class ValidatorTree:
    """The Merkle tree of all validators. Each leaf also has their `total` stake.

    To spread the work, begin with fewer leaves `hashed`, and `hash_more` until it `is_complete`.
    """

    def __init__(self, stakers: Sequence[Staker], hashed: int | None = None) -> None:
        self.stakers = stakers
        self.total = sum(one.stake for one in stakers)
        self._tree = KeccakTree()
        self.root, self.hashed = self._tree.root, 0
        self.hash_more(len(stakers) if hashed is None else hashed)

    @property
    def is_complete(self) -> bool:
        """Whether the `root` and the proofs cover all validators."""
        return self.hashed == len(self.stakers)

    def hash_more(self, count: int) -> None:
        """Add the next `count` leaves, or all that remain."""
        if indexes := range(self.hashed, len(self.stakers))[:count]:
            self.root = self._tree.update({index: self._leaf(index) for index in indexes})
            self.hashed += len(indexes)

    def fields(self, index: int) -> tuple[int, bytes, bytes, int, int]:
        """The fields of a leaf, in the guard's order."""
        one = self.stakers[index]
        return index, one.alarm_key, one.operator, one.stake, self.total

    def proof(self, index: int) -> list[bytes]:
        """The siblings of a leaf, the lowest first."""
        return self._tree.proof(index)

    def _leaf(self, index: int) -> bytes:
        return keccak(_LEAF + b"".join(word(field) for field in self.fields(index)))
