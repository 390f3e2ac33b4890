"""Margin of owners who ask for their money through the vault, or close their account.

A request there is never refused, and no validator has to listen to its owner any more. So for
`close` the exchange itself closes the positions, within 5% of the mark and with each price update,
and then pays what is left. An owner who adds margin has come back, which ends that.
"""

from collections import OrderedDict
from contextlib import suppress
from itertools import islice
from typing import Final

from outcry.exchange.money.transfers import Transfers
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Lifetime, Reduce, SelfTrade, Side, Withdraw
from outcry.exchange.types.faults import ActionFault
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, in_order
from outcry.features.perpetuals.rules.funds import Funds
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.order_entry import OrderEntry

DEPARTURES_PER_UPDATE_MAX: Final = 50  # accounts; more take turns


class Departures:
    """The part of `Perpetuals` that closes the positions of owners who leave.

    `leaving` are the margins whose positions are being closed, each with the request; the one
    whose turn is next comes first.
    """

    def __init__(
        self, clearing: Clearinghouse, desks: dict[Contract, OrderEntry], funds: Funds
    ) -> None:
        self.leaving: OrderedDict[Margin, bytes] = OrderedDict()
        self._clearing = clearing
        self._order_entries = desks
        self._funds = funds

    def leave(self, margin: Margin, source: bytes) -> None:
        """Free all of a margin now, or have its positions closed first. Its orders are gone."""
        if margin.positions:
            self.leaving[margin] = source
        else:
            self._funds.release(margin, source)

    def work(self) -> None:
        """Close what finds offers, and pay those who have no position left.

        Effects: those of the orders; `MarginMoved`, `Transferred`, `Withdrawn`.
        """
        for margin in in_order(islice(self.leaving, DEPARTURES_PER_UPDATE_MAX)):
            source = self.leaving[margin]
            self.leaving.move_to_end(margin)
            for contract in margin.contracts():
                size = margin.size(contract)
                terms = contract.number, Side.SELL if size > 0 else Side.BUY, 0, abs(size)
                order = Reduce(*terms, Lifetime.IOC, SelfTrade.CANCEL_RESTING, "")
                with suppress(ActionFault):  # nobody offers anything now
                    self._order_entries[contract].place(margin.account, order, source)
            if not margin.positions:
                self._pay(margin, self.leaving.pop(margin))

    def _pay(self, margin: Margin, source: bytes) -> None:
        context, account = self._clearing.context, margin.account
        for token, units in self._funds.release(margin, source).items():
            if account.number:
                context.the(Transfers).move(account, account.owner, token, units, source)
            action = Withdraw(token, units, account.owner.address)
            context.the(WithdrawalQueue).insist(ActionContext(account.owner, action, source, 0))
