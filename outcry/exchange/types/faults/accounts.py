"""The errors of changing, closing, paying or registering a key or an account.

EnvelopeFault
  KeyRestricted         E250
ActionFault
  NoStaking             E231
  AccountBound          E251
  UnknownRecipient      E252
"""

from outcry.exchange.types.faults.envelopes import EnvelopeFault
from outcry.exchange.types.faults.orders import ActionFault


class KeyRestricted(EnvelopeFault, code="E250"):
    """A key's account and owner cannot change, and a broker's key may only trade and chat."""

    advice = "authorize another key, or give the broker's key no other scope"


class NoStaking(ActionFault, code="E231"):
    """The network has no staking, and so no new validators, markets, rooms or file leases."""

    advice = "use a network with staking"

    def __init__(self) -> None:
        super().__init__("this network has no staking, so its validators never change")


class AccountBound(ActionFault, code="E251"):
    """An account with a validator, or with orders in subaccounts or an auction, cannot be
    closed."""

    advice = "let the validator leave, close those subaccounts, or wait for the auction"


class UnknownRecipient(ActionFault, code="E252"):
    """The recipient has no account, or cannot receive this payment.

    An account cannot pay itself, and a withdrawal cannot go to the vault or a subaccount.
    """

    advice = "check the address. Another owner must make a deposit before you can pay them"
