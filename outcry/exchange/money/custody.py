"""Features that keep money which is an account's, and in none of its wallets."""

from abc import ABC, abstractmethod
from collections.abc import Iterable
from functools import cache

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.valuation import Valuation, add_units


class Custodian(Feature, ABC):
    """The interface of a feature that holds accounts' money outside their wallets.

    Rollup blocks use it, and so do owners' requests for their money.
    """

    @abstractmethod
    def holdings(self, account: Account) -> dict[int, int]:
        """The units by token that an account would get of it if the network ended now."""

    def holders(self) -> Iterable[Account]:
        """The accounts that may have holdings, each once."""
        return self.context.accounts.by_index

    def add_holdings(self, valuation: Valuation) -> None:
        """Add their `holdings` to the accounts of a valuation, which has all `revalued`."""
        for account in self.holders():
            if account in valuation:
                add_units(valuation[account], self.holdings(account))

    @abstractmethod
    def revalued(self) -> Iterable[Account]:
        """The accounts whose holdings can change although nothing touches them.

        All nodes have to agree on these, so they must not depend on a cache.
        """

    def count_positions(self) -> int:
        """The number of positions for which accounts are `revalued`; asked in every block."""
        return 0

    @abstractmethod
    def wants_rollup(self) -> bool:
        """Whether holdings are so far from those in the last rollup block that the next is due."""

    @abstractmethod
    def check_unbound(self, account: Account) -> None:
        """Raise `AccountBound` if `leave` could not release all of the account's funds at once."""

    @abstractmethod
    def give_back(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Free this many units, or all with 0, as far as possible: the vault asks for them."""

    @abstractmethod
    def forfeitable(self, account: Account, token: int) -> int:
        """The units of it that an account can lose as a bond without harm to anybody else."""

    @abstractmethod
    def surrender(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Free this many of those that are `forfeitable`."""


def custodians(context: ExchangeContext) -> list[Custodian]:
    """Those of an exchange."""
    return [context.the(kind) for kind in _custodian_kinds(tuple(context.features))]


@cache
def _custodian_kinds(kinds: tuple[type[Feature], ...]) -> list[type[Custodian]]:
    """Admission needs these for each sealed envelope, and abstract classes are slow to test for."""
    return [kind for kind in kinds if issubclass(kind, Custodian)]
