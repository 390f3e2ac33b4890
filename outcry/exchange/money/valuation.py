"""What accounts own at one instant, as a rollup block counts it.

    valuation = value_wallets(accounts, stake_token)
    add_units(valuation[account], {token: units})

This is the only step of a full rollup block that cannot be spread over several blocks.
"""

from collections.abc import Iterable, Mapping
from itertools import compress
from typing import TypeAlias

from outcry.exchange.money.accounts import Account
from outcry.exchange.types.faults import StateCorrupt

Valuation: TypeAlias = dict[Account, list[int]]
"""The units of some accounts by token. A list may end before later tokens that it does not hold."""


def select_accounts(
    accounts: list[Account], indexes: set[int], further: Iterable[Account]
) -> list[Account]:
    """Return the accounts with these `indexes` and the `further` ones, each once and in order."""
    is_selected = [False] * len(accounts)
    for index in indexes:
        is_selected[index] = True
    for account in further:
        is_selected[account.index] = True
    return list(compress(accounts, is_selected))


def value_wallets(accounts: list[Account], stake_token: int | None) -> Valuation:
    """Return what each account has free, reserved and staked."""
    valuation: Valuation = {}
    for account in accounts:
        units = [wallet.free + wallet.reserved for wallet in account.wallets.up_to_last_held()]
        if stake_token is not None:
            units[stake_token] += account.bonded + account.unbonding
        valuation[account] = units
    return valuation


def sums_after(valuation: Valuation, published: list[int]) -> list[int]:
    """Return what the sums of all `published` leaves become with a valuation.

    Errors: `StateCorrupt` for a balance below 0.
    """
    sums = list(published)
    for account, units in valuation.items():
        for token, old in enumerate(account.published[1]):
            if old:
                sums[token] -= old
        for token, new in enumerate(units):
            if new < 0:
                raise StateCorrupt(f"account {account.index} would have less than nothing")
            if new:
                sums[token] += new
    return sums


def add_units(units: list[int], added: Mapping[int, int]) -> None:
    """Add to a list of units by token, and extend it as far as necessary."""
    for token, more in added.items():
        units.extend([0] * (token + 1 - len(units)))
        units[token] += more
