"""Executes accepted envelopes in their order, within allowances and the budget of a block.

    scheduler.begin_block(block)
    scheduler.cancel_first(envelopes)        # where a market asks for that
    scheduler.execute(envelopes)             # behind those that earlier blocks have left
    outcome = scheduler.end_block()

An envelope is accepted, and its nonce is used, in the block that gives it its place. Only its
actions may have to wait. No envelope waits because of who sent it, so nobody can choose a later
place. An owner who runs into a limit has its envelope refused, and loses a bond if that was sealed.

An envelope with nothing but a valid reveal is neither carried over nor charged, because a delay
would cost its bonds. While the feature `allowances` is paused, only the budget of a block applies.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from outcry.exchange.admission import are_exits, decode_actions
from outcry.exchange.context import ExchangeContext
from outcry.exchange.dispatch import Dispatcher
from outcry.exchange.envelope import Admitted, Authorization, SealedEnvelope, SignedWithdrawal
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.owners import Owners
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.orders.cancellations import Acting, Done, cancel_first, has_cancellations
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import Reveal
from outcry.exchange.types.block import BlockInput
from outcry.exchange.types.events import Rejected
from outcry.exchange.types.faults import (
    EnvelopeFault,
    EnvelopesWait,
    Expired,
    KeyNotAuthorized,
    Overdrawn,
)
from outcry.exchange.types.pauses import TransactionPaused
from outcry.exchange.work.allowance import Allowance
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.bucket import Bucket
from outcry.exchange.work.carry_over import BLOCK_UNITS_MAX, Carried, CarryOver
from outcry.exchange.work.pacing import PLACE_WORK, PLACES_ITEMS_MIN, SMALL_ACTIONS_MAX, Pace
from outcry.primitives import codec

ENVELOPE_WORK: Final = 6  # for the key, the nonce and the account's leaf
SEALED_WORK: Final = 150  # that nodes expect of a sealed envelope: about that of 64 resting orders
VERDICTS_ITEMS_MAX: Final = 2_000  # kept for the carry-over; a block checks further proofs itself


class Progress(NamedTuple):
    """The fields of a `BlockResult` that say which transactions wait, and which did."""

    waiting: frozenset[bytes]
    resumed: frozenset[bytes]
    carried: tuple[Admitted, ...]


def check_under_way(room: int | None, under_way: int) -> None:
    """Raise `EnvelopesWait` unless an owner's allowance has `room` for one more sealed envelope."""
    if room is not None and room <= under_way:
        raise EnvelopesWait(under_way)


