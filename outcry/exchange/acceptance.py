"""Accepts or rejects transactions by the exchange's state: accounts, keys, nonces and expiry.

    account, key = acceptance.check(admitted, height)        # or an EnvelopeFault
    scheduler.execute(acceptance.accept_all(transactions))

`exchange.admission` has checked their bytes and signatures before.
"""

from collections.abc import Iterable, Sequence
from typing import Final

from outcry.exchange.action_kinds import has_kind
from outcry.exchange.action_lists import scope_needed
from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted, Authorization, Refused, SignedWithdrawal, Void
from outcry.exchange.money.accounts import Account, TradingKey
from outcry.exchange.money.sequences import BoundedSequences
from outcry.exchange.money.signed_withdrawals import SignedWithdrawals
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.orders.cancellations import Acting
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import Fence
from outcry.exchange.types.events import Authorized, Fenced, Rejected
from outcry.exchange.types.faults import EnvelopeFault, Expired, LifetimeTooLong, SealedWrongly
from outcry.exchange.types.pauses import TransactionPaused
from outcry.exchange.work.scheduler import Scheduler

LIFETIME_HEIGHTS_MAX: Final = 20_000  # an envelope valid further ahead is refused with E110


class Acceptance:
    """The rules by which an exchange accepts a transaction."""

    def __init__(self, context: ExchangeContext, scheduler: Scheduler) -> None:
        self._context, self._scheduler = context, scheduler
        self._accounts, self._engine = context.accounts, context.engine
        self._pauses = context.the(Pauses)

    def check(self, admitted: Admitted, height: int) -> tuple[Account, TradingKey | None]:
        """Return the account that acts and, for an envelope, its key. Changes nothing.

        Errors: the `EnvelopeFault` with which a block at `height` would reject the transaction.
        """
        context, transaction = self._context, admitted.transaction
        account = self._accounts.known(transaction.account)
        if self._pauses.in_force:
            self._pauses.check_transaction(account, transaction)
        if type(transaction) is Authorization:
            account.check_authorization(transaction, height, context.time_ms)
            context.the(BoundedSequences).check(account, transaction)
            return account, None
        _check_lifetime(transaction.last_valid, height)
        if type(transaction) is SignedWithdrawal:
            context.the(SignedWithdrawals).check(account, transaction)
            return account, None
        key = account.key(transaction.key)
        key.check(scope_needed(admitted.actions), context.time_ms)
        key.nonces.check(transaction.nonce)
        return account, key

    def accept_all(self, items: Sequence[Admitted | Refused]) -> Iterable[Acting]:
        """Return a block's accepted envelopes. Each is judged only when the caller reaches it.

        If a market lets cancellations come first, all are judged now, and those are carried out.
        But an account that does not exist yet has nothing to cancel, and somebody may still open
        it, so its transactions are judged in their turn.
        """
        if not self._context.cancels_first:
            return filter(None, map(self._accept, items))
        judged = [self._accept(item) if self._has_account(item) else item for item in items]
        self._scheduler.cancel_first([item for item in judged if isinstance(item, tuple)])
        # Once compiled, a generator expression would not be lazy.
        return filter(None, map(self._accept_remaining, judged))

    def _accept_remaining(self, item: Admitted | Refused | Acting | None) -> Acting | None:
        return item if item is None or isinstance(item, tuple) else self._accept(item)

    def _has_account(self, item: Admitted | Refused) -> bool:
        admitted = item.admitted if isinstance(item, Void) else item
        if isinstance(admitted, Refused):
            return False
        return self._accounts.get(admitted.transaction.account) is not None

    def _accept(self, item: Admitted | Refused) -> Acting | None:
        """Execute a transaction but for its actions, if it has any, or say why not."""
        if isinstance(item, Admitted):
            admitted = item
        elif isinstance(item, Void):
            admitted = item.admitted
        else:
            self._refuse(item, item.code)
            return None
        context, transaction = self._context, admitted.transaction
        try:
            account, key = self.check(admitted, context.height)
        except EnvelopeFault as fault:
            self._refuse(item, fault.code)
            context.reasons.note(item.id, None, fault)
            return None
        self._engine.touched.add(account)
        if type(transaction) is Authorization:
            self._authorize(item.id, transaction, account)
            return None
        if key is None:
            return account, context.the(SignedWithdrawals).accept(admitted)
        self._engine.touched.add(account.owner)  # who has the key
        key.use(transaction.nonce, transaction.last_valid)
        if has_kind(admitted.actions, Fence):  # now: others may be judged before it acts
            key.fence(transaction.nonce, context.height + LIFETIME_HEIGHTS_MAX)
            self._engine.emit(Fenced(item.id, account.address, transaction.key, transaction.nonce))
        if isinstance(item, Admitted):
            return account, item
        self._refuse(item, item.code)
        return None

    def _refuse(self, item: Admitted | Refused, code: str) -> None:
        """Say why a transaction is not executed; what was sealed wrongly costs a bond anyway."""
        self._engine.emit(Rejected(item.id, code))
        is_paused = code == TransactionPaused.code
        if isinstance(item, Void) and item.code == SealedWrongly.code and not is_paused:
            self._context.the(VoidBonds).take(item)

    def _authorize(self, source: bytes, request: Authorization, account: Account) -> None:
        key = account.authorize(request, self._context.height, self._context.time_ms)
        may = request.key, request.scope, request.expires_ms, key.subaccount, key.broker
        self._engine.emit(Authorized(source, account.address, *may))
        self._scheduler.charge_authorization(account)


def _check_lifetime(last_valid: int, height: int) -> None:
    if last_valid < height:
        raise Expired(last_valid, height)
    if last_valid > height + LIFETIME_HEIGHTS_MAX:
        raise LifetimeTooLong(
            f"the envelope is valid up to height {last_valid}, and the network is at {height}; "
            f"choose a last valid height of at most {height + LIFETIME_HEIGHTS_MAX}"
        )
