"""Transfers between accounts.

    transfers.act(ActionContext(account, Transfer(token, units, 2), source, position))
    transfers.act(ActionContext(account, Pay(token, units, address), source, position))

Only what is free can go. The first transfer to a number opens that account of the owner. It may
have been paid into from the chain before; then it has its place and its money already, and gets an
owner now.
"""

from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Pay, Transfer
from outcry.exchange.types.events import Transferred
from outcry.exchange.types.faults import StateCorrupt, UnknownRecipient
from outcry.exchange.types.subaccounts import subaccount_address


class Transfers(Feature):
    """The feature that moves money between the accounts of one owner, and to those of others."""

    actions = (Transfer, Pay)
    exits = (Transfer,)

    def act(self, request: ActionContext) -> None:
        """Carry out a `Transfer` or a `Pay`.

        From: an envelope of the account with scope TRANSFER, to pay others with WITHDRAW, too.
        Checks: the money is free; there is somebody else to get it.
        Effects: `Transferred`; an account of the same owner is opened if it was not there.
        Errors: `UnknownToken`, `InsufficientFunds`, `UnknownRecipient`; then nothing changed.
        """
        account, action = request.account, request.action
        assert isinstance(action, Transfer | Pay)
        token, units = action.token, action.units
        self.context.check_token(token)
        self.context.money.check_free(account, token, units, "the transfer")
        if isinstance(action, Pay):
            recipient = self.context.accounts.get(action.to)
        else:
            recipient = self.own(account.owner, action.to)
        if recipient is None or recipient is account:
            raise UnknownRecipient(
                "an account cannot pay itself, or an address that has never received a deposit"
            )
        self.move(account, recipient, token, units, request.source)

    def move(
        self, account: Account, recipient: Account, token: int, units: int, source: bytes
    ) -> None:
        """Move units that are free."""
        self.context.money.pay(account, recipient, token, units)
        fields = source, account.address, recipient.address, token, units
        self.context.engine.emit(Transferred(*fields))

    def own(self, owner: Account, number: int) -> Account | None:
        """The owner's account with this number, opened if it was not; None if there is no room."""
        if not number:
            return owner
        account = owner.subaccounts.get(number)
        if account is None:
            address = subaccount_address(self.context.network, owner.address, number)
            if not self.context.accounts.can_open(address):
                return None
            account = owner.subaccounts[number] = self.context.accounts.open(address)
            account.owner, account.number = owner, number
        return account

    def audit(self) -> None:
        """Raise `StateCorrupt` if an account and its owner do not reference each other."""
        for account in self.context.accounts.by_index:
            owner, number = account.owner, account.number
            known = owner.subaccounts.get(number) if number else account
            address = subaccount_address(self.context.network, owner.address, number)
            if known is not account or account.address != address or owner.number:
                raise StateCorrupt(f"account {account.index} is not where its owner looks for it")
