"""An account's public money in loans among its holdings. Positions and shares are private."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.node.risk.holdings import Holding, HoldingSource


class BidHoldings(HoldingSource):
    """What standing bids for seized collateral reserve."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        loans, account = exchange.loans, exchange.accounts.get(address)
        if loans is not None and account is not None:
            units = sum(bids[account].units for bids in loans.sale.bids if account in bids)
            item = "bids for seized collateral"
            yield Holding("orders", item, loans.terms.token, units, is_reserved=True)
