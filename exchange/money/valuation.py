"""What accounts own at one instant, as a rollup block counts it.

    valuation = value_wallets(accounts, stake_token)
    add_units(valuation[account], {token: units})

This is the only step of a full rollup block that cannot be spread over several blocks.
"""

from collections.abc import Iterable, Mapping
from typing import TypeAlias

from outcry.exchange.money.accounts import Account

Valuation: TypeAlias = dict[Account, list[int]]
"""The units of some accounts by token. A list may end before later tokens that it does not hold."""


def value_wallets(accounts: Iterable[Account], stake_token: int | None) -> Valuation:
    """Return what each account has free, reserved and staked."""
    valuation: Valuation = {}
    for account in accounts:
        units = [wallet.free + wallet.reserved for wallet in account.wallets.up_to_last_held()]
        if stake_token is not None:
            units[stake_token] += account.bonded + account.unbonding
        valuation[account] = units
    return valuation


def add_units(units: list[int], added: Mapping[int, int]) -> None:
    """Add to a list of units by token, and extend it as far as necessary."""
    for token, more in added.items():
        units.extend([0] * (token + 1 - len(units)))
        units[token] += more
