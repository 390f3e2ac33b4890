"""Spare leaves beyond a full note tree, for operations that end or save a loan.

Nobody lends or borrows in a full tree, so debts and shares can leave only once. A repayment or a
redemption shows its amount, and takes room only from the deals of its own size class. To use up a
class one has to have that much money in loans, `CLASS_ITEMS_MAX` times over.

A change of collateral hides its amount, and its proof need not use a position: nobody can tell it
from a fake. So its fee bounds it. An attacker who raises the network's fee to x has paid it
`DOUBLING_ITEMS` times x, from notes that nobody can fill again. Each token counts for itself, since
the fee in one may be worth far less than in another.

If the usual fee is 0.01 dollars, raising it to 1.28 costs an attacker about 5,800 dollars, and to
81.92 about 336,000. No relayer gets any of the surcharge, but the recipients of the network's fees
get their share of it back.
"""

from typing import Final

from outcry.features.notes.types.errors import TreeFull
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.notes.formulas import COLLATERAL_SLOTS

DEAL_LEAVES_MAX: Final = 4  # with less room than that the tree is full for loans
SPARE_LEAVES: Final = 1 << 20  # that all size classes have together
CLASS_DOLLARS: Final = (1, 10, 100, 1_000)  # each class ends below one; larger deals have no limit
CLASS_ITEMS_MAX: Final = SPARE_LEAVES // len(CLASS_DOLLARS) // DEAL_LEAVES_MAX  # more: E128
USUAL_FEE_ITEMS_MAX: Final = 65_536  # changes of one token in one direction; then the fee doubles,
DOUBLING_ITEMS: Final = 4_096  # and again after every N more; a lower fee: E123


class SpareRecord(Record):
    """The stored state of `SpareLeaves`."""

    deals: list[Unsigned]
    added: list[Unsigned]
    taken_out: list[Unsigned]


class SpareLeaves:
    """The counts of the loan operations that a full tree has still accepted.

    `deals` counts repayments and redemptions by size class; `added` and `taken_out` count changes
    of collateral by slot.
    """

    def __init__(self) -> None:
        self.deals = [0] * len(CLASS_DOLLARS)
        self.added = [0] * COLLATERAL_SLOTS
        self.taken_out = [0] * COLLATERAL_SLOTS

    def check_class(self, dollars: int) -> None:
        """Raise `TreeFull` if the size class for this many whole dollars is used up."""
        size = _class_of(dollars)
        if size is not None and self.deals[size] >= CLASS_ITEMS_MAX:
            raise TreeFull(
                f"the tree of notes has no room left for amounts of this size; move "
                f"{CLASS_DOLLARS[size]} dollars or more at once"
            )

    def count_deal(self, dollars: int) -> None:
        """Count a repayment or a redemption that has passed `check_class`."""
        if (size := _class_of(dollars)) is not None:
            self.deals[size] += 1

    def doublings(self, slot: int, gains: bool) -> int:
        """How often the network's fee has doubled for adding to a slot, or else for taking out."""
        count = (self.added if gains else self.taken_out)[slot]
        return max(0, (count - USUAL_FEE_ITEMS_MAX) // DOUBLING_ITEMS + 1)

    def count_change(self, slot: int, gains: bool) -> None:
        """Count a change of collateral that has paid its fee."""
        (self.added if gains else self.taken_out)[slot] += 1

    def record(self) -> SpareRecord:
        return SpareRecord(self.deals, self.added, self.taken_out)

    def restore(self, record: SpareRecord) -> None:
        self.deals = list(record.deals)
        self.added, self.taken_out = list(record.added), list(record.taken_out)


def _class_of(dollars: int) -> int | None:
    return next((size for size, above in enumerate(CLASS_DOLLARS) if dollars < above), None)
