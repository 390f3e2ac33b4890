"""Queues, in which accounts wait until enough owners buy the same shares at once.

A block tries one queue, and queues take turns. So tickets that never make a batch cost little.

A batch waits during a halt, while redemptions are paused, and while the vault lacks too much of the
log. While queues are paused, tickets do not expire, but can be cancelled. A withdrawal through the
vault leaves tickets and allocations alone, and closing the account ends them.
"""

from collections import Counter, OrderedDict
from collections.abc import Mapping
from typing import Any, Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.fees import Fees
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.faults import ActionFault
from outcry.features.funds.rules.feature import FundFeature, Funds
from outcry.features.funds.rules.fund import Fund
from outcry.features.funds.rules.tickets import (
    OWNERS_MIN,
    QueueId,
    QueueTicket,
    Tickets,
    largest_batch,
)
from outcry.features.funds.rules.treasury import Treasury
from outcry.features.funds.types import terms
from outcry.features.funds.types.actions import CancelTicket, JoinQueue
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.errors import TicketRefused, UnknownTicket
from outcry.features.funds.types.events import TicketEnded, TicketFilled, TicketOpened
from outcry.features.notes.rules.feature import Notes, check_scalars
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.notes.entries import Shielding
from outcry.primitives.sections import Form, Section, decode, encode

EXPIRIES_PER_BLOCK_MAX: Final = 200  # more tickets end with the next blocks
FILLED_ITEMS_MAX: Final = 10_000  # tickets that are remembered, so that a repetition is refused


class FundQueuesRecord(Record):
    """The stored state of `FundQueues`.

    `turns` are the queues to be tried, each with its time. `filled` are the account and the note's
    address of the newest tickets that have bought.
    """

    opened: Unsigned
    tickets: list[QueueTicket]
    turns: list[tuple[tuple[Unsigned, Unsigned], Unsigned]]
    filled: list[tuple[Bytes20, Bytes32]]


def _without_sizes(sections: Mapping[str, Section]) -> FundQueuesRecord:
    """Read the first form, in which each ticket has a size before its time."""
    opened, tickets, *rest = decode(sections["fund_queues"].data, list[Any])
    tickets = [[*fields, since_ms] for *fields, _size, since_ms in tickets]
    return decode(encode([opened, tickets, *rest]), FundQueuesRecord)


