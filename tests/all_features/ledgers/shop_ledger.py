"""An independent accounting of escrows, from mandates and events alone.

Payments come before the `PurchaseChanged` that explains them, so they wait for it.
"""

from collections import Counter
from dataclasses import dataclass, field

from outcry.exchange import Exchange
from outcry.exchange.types.events import Transferred
from outcry.features.marketplace.types import events
from outcry.features.marketplace.types.terms import escrow_address
from tests.all_features.findings import require
from tests.all_features.mandates import Mandates

BUYER, SELLER, ARBITER = range(3)
SENDERS = {  # of the steps that only one role can take
    "accept": SELLER,
    "ship": SELLER,
    "refund": SELLER,
    "confirm": BUYER,
    "rule": ARBITER,
}


@dataclass
class Escrow:
    """An open purchase. `parties` are buyer, seller, and its arbiters so far."""

    token: int
    total: int
    held: int
    parties: list[bytes]
    state: str = "paid"
    deadline_ms: int = 0
    deposits: Counter[bytes] = field(default_factory=Counter)


class ShopLedger:
    """The open escrows, and the parts of bonds that can be lost."""

    def __init__(self, exchange: Exchange, mandates: Mandates) -> None:
        self._exchange, self._mandates = exchange, mandates
        self.address = escrow_address(exchange.network)
        self._open: dict[int, Escrow] = {}
        self._sellers: dict[int, bytes] = {}
        self._delisted: set[int] = set()
        self._bonds: Counter[bytes] = Counter()
        self._forfeits: Counter[bytes] = Counter()
        self._paid_in: Transferred | None = None
        self._paid_out: Counter[tuple[bytes, int]] = Counter()
        self._commission = 0

    def allows(self, event: Transferred) -> bool:
        """Note a payment; whether a rule explains it instead of a mandate."""
        if event.recipient == self.address:
            self._paid_in = event
        elif event.account == self.address:
            self._paid_out[event.recipient, event.token] += event.units
            return True
        elif event.units <= self._forfeits[event.account]:
            self._forfeits[event.account] -= event.units
            return True
        return False

    def book(self, event: object) -> None:
        """Book an event of the marketplace. Errors: `Violation`."""
        match event:
            case events.ListingSet():
                self._sellers[event.listing] = event.account
            case events.DelistingVoted() if event.ppm >= 333_333:
                self._delisted.add(event.listing)
                self._forfeits[self._sellers[event.listing]] = 1
            case events.ArbiterSet():
                lost = self._bonds[event.account] - event.bond if event.bond else 0
                require(10 * lost <= self._bonds[event.account], "it loses more than a tenth")
                self._bonds[event.account], self._forfeits[event.account] = event.bond, lost
            case events.CommissionPaid():
                self._commission = event.units
            case events.PurchaseChanged():
                self._change(event)

    def _change(self, event: events.PurchaseChanged) -> None:
        paid = self._paid_in
        if event.cause == "buy" and event.purchase not in self._open:
            parties = [paid.account, self._sellers[event.listing]]
            self._open[event.purchase] = Escrow(paid.token, paid.units, paid.units, parties)
        if (escrow := self._open.get(event.purchase)) is None:
            return
        if event.account not in escrow.parties:
            escrow.parties.append(event.account)
        if event.account != escrow.parties[BUYER]:
            return
        self._check_cause(escrow, event)
        if event.cause == "appeal" and escrow.held >= 20:
            require(paid.units == escrow.held // 20, "the deposit is not the highest fee")
            escrow.deposits[paid.account] = paid.units
        self._pay_out(escrow, event.cause)
        escrow.state, escrow.deadline_ms = event.state, event.deadline_ms
        if event.state in ("released", "refunded", "split"):
            require(escrow.held + escrow.deposits.total() == 0, "its escrow does not end at 0")
            del self._open[event.purchase]

    def _check_cause(self, escrow: Escrow, event: events.PurchaseChanged) -> None:
        if event.cause == "deadline":
            is_due = escrow.deadline_ms <= self._exchange.time_ms
            require(is_due or event.listing in self._delisted, "its deadline has not come")
        elif (role := SENDERS.get(event.cause)) is not None:
            sender = escrow.parties[-1 if role == ARBITER else role]
            self._mandates.use(event.source, sender, 1, (event.cause, event.purchase))

    def _pay_out(self, escrow: Escrow, cause: str) -> None:
        got = [self._paid_out.pop((party, escrow.token), 0) for party in escrow.parties]
        require(not self._paid_out, "an escrow pays a stranger, or another token")
        require(all(20 * fee <= escrow.total for fee in got[ARBITER:]), "a fee is above 5%")
        if not escrow.deposits:
            due = (got[SELLER] + self._commission) // 50
            require(self._commission == due, "the commission is not 2%")
        if cause == "cancel" or (cause == "deadline" and escrow.state in ("paid", "accepted")):
            require(got[BUYER] == escrow.held, "the buyer does not get everything back")
        escrow.held -= sum(got) + self._commission
        self._commission = 0

    def end_block(self) -> None:
        """Check that all payments were explained. Errors: `Violation`."""
        require(not self._paid_out, "the escrow account has paid without a purchase")
        self._forfeits.clear()

    def claims(self) -> Counter[tuple[bytes, int]]:
        """What each account would get of all escrows if the network ended."""
        found = Counter[tuple[bytes, int]]()
        for escrow in self._open.values():
            halves = {"paid": 0, "accepted": 0, "shipped": 2}.get(escrow.state, 1)
            sold = escrow.held * halves // 2
            shares = zip(escrow.parties, (escrow.held - sold, sold), strict=False)
            for address, units in (*shares, *escrow.deposits.items()):
                found[address, escrow.token] += units
        return found
