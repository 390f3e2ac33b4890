"""All accounts of a proven state. The published words alone determine them.

    ledger.apply(slot, extra)             # to follow the chain
    paths = ledger.trace(slot, extra)     # the same, with what a prover needs

It checks nothing: the circuit says which slots are allowed.
"""

from typing import Final, NamedTuple

from outcry.features.states.types.slots import WORD, Slot, Target
from outcry.features.states.types.tree import SparseTree
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.tree import CHILDREN, Siblings

ACCOUNTS_DEPTH: Final = 12
BALANCES_DEPTH: Final = 4
HISTORY_DEPTH: Final = 5
HISTORY_PLACES: Final[int] = CHILDREN**HISTORY_DEPTH
FILLED_BITS: Final = WORD["sold"]  # the low bits of a history's leaf; the others are the rank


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
        self.accounts: dict[int, LedgerAccount] = {}
        self._tree, self._changed = SparseTree(ACCOUNTS_DEPTH, LedgerAccount().leaf), set[int]()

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
