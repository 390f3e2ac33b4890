"""An account's public money in funds among its holdings. Shares are private."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.funds.rules.queues import FundQueues
from outcry.features.funds.rules.treasury import Treasury
from outcry.node.risk.holdings import Holding, HoldingSource


class FundHoldings(HoldingSource):
    """What tickets reserve, and what the treasury has allocated to queues."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        queues, account = exchange.context.get(FundQueues), exchange.accounts.get(address)
        if queues is None or account is None:
            return
        for ticket in queues.tickets.by_owner.get(account.owner.address, {}).values():
            if ticket.account == address:
                item = f"ticket {ticket.number} for fund {ticket.terms.fund}"
                for token, units in queues.reservation(ticket.terms):
                    yield Holding("fund", item, token, units, is_reserved=True)
        if (treasury := exchange.context.the(Treasury)).address == address:
            for (_, token), units in treasury.bonds().items():
                locked = "allocated by a resolution"
                yield Holding("fund", "treasury", token, units, locked, is_reserved=True)
