"""All accounts of a proven state. The published words alone determine them.

    ledger.apply(slot, extra)             # to follow the chain
    paths = ledger.trace(slot, extra)     # the same, with what a prover needs

It checks nothing: the circuit says which slots are allowed.
"""

from collections.abc import Callable, Iterator, Mapping
from typing import Final, NamedTuple, Self

import msgspec

from outcry.features.states.types.slots import WORD, Slot, Target
from outcry.features.states.types.tree import SparseTree, TreeLevels
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.tree import CHILDREN, Siblings

ACCOUNTS_DEPTH: Final = 12
BALANCES_DEPTH: Final = 4
HISTORY_DEPTH: Final = 5
HISTORY_PLACES: Final[int] = CHILDREN**HISTORY_DEPTH
FILLED_BITS: Final = WORD["sold"]  # the low bits of a history's leaf; the others are the rank

_ACCOUNT: Final = msgspec.json.Decoder(tuple[int, int, TreeLevels, TreeLevels])


class LedgerAccount:
    """An account's `key`, its `fence`, its `balances` by token, and the `history` of its orders."""

    __slots__ = ("balances", "fence", "history", "key")

    def __init__(self) -> None:
        self.key = self.fence = 0
        self.balances, self.history = SparseTree(BALANCES_DEPTH), SparseTree(HISTORY_DEPTH)

    @property
    def leaf(self) -> int:
        """Its leaf in the tree of accounts."""
        return poseidon(self.key, self.fence, self.balances.root, self.history.root)

    def order_at(self, number: int) -> tuple[int, int]:
        """The rank of the last order at this number's place, and the units that it has sold."""
        return divmod(self.history[number % HISTORY_PLACES], 1 << FILLED_BITS)

    def encode(self) -> bytes:
        """The account as JSON, which unlike msgpack has integers of any size."""
        fields = self.key, self.fence, self.balances.stored(), self.history.stored()
        return msgspec.json.encode(fields)

    @classmethod
    def decode(cls, wire: bytes) -> Self:
        """The account that `encode` has written."""
        account = cls()
        account.key, account.fence, balances, history = _ACCOUNT.decode(wire)
        account.balances.restore(balances)
        account.history.restore(history)
        return account


class LedgerAccounts(Mapping[int, LedgerAccount]):
    """Accounts by number. One that is encoded stays so until it is replaced.

    Reading changes nothing, so another thread may do it.
    """

    def __init__(self, encoded: Mapping[int, bytes]) -> None:
        self._accounts: dict[int, LedgerAccount | bytes] = {**encoded}

    def __getitem__(self, number: int) -> LedgerAccount:
        found = self._accounts[number]
        return LedgerAccount.decode(found) if isinstance(found, bytes) else found

    def __setitem__(self, number: int, account: LedgerAccount) -> None:
        self._accounts[number] = account

    def __iter__(self) -> Iterator[int]:
        return iter(self._accounts)

    def __len__(self) -> int:
        return len(self._accounts)

    def pack(self) -> dict[int, bytes]:
        """Replace all accounts with their encodings, which take less memory, and return those."""
        encoded = {
            number: one if isinstance(one, bytes) else one.encode()
            for number, one in self._accounts.items()
        }
        self._accounts.update(encoded)
        return encoded


class LeafPath(NamedTuple):
    """A leaf and its path."""

    leaf: int
    path: list[Siblings]

    @classmethod
    def of(cls, tree: SparseTree, place: int) -> "LeafPath":
        """That of one place in a tree."""
        return cls(tree[place], tree.path(place))


class SlotPaths(NamedTuple):
    """An account before a slot. The balance of `buys` is that after the sale."""

    key: int
    fence: int
    account: list[Siblings]
    history: LeafPath
    sells: LeafPath
    buys: LeafPath


