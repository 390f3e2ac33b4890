"""Every account's money as a rollup block proves it, and the bytes that tell what has changed.

    balances = Balances(tokens=2)
    root = balances.apply(changes)          # those of every rollup block in turn, from the first on
    owner, units = balances.leaf(7)
    balances.proof(7)                       # for the vault, against `root`

A program that has read the changes of all rollup blocks knows all balances without any node.

Leaf number `i` is that of the exchange's account with index `i`: the EVM address that may take the
money, and the units by token. `changes` has an entry for each account whose leaf is another than
before, by ascending index:

    varint    how many accounts lie between it and that of the entry before
    varint    one bit for each token of the genesis whose units changed, then one for the owner,
              then one that is set if those of later tokens changed
    20 bytes  the owner, if it changed
    varint    the units, for each token of the genesis whose units changed
    varints   if later tokens changed: how many, then the id and the units of each, ascending

A leaf has all tokens of the genesis, and later ones up to the last that the account holds.
An account that is not there yet has no owner and no units, and gets the next index. There is one
encoding of all that changed. Only a pool commitment can follow (`primitives.evm.pool_commitment`).

RemoteFault
  ChangesInvalid  E005  the published changes do not continue these balances
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import chain, zip_longest
from operator import ne
from typing import TypeAlias

from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.keccak_tree import KeccakTree
from outcry.primitives.evm.pool_commitment import (
    MARK,
    LaterToken,
    PoolCommitment,
    PoolUpdate,
    PoolUpdateWithTokens,
    decode_pool_update,
    encode_pool_update,
)
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs import varint

OWNER_BYTES = 20
TOKENS_MAX = 256  # of a leaf, as in the vault; changes of a higher id: E005

Leaf: TypeAlias = tuple[bytes, tuple[int, ...]]  # the owner, the units by token

_LEAF = b"\x00"
_LAST_SHIFT = 56  # of the ninth byte of a varint, up to which it cannot exceed 64 bits
_TOKENS_OF_MASK = [[token for token in range(7) if mask >> token & 1] for mask in range(0x80)]


class ChangesInvalid(RemoteFault, code="E005"):
    """A rollup block's balance changes do not continue the earlier ones."""

    advice = "read all rollup blocks again from another EVM endpoint"


def balance_leaf(index: int, owner: bytes, units: Iterable[int]) -> bytes:
    """The 32 bytes that stand for an account in the tree, as the vault computes them."""
    return keccak(_LEAF + word(index) + word(owner) + b"".join(map(word, units)))


def leaf_units(units: Sequence[int], tokens: int) -> tuple[int, ...]:
    """Units by token as a leaf has them, if the genesis has this many `tokens`."""
    end = len(units)
    while end > tokens and not units[end - 1]:
        end -= 1
    return tuple(units[:end])


def encode_changes(accounts: Iterable[tuple[int, Leaf, Leaf]], tokens: int = TOKENS_MAX) -> bytes:
    """What a rollup block publishes of accounts that may have changed, by ascending index.

    Each is given with its leaf before and now; before its first one an account has (b"", (0, ...)).
    The first `tokens` of a leaf are those of the genesis.
    """
    out, following = bytearray(), 0
    for index, before, now in accounts:
        mask = _changed(before, now, tokens)
        if mask:
            out += varint.encode(index - following) + varint.encode(mask)
            out += now[0] if before[0] != now[0] else b""
            for old, new in zip(before[1][:tokens], now[1][:tokens], strict=True):
                out += varint.encode(new) if old != new else b""
            out += _encode_later(before[1], now[1], tokens)
            following = index + 1
    return bytes(out)


def balance_root(accounts_root: bytes, commitment: PoolCommitment | None) -> bytes:
    """What a rollup block signs, given the root over its accounts."""
    return (
        accounts_root
        if commitment is None
        else keccak_tree.root([accounts_root, commitment.leaf()])
    )


