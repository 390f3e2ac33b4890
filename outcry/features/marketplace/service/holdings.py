"""An account's money in the marketplace among its holdings."""

from collections.abc import Iterator

from outcry.exchange import Exchange
from outcry.features.marketplace.rules.feature import Marketplace
from outcry.features.marketplace.rules.featured import Placements
from outcry.node.risk.holdings import Holding, HoldingSource


class ShopHoldings(HoldingSource):
    """Escrows, bonds and bids. An escrow is the buyer's until it is paid out."""

    def holdings(self, exchange: Exchange, address: bytes) -> Iterator[Holding]:
        shop, account = exchange.context.get(Marketplace), exchange.accounts.get(address)
        if shop is None or account is None:
            return
        for number in sorted(shop.purchases.open_by_party.get(address, ())):
            purchase = shop.purchases.by_number[number]
            amount, dispute = (purchase.token, purchase.held), purchase.dispute
            if purchase.buyer == address:
                locked = f"the purchase is {purchase.state}"
                yield Holding("escrow", f"purchase {number}", *amount, locked, purchase.deadline_ms)
            if purchase.seller == address:
                yield Holding("escrow", "sales", *amount, "until they end", is_expected=True)
            if dispute.appellant == address:
                locked = "until the ruling"
                yield Holding("escrow", "appeal deposits", purchase.token, dispute.deposit, locked)
        token, arbiter = shop.custody.stake_token, shop.arbiters.by_address.get(address)
        bond, locked = 0 if arbiter is None else arbiter.bond, "until the arbiter has retired"
        yield Holding("bond", "arbiter", token, bond, locked, is_reserved=True)
        rest = shop.custody.bonds[account, token] - bond
        yield Holding("bond", "shop listings and profile", token, rest, is_reserved=True)
        if (placements := exchange.context.get(Placements)) is not None:
            units = sum(bid.units for bid in placements.bids.values() if bid.seller == address)
            yield Holding("orders", "bids for featured places", token, units, is_reserved=True)
