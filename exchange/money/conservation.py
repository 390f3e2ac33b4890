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
        day, balances = context.time_ms // DAY_MS, list[OpeningBalance]()
        for account in context.touched:
            for token, wallet in enumerate(account.wallets):
                free, reserved = wallet.free, wallet.reserved
                if free < 0 or reserved < 0:
                    raise StateCorrupt(
                        f"account {account.index} has {free} free and {reserved} reserved units "
                        f"of token {token} after block {context.height}"
                    )
                before, units = wallet.counted, free + reserved
                if units == before:
                    continue
                if wallet.day != day:
                    wallet.day = day
                    balances.append(OpeningBalance(account.address, token, before))
                held[token] += units - before
                wallet.counted = units
        for count in counting:
            count(held)
        if held != context.supply:
            raise StateCorrupt(
                f"accounts hold {held} units by token after block {context.height}, deposits less "
                f"withdrawals are {context.supply}"
            )
        return tuple(sorted(balances))

    def restore(self) -> None:
        """Everything was counted before it was kept."""
        self._held[:] = self._context.supply

    def audit(self, features: Iterable[Feature]) -> None:
        """Count all accounts from nothing. Errors: `StateCorrupt`."""
        accounts, supply = self._context.accounts.by_index, self._context.supply
        staking = self._context.genesis.staking
        bonds: Counter[tuple[Account, int]] = Counter()
        custodied_units: Counter[int] = Counter()
        for feature in features:
            bonds.update(feature.reserved())
            custodied_units.update(feature.custodied_units())
        for token, units in enumerate(supply):
            wallets = [account.wallets[token] for account in accounts]
            held = custodied_units[token] + sum(wallet.free + wallet.reserved for wallet in wallets)
            if staking is not None and token == staking.token:
                held += sum(item.bonded + item.unbonding for item in accounts)
            if held != units:
                raise StateCorrupt(f"token {token} does not add up to its supply of {units}")
        for account in accounts:
            reserved = [bonds[account, token] for token in range(len(supply))]
            for order in account.open_orders():
                reserved[order.level.side.token] += order.remaining * order.level.reserved_per_lot
            if reserved != [wallet.reserved for wallet in account.wallets]:
                raise StateCorrupt(f"account {account.index} should have reserved {reserved}")
            if min(wallet.free for wallet in account.wallets) < 0:
                raise StateCorrupt(f"account {account.index} holds less than nothing")
