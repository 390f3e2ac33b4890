"""All public money of an owner, read from the state of an exchange.

    for account, holding in owner_holdings(exchange, owner): ...

The core lists balances, orders and withdrawals. A feature declares the rest in `holding_sources`,
as subclasses of `HoldingSource`.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from fractions import Fraction
from functools import cache
from typing import TYPE_CHECKING, NamedTuple

from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.orders.offers import PrivateOffer
from outcry.features.parts.data import DataPart
from outcry.storage import Index

if TYPE_CHECKING:
    from outcry.node.risk.past import PastReader

HIDDEN_ORDERS = "bonds of hidden orders"


class Holding(NamedTuple):
    """Units of a token in one place, as in a `HoldingRow`.

    is_reserved  they are a part of the account's reserved balance
    is_expected  they are still a holding of somebody else
    """

    place: str
    item: str
    token: int
    units: int
    locked: str = ""
    until_ms: int | None = None
    is_reserved: bool = False
    is_expected: bool = False


class IndexPrice(NamedTuple):
    """The index of a `market` at a time. A tick is `step` units of quote for one of base.

    `before` finds the time and ticks of the last one that a node has recorded before a time, or
    else those of the first.
    """

    market: int
    base: int
    quote: int
    step: Fraction
    ticks: int
    time_ms: int | None
    before: Callable[[Index, int], tuple[int, int] | None]


class HoldingSource:
    """What one feature knows of an account's money. Its methods only read the exchange."""

    def holdings(self, _exchange: Exchange, _address: bytes, /) -> Iterable[Holding]:
        """Return what an address has in the feature, without a pass over other accounts.

        The address may have no account. Rows that differ only in their units are added up.
        """
        return ()

    def past(self, _exchange: Exchange, _address: bytes, /) -> "PastReader | None":
        """Return a reader of what an account has had in the feature, if the index knows that."""
        return None

    def unread(self, _exchange: Exchange, _owner: bytes, /) -> Iterable[str]:
        """Return a sentence for each place where an owner may have more than the exchange knows."""
        return ()

    def index_prices(self, _exchange: Exchange, /) -> Iterable[IndexPrice]:
        """Return the prices that the feature knows from outside the exchange."""
        return ()


@cache
def holding_sources() -> list[HoldingSource]:
    """Return the sources of all features."""
    return DataPart.gather(lambda part: part.holding_sources)


def addresses_of(exchange: Exchange, address: bytes) -> dict[bytes, int]:
    """Return the addresses and numbers of all accounts with the same owner, the main one first."""
    if (account := exchange.accounts.get(address)) is None:
        return {address: 0}
    accounts = {0: account.owner} | account.owner.subaccounts
    return {accounts[number].address: number for number in sorted(accounts)}


def owner_holdings(exchange: Exchange, owner: bytes) -> list[tuple[bytes, Holding]]:
    """Return what an owner's accounts own, each holding with the address of its account."""
    return [
        (address, holding)
        for address in addresses_of(exchange, owner)
        for holding in account_holdings(exchange, address)
        if not holding.is_expected
    ]


def account_holdings(exchange: Exchange, address: bytes) -> list[Holding]:
    """Return what one account owns or expects. No holding has 0 units."""
    found = [one for source in holding_sources() for one in source.holdings(exchange, address)]
    if (account := exchange.accounts.get(address)) is not None:
        found = [*_orders(exchange, account), *found, *_withdrawals(exchange, account)]
        found = [*_balances(account, found), *found]
    sums = Counter[Holding]()
    for holding in found:
        if holding.units:
            sums[holding._replace(units=0)] += holding.units
    return [holding._replace(units=units) for holding, units in sums.items() if units]


def _balances(account: Account, others: list[Holding]) -> Iterator[Holding]:
    """The free balances, and the bonds of hidden orders: what `others` leave of the reserved."""
    explained = Counter[int]()
    for holding in others:
        explained[holding.token] += holding.units * holding.is_reserved
    for token, wallet in account.wallets.used():
        yield Holding("balance", "", token, wallet.free)
        if units := wallet.reserved - explained[token]:
            locked = "until the auction"
            yield Holding("orders", HIDDEN_ORDERS, token, units, locked, is_reserved=True)


def _orders(exchange: Exchange, account: Account) -> Iterator[Holding]:
    reserved = Counter[tuple[int, int]]()
    for market, orders in account.orders.items():
        for order in orders.values():
            reserved[market, order.level.side.token] += (
                order.remaining * order.level.reserved_per_lot
            )
    for offer in account.waiting.values():
        if isinstance(offer, PrivateOffer):
            token, units = offer.reserved
            reserved[offer.market, token] += units
    for (market, token), units in sorted(reserved.items()):
        yield Holding("orders", exchange.markets[market].symbol, token, units, is_reserved=True)


def _withdrawals(exchange: Exchange, account: Account) -> Iterator[Holding]:
    """The withdrawals that no rollup block has yet. An emergency exit would pay them back."""
    if not account.withdrawals:
        return
    for payer, one in exchange.withdrawals.of_owner(account.owner):
        if payer is account:
            yield Holding("transit", "withdrawal", one.token, one.units, "awaits a rollup block")
    limits = exchange.context.the(OutflowLimits)
    for token in exchange.context.tokens:
        held = limits.held_of(account.owner, token)
        if units := sum(one.withdrawal.units for one in held if one.account == account.index):
            until_ms = exchange.time_ms + limits.wait_ms(account.owner, token, 0)
            locked = "held by the daily limit"
            yield Holding("transit", "withdrawal", token, units, locked, until_ms)
