"""The ledger's entries for the rent of files."""

from outcry.features.leases.types import Leased
from outcry.node.accounting.posting import BlockPostings, Posting
from outcry.node.accounting.source import LedgerSource, PostingRules


class LeaseSource(LedgerSource):
    """The postings of leases."""

    def rules(self) -> PostingRules:
        return {Leased: _book_rent}


def _book_rent(block: BlockPostings, event: Leased) -> None:
    what = block.context.stake_token, -event.units, f"lease {event.lease}", event.units
    block.add(Posting(event.account, "service fee", "fee", *what))
