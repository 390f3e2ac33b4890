"""The rows of accounts' liquidity histories for tickets: the pool's log lacks what they cost."""

from collections.abc import Sequence

from outcry.exchange import Event
from outcry.features.amm.service.tables import LiquidityEntryRow
from outcry.features.funds.types.events import TicketFilled, TicketSponsored
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.storage import ChainRecord


class TicketPaymentRecorder(Recorder):
    """The recorder of the cost and the fee of each filled ticket."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[TicketFilled]:
            return record
        sponsored = {event.ticket: event for event in by_type[TicketSponsored]}
        rows, block = [], (record.block.height, record.block.time_ms)
        for event in by_type[TicketFilled]:
            payments = [
                (event.account, "shares", event.base_token, event.base),
                (event.account, "shares", event.quote_token, event.quote),
                (event.account, "ticket_fee", event.quote_token, event.fee),
            ]
            if fee := sponsored.get(event.ticket):
                payments.append((fee.account, "ticket_fee", fee.token, fee.units))
            rows += [
                LiquidityEntryRow(*block, account, event.market, 0, kind, token, -units, "")
                for account, kind, token, units in payments
                if units
            ]
        return record.with_rows(rows)
