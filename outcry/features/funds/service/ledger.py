"""The part of funds in ledgers."""

from outcry.features.funds.types.events import SharesTraded, TicketFilled, TicketSponsored
from outcry.node.accounting.source import LedgerSource, PostingRules


class FundSource(LedgerSource):
    """Funds need no postings: tickets are in the pools' table, and a fund has no owner."""

    def rules(self) -> PostingRules:
        return dict.fromkeys((SharesTraded, TicketFilled, TicketSponsored))
