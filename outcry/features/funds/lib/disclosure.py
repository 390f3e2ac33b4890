"""One purchase or redemption of shares, shown to somebody who has the pool's log and no key.

Its amounts are public. The disclosure opens its blank: whose notes they became, and their origin.
It does not tell when they are spent.
"""

from typing import Self, TypeGuard

from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.notes.lib import boxes, texts
from outcry.features.notes.lib.faults import FalseDisclosure, NothingToShow
from outcry.features.notes.lib.keys import PrivateAddress, ViewingKey
from outcry.primitives.bn254.field import from_word, is_scalar, to_word
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import FundTrade, PoolEntry, Shielding, Spending
from outcry.primitives.notes.formulas import address_of, blank_of, origin_of


class TradeDisclosure(Record):
    """The parts of the blank in the log's `entry`."""

    entry: Unsigned
    payee: PrivateAddress
    origin: Bytes20
    randomness: Bytes32

    @classmethod
    def of(cls, viewing: ViewingKey, index: int, entry: Shielding | Spending) -> Self:
        """Disclose entry `index` of the log. Errors: `NothingToShow`."""
        if (blank := boxes.open_blank(viewing, entry)) is None:
            raise NothingToShow(f"entry {index} of the pool's log is not a trade of this wallet")
        origin, randomness = blank
        return cls(index, viewing.address, origin, to_word(randomness))

    def text(self) -> str:
        """The disclosure as text, for anyone who should see the trade."""
        return texts.FUND_TRADE.write(self)

    def check(self, entry: PoolEntry) -> None:
        """Check that it opens the blank of a trade with a fund. Errors: `FalseDisclosure`."""
        if is_trade(entry) and is_scalar(self.payee.owner) and is_scalar(self.randomness):
            address = address_of(from_word(self.payee.owner), from_word(self.randomness))
            if blank_of(origin_of(self.origin), address) == boxes.blank_in(entry):
                return
        raise FalseDisclosure(f"entry {self.entry} of the pool's log is not this trade")


def is_trade(entry: PoolEntry) -> TypeGuard[Shielding | FundTrade]:
    """Whether an entry issues or redeems shares of a fund."""
    if isinstance(entry, Shielding):
        return entry.token >= FIRST_FUND_ID
    return isinstance(entry, FundTrade) and bool(entry.proceeds)


def shares_in(entry: Shielding | FundTrade) -> tuple[str, int, int]:
    """Whether a trade is a "purchase" or a "redemption", its fund, and its shares."""
    if isinstance(entry, Shielding):
        return "purchase", entry.token, entry.units
    if entry.token == entry.fund:
        return "redemption", entry.fund, entry.out
    return "purchase", *entry.proceeds[-1]
