"""Money that came into the vault, credited to accounts.

deposits.credit(entry)           # an entry of the inbox, consumed by two thirds of the power
"""

from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.types.block import Entry
from outcry.exchange.types.events import Deposited
from outcry.exchange.work.allowances import Allowances
from outcry.primitives.codec import AMOUNT_MAX


class Deposits(Feature):
    """The feature that opens accounts and credits deposits to them."""

    def credit(self, deposit: Entry) -> None:
        """Credit a consumed deposit.

        One of a token that the network lacks, or that would bring more units into the
        exchange than an amount can say, is consumed without credit: the running hash goes on.
        """
        account = self._credit(deposit)
        self.context.the(LightRollups).unpublished.add_deposit(deposit, account)

    def _credit(self, deposit: Entry) -> Account | None:
        context, token, units = self.context, deposit.token, deposit.units
        supply, waiting = context.supply, context.the(WithdrawalQueue).units
        if token not in context.tokens or not context.accounts.can_open(deposit.account):
            return None
        if supply[token] + waiting[token] + units > AMOUNT_MAX:
            return None
        account = context.accounts.open(deposit.account)
        context.money.give(account, token, units)
        supply[token] += units
        context.engine.emit(Deposited(deposit.index, deposit.account, token, units))
        context.the(Allowances).add_funds(account, token, units)
        if context.registry is not None:
            context.registry.credited(account, token, units)
        return account
