"""An owner's accounts, and transfers and payments between accounts."""

from abc import abstractmethod
from collections.abc import Sequence

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission
from outcry.client.genesis import check_receiver
from outcry.client.viewer import Viewer
from outcry.client.views import AccountView
from outcry.client.wallet import Wallet
from outcry.exchange.types.actions import Action, CloseAccount, Pay, Transfer


class Owner(Viewer):
    """The methods of `Trader` that act for the account at `address`, by default the main one."""

    wallet: Wallet
    address: bytes

    @abstractmethod
    async def batch(
        self, actions: Sequence[Action], *, lifetime_blocks: int = LIFETIME_BLOCKS
    ) -> Submission:
        """Have actions accepted in one envelope."""

    async def accounts(self) -> list[AccountView]:
        """Return all of an owner's accounts, starting with the main account."""
        return await self.accounts_of(self.wallet.account)

    async def transfer(self, token: str, amount: Amount, to: int) -> Submission:
        """Transfer tokens to this wallet's account with the number `to`.

        The first transfer to a subaccount opens it.
        """
        number, parameters = self.known_tokens.find(token)
        return await self.batch([Transfer(number, amounts.units(amount, parameters), to)])

    async def pay(self, token: str, amount: Amount, to: bytes) -> Submission:
        """Transfer tokens to another owner's account."""
        number, parameters = self.known_tokens.find(token)
        check_receiver(self.genesis, to, self.known_tokens)
        return await self.batch([Pay(number, amounts.units(amount, parameters), to)])

    async def close_account(self) -> Submission:
        """Close the account: cancel its orders, revoke its keys and move its tokens out.

        A subaccount's tokens go to the main account. The main account's tokens are withdrawn to the
        wallet's address.
        """
        return await self.batch([CloseAccount()])
