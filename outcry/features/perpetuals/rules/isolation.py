"""Isolated margin: a subaccount for one market, which opens and closes itself.

    isolation.open(order_entry, request, Isolate(order, units, leverage))
    isolation.end_block()

It is an account like any other, so nothing that happens to it reaches its owner's other money. It
is the one that is isolated in the market already, or else the idle one with the highest number: the
low ones are left to the owner. Once it has neither a position nor an order, its margin goes to the
free balance of the main account.
"""

from dataclasses import replace

from outcry.exchange.money.accounts import Account
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.brackets import check_exits
from outcry.exchange.orders.places import check_room
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import Bracket
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX, subaccount_address
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, in_order
from outcry.features.perpetuals.rules.funds import Funds
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.order_entry import OrderEntry
from outcry.features.perpetuals.types.actions import Isolate, IsolateBracket
from outcry.features.perpetuals.types.errors import IsolationRefused
from outcry.features.perpetuals.types.events import Isolated, LeverageSet


class Isolation:
    """The manager of isolated margin, which opens and closes its subaccounts, the `accounts`."""

    def __init__(self, clearing: Clearinghouse, funds: Funds) -> None:
        self.accounts: set[Account] = set()
        self._clearing = clearing
        self._context = clearing.context
        self._funds = funds

    def open(self, order_entry: OrderEntry, request: ActionContext, action: Isolate) -> Margin:
        """Give a subaccount margin, and place an order there, all or nothing; that margin.

        From: an envelope of a main account with the scopes TRADE and TRANSFER.
        Checks: there is a subaccount; the money is free; the order could be placed with it.
        Effects: `Isolated`, `Transferred`, `MarginMoved`, `LeverageSet`, and those of the order.
        Errors: those of `trial`, `OrderEntry.check` and `_check_exits`; then nothing changed.
        """
        clearing, owner, contract = self._clearing, request.account, order_entry.contract
        trial = self.trial(owner, contract, action.units, action.leverage)
        order_entry.check(trial, action.order)
        if isinstance(action, IsolateBracket):
            self._check_exits(trial.account, contract, action)
        transfers, emit, source = (
            self._context.the(Transfers),
            self._context.engine.emit,
            request.source,
        )
        account = transfers.own(owner, trial.account.number)
        assert account is not None, "see `_idle`"
        margin = clearing.of(account)
        margin.isolated, margin.leverage = contract, trial.leverage
        self.accounts.add(account)
        emit(Isolated(source, owner.address, account.address, account.number, contract.number))
        transfers.move(owner, account, clearing.token, action.units, source)
        self._funds.move(margin, clearing.token, action.units, source)
        emit(LeverageSet(source, account.address, contract.number, action.leverage))
        if isinstance(action, IsolateBracket):
            bracket = Bracket(action.order, action.exits)
            self._context.act(replace(request, account=account, action=bracket))
        else:
            order_entry.place(account, action.order, source)
        return margin

    def _check_exits(self, account: Account, contract: Contract, action: IsolateBracket) -> None:
        """Raise what `Brackets.act` would for an entry that can be placed, or `ActionPaused`."""
        isolate = Isolate(action.order, action.units, action.leverage)
        for part in (isolate, action.order, Bracket(action.order, action.exits)):
            self._context.the(Pauses).check(account, part)
        check_room(account, contract.book, len(action.exits))
        check_exits(contract.book, account, action.order, action.exits)

    def trial(self, owner: Account, contract: Contract, units: int, leverage: int) -> Margin:
        """What the margin of the subaccount would be; nothing changes.

        Errors: `IsolationRefused`, `InsufficientFunds`.
        """
        if owner.number:
            raise IsolationRefused("a subaccount has none of its own; send this from the main one")
        self._context.money.check_free(owner, self._clearing.token, units, "the isolated position")
        margins = [self._clearing.margins.get(account) for account in owner.subaccounts.values()]
        known = next((item for item in margins if item and item.isolated is contract), None)
        trial = Margin(self._idle(owner)) if known is None else known.copy()
        trial.cash, trial.leverage, trial.isolated = (
            trial.cash + units,
            {contract: leverage},
            contract,
        )
        return trial

    def _idle(self, owner: Account) -> Account:
        """A subaccount that nobody uses, or what one would be that is not open yet.

        Errors: `IsolationRefused`.
        """
        self._context.engine.meter.add(len(owner.subaccounts))
        keyed = {key.subaccount for key in owner.keys.values() if key.scope}
        for number in range(SUBACCOUNTS_PER_OWNER_MAX, 0, -1):
            address = subaccount_address(self._context.network, owner.address, number)
            account = owner.subaccounts.get(number)
            if number in keyed or not self._context.accounts.can_open(address):
                continue
            if account is None:
                account = Account(0, address, owner.genesis_tokens, owner.wallets.ids)
                account.owner, account.number = owner, number
            if not self._is_used(account):
                return account
        raise IsolationRefused("all subaccounts are in use; empty one, or trade with cross margin")

    def _is_used(self, account: Account) -> bool:
        margin = self._clearing.margins.get(account)
        has_margin = margin is not None and bool(margin.cash or margin.positions or margin.posted)
        has_money = any(wallet.free or wallet.reserved for _, wallet in account.wallets.used())
        return has_margin or has_money or account in self.accounts or bool(account.markets)

    def end_block(self) -> None:
        """Send the money of those home that are done. Effects: `MarginMoved`, `Transferred`."""
        for margin in in_order(map(self._clearing.of, self.accounts & self._context.touched)):
            account = margin.account
            if margin.positions or not self._clearing.contracts.keys().isdisjoint(account.markets):
                continue
            self.accounts.remove(account)
            margin.isolated, margin.leverage = None, {}
            for token, units in self._funds.release(margin, NO_SOURCE).items():
                self._context.the(Transfers).move(account, account.owner, token, units, NO_SOURCE)
