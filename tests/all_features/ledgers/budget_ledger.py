"""An accounting of what the company and the fund pass on to their budgets."""

from collections import Counter

from outcry.exchange import Exchange
from outcry.exchange.types.events import Transferred


class BudgetLedger:
    """The units that each budget was paid, by token."""

    def __init__(self, exchange: Exchange) -> None:
        self._exchange = exchange
        self._paid: Counter[tuple[str, int]] = Counter()

    def allows(self, event: Transferred) -> bool:
        """Note a payment; whether it goes to a budget, and stays within its part of the fees."""
        genesis, fees = self._exchange.genesis, self._exchange.fees.statistics()
        for budget in genesis.budgets or ():
            payer, share_ppm = genesis.share(budget.share)
            if (payer, budget.account) == (event.account, event.recipient):
                self._paid[budget.name, event.token] += event.units
                earned = getattr(fees, budget.share)[event.token]
                return self._paid[budget.name, event.token] * share_ppm <= earned * budget.ppm
        return False
