"""Money that came into the vault, credited to accounts.

deposits.credit(entry)           # an entry of the inbox, consumed by two thirds of the power
"""

from collections.abc import Callable

from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.types.block import Entry
from outcry.exchange.types.events import Deposited
from outcry.primitives.codec import AMOUNT_MAX


class Deposits(Feature):
    """The feature that opens accounts and credits deposits to them."""

    on_credited: Callable[[Account, int, int], None] | None = None
    """Hears of the account, token and units of each deposit; set by the allowances."""
    on_consumed: Callable[[Entry, Account | None], None] | None = None
    """Hears of each deposit, with the account if one was credited; set by `LightRollups`."""

    def credit(self, deposit: Entry) -> None:
        """Credit a consumed deposit.

        One of a token that the network lacks, or that would bring more units into the
        exchange than an amount can say, is consumed without credit: the running hash goes on.
        """
        account = self._credit(deposit)
        if self.on_consumed is not None:
            self.on_consumed(deposit, account)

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
        if self.on_credited is not None:
            self.on_credited(account, token, units)
        if context.registry is not None:
            context.registry.credited(account, token, units)
        return account
