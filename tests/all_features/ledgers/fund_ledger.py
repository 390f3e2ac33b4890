"""The accounting of funds: shares are those in notes, and none is ever diluted."""

from collections import Counter
from fractions import Fraction

from outcry.exchange import Exchange
from outcry.exchange.types.events import Transferred
from outcry.features.funds.rules import Funds
from outcry.features.funds.types import events
from outcry.primitives.notes.entries import decode_entry, hidden_by
from tests.all_features.findings import require
from tests.all_features.ledgers.pool_ledger import PoolLedger
from tests.all_features.mandates import Mandates


class FundLedger:
    """The `shares` of each fund, open tickets, and what is left of allocations."""

    EVENTS = (
        events.FundOpened, events.SharesTraded, events.TicketOpened, events.TicketFilled,
        events.TicketEnded, events.AllocationSet, events.TicketSponsored,
    )  # fmt: skip

    def __init__(self, exchange: Exchange, mandates: Mandates, pools: PoolLedger) -> None:
        self._exchange, self._mandates, self._pools = exchange, mandates, pools
        self.shares: dict[int, int] = {}
        self._in_notes, self._entries = Counter[int](), 0
        self._per_share: dict[int, Fraction] = {}
        self._tickets: dict[int, events.TicketOpened] = {}
        self._batch: list[events.TicketOpened] = []
        self._allocations: dict[tuple[int, int], bytes] = {}  # their sources

    def book(self, event) -> list[tuple[int, int]]:
        """Book one of the `EVENTS`, and return (token, units) that its account gains."""
        match event:
            case events.FundOpened():
                self._pools.funds[event.account], self.shares[event.fund] = event.market, 0
            case events.TicketOpened():
                self._tickets[event.ticket] = event
            case events.TicketEnded():
                del self._tickets[event.ticket]
            case events.AllocationSet():
                self._allocations[event.fund, event.shares] = event.source
            case events.TicketSponsored():
                self._use_allocation(self._tickets[event.ticket], event, "stake")
                return [(event.token, -event.units)]
            case events.TicketFilled():
                self._fill(event)
                quote = event.quote + event.fee
                return [(event.base_token, -event.base), (event.quote_token, -quote)]
            case events.SharesTraded():
                self._trade(event)
                return [(event.base_token, event.base), (event.quote_token, event.quote)]
        return []

    def allows(self, event: Transferred) -> bool:
        """Rule: a fund pays the network, and an allocation the ticket that was just filled."""
        if self._batch and event.recipient == self._batch[-1].account:
            self._use_allocation(self._batch[-1], event, "dollars")
            return True
        is_to_network = event.recipient == self._exchange.genesis.fee_account
        return event.account in self._pools.funds and is_to_network

    def _use_allocation(self, ticket, event, part: str) -> None:
        source = self._allocations[ticket.fund, ticket.shares]
        self._mandates.use(source, event.account, event.units, ("allocate", part))

    def _fill(self, event: events.TicketFilled) -> None:
        ticket = self._tickets.pop(event.ticket)
        require(self._exchange.time_ms < ticket.until_ms, "the ticket has expired")
        fee = self._exchange.notes.terms.fee_units[event.quote_token]
        require(event.fee in (0, fee), "it is not the fee")
        for role, units in (("base", event.base), ("quote", event.quote)):
            purpose = "ticket", event.fund, event.shares, role
            self._mandates.use(ticket.source, event.account, units, purpose)
        self._batch.append(ticket)

    def _trade(self, event: events.SharesTraded) -> None:
        owners = {self._mandates.owner_of(ticket.account) for ticket in self._batch}
        require(event.count == max(1, len(owners)), "a batch counts others than its owners")
        self._batch = []
        self.shares[event.fund] += event.shares * event.count
        if not self.shares[event.fund]:
            self._per_share.pop(event.fund, None)

    def end_block(self) -> None:
        """Compare the funds with the log. Errors: `Violation`."""
        for wire in self._exchange.notes.entries[self._entries :] if self.shares else ():
            self._entries += 1
            for token, units in hidden_by(decode_entry(wire)):
                self._in_notes[token] += units
        for token, shares in self.shares.items():
            fund = self._exchange.context.the(Funds).by_id[token]
            require(fund.shares == shares == self._in_notes[token], f"fund {token} miscounts")
            if fund.position is not None:
                before = self._per_share.get(token, 0)
                self._per_share[token] = Fraction(fund.position.liquidity, shares)
                require(self._per_share[token] >= before, f"fund {token} has diluted its shares")
