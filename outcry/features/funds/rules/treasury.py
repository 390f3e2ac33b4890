"""The treasury: an ordinary account whose allocations pay the fees and the wait of tickets."""

from collections import Counter, OrderedDict
from collections.abc import Iterable
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.faults import UnknownToken
from outcry.exchange.types.genesis import margin_token
from outcry.features.funds.rules.feature import FundFeature, Funds
from outcry.features.funds.rules.fund import check_standard
from outcry.features.funds.rules.tickets import QueueId, QueueTicket
from outcry.features.funds.types.actions import Allocate
from outcry.features.funds.types.errors import NotTreasury
from outcry.features.funds.types.events import AllocationSet, TicketSponsored
from outcry.features.funds.types.terms import ALLOCATION_MS, INTEREST_PPM
from outcry.features.notes.rules.feature import Notes
from outcry.features.pricing.rules import Pricing
from outcry.features.staking.rules.rewards import YEAR_MS
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.sections import Form


class Allocation(Record):
    """The treasury's remaining money for a queue, until block time `until_ms`."""

    stake_units: Unsigned
    dollar_units: Unsigned
    until_ms: Unsigned


class TreasuryRecord(Record):
    """The stored state of the `Treasury`."""

    address: Bytes20 | None
    allocations: list[tuple[tuple[Unsigned, Unsigned], Allocation]]


class Treasury(FundFeature):
    """The treasury's `address`, if operators have appointed one, and its `allocations`."""

    actions = (Allocate,)
    form = Form("treasury", 1, TreasuryRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.address: bytes | None = None
        self.allocations: OrderedDict[QueueId, Allocation] = OrderedDict()  # the oldest first
        self._pricing = context.the(Pricing)
        self.stake_token, self.dollar_token = self._pricing.token, margin_token(context.genesis)

    @property
    def _account(self) -> Account:
        assert self.address is not None, "only a treasury has allocations"
        return self.context.accounts.known(self.address)

    def appoint(self, address: bytes, source: bytes) -> None:
        """Make an account the treasury. The allocations of the one before end."""
        self._end_all(source)
        self.address = address

    def act(self, request: ActionContext) -> None:
        """Replace the allocation of a queue.

        From: an envelope of the treasury with the scopes TRANSFER and WITHDRAW.
        Effects: `AllocationSet`.
        Errors: `NotTreasury`, `UnknownFund`, `SharesNotStandard`, `UnknownToken`,
            `InsufficientFunds`; then nothing changed.
        """
        context, account, action = self.context, request.account, request.action
        assert isinstance(action, Allocate)
        if account.address != self.address:
            raise NotTreasury(f"0x{account.address.hex()} is not the treasury")
        queue = context.the(Funds).find(action.fund).id, action.shares
        check_standard(action.shares)
        if action.dollar_units and self.dollar_token is None:
            raise UnknownToken("this network has no dollar token; allocate stake tokens only")
        new = Allocation(action.stake_units, action.dollar_units, context.time_ms + ALLOCATION_MS)
        needed = self._by_token(new) - self._by_token(self.allocations.get(queue, _ENDED))
        for token, units in needed.items():
            context.money.check_free(account, token, units, "the allocation")
        self._set(queue, new, request.source)

    def _set(self, queue: QueueId, new: Allocation, source: bytes) -> None:
        context, account = self.context, self._account
        for token, units in self._by_token(self.allocations.pop(queue, _ENDED)).items():
            context.money.release(account, token, units)
        for token, units in self._by_token(new).items():
            context.money.reserve(account, token, units)
        if new.stake_units or new.dollar_units:
            self.allocations[queue] = new
        amounts = new.stake_units, new.dollar_units
        context.engine.emit(AllocationSet(source, account.address, *queue, *amounts))

    def _by_token(self, allocation: Allocation) -> Counter[int]:
        units = Counter({self.stake_token: allocation.stake_units})
        if self.dollar_token is not None:
            units[self.dollar_token] += allocation.dollar_units
        return units

    # ---- what it pays -------------------------------------------------------------------------

    def pay_fee(self, ticket: QueueTicket) -> bool:
        """Pay a ticket's fee in stake tokens; whether its queue's allocation had enough."""
        context, token = self.context, self.stake_token
        left, fee = self.allocations.get(ticket.queue), context.the(Notes).network_fee(token)
        if left is None or left.stake_units < fee:
            return False
        self.allocations[ticket.queue] = replace(left, stake_units=left.stake_units - fee)
        context.money.change(self._account, token, 0, -fee)
        context.the(Fees).collect(token, fee)
        sponsor = self._account.address
        context.engine.emit(TicketSponsored(NO_SOURCE, sponsor, ticket.number, token, fee))
        return True

    def pay_interest(self, ticket: QueueTicket, cost: Iterable[tuple[int, int]]) -> None:
        """Pay for a ticket's wait on its cost in (token, units), as far as the allocation goes."""
        context, token, left = self.context, self.dollar_token, self.allocations.get(ticket.queue)
        if left is None or token is None:
            return
        millionths = sum(self._pricing.value(*part) for part in cost)
        principal = millionths * 10 ** context.tokens[token].decimals // PPM
        due = principal * INTEREST_PPM * (context.time_ms - ticket.since_ms) // (PPM * YEAR_MS)
        if units := min(due, left.dollar_units):
            self.allocations[ticket.queue] = replace(left, dollar_units=left.dollar_units - units)
            context.money.release(self._account, token, units)
            provider = context.accounts.known(ticket.account)
            context.the(Transfers).move(self._account, provider, token, units, NO_SOURCE)

    # ---- the end of allocations, and what is kept ---------------------------------------------

    def due_ms(self) -> int:
        return next(iter(self.allocations.values()), _ENDED).until_ms

    def begin_block(self) -> None:
        while self.due_ms() <= self.context.time_ms:
            self._set(next(iter(self.allocations)), _ENDED, NO_SOURCE)

    def leave(self, account: Account, source: bytes) -> None:
        if account.address == self.address:
            self._end_all(source)

    def _end_all(self, source: bytes) -> None:
        for queue in list(self.allocations):
            self._set(queue, _ENDED, source)

    def bonds(self) -> Counter[tuple[Account, int]]:
        total = sum(map(self._by_token, self.allocations.values()), Counter[int]())
        return Counter({(self._account, token): units for token, units in total.items()})

    def record(self) -> TreasuryRecord:
        return TreasuryRecord(self.address, list(self.allocations.items()))

    def restore(self, record: TreasuryRecord) -> None:
        self.address, self.allocations = record.address, OrderedDict(record.allocations)


_ENDED: Final = Allocation(0, 0, NEVER)
