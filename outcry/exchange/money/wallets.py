"""An account's balances by token. A later token costs only the accounts that use it.

    wallets.free(token)                          # reads
    wallets[token]                               # creates the wallet if this is its first use
    for token, wallet in wallets.used(): ...

Nodes may differ in which empty wallets exist, because restoring a snapshot omits some. No result
may depend on that.
"""

from collections.abc import Iterable, Iterator
from typing import Final

NO_DAY: Final = -1


class Wallet:
    """An account's balance of one token, in units, never negative.

    `reserved` is what its open orders may have to pay, and the bonds of its commitments. `counted`
    is the sum of both when conservation was last checked, and `day` the last one of block time on
    which that changed.
    """

    __slots__ = ("counted", "day", "free", "reserved")

    def __init__(self) -> None:
        self.free = 0
        self.reserved = 0
        self.counted = 0
        self.day: int = NO_DAY


class TokenIds:
    """The `count` of token ids, shared by all accounts of a network."""

    __slots__ = ("count",)

    def __init__(self, count: int) -> None:
        self.count = count

    def widen(self, count: int) -> None:
        """Raise the number of ids to at least `count`."""
        if count > self.count:
            self.count = count


class Wallets:
    """An account's wallets by token id. Those of the `genesis` tokens exist from the start.

    `later` has the others that were used, by ascending id.
    """

    __slots__ = ("genesis", "ids", "later")

    def __init__(self, genesis_tokens: int, ids: TokenIds) -> None:
        self.genesis = tuple([Wallet() for _ in range(genesis_tokens)])
        self.ids = ids
        self.later: dict[int, Wallet] | None = None

    def __len__(self) -> int:
        """The number of token ids, used or not."""
        return self.ids.count

    def __getitem__(self, token: int) -> Wallet:
        """The wallet of a token, created at its first use. Errors: IndexError."""
        if token < len(self.genesis):
            return self.genesis[token]
        wallet = self._find(token)
        if wallet is None:
            wallet = Wallet()
            later = self.later or {}
            is_in_order = not later or next(reversed(later)) < token
            later[token] = wallet
            self.later = later if is_in_order else dict(sorted(later.items()))
        return wallet

    def __iter__(self) -> Iterator[Wallet]:
        """A wallet for each token id, only for reading."""
        return iter(self._below(self.ids.count))

    def free(self, token: int) -> int:
        """The free units of a token, without creating its wallet. Errors: IndexError."""
        wallet = self._find(token)
        return 0 if wallet is None else wallet.free

    def used(self) -> Iterable[tuple[int, Wallet]]:
        """The wallets that exist, with their tokens, ascending. All others are empty."""
        if self.later is None:
            return enumerate(self.genesis)
        return [*enumerate(self.genesis), *self.later.items()]

    def up_to_last_held(self) -> tuple[Wallet, ...]:
        """Those of the genesis, and later ones up to the last with a balance; only for reading."""
        if self.later is None:
            return self.genesis
        end = len(self.genesis)
        for token, wallet in self.later.items():
            if wallet.free + wallet.reserved:
                end = token + 1
        return self._below(end)

    def _find(self, token: int) -> Wallet | None:
        if token < len(self.genesis):
            return self.genesis[token]
        if token >= self.ids.count:
            raise IndexError(f"token {token} of {self.ids.count}")
        return None if self.later is None else self.later.get(token)

    def _below(self, end: int) -> tuple[Wallet, ...]:
        """The wallets of the ids below `end`. Unused ids share a temporary, empty one."""
        found = list(self.genesis) + [Wallet()] * (end - len(self.genesis))
        if self.later is not None:
            for token, wallet in self.later.items():
                if token < end:
                    found[token] = wallet
        return tuple(found)
