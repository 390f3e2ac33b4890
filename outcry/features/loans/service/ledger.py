"""The ledger's entries for bidders and liquidators. Only their owners know of loans."""

from msgspec.structs import replace

from outcry.features.loans.types.events import FinderRewarded, PledgesBought
from outcry.node.accounting.posting import BlockPostings, Posting
from outcry.node.accounting.source import LedgerSource, PostingRules


class LiquidationSource(LedgerSource):
    """The postings of sales of seized collateral."""

    def rules(self) -> PostingRules:
        return {PledgesBought: _book_purchase, FinderRewarded: _book_reward}


def _book_purchase(block: BlockPostings, event: PledgesBought) -> None:
    bought = Posting(event.account, "pledge purchase", "trade", event.token, event.units)
    block.add(replace(bought, paid_token=event.paid_in, paid=event.paid))


def _book_reward(block: BlockPostings, event: FinderRewarded) -> None:
    block.add(Posting(event.account, "liquidation reward", "income", event.token, event.units))
