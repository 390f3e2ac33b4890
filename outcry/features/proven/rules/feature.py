"""The feature of proven markets: their resolution, their actions, and what the chain says."""

import re
from collections.abc import Mapping
from functools import partial
from typing import Final

from msgspec.structs import astuple

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.matching.fillability import RESTING
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.actions import Lifetime
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.faults import ActionFault, TooManyOrders, UnknownOrder
from outcry.exchange.types.pauses import ActionPaused
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.proven.rules.ledger import ProvenLedger, ProvenLedgerRecord
from outcry.features.proven.rules.motions import check_terms
from outcry.features.proven.rules.pending_reports import PendingReports, Votes
from outcry.features.proven.rules.rewards import ProverRewards
from outcry.features.proven.rules.succession import EarlierState, Succession
from outcry.features.proven.types.actions import (
    CancelProven,
    OperateState,
    PayProven,
    PlaceProven,
    unpack_signature,
)
from outcry.features.proven.types.errors import (
    NoProvenState,
    NotProvenOwner,
    ProvenMarketsWait,
    TooManyProvenOrders,
)
from outcry.features.proven.types.reports import (
    ENTRIES_AHEAD_MAX,
    ProvenBlockReport,
    ProvenConditionReport,
    ProvenEntry,
    ProvenInboxReport,
)
from outcry.features.proven.types.terms import OPERATED, ProvenCondition, ProvenTerms
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.types.errors import StateOrderInvalid
from outcry.features.states.types.slots import Target
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form, Section, joined

CANCELLATION_WORK: Final = 5  # for taking one order out of the state's books
SIGNATURES_PER_BLOCK_ITEMS_MAX: Final = 500  # then only each envelope's first is checked: E790
PROVEN_ORDERS_MAX: Final = 20_000  # in all books, since one block may have to cancel them all
ASSURED_ORDERS_MAX: Final = 32  # that an account can have even beyond that; more: refused with E208
CONDITION: Final = 0  # the only subject of its tally

NEXT_STATES: Final = {
    "matched": ("committed", "void"),
    "committed": ("proved", "void"),
    "proved": (),
}
"""The states that validators can report. A proved block is final or void with those before it."""


class ProvenRecord(Record):
    """The stored `Proven`. `height` is that of the last block in which it was not paused."""

    votes: list[tuple[Bytes20, OperateState]]
    ledger: ProvenLedgerRecord | None
    entries: Votes[ProvenEntry]
    blocks: Votes[ProvenBlockReport]
    conditions: Votes[ProvenCondition]
    work: list[tuple[Bytes20, Unsigned]]
    height: Unsigned
    earlier: tuple[EarlierState, ...] = ()


def _with_earlier_states(sections: Mapping[str, Section]) -> ProvenRecord:
    """Read the first form, beside which the earlier states, if any, have their own section."""
    names = [name for name in ("proven", "proven_succession") if name in sections]
    return joined(ProvenRecord, *names)(sections)


