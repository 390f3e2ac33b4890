"""Refills owners' allowances of work by their money and fees in the proven state.

It is apart from `Proven`, because it follows `Allowances` in each block.
"""

from collections.abc import Iterator, Sequence

from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.events import Event, RollupCut
from outcry.exchange.work.allowances import Allowances
from outcry.features.proven.rules.feature import Proven
from outcry.features.proven.types.events import ProvenFilled, ProvenMoved


class ProvenAllowances(StakedFeature):
    """Counts the state's balances with each rollup block, and its deposits and fees at once."""

    def other_funds(self) -> Iterator[tuple[bytes, int, int]]:
        if (ledger := self.context.the(Proven).ledger) is None:
            return
        for account, owner in sorted(ledger.owners.items()):
            balances = ledger.balances(account)
            for number, token in enumerate(ledger.terms.tokens):
                yield owner, token.token, balances[number]

    def after_block(self, events: Sequence[Event]) -> None:
        context = self.context
        if context.the(Proven).ledger is None:
            return
        allowances, is_counted = context.the(Allowances), RollupCut in map(type, events)
        for event in events:
            if type(event) is ProvenFilled and (payer := context.accounts.get(event.account)):
                allowances.table.of(payer).credit_fee(event.buys, event.fee, context.time_ms)
            elif type(event) is ProvenMoved and event.movement == "deposit" and not is_counted:
                owner = context.accounts.get(event.account)
                if owner is not None and event.token is not None:
                    allowances.count_deposit(owner, event.token, event.units)
