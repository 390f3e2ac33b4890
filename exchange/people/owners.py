"""What becomes of accounts that are closed, and what owners ask for through the vault.

    owners.act(Asked(account, CloseAccount(), source, position))
    owners.serve(entry)                         # what an owner asked for through the vault

A closed account has no orders, no money, no files with validators, no rooms, no name and no keys.
What a subaccount has goes to the main account, what a main account has is withdrawn to its owner.
So is what lies idle in the owner's subaccounts: there is always some of it, less than a lot, and
nobody should have to collect that first. What is at work there holds the main account: the owner
may have forgotten it. An account is not gone then, it is empty. What comes later belongs to the
owner as before, who authorizes a key again to use it.

Requests. An owner to whom no validator listens can write to the vault's inbox, and sooner or later
all of them do what it says, or the exchange ends. So a request is never refused. It does what is
possible now, for all accounts of the owner: what an auction holds, or a stake, is free later, and
the owner can ask again. A request for money alone leaves rooms open, and their bonds stay.
"""

from dataclasses import replace

from outcry.exchange.context import Floor
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import BROKER_SCOPES, Account, TradingKey
from outcry.exchange.money.custody import custodians
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.orders.action_context import Asked, Handler
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.switches import Switches
from outcry.exchange.staking.stakes import Staking
from outcry.exchange.types.actions import CancelAfter, CloseAccount, Leave, Withdraw
from outcry.exchange.types.block import Entry, EntryKind
from outcry.exchange.types.events import AccountClosed, Authorized
from outcry.exchange.types.faults import AccountBound, StateCorrupt
from outcry.exchange.types.scopes import NOBODY


