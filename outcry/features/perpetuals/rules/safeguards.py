"""The rules that versions 6 and 8 of the protocol add to perpetual futures.

Version 8 adds the `risk_limits`, and version 6 these safeguards:

- No trade is beyond the band, and no order rests that could trade only there: `plan`,
  `order_entry`.
- Debts are shared by the gain since the previous marks: `gains`, `losses`.
- Orders count for a price or a decision only if their accounts can afford the trade: `funding`,
  `reopening`, `order_entry`.
- What costs nothing adds no work to a price update. Open orders set no alarms, and are reviewed in
  turns; so are accounts that leave; dust does not wait for a taker; a liquidation looks at no
  backstop offer behind one that refuses its price: `liquidations`, `departures`, `backstops`.

Those modules ask `Clearinghouse.is_safeguarded`.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.features.perpetuals.rules.clearinghouse import in_order
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form


class SafeguardsRecord(Record):
    """The stored state of `PerpetualSafeguards`: the indexes of accounts, the one whose turn is
    next first: those whose orders are `reviewed`, and those that are `leaving`."""

    reviewed: list[Unsigned]
    leaving: list[Unsigned]


class PerpetualSafeguards(Feature):
    """The feature that turns safeguards on, for open orders and positions too, and stores turns."""

    form = Form("safeguards", 1, SafeguardsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        perpetuals = context.the(Perpetuals)
        self._clearing = clearing = perpetuals.clearing
        self._leaving = perpetuals.departures.leaving
        clearing.is_safeguarded = True
        perpetuals.backstops.sort()
        for margin in in_order(clearing.margins.values()):
            if clearing.has_orders(margin):
                clearing.reviewed[margin] = None
            if margin in self._leaving:
                self._leaving.move_to_end(margin)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return Perpetuals.is_in(genesis)

    def audit(self) -> None:
        """Raise `StateCorrupt` if an account has orders but is not scheduled for review."""
        for margin in self._clearing.margins.values():
            if self._clearing.has_orders(margin) and margin not in self._clearing.reviewed:
                raise StateCorrupt(f"the orders of account {margin.index} are never reviewed")

    def record(self) -> SafeguardsRecord:
        reviewed = [margin.index for margin in self._clearing.reviewed]
        return SafeguardsRecord(reviewed, [margin.index for margin in self._leaving])

    def restore(self, record: SafeguardsRecord) -> None:
        clearing, accounts = self._clearing, self.context.accounts.by_index
        clearing.reviewed.update((clearing.of(accounts[index]), None) for index in record.reviewed)
        for index in record.leaving:
            self._leaving.move_to_end(clearing.of(accounts[index]))


class OpenInterestLimits(Feature):
    """The rule that initial margin and a cap on open interest follow the insurance fund."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.the(Perpetuals).clearing.has_risk_limits = True

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return Perpetuals.is_in(genesis)
