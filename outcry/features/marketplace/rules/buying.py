"""The beginning of a purchase: the checks against the listing, and the payment."""

from dataclasses import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.features.amm.rules import Conversions
from outcry.features.amm.types.actions import Convert
from outcry.features.amm.types.errors import InvalidRoute
from outcry.features.credentials.rules import Credentials
from outcry.features.marketplace.rules.custody import check_size
from outcry.features.marketplace.rules.purchases import Purchases
from outcry.features.marketplace.rules.state import (
    Dispute,
    PurchasedItem,
    ShopListing,
    ShopPurchase,
)
from outcry.features.marketplace.types.actions import BuyItem
from outcry.features.marketplace.types.errors import ListingChanged, OutOfStock, PurchaseRefused
from outcry.features.marketplace.types.terms import ACCEPT_MS, NOTE_BYTES_MAX


def buy(purchases: Purchases, request: ActionContext, action: BuyItem) -> None:
    """Open a purchase.

    Checks: the listing is another owner's and as the buyer saw it; stock, claims, room and funds.
    Effects: those of a conversion; `Transferred` into escrow; `PurchaseChanged`.
    Errors: `UnknownListing`, `ListingChanged`, `PurchaseRefused`, `OutOfStock`, `ArbiterRefused`,
        `ListingRefused`, `MarketplaceFull`, `ClaimMissing`, and those of `_fund`.
    """
    context, buyer = purchases.custody.context, request.account.address
    listing = purchases.listings.find(action.listing)
    item, total = _priced_item(listing, action)
    _check_parties(listing, buyer, action.arbiter)
    fee_ppm = purchases.arbiters.find(action.arbiter).fee_ppm if action.arbiter else 0
    if listing.terms.requirement is not None:
        context.the(Credentials).check(request.account, listing.terms.requirement)
    check_size(action.note, NOTE_BYTES_MAX, "the note")
    purchases.check_room(buyer)
    _fund(context, request, action, total)
    purchases.purchased += 1
    purchase = ShopPurchase(
        number=purchases.purchased,
        buyer=buyer,
        seller=listing.seller,
        item=item,
        token=action.token,
        total=total,
        dispute=Dispute(action.arbiter or b"", fee_ppm),
        note=action.note,
        paid_ms=context.time_ms,
        changed_ms=context.time_ms,
        deadline_ms=context.time_ms + ACCEPT_MS,
    )
    purchases.insert(purchase)
    purchases.listings.change_stock(item, -item.quantity)
    purchases.custody.pay_in(purchase, buyer, total, request.source)
    purchases.announce(purchase, "buy", request.source)


def _priced_item(listing: ShopListing, action: BuyItem) -> tuple[PurchasedItem, int]:
    """What an action buys, and its total in units."""
    terms, shipping = listing.terms, listing.terms.shipping or [0]
    seen = action.revision, action.seller, action.document, action.token
    if seen != (listing.revision, listing.seller, terms.document, terms.token):
        raise ListingChanged(f"listing {listing.number} has changed; {ListingChanged.advice}")
    if action.variant >= len(terms.variants) or action.shipping >= len(shipping):
        raise PurchaseRefused(
            f"the listing has no such variant or shipping option; {PurchaseRefused.advice}"
        )
    variant, stock = terms.variants[action.variant], listing.stock[action.variant]
    if action.quantity > stock:
        raise OutOfStock(f"the stock of this variant is {stock}; {OutOfStock.advice}")
    total = variant.price * action.quantity + shipping[action.shipping]
    if total > action.total_max:
        raise ListingChanged(f"the total is above your limit; {ListingChanged.advice}")
    revision = listing.number, listing.revision, terms.document, terms.bundle, terms.kind
    choice = action.variant, variant.id, action.shipping, action.quantity
    return PurchasedItem(*revision, *choice, terms.handling_days), total


def _check_parties(listing: ShopListing, buyer: bytes, arbiter: bytes | None) -> None:
    if buyer == listing.seller:
        raise PurchaseRefused("this listing is your own; buy from another owner")
    if arbiter == buyer or arbiter not in (None, *listing.terms.arbiters):
        raise PurchaseRefused(
            "the listing does not name this arbiter, or it is you; pick another, or have one drawn"
        )


def _fund(context: ExchangeContext, request: ActionContext, action: BuyItem, total: int) -> None:
    """See to it that the buyer has the total free, by a conversion if the action has a route.

    Errors: `InsufficientFunds`, `ActionPaused`, those of `Conversions.plan`; then nothing changed.
    """
    buyer, route, conversions = request.account, action.route, context.the(Conversions)
    if route is None:
        context.money.check_free(buyer, action.token, total, "the purchase")
        return
    conversion = Convert(route.token, route.markets, route.give, total, is_exact_output=True)
    context.the(Pauses).check(buyer, conversion)
    if conversions.plan(buyer, conversion)[-1].got_token != action.token:
        raise InvalidRoute("the route does not end in the listing's token")
    conversions.act(replace(request, action=conversion))
