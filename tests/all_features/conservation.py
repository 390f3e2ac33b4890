"""Conservation and reservations, counted from nothing after each block."""

from collections import Counter
from collections.abc import Sequence

from outcry.exchange import Exchange
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from tests.all_features.findings import Violation, require


def check_conservation(exchange: Exchange, supply: Sequence[int]) -> None:
    """Wallets, stakes and what features keep add up to deposits less withdrawals, by token.

    Errors: `Violation`.
    """
    held, accounts = [0] * len(supply), exchange.accounts.by_index
    for account in accounts:
        for token, wallet in enumerate(account.wallets):
            held[token] += wallet.free + wallet.reserved
    if exchange.staking is not None:
        held[exchange.staking.token] += sum(one.bonded + one.unbonding for one in accounts)
    for feature in _keepers(exchange, "custodied_units"):
        for token, units in feature.custodied_units().items():
            held[token] += units
    require(held == supply, f"the exchange holds {held}, and should hold {supply}")


def check_reservations(exchange: Exchange) -> None:
    """Each wallet has reserved exactly what its orders and bonds need, and no part is negative.

    Errors: `Violation`.
    """
    needed = Counter[tuple[Account, int]]()
    for feature in _keepers(exchange, "reserved", "bonds"):
        needed.update(feature.reserved())
    for account in exchange.accounts.by_index:
        for market, orders in account.orders.items():
            terms = exchange.markets[market]
            for order in () if terms.is_perpetual else orders.values():
                token, price = order.level.side.token, order.level.price
                per_lot = terms.lot_units if token == terms.base else price * terms.tick_units
                needed[account, token] += order.remaining * per_lot
        for token, wallet in enumerate(account.wallets):
            if wallet.free < 0 or not 0 <= wallet.reserved == needed.get((account, token), 0):
                has = f"{wallet.free} free and {wallet.reserved} reserved of token {token}"
                raise Violation(f"{account.address.hex()} has {has}, not {needed[account, token]}")


def _keepers(exchange: Exchange, *methods: str) -> list[Feature]:
    """The features that define one of these methods."""
    return [one for one in exchange.features if not vars(type(one)).keys().isdisjoint(methods)]
