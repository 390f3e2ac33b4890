"""One perpetual market with all its parts, and what a price update does to it."""

from dataclasses import dataclass

from outcry.exchange.types.actions import CancelAll
from outcry.features.listings.rules import owners_in
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.funding import Funding
from outcry.features.perpetuals.rules.guards import ENDED, HALTED, Guard
from outcry.features.perpetuals.rules.margin import Contract
from outcry.features.perpetuals.rules.oracle import GOOD, Reading
from outcry.features.perpetuals.rules.order_entry import OrderEntry
from outcry.features.perpetuals.rules.requirements import band
from outcry.features.perpetuals.types.events import PriceStateChanged


@dataclass(slots=True, eq=False)
class PerpetualMarket:
    """One perpetual market with all its parts.

    `published` was its mark when the last rollup block was cut, or else its first one.
    """

    clearing: Clearinghouse
    contract: Contract
    order_entry: OrderEntry
    guard: Guard
    funding: Funding
    published: int = 0

    def read(self, reading: Reading, stood_ms: int, opening_updates: int) -> None:
        """Let the guard judge a reading, and follow it. A book that reopens is still calling.

        Effects: `PriceStateChanged`.
        """
        context, guard, before = self.clearing.context, self.guard, self.guard.state
        guard.update(reading, context.time_ms, stood_ms, opening_updates)
        self.follow_guard()
        self.published = self.published or guard.mark
        if guard.state == HALTED:
            self.contract.book.call()
        if guard.state != before:
            self._emit_state()

    def pause(self) -> None:
        """Halt at the present mark, so that the margin behind positions stays. The market reopens
        as after any halt, once it gets readings again.

        Effects: `PriceStateChanged`.
        """
        if self.guard.state != ENDED:
            self.guard.halt("paused")
            self.follow_guard()
            self._emit_state()

    def read_index(self, reading: Reading) -> None:
        """Follow the index during a pause: it shows the losses that are coming."""
        self.guard.index = reading.index or self.guard.index
        self.follow_guard()

    def follow_guard(self) -> None:
        """Let margins be valued at the guard's mark."""
        contract, guard = self.contract, self.guard
        contract.mark, contract.lot_worth = guard.mark, guard.mark * contract.tick_units
        contract.index, contract.is_good = guard.index, guard.state == GOOD

    def draw_band(self) -> None:
        """Tell the book how far an order without a price may go. No price is too good for it."""
        book = self.contract.book
        if not book.is_calling:
            low, high = band(self.contract)
            book.bids.low_key, book.asks.low_key = low, -high
            self.order_entry.end_beyond_band()

    def end(self) -> None:
        """Cancel all orders, close all positions at the mark, and take no more orders.

        Effects: those of `CancelAll` and `Clearinghouse.close_all`, `PriceStateChanged`.
        """
        context, contract = self.clearing.context, self.contract
        for owner in owners_in(contract.book):
            for account in (owner, *owner.subaccounts.values()):
                context.touched.add(account)
                context.engine.cancel_all(account, CancelAll(contract.number))
                for order in account.open_orders(contract.number):  # that of a liquidation
                    self.order_entry.remove(order, "withdrawn")
        self.clearing.close_all(contract)
        context.engine.close_book(contract.number)
        self.guard.state = ENDED
        self.follow_guard()
        self._emit_state()

    def _emit_state(self) -> None:
        guard = self.guard
        changed = PriceStateChanged(self.contract.number, guard.state, guard.reason, guard.mark)
        self.clearing.context.engine.emit(changed)
