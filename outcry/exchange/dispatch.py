"""Hands each action of a transaction that was accepted to the feature that carries it out."""

from typing import Final

from outcry.exchange.action_kinds import has_kind
from outcry.exchange.admission import unsigned
from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.owners import Owners
from outcry.exchange.orders.action_context import ActionContext, Handler
from outcry.exchange.orders.cancellations import Done
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.together import are_possible
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.pauses import Pauses
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import Action, Cancel, CancelClient, Place, Together
from outcry.exchange.types.block import Entry, EntryKind
from outcry.exchange.types.events import Rejected, rejected
from outcry.exchange.types.faults import ActionFault, KeyNotAuthorized
from outcry.exchange.types.pauses import REQUEST, TransactionPaused
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.meter import ENVELOPE_UNITS_MAX
from outcry.primitives.faults import RemoteFault

REFUSAL_WORK: Final = 2  # for raising an action's error, and keeping its reason
RESUMPTION_WORK: Final = 5  # for a triggered order, a child order, or an action after an auction


class Dispatcher:
    """The dispatcher of actions to the features of an exchange."""

    def __init__(self, context: ExchangeContext) -> None:
        self._context, self._engine = context, context.engine
        self._commitments, self._triggers = context.the(Commitments), context.the(Triggers)
        self._owners, self._pauses = context.the(Owners), context.the(Pauses)
        self._restricted, self._billing = context.restricted, context.the(Allowances).billing
        self._handlers: dict[type[Action], Handler] = {
            action: feature.act
            for feature in context.features.values()
            for action in feature.actions
        }

    def serve(self, entry: Entry) -> None:
        """Do what an owner asks for through the vault, or say why not."""
        accounts = self._context.accounts
        if self._pauses.of(REQUEST, accounts.get(entry.account)):
            self._engine.emit(Rejected(entry.accumulator, TransactionPaused.code))
            return
        if entry.kind is not EntryKind.ACT:
            self._owners.serve(entry)
            return
        try:
            account = accounts.known(entry.account)
            request = entry.accumulator, self._context.network, entry.account, entry.actions
            admitted = unsigned(*request)
        except RemoteFault as fault:
            self._engine.emit(Rejected(entry.accumulator, fault.code))
            self._context.reasons.note(entry.accumulator, None, fault)
        else:
            self.act_all(account, admitted, set())

    def act_all(self, account: Account, item: Admitted, done: Done) -> None:
        """Carry out an envelope that no allowance pays for, and the orders that it triggers."""
        if self.carry_out(account, item, done, ENVELOPE_UNITS_MAX):
            self.follow()

    def carry_out(self, account: Account, item: Admitted, done: Done, work_max: int) -> bool:
        """Carry out what is not `done`, or let it wait; False if the envelope is refused whole.

        Each action is refused on its own, also once those before it have done `work_max` units.
        """
        engine, meter, revoked = self._engine, self._engine.meter, self._owners.revoked
        source, actions = item.id, item.actions
        engine.touched.add(account)
        meter.limit(work_max)
        if revoked and account.owner.keys.get(item.transaction.key) in revoked:
            meter.lift()
            engine.emit(Rejected(source, KeyNotAuthorized.code))
            return False
        is_group = has_kind(actions, Together)
        if is_group:
            is_possible = are_possible(self._context, account, item)
            meter.lift()  # a group is limited in its trial only
            if not is_possible:
                return False
        for position, action in enumerate(actions):
            if done and (source, position) in done:
                continue
            try:
                meter.begin_action(action.weight)
                self._act(account, action, source, position)
            except ActionFault as fault:
                meter.add(REFUSAL_WORK)
                engine.emit(rejected(source, position, account.address, action, fault.code))
                self._context.reasons.note(source, position, fault)
        meter.lift()
        if is_group and self._context.groups is not None:
            self._context.groups.end(account, source)
        return True

    def follow(self) -> None:
        """Place the orders that the last envelope has triggered."""
        if self._engine.stirred or self._triggers.due:
            self._triggers.follow()

    def resume(self, request: ActionContext) -> None:
        """Carry out what had to wait, at the cost of its owner, or a part of another action."""
        billing = self._billing
        if billing.payer is not None or not self._engine.meter.is_enforced:
            self._resume(request)
            return
        billing.begin(request.account, self._context.time_ms, RESUMPTION_WORK)
        try:
            self._resume(request)
        finally:
            billing.charge()

    def _resume(self, request: ActionContext) -> None:
        self._engine.touched.add(request.account)
        self._act(request.account, request.action, request.source, request.position, request.waited)

    def _may_be_restricted(self, action: Action) -> bool:
        """False for the commonest actions in other markets, at the cost of one look-up."""
        if type(action) is Place or type(action) is Cancel:
            return action.market in self._restricted
        return True

    def _act(
        self, account: Account, action: Action, source: bytes, position: int, waited: int = 0
    ) -> None:
        if self._pauses.in_force:
            self._pauses.check(account, action)
        closed, kind = self._commitments.closed, type(action)
        if self._restricted and not waited and self._may_be_restricted(action):
            self._context.check_access(account, action)
        if closed and self._commitments.delay(ActionContext(account, action, source, position)):
            return
        if kind is Place:
            self._engine.place(account, action, source)  # type: ignore[arg-type]
        elif kind is Cancel or kind is CancelClient:
            self._engine.cancel(account, action)  # type: ignore[arg-type]
        elif kind in self._handlers:
            self._handlers[kind](ActionContext(account, action, source, position, waited))
        else:
            raise FEATURE_OF[kind].refusal()