class Scheduler:
    """Charges each envelope to its owner, and gives each block a budget."""

    def __init__(self, context: ExchangeContext, dispatcher: Dispatcher) -> None:
        self._context, self._dispatcher = context, dispatcher
        self._commitments, self._pauses = context.the(Commitments), context.the(Pauses)
        allowances = context.the(Allowances)
        self._table, self._billing = allowances.table, allowances.billing
        self._meter, self._carry_over = context.engine.meter, context.the(CarryOver)
        self._budget = BLOCK_UNITS_MAX
        self._done: Done = set()
        self._resumed: list[Admitted] = []
        self._verdicts: Mapping[bytes, bool] = {}

    # ---- admission ----------------------------------------------------------------------------

    def check(self, account: Account, item: Admitted) -> None:
        """Check that a node may take a transaction. Errors: `Overdrawn`, `EnvelopesWait`."""
        allowance, now_ms = self._table.of(account), self._context.time_ms
        if isinstance(item.transaction, Authorization):
            if wait_ms := allowance.signed.wait_ms(now_ms):
                raise Overdrawn("authorized too many keys in a short time", wait_ms)
            return
        is_exit = not isinstance(item.transaction, SealedEnvelope) and are_exits(item.actions)
        if is_exit and self._is_awaited_reveal(account, item):
            return
        if self._meter.is_enforced:
            self._check_allowance(
                allowance, item, _exit_bucket(allowance, item) if is_exit else None
            )
        waiting = self._carry_over.count(account)
        if self._carry_over.queue and (
            (waiting and not is_exit) or not self._carry_over.has_room(account)
        ):
            raise EnvelopesWait(waiting)

    def _check_allowance(self, allowance: Allowance, item: Admitted, exits: Bucket | None) -> None:
        """`exits` is the owner's bucket for it, if it is an exit. Errors: `Overdrawn`."""
        now_ms, shared = self._context.time_ms, self._table.bursts
        if allowance.available(now_ms) <= 0:
            if exits is None or exits.wait_ms(now_ms):
                raise _overdrawn(allowance, exits, now_ms)
            shared = self._table.exits
        is_small_exit = exits is not None and len(item.actions) <= SMALL_ACTIONS_MAX
        wait_ms = shared.wait_ms(now_ms)
        if wait_ms and allowance.is_bursting(now_ms) and not is_small_exit:
            raise Overdrawn("worked faster than their allowance refills, as many do now", wait_ms)

    def sealed_max(self, account: Account) -> int | None:
        """How many sealed envelopes an account may have under way; None for any number."""
        if not self._meter.is_enforced:
            return None
        allowance = self._table.of(account)
        return (allowance.available(self._context.time_ms) + allowance.size) // SEALED_WORK

    def pace(self, account: Account) -> Pace | None:
        """The bounds on an account's large envelopes; None while the allowances are paused."""
        if not self._meter.is_enforced:
            return None
        allowance, now_ms = self._table.of(account), self._context.time_ms
        covered = allowance.covered(now_ms) // SEALED_WORK
        paid = max(0, allowance.available(now_ms) - allowance.size) // SEALED_WORK
        places = max(PLACES_ITEMS_MIN, self._table.bursts.available(now_ms) // PLACE_WORK)
        return Pace(covered, paid, places, account.open_count, self._commitments.count_due(account))

    # ---- the budget of a block ----------------------------------------------------------------

    def count_carried(self, account: Account) -> int:
        """How many envelopes of an account's owner earlier blocks have left."""
        return self._carry_over.count(account)

    def carried(self) -> list[Admitted]:
        """The transactions that earlier blocks have left, in their order."""
        return [_admitted(one) for one in self._carry_over.queue if not one.cancels_first]

    def begin_block(self, block: BlockInput) -> None:
        """Begin the transactions of a block, with a new budget."""
        carry_over = self._carry_over
        self._budget = carry_over.budget or BLOCK_UNITS_MAX
        self._done, self._resumed = carry_over.done, []
        earlier = list(self._verdicts.items())[-VERDICTS_ITEMS_MAX:] if carry_over.queue else []
        self._verdicts = {**dict(earlier), **block.proofs} if earlier else block.proofs
        self._context.verdicts = self._verdicts
        if block.carried is not None:
            kept = {item.id: codec.encode(item.actions) for item in block.carried if item.actions}
            carry_over.replace(
                replace(one, actions=kept[one.id]) for one in carry_over.queue if one.id in kept
            )

    def cancel_first(self, envelopes: Sequence[Acting]) -> None:
        """Carry out the cancellations that precede all other actions of their block."""
        for account, item in envelopes:
            if not has_cancellations(item):
                continue
            if self._budget > 0 and not self._carry_over.queue:
                self._take_cancellations(account, item)
            elif self._carry_over.has_room(account):
                self._carry_over.add(_carried(item, cancels_first=True))

    def execute(self, envelopes: Iterable[Acting]) -> None:
        """Carry out what earlier blocks have left, and then this block's envelopes."""
        carry_over = self._carry_over
        for _ in range(len(carry_over.queue)):
            if self._budget <= 0:
                break
            self._resume(carry_over.take())
        for account, item in envelopes:
            if self._commitments.closed and self._is_awaited_reveal(account, item):
                self._dispatcher.act_all(account, item, self._done)
            elif self._budget > 0:
                self._take_turn(account, item)
            elif carry_over.has_room(account):
                carry_over.add(_carried(item, cancels_first=False))
            else:
                self._refuse(item, EnvelopesWait(carry_over.count(account)))
                if carry_over.count(account):
                    self._take_bond(account, item)

    def _is_awaited_reveal(self, account: Account, item: Admitted) -> bool:
        """Whether an envelope only reveals an order, whose commitment has paid for it."""
        match item.actions:
            case [Reveal() as reveal]:
                return self._commitments.awaits(account, reveal)
        return False

    def _resume(self, carried: Carried) -> None:
        """Give an envelope of an earlier block its turn, unless it is paused or has expired."""
        account, item = self._carry_over.account_of(carried), _admitted(carried)
        self._context.touched.add(account)
        fault = self._obstacle(account, carried)
        if carried.cancels_first:
            if fault is None:
                self._take_cancellations(account, item)
            return
        self._resumed.append(item)
        if fault is None:
            self._take_turn(account, item)
        else:
            self._budget -= ENVELOPE_WORK + len(item.actions)
            self._refuse(item, fault)
        if isinstance(fault, Expired):
            self._take_bond(account, item)

    def _obstacle(self, account: Account, carried: Carried) -> EnvelopeFault | None:
        try:
            self._pauses.check_transaction(account, carried.transaction)
        except TransactionPaused as fault:
            return fault
        last_valid, height = carried.transaction.last_valid, self._context.height
        return Expired(last_valid, height) if last_valid < height else None

    def forget_revoked(self) -> None:
        """Refuse the waiting envelopes of keys that this block has revoked, and forget the keys."""
        carry_over, revoked = self._carry_over, self._context.the(Owners).revoked
        for _ in range(len(carry_over.queue) if revoked else 0):
            carried = carry_over.take()
            if (
                carry_over.account_of(carried).owner.keys.get(carried.transaction.key)
                not in revoked
            ):
                carry_over.add(carried)
            elif not carried.cancels_first:
                self._resumed.append(_admitted(carried))
                self._context.engine.emit(Rejected(carried.id, KeyNotAuthorized.code))
        revoked.clear()

    def end_block(self) -> Progress:
        """Say which transactions wait after the block."""
        for_auctions, after_auctions = self._commitments.note_waiting()
        queued, left = self._carry_over.note_waiting()
        waiting = for_auctions | queued
        carried = tuple(item for item in self._resumed if item.id in left)
        return Progress(waiting, (after_auctions | left) - waiting, carried)

    # ---- allowances ---------------------------------------------------------------------------

    def charge_authorization(self, account: Account) -> None:
        """Count the work of an authorization, which is never refused for it."""
        self._table.of(account).signed.charge(ENVELOPE_WORK, self._context.time_ms)

    def _take_turn(self, account: Account, item: Admitted) -> None:
        """Carry out an envelope as far as its owner can pay, and the orders that it triggers."""
        meter, billing, before = self._meter, self._billing, self._meter.work
        room = billing.begin(account, self._context.time_ms, ENVELOPE_WORK)
        if billing.is_overdrawn:
            room = self._room_with_exits(account, item, room)
        if room > 0:
            self._dispatcher.carry_out(account, item, self._done, room)
            if meter.has_refused:
                self._take_bond(account, item)
            billing.charge()
        else:
            billing.waive()
            self._refuse_overdrawn(account, item)
        self._dispatcher.follow()
        self._budget -= meter.work - before

    def _take_cancellations(self, account: Account, item: Admitted) -> None:
        """Carry out the cancellations of an envelope that come first, if its owner can pay."""
        billing, before = self._billing, self._meter.work
        room = billing.begin(account, self._context.time_ms, ENVELOPE_WORK)
        if not billing.is_overdrawn or self._room_with_exits(account, item, room) > 0:
            if not (self._pauses.in_force and self._pauses.concern(account, item)):
                engine = self._context.engine
                self._done |= cancel_first(engine, self._has_priority, [(account, item)])
            billing.charge()
        else:
            billing.waive()
        self._budget -= self._meter.work - before

    def _has_priority(self, market: int) -> bool:
        # Where the book has closed, nobody leaves before the auction.
        return market in self._context.cancels_first and market not in self._commitments.closed

    def _room_with_exits(self, account: Account, item: Admitted, room: int) -> int:
        """The units that an overdrawn owner has for an envelope; exits have their own bucket."""
        if not are_exits(item.actions):
            return room
        return max(room, self._billing.use_exits(_exit_bucket(self._table.of(account), item)))

    def _refuse_overdrawn(self, account: Account, item: Admitted) -> None:
        allowance = self._table.of(account)
        exits = _exit_bucket(allowance, item) if are_exits(item.actions) else None
        self._refuse(item, _overdrawn(allowance, exits, self._context.time_ms))
        self._take_bond(account, item)

    def _refuse(self, item: Admitted, fault: EnvelopeFault) -> None:
        self._context.engine.emit(Rejected(item.id, fault.code))
        self._context.reasons.note(item.id, None, fault)

    def _take_bond(self, account: Account, item: Admitted) -> None:
        """Charge for a sealed envelope that its owner could have kept from being executed."""
        if isinstance(item.transaction, SealedEnvelope):
            self._context.the(VoidBonds).charge(account, item.id, 0, "void")


def _exit_bucket(allowance: Allowance, item: Admitted) -> Bucket:
    return allowance.signed if isinstance(item.transaction, SignedWithdrawal) else allowance.exits


def _overdrawn(allowance: Allowance, exits: Bucket | None, now_ms: int) -> Overdrawn:
    waits = allowance.wait_ms(now_ms), None if exits is None else exits.wait_ms(now_ms)
    return Overdrawn("used up their allowance of work", min(filter(None, waits), default=None))


def _carried(item: Admitted, *, cancels_first: bool) -> Carried:
    assert not isinstance(item.transaction, Authorization), "it has no actions"
    return Carried(item.id, item.transaction, codec.encode(item.actions), cancels_first)


def _admitted(carried: Carried) -> Admitted:
    actions = decode_actions(carried.actions)
    return Admitted(carried.id, carried.transaction, tuple(actions))
