"""Balance changes: between an account's free and reserved units, and between accounts.

    money.check_free(account, token, units)      # or InsufficientFunds, before anything changes
    money.reserve(account, token, units)
    money.pay(account, recipient, token, units)

All of it goes through one function, `change`. The matching engine alone does the same by itself: a
call for each fill would cost it a tenth of its speed. Whatever else touches a balance is a mistake,
which a test finds. After every block `exchange.money.conservation` counts.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.exchange.types.faults import InsufficientFunds, StateCorrupt

if TYPE_CHECKING:
    from outcry.exchange.money.accounts import Account


class Money:
    """The ledger that moves units; `touched` are the accounts whose balances this block changed.

    A negative amount is a `StateCorrupt`: the caller may have changed something already, so the
    block fails. A balance may be negative for a moment, as when an order is replaced;
    `exchange.money.conservation` checks it after the block.
    """

    def __init__(self, touched: set[Account]) -> None:
        self._touched = touched

    def check_amounts(self, *amounts: int) -> None:
        """Check that none of these is negative. Errors: `StateCorrupt`."""
        if min(amounts) < 0:
            raise StateCorrupt(f"{min(amounts)} units were to be moved")

    def check_free(self, account: Account, token: int, units: int, purpose: str = "this") -> None:
        """Whether an account has this many free units.

        Errors: `InsufficientFunds`, which names the `purpose`.
        """
        free = account.wallets.free(token)
        if free < units:
            raise InsufficientFunds(
                f"{purpose} needs {units} units of token {token}, and {free} units of token "
                f"{token} are free; deposit {units - free} units of token {token} more, or "
                "cancel orders"
            )

    def change(self, account: Account, token: int, free: int, reserved: int) -> None:
        """Add to an account's free and reserved units, or subtract from them."""
        wallet = account.wallets[token]
        wallet.free += free
        wallet.reserved += reserved
        self._touched.add(account)

    def reserve(self, account: Account, token: int, units: int) -> None:
        """Set free units aside for something that the account has asked for."""
        self.check_amounts(units)
        self.change(account, token, -units, units)

    def release(self, account: Account, token: int, units: int) -> None:
        """Free units that were set aside."""
        self.check_amounts(units)
        self.change(account, token, units, -units)

    def pay(self, payer: Account, recipient: Account, token: int, units: int) -> None:
        """Move free units from one account to another."""
        self.check_amounts(units)
        self.change(payer, token, -units, 0)
        self.change(recipient, token, units, 0)

    def take(self, account: Account, token: int, units: int) -> None:
        """Take free units out of all wallets: into a stake, or towards the vault."""
        self.check_amounts(units)
        self.change(account, token, -units, 0)

    def give(self, account: Account, token: int, units: int) -> None:
        """Bring units into a wallet that were in none."""
        self.check_amounts(units)
        self.change(account, token, units, 0)
