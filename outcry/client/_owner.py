"""An owner's accounts, and transfers and payments between accounts."""

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.proofs import ProvenAccount
from outcry.client.envelopes.submission import Submission
from outcry.client.genesis import check_receiver
from outcry.client.orders.payments import Payments
from outcry.client.views import AccountView
from outcry.exchange.types.actions import CloseAccount, Pay, Refer, Transfer
from outcry.exchange.types.subaccounts import subaccount_address


class Owner(Payments):
    """The methods of `Trader` that act for the account at `address`, by default the main one."""

    async def accounts(self) -> list[AccountView]:
        """Return all of an owner's accounts, starting with the main account."""
        return await self.accounts_of(self.wallet.account)

    async def transfer(
        self, token: str, amount: Amount, to: int, *, another: bool = False
    ) -> Submission:
        """Transfer tokens to this wallet's account with the number `to`.

        The first transfer to a subaccount opens it. It is safe to retry, as `pay` is.
        """
        number, parameters = self.known_tokens.find(token)
        action = Transfer(number, amounts.units(amount, parameters), to)
        return await self._send_noted([action], another=another)

    async def pay(
        self, token: str, amount: Amount, to: bytes, *, another: bool = False
    ) -> Submission:
        """Transfer tokens to another owner's account.

        This call is safe to retry. If it or its `confirm` has raised, or the program was killed
        before that returned, the next call with the same terms resumes the payment and sets
        `begun_ms`. Pass `another=True` to make a new one anyway.

        Errors: `OrderRejected` if the money or the payee's account is missing; `PaymentInDoubt`.
        """
        number, parameters = self.known_tokens.find(token)
        check_receiver(self.genesis, to, self.known_tokens)
        action = Pay(number, amounts.units(amount, parameters), to)
        return await self._send_noted([action], another=another)

    async def refer(self, referrer: bytes) -> Submission:
        """Set this account's referrer. You can do this only once, before the first trade."""
        return await self.batch([Refer(referrer)])

    async def close_account(self) -> Submission:
        """Close the account: cancel its orders, revoke its keys and move its tokens out.

        A subaccount's tokens go to the main account. The main account's tokens are withdrawn to the
        wallet's address.
        """
        sent = await self.batch([CloseAccount()])
        if (intent := self._intent_of(sent)) is not None:
            intent.is_shown_by = self._has_no_keys
        return sent

    def _has_no_keys(self, owner: ProvenAccount) -> bool:
        """Whether the keys are revoked that closing this account revokes, in a state that is not
        from before the one that has signed."""
        is_main = self.address == owner.address
        return owner.key(self._submitter.public) is not None and not any(
            key.scope
            for key in owner.keys
            if is_main
            or subaccount_address(self.network, owner.address, key.subaccount) == self.address
        )
