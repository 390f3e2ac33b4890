"""The conservation check: the exchange holds exactly what came in less what went out.

books = Conservation(context)
books.check(counting)         # after each block
books.audit(features)         # whenever somebody wants to count again
"""

from collections import Counter
from collections.abc import Callable, Iterable

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.wallets import Wallet
from outcry.exchange.types.block import OpeningBalance
from outcry.exchange.types.faults import StateCorrupt

DAY_MS = 86_400_000

Count = Callable[[list[int]], None]
"""The `count_held` of a feature."""


class Conservation:
    """The check that the money of all accounts is conserved."""

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self._held = [0] * len(context.supply)  # the sum over all accounts, counted apart

    def check(self, counting: Iterable[Count]) -> tuple[OpeningBalance, ...]:
        """Whether it adds up after a block, and no balance is negative.

        Counts only the accounts that this block has touched, and what features have in their care
        by their `counting`; `audit` counts all of it. Answers
        what was held as the day began, of all that changed for the first time in it.
        Errors: `StateCorrupt`.
        """
        context, held = self._context, self._held
        context.widen(held)
        day = context.time_ms // DAY_MS
        balances: list[OpeningBalance] = []
        for account in context.touched:
            wallets = account.wallets  # compiled, two loops are faster than one over `used()`
            for token, wallet in enumerate(wallets.genesis):
                self._count(account, token, wallet, day, balances)
            if wallets.later is not None:
                for token, wallet in wallets.later.items():
                    self._count(account, token, wallet, day, balances)
        for count in counting:
            count(held)
        if held != context.supply:
            raise StateCorrupt(
                f"accounts hold {held} units by token after block {context.height}, deposits less "
                f"withdrawals are {context.supply}"
            )
        return tuple(sorted(balances))

    def _count(
        self, account: Account, token: int, wallet: Wallet, day: int, balances: list[OpeningBalance]
    ) -> None:
        """Count a wallet's change. If it is the day's first, add its old balance to `balances`."""
        free, reserved = wallet.free, wallet.reserved
        if free < 0 or reserved < 0:
            raise StateCorrupt(
                f"account {account.index} has {free} free and {reserved} reserved units "
                f"of token {token} after block {self._context.height}"
            )
        before, units = wallet.counted, free + reserved
        if units == before:
            return
        if wallet.day != day:
            wallet.day = day
            balances.append(OpeningBalance(account.address, token, before))
        self._held[token] += units - before
        wallet.counted = units

    def restore(self) -> None:
        """Everything was counted before it was kept."""
        self._held[:] = self._context.supply

    def audit(self, features: Iterable[Feature]) -> None:
        """Count all accounts from nothing. Errors: `StateCorrupt`."""
        accounts, supply = self._context.accounts.by_index, self._context.supply
        staking = self._context.genesis.staking
        bonds: Counter[tuple[Account, int]] = Counter()
        held: Counter[int] = Counter()
        for feature in features:
            bonds.update(feature.reserved())
            held.update(feature.custodied_units())
        for account in accounts:
            for token, wallet in account.wallets.used():
                held[token] += wallet.free + wallet.reserved
            if staking is not None:
                held[staking.token] += account.bonded + account.unbonding
        for token, units in enumerate(supply):
            if held[token] != units:
                raise StateCorrupt(f"token {token} does not add up to its supply of {units}")
        bonds_of: dict[Account, list[tuple[int, int]]] = {}
        for (account, token), units in bonds.items():
            bonds_of.setdefault(account, []).append((token, units))
        for account in accounts:
            _audit_account(account, bonds_of.get(account, ()))


def _audit_account(account: Account, bonds: Iterable[tuple[int, int]]) -> None:
    """Check that it reserves what its orders and `bonds` need. Errors: `StateCorrupt`."""
    needed, wallets = Counter(dict(bonds)), dict(account.wallets.used())
    for order in account.open_orders():
        needed[order.level.side.token] += order.remaining * order.level.reserved_per_lot
    if needed != Counter({token: wallet.reserved for token, wallet in wallets.items()}):
        by_token = [needed[token] for token in range(len(account.wallets))]
        raise StateCorrupt(f"account {account.index} should have reserved {by_token}")
    if any(wallet.free < 0 for wallet in wallets.values()):
        raise StateCorrupt(f"account {account.index} holds less than nothing")
