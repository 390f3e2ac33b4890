"""What accounts have gained since the previous marks: debts are shared in proportion to that.

    gains.begin(contracts)                         # before the marks move
    gains.count_trade(margin, contract, lots, price)
    gains.of_all()
    gains.end()                                    # with the same price update: nothing is stored

Clearing houses call this variation margin gains haircutting. A gain is that of a whole account, in
all markets, with its trades during the update. So all gains and losses add up to 0, and whatever
an owner moves between accounts of its own is a gain of the one that gets it.
"""

from collections import Counter
from collections.abc import Iterable

from outcry.features.perpetuals.rules.margin import Contract, Margin


class Gains:
    """The accounts' gains in one price update; between two updates there are none."""

    def __init__(self) -> None:
        self._previous: dict[Contract, int] = {}  # the worth of a lot
        self._changes: Counter[Margin] = Counter()  # by trades at the previous marks, and payments

    def begin(self, contracts: Iterable[Contract]) -> None:
        """Count from the present marks on."""
        self._previous = {contract: contract.lot_worth for contract in contracts}

    def count_trade(self, margin: Margin, contract: Contract, lots: int, price: int) -> None:
        """An account has bought lots, below 0 sold them."""
        if self._previous:
            self._changes[margin] += lots * (self._previous[contract] - price * contract.tick_units)

    def count_payment(self, margin: Margin, units: int) -> None:
        """An account has paid a part of a debt, which it does not pay again."""
        if self._previous:
            self._changes[margin] -= units

    def of_all(self) -> Counter[Margin]:
        """The gains that are above 0."""
        found = self._changes.copy()
        for contract, worth in self._previous.items():
            for margin, position in contract.holders.items():
                found[margin] += position.size * (contract.lot_worth - worth)
        return +found

    def end(self) -> None:
        """Count no more."""
        self._previous, self._changes = {}, Counter()
