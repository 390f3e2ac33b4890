"""Budgets: parts of the company's and the fund's fees that go on to accounts of their own."""

from collections import Counter

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form


class BudgetsRecord(Record):
    """The units that are settled, by budget and token."""

    settled: list[tuple[tuple[Unsigned, Unsigned], int]]


class Budgets(Feature):
    """Pays the genesis' budgets in the block in which their share gets its fees."""

    needs = ("fees",)
    form = Form("budgets", 1, BudgetsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._budgets = context.genesis.budgets or []
        self._settled: Counter[tuple[int, int]] = Counter()
        context.touched.update(context.accounts.open(one.account) for one in self._budgets)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return bool(genesis.budgets)

    def _earned(self) -> Counter[tuple[int, int]]:
        """The units of all fees so far by budget and token, rounded down."""
        fees, found = self.context.the(Fees).statistics(), Counter[tuple[int, int]]()
        for place, budget in enumerate(self._budgets):
            _, share_ppm = self.context.genesis.share(budget.share)
            for token, units in enumerate(fees.fund if budget.share == "fund" else fees.company):
                found[place, token] = units * budget.ppm // share_ppm
        return found

    def end_block(self) -> None:
        """Pass on what is due, as far as it is free. Effects: `Transferred`."""
        context, known = self.context, self.context.accounts.known
        if context.fee_collector not in context.touched:
            return
        for (place, token), due in (self._earned() - self._settled).items():
            budget = self._budgets[place]
            payer = known(context.genesis.share(budget.share)[0])
            if units := min(due, payer.wallets.free(token)):
                context.the(Transfers).move(payer, known(budget.account), token, units, NO_SOURCE)
                self._settled[place, token] += units

    def record(self) -> BudgetsRecord:
        return BudgetsRecord(sorted(self._settled.items()))

    def restore(self, record: BudgetsRecord) -> None:
        self._settled = Counter(dict(record.settled))
