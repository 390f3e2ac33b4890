"""The lending pool: the lenders' common assets, and their shares of them.

    value  = cash + debts + the claim on what is on sale
    supply = shares in notes + those of the reserve + those of nobody

Every rounding favours those who stay. The first dollar buys shares for nobody, so that the supply
is never small enough for rounding to raise the price of a share.

All debts and the claim together fit in an amount: interest and new loans end before they would not.

Interest is added each minute. A repayment also pays for the present minute at the highest rate, so
that no loan is free. The sum of all collateral is not published, because in a quiet hour its change
would be one borrower's amount.
"""

from typing import Final

import msgspec

from outcry.exchange.types.genesis import MINUTE_MS, PPM
from outcry.primitives.codec import AMOUNT_MAX, Unsigned
from outcry.primitives.notes.cover import ONE, debt_units, up

BASE_RATE_PPM: Final = 20_000  # a year, if nothing is lent out
KINK_PPM: Final = 800_000  # if so much is lent out,
KINK_RATE_PPM: Final = 100_000  # it is this;
FULL_RATE_PPM: Final = PPM  # and this if all is
RESERVE_PARTS: Final = 10  # 1/N of the interest buys shares for the reserve
INDEX_UNITS_MAX: Final = AMOUNT_MAX // 2  # the index stops here, so that a limit is an amount
YEAR_MINUTES: Final = 365 * 24 * 60


class Lenders(msgspec.Struct, array_like=True, forbid_unknown_fields=True):
    """The balance sheet of the lending pool.

    Amounts are units of the lent token; interest is counted up to `minute` of block time.

    owed    the shares of debt in all positions together, each worth `index` in 2^-32
    claim   what the debts were whose collateral is on sale
    shares  the lenders' shares in notes
    """

    index: Unsigned = ONE
    minute: Unsigned = 0
    cash: Unsigned = 0
    owed: Unsigned = 0
    claim: Unsigned = 0
    shares: Unsigned = 0
    reserve: Unsigned = 0
    nobodys: Unsigned = 0

    @property
    def debts(self) -> int:
        """What all positions owe; rounded down."""
        return debt_units(self.owed, self.index)

    @property
    def value(self) -> int:
        """What all shares are worth together."""
        return self.cash + self.debts + self.claim

    @property
    def supply(self) -> int:
        """All shares; 0 until somebody has lent."""
        return self.shares + self.reserve + self.nobodys

    @property
    def lent_ppm(self) -> int:
        """The part of the value that is lent out."""
        return self.debts * PPM // max(1, self.value)

    @property
    def rate_ppm(self) -> int:
        """What debts grow by in a year at present, before compounding."""
        gentle, steep = min(self.lent_ppm, KINK_PPM), max(0, self.lent_ppm - KINK_PPM)
        rate = BASE_RATE_PPM + gentle * (KINK_RATE_PPM - BASE_RATE_PPM) // KINK_PPM
        return rate + steep * (FULL_RATE_PPM - KINK_RATE_PPM) // (PPM - KINK_PPM)

    @property
    def index_max(self) -> int:
        """The index up to which the `value` stays an amount; never below the present one."""
        most = (AMOUNT_MAX - self.cash - self.claim) * ONE // max(1, self.owed)
        return max(self.index, min(most, INDEX_UNITS_MAX))

    def shares_for(self, units: int, dollar: int) -> int:
        """What so much money buys; 0 if that is nothing, or more shares than can be counted."""
        if not self.supply:
            return max(0, units - dollar)
        shares = units * self.supply // max(1, self.value)
        return shares if self.supply + shares <= AMOUNT_MAX else 0

    def units_for(self, shares: int) -> int:
        """The value of the given shares, in units."""
        return shares * self.value // max(1, self.supply)

    def buy(self, units: int, shares: int) -> None:
        """Take money for the shares that `shares_for` has named."""
        if not self.supply:
            self.nobodys = units - shares
        self.cash += units
        self.shares += shares

    def redeem(self, shares: int, units: int) -> None:
        """Give the money that `units_for` has named."""
        self.shares -= shares
        self.cash -= units

    def lend(self, units: int, debt: int) -> None:
        """Give money for the given shares of debt; both are below 0 for a repayment."""
        self.cash -= units
        self.owed += debt

    def accrue(self, time_ms: int) -> None:
        """Let debts grow for each minute that has begun; rounded up."""
        minutes, self.minute = time_ms // MINUTE_MS - self.minute, time_ms // MINUTE_MS
        if not minutes or not self.owed:
            return
        before, growth = self.debts, up(self.index * self.rate_ppm * minutes, PPM * YEAR_MINUTES)
        self.index = min(self.index + growth, self.index_max)
        self._credit_reserve((self.debts - before) // RESERVE_PARTS)

    def call_in(self, debt: int) -> int:
        """Turn shares of debt into a claim on a sale; return its units."""
        before = self.debts
        self.owed -= debt
        self.claim += before - self.debts
        return before - self.debts

    def settle(self, units: int) -> int:
        """Take what a sale has brought for the claim; returns the loss that the reserve bears.

        A surplus is the reserve's. A loss burns its shares, and then lowers the value of all.
        """
        value, supply, missing = self.value, self.supply, self.claim - units
        self.cash, self.claim = self.cash + units, 0
        if missing <= 0:
            self._credit_reserve(-missing)
            return 0
        burnt = min(self.reserve, up(missing * supply, value))
        self.reserve -= burnt
        return min(missing, burnt * value // supply)

    def _credit_reserve(self, units: int) -> None:
        """Let so much of the `value`, which has just come, be the reserve's."""
        shares = units * self.supply // max(1, self.value - units)
        self.reserve += min(shares, AMOUNT_MAX - self.supply)