class Owners(Feature):
    """Knows all that an account can have: whoever closes one must leave nothing behind.

    `revoked` are the keys that closing has revoked in this block: what they have signed may be
    judged already.
    """

    actions = (CloseAccount,)

    def __init__(self, floor: Floor) -> None:
        super().__init__(floor)
        self.revoked: set[TradingKey] = set()

    def act(self, asked: Asked) -> None:
        """Errors: see `_close`."""
        self._close(asked)

    def _close(self, asked: Asked) -> None:
        """Close an account.

        From: an envelope of the account with the scopes TRADE, TRANSFER and WITHDRAW.
        Checks: no validator stands behind it, it has no position, nothing of it waits for an
            auction, its owner's other accounts have no orders if it is the main one; there is room
            for its withdrawals.
        Effects: `Closed` and `Disarmed` for its orders, `LeaseEnded` for its files, `RoomClosed`
            for its rooms, `Named` if it has a name, `Transferred` or `Withdrawn` for each token,
            `Authorized` with scope 0 for each key, `AccountClosed`.
        Errors: `AccountBound`, `TooManyWithdrawals`; then nothing changed.
        """
        account, withdrawals = asked.account, self.floor.the(WithdrawalQueue)
        others = list(account.subaccounts.values())
        wallets = [wallet for one in (account, *others) for wallet in enumerate(one.wallets)]
        held = {token for token, wallet in wallets if wallet.free or wallet.reserved}
        self._check_unbound(account)
        for custodian in custodians(self.floor):
            held.update(*(custodian.holdings(one) for one in (account, *others)))
        if not account.number:
            withdrawals.check_room(account, len(held))
        self._cancel_all(asked)
        self._disappear(asked)
        for other in others:
            self._bring_home(replace(asked, account=other), withdrawals.act)
        self._bring_home(asked, withdrawals.act)
        self.revoked.update(self._revoke_keys(account, asked.source))
        self.floor.engine.emit(AccountClosed(asked.source, account.address))

    def _cancel_all(self, asked: Asked) -> None:
        """Cancel all orders of an account, and its switch; where a book has closed, that waits."""
        switches = self.floor.the(Switches)
        if switches.at_ms(asked.account):
            switches.act(replace(asked, action=CancelAfter(0)))
        self.floor.the(Commitments).cancel_everywhere(asked)

    def _disappear(self, asked: Asked) -> None:
        """End what all features keep for an account."""
        for feature in self.floor.features.values():
            feature.leave(asked.account, asked.source)

    def _bring_home(self, asked: Asked, withdraw: Handler) -> None:
        """Move what is free to the owner's main account, or from there to the owner's address."""
        account = asked.account
        for token, wallet in enumerate(account.wallets):
            if wallet.free and account.number:
                self.floor.the(Transfers).move(
                    account, account.owner, token, wallet.free, asked.source
                )
            elif wallet.free:
                withdraw(replace(asked, action=Withdraw(token, wallet.free, account.address)))

    def _check_unbound(self, account: Account) -> None:
        """Errors: `AccountBound`."""
        staking, commitments = self.floor.get(Staking), self.floor.the(Commitments)
        for one in (account, *account.subaccounts.values()):
            if staking is not None and staking.registration(one.address) is not None:
                raise AccountBound(
                    "the account has a validator; let it leave, and wait until its stake is free"
                )
            if commitments.binds(one):
                raise AccountBound(
                    "orders of the account take part in an auction; repeat this after it"
                )
            for custodian in custodians(self.floor):
                custodian.check_unbound(one)
        for number, other in account.subaccounts.items():
            if other.markets or any(wallet.reserved for wallet in other.wallets):
                raise AccountBound(f"subaccount {number} has orders; close that account first")

    def _revoke_keys(self, account: Account, source: bytes) -> list[TradingKey]:
        """Revoke the keys that are for this account alone, with a main account all of them."""
        revoked = []
        for public, key in sorted(account.owner.keys.items()):
            if key.scope and account.number in (0, key.subaccount):
                key.authorize(0, 0, self.floor.time_ms)
                revoked.append(key)
                owner = account.owner.address
                self.floor.engine.emit(
                    Authorized(source, owner, public, 0, 0, key.subaccount, key.broker)
                )
        return revoked

    # ---- requests -----------------------------------------------------------------------------

    def serve(self, entry: Entry) -> None:
        """Do what an owner asked for through the vault.

        From: an entry of the inbox that is no deposit; nobody but the account's address can make
            one.
        Effects: `Withdrawn` for each withdrawal, and those of cancelling, revoking and closing;
            none for an address without an account, or an unknown token.
        """
        account = self.floor.accounts.get(entry.account)
        if account is None:
            return
        accounts = (*account.subaccounts.values(), account)
        self.floor.engine.touched.update(accounts)
        if entry.kind is EntryKind.WITHDRAW:
            action = Withdraw(entry.token, entry.units, account.address)
            self._withdraw(Asked(account, action, entry.accumulator, 0), action)
            return
        for one in accounts:
            asked = Asked(one, CloseAccount(), entry.accumulator, 0)
            self._cancel_all(asked)
            if entry.kind is EntryKind.CLOSE:
                self._leave(asked)
                self._disappear(asked)
                self._bring_home(asked, self.floor.the(WithdrawalQueue).insist)
        # Where cancellations come first, transactions of this block were judged already.
        self.revoked.update(self._revoke_keys(account, entry.accumulator))

    def _withdraw(self, asked: Asked, action: Withdraw) -> None:
        """Withdraw so many units, or all if it says 0, as far as there are any; orders give way."""
        if action.token >= len(asked.account.wallets):
            return
        wallet = asked.account.wallets[action.token]
        held = asked.account, action.token
        bonds = sum(feature.bonds()[held] for feature in self.floor.features.values())
        in_orders = wallet.reserved - bonds
        if in_orders and not 0 < action.units <= wallet.free:
            self._cancel_all(asked)
        for custodian in custodians(self.floor):
            if not 0 < action.units <= wallet.free:
                missing = action.units and action.units - wallet.free
                custodian.give_back(asked.account, action.token, missing, asked.source)
        units = min(action.units or wallet.free, wallet.free)
        if units:
            self.floor.the(WithdrawalQueue).insist(
                replace(asked, action=Withdraw(action.token, units, action.recipient))
            )

    def _leave(self, asked: Asked) -> None:
        """Let the validator leave that stands behind an account, if there is one."""
        staking = self.floor.get(Staking)
        found = None if staking is None else staking.registration(asked.account.address)
        if staking is not None and found is not None and not found.leaving:
            staking.act(replace(asked, action=Leave()))

    def audit(self) -> None:
        """Errors: `StateCorrupt` if a key of a broker may do too much."""
        for account in self.floor.accounts.by_index:
            for public, key in account.keys.items():
                if key.broker != NOBODY and key.scope & ~BROKER_SCOPES:
                    raise StateCorrupt(f"a broker's key {public.hex()[:16]} may do too much")