class Balances:
    """The balance tree with all its leaves after one rollup block; empty before the first.

    `annex` is that of the same rollup block, and `entries` is the pool's log up to it.
    """

    def __init__(self, tokens: int) -> None:
        self._nothing: Leaf = (b"", (0,) * tokens)
        self._leaves: list[Leaf] = []
        self._tree = KeccakTree()
        self._unhashed: set[int] = set()
        self.annex: PoolCommitment | None = None
        self.entries: list[bytes] = []
        self.named: list[LaterToken] = []
        """The later tokens, if the network has funds."""

    def __len__(self) -> int:
        return len(self._leaves)

    @property
    def root(self) -> bytes:
        """The `balance_root` of that rollup block."""
        return balance_root(self.accounts_root, self.annex)

    @property
    def accounts_root(self) -> bytes:
        """The root over the accounts alone, which proves the pool commitment."""
        return self._hashed_tree().root

    def apply(self, changes: bytes) -> bytes:
        """Go on to the next rollup block, which published `changes`; the new root.

        Errors: `ChangesInvalid`; then nothing changed.
        """
        self.advance(changes)
        return self.root

    def advance(self, changes: bytes) -> None:
        """Do as `apply` does, but hash nothing until a root or a proof is asked for."""
        try:
            leaves, update = self._read(changes)
        except ValueError as error:
            raise ChangesInvalid(str(error)) from None
        self._leaves += [self._nothing] * (next(reversed(leaves), -1) + 1 - len(self))
        for index, leaf in leaves.items():
            self._leaves[index] = leaf
        self._unhashed.update(leaves)
        self.annex = None if update is None else update.annex
        self.entries += [] if update is None else update.entries
        self.named = update.tokens if isinstance(update, PoolUpdateWithTokens) else self.named

    def as_changes(self) -> bytes:
        """Return the changes that lead from no accounts to these balances and this pool."""
        accounts = ((index, self._nothing, leaf) for index, leaf in enumerate(self._leaves))
        changes = encode_changes(accounts, len(self._nothing[1]))
        if self.annex is None:
            return changes
        return changes + encode_pool_update(self.annex, self.entries, self.named)

    def leaf(self, index: int) -> Leaf:
        """Who may take what of the account with this index. Errors: IndexError."""
        return self._leaves[index]

    def of_owner(self, owner: bytes) -> list[int]:
        """The indexes of all accounts whose money this EVM address may take, ascending."""
        return [index for index, leaf in enumerate(self._leaves) if leaf[0] == owner]

    def proof(self, index: int) -> list[bytes]:
        """The siblings of an account's leaf, lowest first. Errors: IndexError."""
        return self._hashed_tree().proof(index) + (
            [] if self.annex is None else [self.annex.leaf()]
        )

    def _hashed_tree(self) -> KeccakTree:
        if self._unhashed:
            self._tree.update({at: balance_leaf(at, *self._leaves[at]) for at in self._unhashed})
            self._unhashed.clear()
        return self._tree

    def _read(self, changes: bytes) -> tuple[dict[int, Leaf], PoolUpdate | None]:
        """The leaves that are others now, and what follows them. Errors: ValueError."""
        leaves: dict[int, Leaf] = {}
        at, index, count, tokens = 0, -1, len(self), len(self._nothing[1])
        while at < len(changes):
            at, index = self._read_updates(changes, at, index, leaves)
            if at == len(changes):
                break
            if changes.startswith(MARK, at):
                return leaves, decode_pool_update(changes[at:])
            skipped, at = varint.decode(changes, at)
            mask, at = varint.decode(changes, at)
            index += skipped + 1
            if index > count:
                raise ValueError(f"account {index} changed, but there are only {count}")
            before = self._leaves[index] if index < len(self) else self._nothing
            owner, units = before[0], list(before[1])
            if mask >> tokens & 1:
                owner = changes[at : at + OWNER_BYTES]
                at += OWNER_BYTES
            for token in range(tokens):
                if mask >> token & 1:
                    units[token], at = varint.decode(changes, at)
            if mask >> tokens + 1:
                units, at = _decode_later(changes, at, units, tokens)
            now = leaves[index] = owner, leaf_units(units, tokens)
            if not mask or mask != _changed(before, now, tokens) or len(owner) != OWNER_BYTES:
                raise ValueError(f"the entry of account {index} does not describe a change")
            count = max(count, index + 1)
        return leaves, None

    def _read_updates(
        self, changes: bytes, start: int, previous: int, leaves: dict[int, Leaf]
    ) -> tuple[int, int]:
        """Add the usual entries to `leaves`: new units of genesis tokens for known accounts.

        A week has millions of them, so their numbers are decoded inline. This stops before any
        other entry, valid or not, and returns its offset and the index of the account before it.
        """
        known, mask_end = self._leaves, min(0x80, 1 << len(self._nothing[1]))
        with suppress(IndexError):  # the end of the data, or a new account
            while (skipped := changes[start]) < 0x80 and 0 < (
                mask := changes[start + 1]
            ) < mask_end:
                index, at = previous + skipped + 1, start + 2
                owner, before = known[index]
                units = list(before)
                for token in _TOKENS_OF_MASK[mask]:
                    value = shift = 0
                    while (byte := changes[at]) >= 0x80 and shift < _LAST_SHIFT:
                        value |= (byte & 0x7F) << shift
                        shift += 7
                        at += 1
                    value |= byte << shift
                    if byte >= 0x80 or (shift and not byte) or value == before[token]:
                        return start, previous
                    units[token] = value
                    at += 1
                leaves[index] = owner, tuple(units)
                start, previous = at, index
        return start, previous


def _encode_later(before: Sequence[int], now: Sequence[int], tokens: int) -> bytes:
    """The part of an entry for later tokens; empty if none has changed."""
    if before[tokens:] == now[tokens:]:
        return b""
    pairs = enumerate(zip_longest(before, now, fillvalue=0))
    changed = [(token, new) for token, (old, new) in pairs if token >= tokens and old != new]
    return b"".join(map(varint.encode, chain([len(changed)], *changed)))


def _decode_later(data: bytes, start: int, before: list[int], tokens: int) -> tuple[list[int], int]:
    """The units after the part for later tokens at `start`, and its end. Errors: ValueError."""
    units = list(before)
    count, at = varint.decode(data, start)
    for _ in range(min(count, TOKENS_MAX)):
        token, at = varint.decode(data, at)
        if token >= TOKENS_MAX:
            raise ValueError(f"there is no token {token}")
        units += [0] * (token + 1 - len(units))
        units[token], at = varint.decode(data, at)
    if data[start:at] != _encode_later(before, units, tokens):
        raise ValueError("the later tokens of an entry do not describe a change")
    return units, at


def _changed(before: Leaf, now: Leaf, tokens: int) -> int:
    """The bits of what differs: the genesis' tokens one by one, the owner, any later token."""
    old, new = before[1], now[1]
    differs = [*map(ne, old[:tokens], new), before[0] != now[0], old[tokens:] != new[tokens:]]
    return sum(1 << bit for bit, is_set in enumerate(differs) if is_set)
