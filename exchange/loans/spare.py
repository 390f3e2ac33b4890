"""The leaves beyond a full tree, which are for exits and rescues only.

Nobody lends or borrows in a full tree, so debts, shares and pledges can leave only once. Each deal
there shows its amount, and takes room only from the deals of its own size class. To use up a class
one has to have that much money in loans, `CLASS_ITEMS_MAX` times over.

A pledge must prove that it lifts a debt of comparable size over a limit. What stays after a pledge
is taken out must be far above that limit: so the same money cannot go in and out.
"""

from typing import Final

from outcry.exchange.floor import Floor
from outcry.exchange.loans.terms import LoanFeature
from outcry.exchange.types.faults import TreeFull
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.notes import cover
from outcry.primitives.notes.deeds import Change, Quote
from outcry.primitives.notes.entries import DEAL_LEAVES_MAX
from outcry.primitives.sections import Form

SPARE_LEAVES: Final = 1 << 20  # beyond a full tree, for what saves or ends a loan
CLASS_DOLLARS: Final = (1, 10, 100, 1_000)  # each class ends below one; larger deals have no limit
CLASS_ITEMS_MAX: Final = SPARE_LEAVES // len(CLASS_DOLLARS) // DEAL_LEAVES_MAX  # more: E128
RESCUE_PRICE_PERCENT_MIN: Final = 90  # of the true ones, that a rescue counts on; less: E128


class SpareRecord(Record):
    """As `SpareForExits`."""

    deals: list[Unsigned]


class SpareForExits(LoanFeature):
    """`deals` counts those in a full tree, by size class."""

    form = Form("spare_for_exits", 1, SpareRecord)

    def __init__(self, floor: Floor) -> None:
        super().__init__(floor)
        self.deals = [0] * len(CLASS_DOLLARS)

    def check(self, dollars: int) -> None:
        """Errors: `TreeFull` if the class of a deal of so many whole dollars is used up."""
        size = _class_of(dollars)
        if size is not None and self.deals[size] >= CLASS_ITEMS_MAX:
            raise TreeFull(
                f"the tree of notes has no room left for amounts of this size; move "
                f"{CLASS_DOLLARS[size]} dollars or more at once"
            )

    def use(self, dollars: int) -> None:
        """Count a deal that has passed `check`."""
        if (size := _class_of(dollars)) is not None:
            self.deals[size] += 1

    def record(self) -> SpareRecord:
        return SpareRecord(self.deals)

    def restore(self, record: SpareRecord) -> None:
        self.deals = list(record.deals)


def moved_dollars(change: Change, quote: Quote, dollar: int) -> int:
    """The whole dollars that a pledge moves in a full tree, at the last good prices.

    Errors: `TreeFull` unless it is a rescue or an exit.
    """
    dollars = change.shown * cover.worth(change.slots, quote.prices) // (cover.ONE * dollar)
    if change.gains:
        prices = zip(change.counted, quote.prices, strict=True)
        is_near = all(100 * told >= RESCUE_PRICE_PERCENT_MIN * true for told, true in prices)
        is_allowed = dollars > 0 and is_near and change.limit <= cover.rescue_limit(quote.index)
    else:
        is_allowed = change.shown > 0 and change.limit >= cover.exit_limit(quote.index)
    if not is_allowed:
        raise TreeFull(
            "the tree of notes is full, and takes a change of pledges only as a rescue or an exit "
            "that shows its amount; repeat it with the newest release of outcry loan"
        )
    return dollars


def _class_of(dollars: int) -> int | None:
    return next((size for size, above in enumerate(CLASS_DOLLARS) if dollars < above), None)
