"""The queries about all money of an owner, and about the prices at which it is valued.

A value is `units * price // per` in units of the reference token: each row is rounded down, a debt
too, and a total is the sum of its rows. `web/src/portfolio/valuation.ts` has the same rule.
"""

from collections.abc import Iterable
from typing import Annotated, Final, Literal

import msgspec

from outcry.answers.parameters import GivenHex20, GivenSymbol
from outcry.answers.queries import Query
from outcry.answers.texts import Hex20, Number, one_of
from outcry.primitives.codec import AMOUNT_MAX

PNL_DAYS_MAX: Final = 366  # more: E401

PriceSource = Literal["reference", "index", "trade"]
_Positive = Annotated[int, msgspec.Meta(ge=1, le=AMOUNT_MAX)]


class ReferencePrice(msgspec.Struct, frozen=True):
    """A token's exact price: `price` units of the reference token for `per` units of this one.

    source  reference (it is that token), index (of the oracle), or trade (the last one)
    market  where the price is from; empty for the reference token
    age_ms  in block time; null if it is an index that has stopped at an unknown time

    If the price leads through several markets, `source` and `age_ms` are those of the weakest.
    """

    token: Number
    symbol: str
    price: _Positive
    per: _Positive
    source: Annotated[str, one_of(PriceSource)]
    market: str
    age_ms: Number | None

    def value(self, units: int) -> int:
        """Return what these units are worth in units of the reference token, rounded down."""
        return units * self.price // self.per


class ReferencePriceList(msgspec.Struct, frozen=True):
    """Prices in the token `reference` after the block at `height`; other tokens have none."""

    height: Number
    time_ms: Number
    reference: str
    prices: list[ReferencePrice]

    def price_of(self, token: int) -> ReferencePrice | None:
        """Return the price of the token with this id, or None if it has none."""
        return next((one for one in self.prices if one.token == token), None)

    def value_of(self, token: int, units: int) -> int | None:
        """Return the value of some units of a token, or None if it has no price."""
        price = self.price_of(token)
        return None if price is None else price.value(units)


class HoldingRow(msgspec.Struct, frozen=True):
    """An account's `units` of a token in one place; below 0 they are a debt or a loss.

    place     balance, orders, margin, pool, fund, escrow, lock, bond, stake, delegation, proven or
              transit; on the owner's device also notes, lending and loan. Later versions may add
              others
    item      what it is there, such as a market; may be empty
    value     null if the token has no price
    locked    why the owner cannot free it at once; otherwise empty
    until_ms  the block time at which that is expected to end, if it is known
    """

    account: Hex20
    subaccount: Number
    place: str
    item: str
    token: Number
    symbol: str
    units: int
    value: int | None
    locked: str
    until_ms: Number | None


class PnlView(msgspec.Struct, frozen=True):
    """The `profit` of the public holdings since block time `since_ms`, when they were `opening`.

    `net_inflow` is deposits and payments received, less withdrawals and payments made, at the
    prices of their time. The three add up to the value of the public holdings.
    """

    since_ms: Number
    opening: int
    net_inflow: int
    profit: int


class OwnerHoldings(ReferencePriceList, frozen=True):
    """The `holdings` of all accounts of an owner, and the `total` of those that have a value.

    expected  what others still own but have set aside for this owner; not in the total
    unread    a sentence for each part that could not be read, and so is not in the total
    pnl       null if it was not asked for, or if the node lacks the history

    A node lists no withdrawal of the rollup blocks up to number `rollup`, and no deposit of the
    vault's inbox from index `entries_consumed` on. The owner's device adds those.
    """

    owner: Hex20
    holdings: list[HoldingRow]
    total: int
    expected: list[HoldingRow]
    unread: list[str]
    pnl: PnlView | None
    rollup: Number
    entries_consumed: Number

    @property
    def unpriced(self) -> list[HoldingRow]:
        """The holdings that the total leaves out because their token has no price."""
        return [row for row in self.holdings if row.value is None]


def total_of(rows: Iterable[HoldingRow]) -> int:
    """Return the value of those rows that have one."""
    return sum(row.value for row in rows if row.value is not None)


class PricesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects the `reference` token; by default the one in which most markets are quoted."""

    reference: GivenSymbol | None = None


class HoldingsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects an owner by the `address` of any of its accounts, and the days of its PnL.

    With `pnl_days` 0 the node reads no history of the owner.
    """

    address: GivenHex20
    reference: GivenSymbol | None = None
    pnl_days: Annotated[int, msgspec.Meta(ge=0, le=PNL_DAYS_MAX)] = PNL_DAYS_MAX


REFERENCE_PRICES = Query(
    "/v1/reference-prices",
    "The price of each token in the reference token, with its source and age",
    ReferencePriceList,
    PricesQuery,
)
OWNER_HOLDINGS = Query(
    "/v1/owners/{address}/holdings",
    "All public holdings of an owner, with their total value and PnL",
    OwnerHoldings,
    HoldingsQuery,
)