class FundQueues(FundFeature):
    """The feature that keeps the `tickets`, and buys shares for their batches."""

    actions = (JoinQueue,)
    needs = ("notes", "amm", "fund_trades", "treasury")
    form = Form("fund_queues", 2, FundQueuesRecord, older={1: _without_sizes})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.tickets = Tickets()
        self._notes, self._funds = context.the(Notes), context.the(Funds)
        self._treasury = context.the(Treasury)
        self._opened = 0
        self._turns: OrderedDict[QueueId, int] = OrderedDict()
        self._filled: OrderedDict[tuple[bytes, bytes], None] = OrderedDict()
        self._bonds: Counter[tuple[Account, int]] = Counter()

    # ---- tickets ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Open a ticket. Errors: those of `_join`."""
        assert isinstance(request.action, JoinQueue)
        self._join(request.account, request.action, request.source)

    def cancel(self, account: Account, number: int, source: bytes) -> None:
        """End one of an account's tickets. Errors: `UnknownTicket`."""
        ticket = self.tickets.by_number.get(number)
        if ticket is None or ticket.account != account.address:
            raise UnknownTicket(f"the account has no ticket {number}")
        self._end(ticket, "cancelled", source)

    def _join(self, account: Account, action: JoinQueue, source: bytes) -> None:
        """Open a ticket.

        From: an envelope of the account with the scopes TRANSFER and WITHDRAW.
        Checks: it could buy its shares now; the owner has no other in the queue.
        Effects: `TicketOpened`.
        Errors: `UnknownFund`, `NotAScalar`, `InsufficientFunds`, `CostAboveBound`, `TicketRefused`,
            and those of `Fund.check_purchase`; then nothing changed.
        """
        context, fund = self.context, self._funds.find(action.fund)
        check_scalars(action.address)
        for token, units in self.reservation(action):
            context.money.check_free(account, token, units, "the ticket")
        cost = fund.check_purchase(action.shares)
        fund.check_offer(cost, (action.base, action.quote))
        holder = account.address, account.owner.address
        ticket = QueueTicket(self._opened + 1, *holder, action, context.time_ms)
        self._check_owner(ticket)
        self._check_room(ticket.queue)
        self._opened += 1
        self._keep(ticket)
        for token, units in self.reservation(action):
            context.money.reserve(account, token, units)
        if len(self.tickets.by_queue[ticket.queue]) >= min(OWNERS_MIN.values()):
            self._schedule(ticket.queue)
        fields = ticket.number, *ticket.queue, action.level, ticket.until_ms
        context.engine.emit(TicketOpened(source, account.address, *fields))

    def _check_owner(self, ticket: QueueTicket) -> None:
        """Check that a ticket adds an owner, and repeats no filled one. Errors: `TicketRefused`."""
        if ticket.owner == self._treasury.address:
            raise TicketRefused("the treasury hides nobody; let it provide liquidity in public")
        if other := self.tickets.by_owner.get(ticket.owner, {}).get(ticket.queue):
            raise TicketRefused(f"the owner has ticket {other.number} in this queue")
        if (ticket.account, ticket.terms.address) in self._filled:
            raise TicketRefused("this ticket has already been filled; look at outcry fund holdings")

    def _check_room(self, queue: QueueId) -> None:
        """Check that a queue has room, as it always has for a full batch. Errors: `TicketRefused`.

        No ticket displaces another, since it could be cancelled at once for nothing.
        """
        if (
            len(self.tickets.by_number) >= terms.TICKETS_MAX
            and len(self.tickets.by_queue.get(queue, ())) >= terms.BATCH_TICKETS_MAX
        ):
            raise TicketRefused("this queue is full; try again after its next batch")

    def reservation(self, action: JoinQueue) -> list[tuple[int, int]]:
        """The tokens and units that a ticket reserves."""
        base, quote = self._funds.find(action.fund).tokens
        return [(base, action.base), (quote, action.quote + self._notes.network_fee(quote))]

    def _keep(self, ticket: QueueTicket) -> None:
        self.tickets.add(ticket)
        for token, units in self.reservation(ticket.terms):
            self._bonds[self.context.accounts.known(ticket.account), token] += units

    def _release(self, ticket: QueueTicket) -> Account:
        """Forget a ticket, free its money, and return its account."""
        account = self.context.accounts.known(ticket.account)
        self.tickets.remove(ticket)
        for token, units in self.reservation(ticket.terms):
            self.context.money.release(account, token, units)
            self._bonds[account, token] -= units
        return account

    def _end(self, ticket: QueueTicket, reason: str, source: bytes) -> None:
        self._release(ticket)
        event = TicketEnded(source, ticket.account, ticket.number, *ticket.queue, reason)
        self.context.engine.emit(event)

    def leave(self, account: Account, source: bytes) -> None:
        self.end_all(account, "closed", source)

    def end_all(self, account: Account, reason: str, source: bytes) -> None:
        """End an account's tickets; for a main account also those of its subaccounts."""
        for ticket in list(self.tickets.by_owner.get(account.owner.address, {}).values()):
            if account.address in (ticket.account, ticket.owner):
                self._end(ticket, reason, source)

    # ---- batches ------------------------------------------------------------------------------

    def due_ms(self) -> int:
        oldest = self.tickets.oldest()
        return min(NEVER if oldest is None else oldest.until_ms, self._turn_ms)

    @property
    def _turn_ms(self) -> int:
        return next(iter(self._turns.values()), NEVER)

    def _schedule(self, queue: QueueId) -> None:
        self._turns.setdefault(queue, self.context.time_ms + terms.BATCH_DELAY_MS)

    def begin_block(self) -> None:
        """End the tickets that have expired, and try the queue whose turn it is."""
        now_ms = self.context.time_ms
        for _ in range(EXPIRIES_PER_BLOCK_MAX):
            if (oldest := self.tickets.oldest()) is None or now_ms < oldest.until_ms:
                break
            self._end(oldest, "expired", NO_SOURCE)
        if self._turn_ms <= now_ms:
            queue, _ = self._turns.popitem(last=False)
            self._try_batch(queue)
            if largest_batch(self._waiting(queue)):
                self._schedule(queue)

    def _waiting(self, queue: QueueId) -> list[QueueTicket]:
        now_ms, tickets = self.context.time_ms, self.tickets.by_queue.get(queue, {})
        return [ticket for ticket in tickets.values() if now_ms < ticket.until_ms]

    def _try_batch(self, queue: QueueId) -> None:
        """Buy for the largest batch that covers the cost, if the fund and the log can take it."""
        fund, shares = self._funds.find(queue[0]), queue[1]
        cost = fund.assets().cost(shares)
        batch = largest_batch(ticket for ticket in self._waiting(queue) if ticket.covers(cost))
        if not batch:
            return
        try:
            self._notes.check_room(len(batch))
            self._notes.publisher.check_backlog()
            fund.check_purchase(shares, len(batch))
        except ActionFault:
            return
        for ticket in batch:
            self._fill(ticket, fund, cost)
            self._filled[ticket.account, ticket.terms.address] = None
        while len(self._filled) > FILLED_ITEMS_MAX:
            self._filled.popitem(last=False)
        fund.issue(shares, len(batch), NO_SOURCE)

    def _fill(self, ticket: QueueTicket, fund: Fund, cost: Pair) -> None:
        """Take a ticket's cost and fee, and make its note. Effects: `TicketFilled`; an entry."""
        context, account, fee_token = self.context, self._release(ticket), fund.opening.quote
        base, quote = zip(fund.tokens, cost, strict=True)
        for token, units in (base, quote):
            context.money.take(account, token, units)
        fee = 0 if self._treasury.pay_fee(ticket) else self._notes.network_fee(fee_token)
        context.money.take(account, fee_token, fee)
        context.the(Fees).collect(fee_token, fee)
        note = *ticket.queue, ticket.terms.address, ticket.terms.box
        entry = self._notes.log.append(Shielding(context.time_ms, ticket.account, *note))
        fields = ticket.number, *ticket.queue, *base, *quote, fee, entry, fund.opening.market
        context.engine.emit(TicketFilled(NO_SOURCE, ticket.account, *fields))
        self._treasury.pay_interest(ticket, (base, quote))

    # ---- what is kept -------------------------------------------------------------------------

    def bonds(self) -> Counter[tuple[Account, int]]:
        return self._bonds

    def record(self) -> FundQueuesRecord:
        tickets = list(self.tickets.by_number.values())
        return FundQueuesRecord(
            self._opened, tickets, list(self._turns.items()), list(self._filled)
        )

    def restore(self, record: FundQueuesRecord) -> None:
        self._opened, self._turns = record.opened, OrderedDict(record.turns)
        self._filled = OrderedDict.fromkeys(record.filled)
        for ticket in record.tickets:
            self._keep(ticket)


class TicketCancellations(FundFeature):
    """The feature that cancels tickets, so that a pause of the queues locks nobody's money."""

    actions = (CancelTicket,)
    exits = actions

    def act(self, request: ActionContext) -> None:
        """Cancel a ticket. Errors: `UnknownTicket`."""
        assert isinstance(request.action, CancelTicket)
        self.context.the(FundQueues).cancel(request.account, request.action.ticket, request.source)
