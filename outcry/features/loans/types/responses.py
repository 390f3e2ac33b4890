"""The API's responses about loans: the lending pool, prices, liquidation rounds and bids.

Amounts of money are units of the lent token. An index or a price is in 2^-32 of them, for one share
of debt or one unit of collateral. Nothing here is about one position, unless a round has only one.
"""

import msgspec

from outcry.answers.texts import Hex20, Hex32, Number


class LendersView(msgspec.Struct, frozen=True):
    """The lending pool's assets: the `value` is `cash`, `debts` and the `claim` on a running sale.

    It belongs to the `supply` of shares, of which the reserve has `reserve`. `lent_ppm` of it is
    lent out, at `rate_ppm` a year. The `debts` are the shares that are `owed`, times the `index`.
    """

    value: Number
    cash: Number
    debts: Number
    claim: Number
    supply: Number
    reserve: Number
    lent_ppm: Number
    rate_ppm: Number
    owed: Number
    index: Number

    def units_for(self, shares: int) -> int:
        """The value of the given shares, in units."""
        return shares * self.value // max(1, self.supply)


class PledgeView(msgspec.Struct, frozen=True):
    """A collateral token, at its last good `price`, which may not be `is_good` now.

    If it is not, rounds count the token at its `ceiling`; that is null otherwise. If it
    `backs_loans`, it counts for a loan now.
    `on_sale` units were seized, and the next auction sells down to `discount_ppm` below the price.
    All `bids` for them have set so much money aside. In a full tree of notes, the fee for adding
    the token or taking it out is higher by `add_surcharge` or `take_out_surcharge` of its units.
    """

    token: Number
    symbol: str
    price: Number
    is_good: bool
    on_sale: Number
    discount_ppm: Number
    bids: Number
    ceiling: Number | None = None
    backs_loans: bool = False
    add_surcharge: Number = 0
    take_out_surcharge: Number = 0


class LoansView(msgspec.Struct, frozen=True):
    """The loans after the block at `height`, as this node reports them.

    `token` is lent, and notes of the token `shares` are the lenders'. `pledges` are in the order of
    a position's slots. New positions are sealed to the `watch_key`; it is null until somebody has
    lent, and while validators replace it. `rounds` counts the liquidation rounds so far. Lenders
    wait during a sale, while debts may lack a good price, and for some seconds after either.
    """

    height: Number
    time_ms: Number
    token: Number
    symbol: str
    shares: Number
    lenders: LendersView
    pledges: list[PledgeView]
    watch_key: Hex32 | None
    is_selling: bool
    are_lenders_waiting: bool
    rounds: Number


class SeizedView(msgspec.Struct, frozen=True):
    """A round took `units` of a token from all its positions together, at this `price`."""

    token: Number
    symbol: str
    units: Number
    price: Number


class SaleView(msgspec.Struct, frozen=True):
    """The result of the sale of a round's collateral, which may include that of other rounds.

    It brought `proceeds` for a `claim`. Liquidators got `rewards` and the reserve a `surplus`; or
    the reserve bore a `reserve_loss`, and all lenders the `lenders_loss`.
    """

    entry: Number
    time_ms: Number
    claim: Number
    proceeds: Number
    rewards: Number
    surplus: Number
    reserve_loss: Number
    lenders_loss: Number


class RoundView(msgspec.Struct, frozen=True):
    """Liquidation round `number`, from 1, which is `entry` of the pool's log.

    The account `finder` liquidated a number of `positions`, which owed `debt` together. If it
    `is_single`, these sums are those of one position. Their mean `health_percent`, 100 at the
    limit, is the liquidator's word. `sale` is null while that runs.
    """

    number: Number
    entry: Number
    time_ms: Number
    finder: Hex20
    positions: Number
    is_single: bool
    debt: Number
    seized: list[SeizedView]
    health_percent: Number
    sale: SaleView | None


class RoundsView(msgspec.Struct, frozen=True):
    """Liquidation rounds, the newest first."""

    rounds: list[RoundView]


class BidView(msgspec.Struct, frozen=True):
    """An account has set `units` of money aside for seized collateral in a token, at a given
    discount to its price or cheaper."""

    account: Hex20
    token: Number
    symbol: str
    discount_ppm: Number
    units: Number


class BidsView(msgspec.Struct, frozen=True):
    """Bids for seized collateral; for each token in the order in which they are filled.

    If there are more, `next` is the `after` of the following page.
    """

    bids: list[BidView]
    next: Number | None = None