class StateLedger:
    """The `accounts` that slots have named, by number."""

    def __init__(self) -> None:
        self.accounts = LedgerAccounts({})
        self._tree, self._changed = SparseTree(ACCOUNTS_DEPTH, LedgerAccount().leaf), set[int]()

    @classmethod
    def restored(cls, tree: TreeLevels, accounts: Mapping[int, bytes]) -> Self:
        """The ledger with this stored tree and these packed accounts."""
        ledger = cls()
        ledger.accounts = LedgerAccounts(accounts)
        ledger._tree.restore(tree)
        return ledger

    def copy(self) -> Self:
        """An independent ledger. Both share the memory of accounts that neither changes."""
        return self.restored(self.tree.stored(), self.accounts.pack())

    def rehashed(self, on_progress: Callable[[int, int], None] | None = None) -> Self:
        """A copy that relies on no stored hash. Errors: ValueError, one of `UNDECODABLE`."""
        tree, packed = StateLedger().tree, dict[int, bytes]()
        for number, given in self.accounts.items():
            account = LedgerAccount()
            account.key, account.fence = given.key, given.fence
            account.balances.fill(given.balances.leaves)
            account.history.fill(given.history.leaves)
            tree.fill({number: account.leaf})
            packed[number] = account.encode()
            if on_progress:
                on_progress(len(packed), len(self.accounts))
        return self.restored(tree.stored(), packed)

    def balances(self) -> dict[tuple[int, int], int]:
        """All balances but the empty ones, by account and token."""
        return {
            (number, token): units
            for number, account in self.accounts.items()
            for token, units in account.balances.leaves.items()
            if units
        }

    @property
    def tree(self) -> SparseTree:
        """The tree of all accounts."""
        for number in self._changed:
            self._tree[number] = self.accounts[number].leaf
        self._changed.clear()
        return self._tree

    @property
    def root(self) -> int:
        """The root of the state."""
        return self.tree.root

    def account(self, number: int) -> LedgerAccount:
        """An account for reading; an empty one if no slot has named it."""
        return self.accounts.get(number) or LedgerAccount()

    def exit_path(self, number: int, token: int) -> bytes:
        """The words of a balance's Merkle path. The account's other fields are one level of it."""
        account = self.account(number)
        fields = account.key, account.fence, account.history.root
        levels = [*account.balances.path(token), fields, *self.tree.path(number)]
        return b"".join(to_word(sibling) for level in levels for sibling in level)

    def apply(self, slot: Slot, extra: int = 0) -> None:
        """Change an account by a slot and its second word."""
        self._finish(self._sell(slot), slot, extra)

    def trace(self, slot: Slot, extra: int = 0) -> SlotPaths:
        """Apply a slot, and return what it has read."""
        account = self.account(slot.account)
        before = account.key, account.fence, self.tree.path(slot.account)
        history = LeafPath.of(account.history, slot.number % HISTORY_PLACES)
        sells = LeafPath.of(account.balances, slot.sells)
        account = self._sell(slot)
        buys = LeafPath.of(account.balances, slot.buys)
        self._finish(account, slot, extra)
        return SlotPaths(*before, history, sells, buys)

    def _sell(self, slot: Slot) -> LedgerAccount:
        account = self.accounts[slot.account] = self.account(slot.account)
        account.balances[slot.sells] = (account.balances[slot.sells] - slot.sold) % ORDER
        self._changed.add(slot.account)
        return account

    def _finish(self, account: LedgerAccount, slot: Slot, extra: int) -> None:
        if slot.target == Target.OWN:
            account.balances[slot.buys] = (account.balances[slot.buys] + slot.got) % ORDER
        elif slot.target == Target.REKEY:
            account.key = extra
        if slot.is_order:
            rank, filled = account.order_at(slot.number)
            filled = slot.sold + (filled if rank == slot.rank else 0)
            account.history[slot.number % HISTORY_PLACES] = (slot.rank << FILLED_BITS) + filled
            account.fence = slot.fence
