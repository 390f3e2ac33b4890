"""The loss waterfall: who pays when an account has lost more than it has.

    losses.foresee(margin)                # before its positions are closed
    losses.sell_collateral(margin)
    losses.pay()                          # once, when all have been closed

1. Its collateral: the insurance buys it, 5% below the mark.
2. The insurance, but for one market no more in a day than a tenth of what it would have without
   that day's debts.
3. Those who have gained, in proportion, and never below their maintenance margin. See `gains`.
4. All who hold positions, in proportion to their value; then all margin. Never a free balance.

Debts are cancelled first, and collected together. So nothing depends on who else is bankrupt, and
the sum of all values, which no price changes, is always enough.
"""

from collections import Counter
from collections.abc import Callable
from typing import NamedTuple, TypeAlias

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.shares import spread
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, clamped, in_order
from outcry.features.perpetuals.rules.margin import Contract, Margin, up
from outcry.features.perpetuals.rules.risk_limits import DAILY_DOLLARS_MIN, DAILY_PARTS
from outcry.features.perpetuals.rules.steps import DISCOUNT_PPM_MAX, next_step
from outcry.features.perpetuals.types.events import (
    CollateralSold,
    DebtCancelled,
    InsurancePaid,
    LossShared,
)

_Side: TypeAlias = tuple[Contract, bool]  # and whether it is the long one


class _Cause(NamedTuple):
    """The `contract` in which an account needed most margin, and the `sides` that it was on.

    Debts with the same cause are collected as one.
    """

    contract: Contract
    sides: tuple[_Side, ...]


class Losses:
    """The loss waterfall, which covers bankrupt accounts' debts, and counts who has paid them.

    Since the `day` began, the insurance has paid so much `today`, by market.

    Of all debts so far, it has paid `insured`, and traders have `shared` the rest.
    """

    def __init__(self, clearing: Clearinghouse) -> None:
        self.day = self.insured = self.shared = 0
        self.today: Counter[int] = Counter()
        self._clearing = clearing
        self._emit = clearing.context.engine.emit
        self._causes: dict[Margin, _Cause] = {}
        self._purchases: Counter[Contract] = Counter()

    def begin_day(self, time_ms: int) -> None:
        """Forget what the insurance has paid, if a day has begun."""
        if self.day != time_ms // DAY_MS:
            self.day = time_ms // DAY_MS
            self.today.clear()

    def sell_collateral(self, margin: Margin) -> None:
        """Losses are paid in the margin's own token: sell as many lots as it takes.

        Effects: `CollateralSold`.
        """
        clearing = self._clearing
        for contract in sorted(margin.posted, key=lambda item: item.number):
            price = max(1, contract.lot_worth * (PPM - DISCOUNT_PPM_MAX) // PPM)
            lots = min(margin.posted[contract], up(-margin.value(), price))
            collateral = contract.terms.collateral
            if lots <= 0 or collateral is None:
                return
            clearing.post(margin, contract, -lots, clearing.insurance)
            clearing.credit(margin, lots * price)
            self._purchases[contract] += lots * price
            sold = collateral.token, lots * collateral.lot_units, clamped(lots * price)
            self._emit(CollateralSold(margin.account.address, *sold))

    def foresee(self, margin: Margin) -> None:
        """If an account has less than nothing, remember the cause of its debt."""
        step = next_step(margin) if margin.health()[0] < 0 else None
        if step is None:
            return
        sides = tuple((contract, margin.size(contract) > 0) for contract in margin.contracts())
        self._causes[margin] = _Cause(step.contract, sides)

    def pay(self) -> None:
        """Cancel the debts of all who were foreseen, and have them and the purchases paid.

        Effects: `DebtCancelled`, `InsurancePaid`, `LossShared`.
        """
        debts: Counter[_Cause] = Counter()
        for margin, cause in self._causes.items():
            if (debt := -margin.value()) > 0:
                debts[cause] += debt
                self._clearing.credit(margin, debt)
                self._emit(
                    DebtCancelled(margin.account.address, cause.contract.number, clamped(debt))
                )
        for contract, units in self._purchases.items():
            paid = min(units, self._clearing.insured)
            self._clearing.take_from(self._clearing.insurance, paid)
            self._socialise(contract, units - paid)
        for (contract, _), debt in debts.items():
            debt -= self._insure(contract, min(debt, self._allowance(contract)))
            if debt:
                debt -= self._share(contract, debt, self._profits(), "profit")
            self._socialise(contract, debt)
        self._causes, self._purchases = {}, Counter()
        self._clearing.gains.end()

    def _allowance(self, contract: Contract) -> int:
        """What the insurance may still pay today."""
        whole = self._clearing.insured + self.today.total()
        daily = max(whole // DAILY_PARTS, DAILY_DOLLARS_MIN * contract.terms.dollar)
        return max(0, daily - self.today[contract.number])

    def _insure(self, contract: Contract, debt: int) -> int:
        """Have the insurance pay as much of a debt as it can; that."""
        clearing = self._clearing
        paid = min(debt, clearing.insured)
        if paid:
            clearing.take_from(clearing.insurance, paid)
            self.today[contract.number] += paid
            self.insured += paid
            self._emit(InsurancePaid(clearing.insurance.address, contract.number, paid))
        return paid

    def _profits(self) -> dict[Margin, int]:
        """What each account can pay out of its gain since the previous marks."""
        gains = self._clearing.gains.of_all()
        found = {}
        for margin in in_order(gains):
            value, needed = margin.standing()
            found[margin] = max(0, min(gains[margin], value, value + margin.backing() - needed))
        return found

    def _socialise(self, contract: Contract, debt: int) -> None:
        """If all margins are empty, the rest is the insurance's, whatever it has paid today; or it
        is in the pots, by rounding, and comes out when the positions end."""
        clearing = self._clearing
        payers: list[Callable[[Margin], bool]] = [lambda margin: bool(margin.positions), bool]
        for pays in payers:
            if debt:
                values = {
                    one: one.value() for one in in_order(filter(pays, clearing.margins.values()))
                }
                debt -= self._share(contract, debt, values, "socialised")
        if debt > clearing.insured:
            for each in clearing.contracts.values():
                clearing.close_all(each)
        self._insure(contract, debt)

    def _share(self, contract: Contract, debt: int, weights: dict[Margin, int], reason: str) -> int:
        """Have margins pay as much of a debt as they can; that."""
        parts = spread(debt, weights)
        for margin, part in parts.items():
            self._clearing.credit(margin, -part)
            self._clearing.gains.count_payment(margin, part)
            self._emit(LossShared(margin.account.address, contract.number, clamped(part), reason))
        self.shared += sum(parts.values())
        return sum(parts.values())
