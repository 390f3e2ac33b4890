"""Sends an order, and reads its result from the account's events, which alone say why it ended."""

from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

import trio

from outcry.client.faults import ClientFault
from outcry.features.outcomes.types.actions import PlaceOutcome
from outcry.features.outcomes.types.events import (
    OutcomeFilled,
    OutcomeOrderClosed,
    OutcomePaid,
    OutcomePlaced,
)

if TYPE_CHECKING:
    from outcry.client.envelopes.submission import Submission
    from outcry.client.stream import Update
    from outcry.client.trader import Trader

STREAM_DEADLINE_S: Final = 20.0  # for a snapshot, and for the events; then the status is "unknown"


@dataclass
class OutcomeExecution:
    """An executed `order`, of which so many contracts were `filled` for `units`, besides the `fee`.

    status          "open", the reason of `OutcomeOrderClosed`, or "unknown" if the stream failed
    redeemed_units  paid for the pairs of Yes and No that the order has completed
    cancelled       the account's own orders that it has met
    """

    sent: "Submission"
    status: str = "unknown"
    order: int | None = None
    filled: int = 0
    units: int = 0
    fee: int = 0
    redeemed_units: int = 0
    cancelled: tuple[int, ...] = ()

    def add(self, update: "Update", source: bytes) -> None:
        """Count the events of the envelope with the id `source`."""
        for placed in update.events_of(OutcomePlaced):
            if placed.source == source:
                self.order, self.status = placed.order, "open"
        for fill in update.events_of(OutcomeFilled):
            if fill.order == self.order:
                self.filled += fill.size
                self.units += fill.units
                self.fee += fill.fee
        for closed in update.events_of(OutcomeOrderClosed):
            if closed.order == self.order:
                self.status = closed.reason
            elif closed.source == source:
                self.cancelled += (closed.order,)
        paid = update.events_of(OutcomePaid)
        self.redeemed_units += sum(one.units for one in paid if one.source == source)


async def execute(trader: "Trader", order: PlaceOutcome) -> OutcomeExecution:
    """Have an order executed, even if the stream fails. Errors: those of `batch` and `confirm`."""
    async with trader.stream("account", account=trader.address) as updates:
        with trio.move_on_after(STREAM_DEADLINE_S), suppress(ClientFault):
            await anext(updates, None)
        sent = await trader.batch([order])
        done, found = await trader.confirm(sent), OutcomeExecution(sent)
        with trio.move_on_after(STREAM_DEADLINE_S), suppress(ClientFault):
            async for update in updates:
                has_reached_block = update.height >= (done.height or 0)
                if update.is_snapshot and has_reached_block:
                    break  # the stream has reconnected, and missed some events
                found.add(update, bytes.fromhex(done.id[2:]))
                if has_reached_block and not update.more:
                    return found
    return OutcomeExecution(sent)
