"""Random values that fit the present state, from which generators build actions."""

from functools import cache
from random import Random
from typing import Any, TypeVar

import msgspec
from msgspec import inspect, structs

from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.system_accounts import (
    fee_collector_address,
    insurance_address,
    pool_address,
    reserve_address,
)
from outcry.exchange.types.actions import (
    PRICE_TICKS_MAX,
    SIZE_LOTS_MAX,
    Lifetime,
    Place,
    Reduce,
    SelfTrade,
    Side,
)
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.features.amm.types.terms import pools_address
from outcry.features.marketplace.types.terms import escrow_address
from outcry.features.proven.types.terms import provers_address
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.scenario import AUCTION_MARKET, OWNERS, TOKENS, Scenario
from tests.exchange.staking.staking_world import VAULT
from tests.exchange.world import NETWORK

T = TypeVar("T")

PROVERS = provers_address(NETWORK)
SUBACCOUNTS = (0, 1, 16)
ADDRESSES = (
    *(subaccount_address(NETWORK, owner, number) for owner in OWNERS[3:] for number in SUBACCOUNTS),
    *(
        of(NETWORK)
        for of in (fee_collector_address, insurance_address, pool_address, reserve_address)
    ),
    pools_address(NETWORK),
    escrow_address(NETWORK),
    PROVERS,
    VAULT,
    b"\x57" * 20,
)
"""Recipients beside the traders: subaccounts, accounts of the network, and an unknown address."""