class Proven(StakedFeature):
    """The validators as the operator of a proven state, whose `ledger` a resolution opens.

    Their reports wait for a quorum in `entries` by index, `blocks` by serial, and `conditions`.
    """

    actions = (OperateState, PlaceProven, CancelProven, PayProven)
    exits = (PayProven,)
    reports = (ProvenInboxReport, ProvenBlockReport, ProvenConditionReport)
    coupled = (CancelProven,)
    needs = ("epochs",)  # not "resolutions": a long pause lets anybody close the state
    form = Form("proven", 2, ProvenRecord, older={1: _with_earlier_states})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.ledger: ProvenLedger | None = None
        self.entries = PendingReports[ProvenEntry]()
        self.blocks = PendingReports[ProvenBlockReport]()
        self.conditions = PendingReports[ProvenCondition]()
        self.rewards = ProverRewards(context)
        self.succession = Succession(context)
        self._height = 0
        self._checked: list[bytes] = []  # the envelope of each signature in this block
        context.cancel_elsewhere.append(self._cancel_all)

    def operated(self) -> ProvenLedger:
        """The ledger. Errors: `NoProvenState`."""
        if self.ledger is None:
            raise NoProvenState("no resolution has opened proven markets")
        return self.ledger

    # ---- the chain -----------------------------------------------------------------------------

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Forget the reports of validators that have left, and pay the provers."""
        self.entries = self.entries.among(epoch.holders)
        self.blocks = self.blocks.among(epoch.holders)
        self.conditions = self.conditions.among(epoch.holders)
        self.rewards.pay()

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Note a validator's report, unless it is out of date or too far ahead."""
        ledger, holders = self.ledger, self.context.the(Inbox).holders
        if ledger is None or validator >= len(holders) or not (operator := holders[validator]):
            return
        match report:
            case ProvenInboxReport(location=ledger.terms.location):
                for index, entry in enumerate(report.entries, report.first):
                    if 0 <= index - ledger.entries < ENTRIES_AHEAD_MAX:
                        self.entries.add(index, operator, entry)
            case ProvenBlockReport():
                for block in ledger.backlog.cut:
                    if block.serial == report.block and report.state in NEXT_STATES[block.state]:
                        self.blocks.add(block.serial, operator, report)
            case ProvenConditionReport(location=ledger.terms.location):
                self.conditions.add(CONDITION, operator, report.condition)

    def begin_block(self) -> None:
        """Move the ledger's time on, and carry out what a quorum has reported."""
        before, self._height = self._height, self.context.height
        self._checked.clear()
        if (ledger := self.ledger) is None:
            return
        if self._height > before + 1:  # nobody could cancel meanwhile
            ledger.clear_books("pause")
        ledger.advance(self.context.time_ms)
        powers = self.context.the(Inbox).powers_by_operator()
        self._follow_condition(ledger, powers)
        self._follow_blocks(ledger, powers)
        self._follow_inbox(ledger, powers)

    def due_ms(self) -> int:
        return NEVER if self.ledger is None else self.ledger.due_ms()

    def _follow_condition(self, ledger: ProvenLedger, powers: dict[bytes, int]) -> None:
        condition = self.conditions.take(CONDITION, powers)
        if condition and ledger.condition not in (condition, "closed"):
            ledger.set_condition(condition)

    def _follow_blocks(self, ledger: ProvenLedger, powers: dict[bytes, int]) -> None:
        for place, block in enumerate(ledger.backlog.cut):
            if (report := self.blocks.take(block.serial, powers)) is None:
                continue
            if report.state == "void":
                for later in ledger.backlog.cut[place:]:
                    self.blocks.forget(later.serial)
                ledger.undo(block)
                break
            block.senders += (report.sender,)
            ledger.backlog.change(block, report.state)
        for block in ledger.backlog.finalize():
            self.rewards.count(block)

    def _follow_inbox(self, ledger: ProvenLedger, powers: dict[bytes, int]) -> None:
        while ledger.condition == "running" and not (ledger.is_full or ledger.is_abandoned):
            if (entry := self.entries.take(ledger.entries, powers)) is None:
                return
            ledger.enter(entry)

    # ---- actions -------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Count a vote, or carry out a trader's action. Errors: those of its handler."""
        match action := request.action:
            case OperateState():
                self._vote(request, action)
            case CancelProven():
                self._cancel(request, action)
            case PlaceProven() | PayProven():
                self._submit(request, action)

    def _submit(self, request: ActionContext, action: PlaceProven | PayProven) -> None:
        """Match an order, or make a payment.

        From: the owner of the order's account, so that nobody else can choose its time or lifetime.
        Checks: markets do not wait; the order is of the action's kind; then its signature.
        Effects: `ProvenPlaced` and `ProvenFilled`, or `ProvenMoved`; `ProvenClosed`. Orders that a
            higher fence or a payment's number ends stay closed even if this one is refused.
        Errors: those of `_owned` and the `Sequencer`; `ProvenMarketsWait`, `TooManyOrders`,
            `TooManyProvenOrders`.
        """
        order = action.consent.order
        ledger = self._owned(request, order.account)
        if reason := ledger.waiting(self.context.time_ms // 1_000):
            raise ProvenMarketsWait(f"proven markets wait, because {reason}")
        if isinstance(action, PayProven):
            if order.sells != order.buys:
                raise StateOrderInvalid("a payment cannot change its token; trade first")
        elif order.sells == order.buys or order.target != Target.OWN:
            raise StateOrderInvalid("an order cannot pay anybody; send a payment for that")
        if order.target == Target.PAYEE and order.other not in ledger.owners:
            raise StateOrderInvalid(f"no account {order.other} is confirmed; check it, or wait")
        lifetime = action.lifetime if isinstance(action, PlaceProven) else Lifetime.IOC
        if lifetime in RESTING and not order.whole:
            _check_room(ledger, order.account)
        self._count_signature(request.source)
        consent = ledger.sequencer.authorize(order, unpack_signature(action.consent.signature))
        taken = TakenOrder(order, consent, Lifetime.FOK if order.whole else lifetime)
        try:
            ledger.submit(taken, request.source)
        except ActionFault as fault:
            raise type(fault)(_in_exchange_terms(ledger.terms, fault.sentence)) from None

    def _count_signature(self, source: bytes) -> None:
        """Count a signature towards the block's limit. Errors: `TooManyProvenOrders`."""
        if len(self._checked) >= SIGNATURES_PER_BLOCK_ITEMS_MAX and self._checked[-1] == source:
            raise TooManyProvenOrders("this block takes only one proven order of each envelope")
        self._checked.append(source)

    def _cancel(self, request: ActionContext, action: CancelProven) -> None:
        """Cancel orders. Effects: `ProvenClosed`. Errors: those of `_owned`; `UnknownOrder`."""
        ledger = self._owned(request, action.state_account)
        if action.order is None:
            orders = ledger.sequencer.orders_of(action.state_account)
        elif taken := ledger.sequencer.find(action.state_account, action.order):
            orders = [taken]
        else:
            raise UnknownOrder(f"order {action.order} is not open; look at outcry proven orders")
        self.context.engine.meter.add(CANCELLATION_WORK * len(orders))
        ledger.cancel(orders, "cancelled", request.source)

    def _cancel_all(self, request: ActionContext) -> None:
        """Cancelling in all markets, as the dead man's switch does, includes the proven ones."""
        if self.ledger is not None and self not in self.context.the(Pauses).features:
            engine, before = self.context.engine, self.context.engine.emitted
            self.ledger.cancel_all(request.account.address, request.source)
            engine.meter.add(CANCELLATION_WORK * (engine.emitted - before))

    def _owned(self, request: ActionContext, account: int) -> ProvenLedger:
        """The ledger, if the sender owns the account. Errors: `NoProvenState`, `NotProvenOwner`."""
        ledger = self.operated()
        if ledger.owners.get(account) != request.account.address:
            raise NotProvenOwner(f"you do not own account {account} of the proven state")
        return ledger

    def _vote(self, request: ActionContext, motion: OperateState) -> None:
        """Count a vote for terms. Errors: `ActionPaused`, and those of `Resolutions.vote`."""
        resolutions = self.context.the(Resolutions)
        if resolutions in self.context.the(Pauses).features:
            raise ActionPaused("the feature resolutions is paused")
        operate = partial(self._operate, request.source)
        resolutions.vote(request, motion, self._check_motion, operate)

    def _check_motion(self, motion: OperateState) -> None:
        check_terms(self.context, motion.terms)
        if self.ledger is not None:
            self.succession.check(self.ledger, motion.terms)

    def _operate(self, source: bytes, motion: OperateState) -> None:
        old, new = self.ledger, self._open_ledger(motion.terms)
        if old is not None and old.terms.location == motion.terms.location:
            old.clear_books("new terms", source)
            new.restore(old.record())
            new.backlog.mark_proved(old.backlog.proved_serial)
        else:
            self.entries, self.conditions = PendingReports(), PendingReports()
            if old is not None:
                self.succession.hand_over(old, new)
        new.advance(self.context.time_ms)
        self.rewards.open_account()

    def _open_ledger(self, terms: ProvenTerms) -> ProvenLedger:
        self.ledger = ProvenLedger(terms, self.context.genesis.chain_id, self.context.engine.emit)
        return self.ledger

    # ---- what is kept --------------------------------------------------------------------------

    def audit(self) -> None:
        if self.ledger is not None:
            self.ledger.audit()

    def counters(self) -> tuple[object, ...]:
        """The state's location, where a trader finds it under the validators' signatures."""
        return () if self.ledger is None else ((OPERATED, *astuple(self.ledger.terms.location)),)

    def record(self) -> ProvenRecord:
        return ProvenRecord(
            self.context.the(Resolutions).votes_for(OperateState),
            None if self.ledger is None else self.ledger.record(),
            self.entries.votes(),
            self.blocks.votes(),
            self.conditions.votes(),
            list(self.rewards.work),
            self._height,
            tuple(self.succession.earlier),
        )

    def restore(self, record: ProvenRecord) -> None:
        self.context.the(Resolutions).restore_votes(record.votes)
        if record.ledger is not None:
            self._open_ledger(record.ledger.terms).restore(record.ledger)
        self.entries, self.blocks = PendingReports(record.entries), PendingReports(record.blocks)
        self.conditions = PendingReports(record.conditions)
        self.rewards.work.extend(record.work)
        self._height, self.succession.earlier = record.height, list(record.earlier)


def _check_room(ledger: ProvenLedger, account: int) -> None:
    """Check that one more order of an account may rest. Errors: `TooManyOrders`."""
    own = len(ledger.sequencer.account(account).open)
    if own >= ASSURED_ORDERS_MAX and ledger.sequencer.open_count >= PROVEN_ORDERS_MAX:
        raise TooManyOrders(f"the books are full, and {own} orders are yours; cancel some first")


def _in_exchange_terms(terms: ProvenTerms, sentence: str) -> str:
    """A refusal without the state's numbers of tokens and markets, which the API would misread."""

    def renamed(found: re.Match[str]) -> str:
        if found[1] == "market":
            return terms.markets[int(found[2])].symbol
        token = terms.token_id(int(found[2]))
        return "an unlisted token" if token is None else f"token {token}"

    return re.sub(r"\b(token|market) (\d+)", renamed, sentence)
