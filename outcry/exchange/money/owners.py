"""Closing accounts, and serving the requests that owners make through the vault.

    owners.act(ActionContext(account, CloseAccount(), source, position))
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

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import BROKER_SCOPES, Account, TradingKey
from outcry.exchange.money.custody import custodians
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.money.withdrawals import WITHDRAWALS_PER_OWNER_MAX, WithdrawalQueue
from outcry.exchange.orders.action_context import ActionContext, Handler
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.switches import Switches
from outcry.exchange.types.actions import CancelAfter, CloseAccount, Withdraw
from outcry.exchange.types.block import Entry, EntryKind
from outcry.exchange.types.events import AccountClosed, Authorized
from outcry.exchange.types.faults import AccountBound, StateCorrupt
from outcry.exchange.types.scopes import NOBODY

SUBACCOUNT_WORK = 10  # for asking all features about one subaccount of an account that closes


class Owners(Feature):
    """The feature that closes accounts and serves owners' requests through the vault.

    It knows all that an account can have, because closing one must leave nothing behind.

    `revoked` are the keys that closing has revoked in this block: what they have signed may be
    judged already.
    """

    actions = (CloseAccount,)
    exits = actions

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.revoked: set[TradingKey] = set()

    def act(self, request: ActionContext) -> None:
        """Close an account. Errors: see `_close`."""
        self._close(request)

    def _close(self, request: ActionContext) -> None:
        """Close an account.

        From: an envelope of the account with the scopes TRADE, TRANSFER and WITHDRAW.
        Checks: no validator stands behind it, it has no position, nothing of it waits for an
            auction, its owner's other accounts have no orders if it is the main one; there is room
            for its withdrawals, or no others wait.
        Effects: `Closed` and `Disarmed` for its orders, `LeaseEnded` for its files, `RoomClosed`
            for its rooms, `Named` if it has a name, `Transferred` or `Withdrawn` for each token,
            `Authorized` with scope 0 for each key, `AccountClosed`.
        Errors: `AccountBound`, `TooManyWithdrawals`; then nothing changed.
        """
        account, withdrawals = request.account, self.context.the(WithdrawalQueue)
        others = list(account.subaccounts.values())
        wallets = [wallet for one in (account, *others) for wallet in one.wallets.used()]
        self.context.engine.meter.add(SUBACCOUNT_WORK * len(others))
        self.context.engine.meter.look((1 + len(others)) * len(self.context.tokens))
        held = {token for token, wallet in wallets if wallet.free or wallet.reserved}
        self._check_unbound(account)
        for custodian in custodians(self.context):
            held.update(*(custodian.holdings(one) for one in (account, *others)))
        if not account.number:
            withdrawals.check_room(account, min(len(held), WITHDRAWALS_PER_OWNER_MAX))
        # Anybody can pay an account more tokens than its owner may withdraw at once.
        withdraw = withdrawals.act if len(held) < WITHDRAWALS_PER_OWNER_MAX else withdrawals.enqueue
        self._cancel_all(request)
        self._disappear(request)
        for other in others:
            self._bring_home(replace(request, account=other), withdraw)
        self._bring_home(request, withdraw)
        self.revoked.update(self._revoke_keys(account, request.source))
        self.context.engine.emit(AccountClosed(request.source, account.address))

    def _cancel_all(self, request: ActionContext) -> None:
        """Cancel all orders of an account, and its switch; where a book has closed, that waits."""
        switches = self.context.the(Switches)
        if switches.at_ms(request.account):
            switches.act(replace(request, action=CancelAfter(0)))
        self.context.the(Commitments).cancel_everywhere(request)

    def _disappear(self, request: ActionContext) -> None:
        """End what all features keep for an account."""
        for feature in self.context.features.values():
            feature.leave(request.account, request.source)

    def _bring_home(self, request: ActionContext, withdraw: Handler) -> None:
        """Move what is free to the owner's main account, or from there to the owner's address."""
        account = request.account
        for token, wallet in account.wallets.used():
            if wallet.free and account.number:
                self.context.the(Transfers).move(
                    account, account.owner, token, wallet.free, request.source
                )
            elif wallet.free:
                withdraw(replace(request, action=Withdraw(token, wallet.free, account.address)))

    def _check_unbound(self, account: Account) -> None:
        """Raise `AccountBound` if anything prevents the account from being closed."""
        registry, commitments = self.context.registry, self.context.the(Commitments)
        for one in (account, *account.subaccounts.values()):
            if registry is not None and registry.registration(one.address) is not None:
                raise AccountBound(
                    "the account has a validator; let it leave, and wait until its stake is free"
                )
            if commitments.binds(one):
                raise AccountBound(
                    "orders of the account take part in an auction; repeat this after it"
                )
            for custodian in custodians(self.context):
                custodian.check_unbound(one)
        for number, other in account.subaccounts.items():
            if other.markets or any(wallet.reserved for _, wallet in other.wallets.used()):
                raise AccountBound(f"subaccount {number} has orders; close that account first")

    def _revoke_keys(self, account: Account, source: bytes) -> list[TradingKey]:
        """Revoke the keys that are for this account alone, with a main account all of them."""
        revoked = []
        for public, key in sorted(account.owner.keys.items()):
            if key.scope and account.number in (0, key.subaccount):
                key.authorize(0, 0, self.context.time_ms)
                revoked.append(key)
                owner = account.owner.address
                self.context.engine.emit(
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
        account = self.context.accounts.get(entry.account)
        if account is None:
            return
        accounts = (*account.subaccounts.values(), account)
        self.context.engine.touched.update(accounts)
        if entry.kind is EntryKind.WITHDRAW:
            action = Withdraw(entry.token, entry.units, account.address)
            self._withdraw(ActionContext(account, action, entry.accumulator, 0), action)
            return
        for one in accounts:
            request = ActionContext(one, CloseAccount(), entry.accumulator, 0)
            self._cancel_all(request)
            if entry.kind is EntryKind.CLOSE:
                if self.context.registry is not None:
                    self.context.registry.retire(request)
                self._disappear(request)
                self._bring_home(request, self.context.the(WithdrawalQueue).insist)
        # Where cancellations come first, transactions of this block were judged already.
        self.revoked.update(self._revoke_keys(account, entry.accumulator))

    def _withdraw(self, request: ActionContext, action: Withdraw) -> None:
        """Withdraw so many units, or all if it says 0, as far as there are any; orders give way."""
        if action.token not in self.context.tokens:
            return
        wallet = request.account.wallets[action.token]
        held = request.account, action.token
        bonds = sum(feature.bonds()[held] for feature in self.context.features.values())
        in_orders = wallet.reserved - bonds
        if in_orders and not 0 < action.units <= wallet.free:
            self._cancel_all(request)
        for custodian in custodians(self.context):
            if not 0 < action.units <= wallet.free:
                missing = action.units and action.units - wallet.free
                custodian.give_back(request.account, action.token, missing, request.source)
        units = min(action.units or wallet.free, wallet.free)
        if units:
            self.context.the(WithdrawalQueue).insist(
                replace(request, action=Withdraw(action.token, units, action.recipient))
            )

    def audit(self) -> None:
        """Raise `StateCorrupt` if a broker's key has a scope that brokers may not have."""
        for account in self.context.accounts.by_index:
            for public, key in account.keys.items():
                if key.broker != NOBODY and key.scope & ~BROKER_SCOPES:
                    raise StateCorrupt(f"a broker's key {public.hex()[:16]} may do too much")