class Draw(Random):
    """The random numbers of a history, and values for an action of `account` in `market`.

    `prices` are what validators report of each perpetual market by symbol, and `spot` is the price
    near which spot orders are placed. `commitments` are the hidden orders with their salts.
    """

    def __init__(self, scenario: Scenario, exchange: Exchange) -> None:
        super().__init__(f"history {scenario.seed}")
        self.scenario, self.exchange = scenario, exchange
        self.account: Account = exchange.accounts.fees
        self.market = 0
        self.prices = {"BTC-PERP": 600_000, "ETH-PERP": 300_000, "XOM-PERP": 10_100}
        self.spot = self.one(1_000, 1_000, 5, 10**7, 10**11)
        self.commitments: list[tuple[Account, Place, bytes]] = []

    def one(self, *choices: T) -> T:
        """One of these."""
        return choices[int(self.random() * len(choices))]

    def chance(self, probability: float) -> bool:
        """True with this probability."""
        return self.random() < probability

    # ---- accounts and money -------------------------------------------------------------------

    def trader(self) -> Account:
        """Usually the main account of a trader, sometimes a subaccount or another owner."""
        address = self.one(*(OWNERS if self.chance(0.05) else self.scenario.traders))
        owner = self.exchange.accounts.known(address)
        return self.one(owner, *owner.subaccounts.values()) if self.chance(0.3) else owner

    def address(self) -> bytes:
        """A recipient."""
        return self.one(*ADDRESSES) if self.chance(0.3) else self.trader().address

    def token(self) -> int:
        """A token of the network."""
        return self.one(*self.exchange.context.tokens)

    def units(self, token: int) -> int:
        """An amount from one unit to a little more than the account has free."""
        free = self.account.wallets[token].free
        units = self.one(1, 10**4, free // 1_000, free // 1_000, free // 10, free + self.one(0, 1))
        return within(units, AMOUNT_MAX)

    def later_ms(self) -> int:
        """A block time that comes soon."""
        return self.exchange.time_ms + self.one(500, 3_000, 9_000, 40_000)

    def scalar(self) -> bytes:
        """An element of the proofs' field that nobody has used."""
        return to_word(self.randrange(1, ORDER))

    # ---- markets and orders -------------------------------------------------------------------

    def any_market(self) -> int:
        """Usually a market in the scenario's focus. Of listed markets that is the newest."""
        books, focus = self.exchange.engine.books, self.scenario.focus
        if focus == "all" or self.chance(0.1):
            return self.randrange(len(books))
        perpetual = [book.market for book in books if book.order_entry and not book.is_closed]
        preferred = {
            "auction": [AUCTION_MARKET],
            "listed": self.listed()[-1:],
            "perpetual": perpetual,
            "one": perpetual[1:2],
        }
        return self.one(*preferred.get(focus) or [0])

    def listed(self) -> list[int]:
        """The open markets that traders have listed, the oldest first."""
        books = self.exchange.engine.books[len(self.exchange.genesis.markets) :]
        return [book.market for book in books if not book.order_entry and not book.is_closed]

    def perpetual_market(self) -> int:
        """Change to a perpetual market, if `market` is none and there is one."""
        perpetual = [book.market for book in self.exchange.engine.books if book.order_entry]
        if perpetual and self.market not in perpetual:
            self.market = self.one(*perpetual)
        return self.market

    @property
    def mark(self) -> int:
        """That of the market; 0 in a spot market, and before the first price."""
        desk = self.exchange.engine.books[self.market].order_entry
        return 0 if desk is None else desk.mark

    def price(self, side: Side | None = None) -> int:
        """Near the mark or the spot price, or at the best offer; sometimes far from both.

        An order of this `side` is more likely to rest at that price than to trade.
        """
        book = self.exchange.engine.books[self.market]
        best = self.one(book.bids, book.asks).best
        if best is not None and self.chance(0.15):
            return best.price
        distance = self.randint(
            0, self.one(0, 10, 50, 50, 700) if self.mark else self.one(100, 700)
        )
        sign = (
            self.one(1, -1) if side is None or self.chance(0.2) else 1 if side is Side.SELL else -1
        )
        parts = self.one(0, 5_000, 20_000) if self.chance(0.03) else 10_000 + sign * distance
        return within((self.mark or self.spot) * parts // 10_000, PRICE_TICKS_MAX)

    def equity(self, account: Account) -> int:
        """That of an account's margin."""
        margin = self.exchange.perpetuals.clearing.margins.get(account)
        return 0 if margin is None else margin.health()[0]

    def lots(self, *others: Account) -> int:
        """A size; in a perpetual market up to what the margins of all these accounts allow."""
        if not self.mark:
            return self.one(1, 2, 5, 20, 100, 100, self._affordable_lots() // self.one(2, 100)) or 1
        house = self.exchange.perpetuals.clearing
        contract, margin = house.contracts[self.market], house.margins.get(self.account)
        size = 0 if margin is None else abs(margin.size(contract))
        equity = min(map(self.equity, (self.account, *others)))
        most = equity * contract.terms.leverage_max * self.one(1, 20, 60, 75) // 100
        most //= contract.lot_worth
        return within(self.one(1, size, size // 3, 2 * size, most, most, most), SIZE_LOTS_MAX)

    def _affordable_lots(self) -> int:
        """The lots of a spot market that a usual deposit can both buy and sell."""
        market, wealth = self.exchange.markets[self.market], self.scenario.wealth
        bought = wealth[market.quote] // (self.spot * market.tick_units)
        return min(
            bought,
            wealth[market.base if market.base in TOKENS else 0] // market.lot_units,
            SIZE_LOTS_MAX,
        )

    def order(self, kind: type[Place] = Place, **fields: Any) -> Place:
        """An order with a limit, or without one if its lifetime is not given and allows that."""
        lifetime = self.one(Lifetime.GTC, Lifetime.GTC, *Lifetime)
        is_unpriced = lifetime in (Lifetime.IOC, Lifetime.FOK) and "lifetime" not in fields
        side = Side.SELL if kind is Reduce and not self.mark else self.one(Side.BUY, Side.SELL)
        usual = {
            "market": self.market,
            "side": side,
            "price": 0
            if is_unpriced and self.chance(0.5)
            else self.price(fields.get("side", side)),
            "size": self.lots(),
            "lifetime": lifetime,
            "self_trade": self.one(*SelfTrade),
            "client_id": self.one("", "", "", "", "x", "y"),
        }
        return kind(**usual | fields)

    def partly_filling(self, order: Place) -> Place:
        """The order at the best price of the other side, for more lots than are offered there."""
        book = self.exchange.engine.books[order.market]
        best = (book.asks if order.side is Side.BUY else book.bids).best
        if best is None:
            return order
        size = within(best.quantity + order.size, SIZE_LOTS_MAX)
        return structs.replace(order, price=best.price, size=size)

    def any_order(self, **fields: Any) -> Place:
        """An `order` that may be reduce-only."""
        return self.order(self.one(Place, Reduce), **fields)

    def own_order(self) -> tuple[int, int]:
        """The market and number of an order of the account; most likely a partly filled one in
        `market`."""
        resting = self.account.open_orders(self.market)
        orders = [one for one in resting if one.remaining < one.size] if self.chance(0.7) else []
        orders = orders or [*resting, *self.account.waiting_orders(self.market)]
        orders = orders or self.account.open_orders()
        return self.one(*((one.market, one.number) for one in orders)) if orders else (0, 1)

    # ---- extreme values -----------------------------------------------------------------------

    def stretched(self, value: Any, shape: Any = None) -> Any:
        """A copy in which one integer is 0, 1, huge, or the largest that its type allows."""
        if isinstance(shape, inspect.LiteralType):
            return self.one(*shape.values)
        if type(value) is int:
            (bounds,) = (one for one in getattr(shape, "types", [shape]) if hasattr(one, "ge"))
            low, high = bounds.ge, bounds.lt - 1 if bounds.le is None else bounds.le
            huge = self.getrandbits(self.randint(1, high.bit_length()))
            return max(low, min(self.one(low, 0, 1, huge, high - 1, high, high), high))
        if isinstance(value, msgspec.Struct):
            fields = [
                one for one in _fields(type(value)) if _has_integers(getattr(value, one.name))
            ]
            if fields:
                field = self.one(*fields)
                changed = self.stretched(getattr(value, field.name), field.type)
                return structs.replace(value, **{field.name: changed})
        elif isinstance(value, list | tuple) and value:
            at = self.randrange(len(value))
            inner = shape.item_types[at] if isinstance(value, tuple) else shape.item_type
            return type(value)([*value[:at], self.stretched(value[at], inner), *value[at + 1 :]])
        return value


def within(value: int, most: int) -> int:
    """The nearest number from 1 to `most`."""
    return max(1, min(value, most))


def _has_integers(value: object) -> bool:
    if isinstance(value, list | tuple):
        return any(map(_has_integers, value))
    return type(value) is int or isinstance(value, msgspec.Struct)


@cache
def _fields(kind: type) -> tuple[inspect.Field, ...]:
    return inspect.type_info(kind).fields
