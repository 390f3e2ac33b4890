"""Quotes and pays for purchases.

A payment is noted beside the wallet's file until its outcome is known. So a call that is repeated
finds the purchase or resumes the payment, and pays again only if it is told to.
"""

from dataclasses import dataclass

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.wallet import parse_address
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.amm.client.routing import Quote
from outcry.features.amm.client.viewer import SLIPPAGE_PERCENT
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.client.destinations import checked_address
from outcry.features.marketplace.client.faults import PurchaseRepeated
from outcry.features.marketplace.client.sending import ShopSender
from outcry.features.marketplace.client.viewer import ListingDetails
from outcry.features.marketplace.lib.bundles import check_fields
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.types.actions import BuyItem, PaymentRoute
from outcry.features.marketplace.types.documents import OrderNote
from outcry.features.marketplace.types.errors import OutOfStock, PurchaseRefused, UnknownListing
from outcry.features.marketplace.types.queries import PAGE_ITEMS_MAX
from outcry.features.marketplace.types.responses import ArbiterView, PurchaseView
from outcry.features.marketplace.types.terms import OPEN
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.text.human_text import same_words
from outcry.primitives.text.wording import listed, quoted


@dataclass(frozen=True)
class PurchaseQuote:
    """A choice from a listing, and its `total` in units. `variant` and `shipping` count from 0.

    Without an `arbiter`, a dispute gets a drawn one. The `conversion` pays in another token.
    """

    listing: ListingDetails
    variant: int
    shipping: int
    quantity: int
    total: int
    arbiter: ArbiterView | None
    conversion: Quote | None

    def destination(self, address: str, country: str | None = None) -> str:
        """Check an address for this purchase, and return it as the seller will read it.

        Errors: `DraftInvalid`, `DestinationRefused`.
        """
        if self.listing.view.kind != "goods":
            return address
        if not address.strip():
            raise DraftInvalid("these goods are shipped; give an address")
        return checked_address(address, country, self.listing.shipping, self.shipping)


class BuyingMethods(ShopSender):
    """The methods of `trader.marketplace` that begin a purchase."""

    async def quote(
        self,
        listing: int,
        *,
        variant: str | None = None,
        shipping: str | None = None,
        quantity: int = 1,
        arbiter: bytes | None = None,
        pay_with: str | None = None,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        limit: Amount | None = None,
    ) -> PurchaseQuote:
        """Quote the `total` price of a purchase, in units.

        If you `pay_with` another token, the quote includes the `conversion`, which gives at most
        `limit`; see `liquidity.quote`. Select `variant` and `shipping` by name, or by position,
        such as "1". `arbiter` must be one of the listing's arbiters. If you omit it, an arbiter is
        drawn at random in the event of a dispute.

        Errors: `UnknownListing`, `PurchaseRefused`, `OutOfStock`, `NoRoute`.
        """
        found = await self.listing(listing)
        view = found.view
        if view.state != "open":
            raise UnknownListing(f"listing {listing} is not for sale")
        item = _place("variant", variant, [one.name for one in found.variants])
        option = _place("shipping option", shipping, [one.name for one in found.shipping])
        if quantity < 1:
            raise DraftInvalid(f"the quantity is {quantity}; buy 1 or more")
        if quantity > view.variants[item].stock:
            raise OutOfStock(f"the stock of this variant is {view.variants[item].stock}")
        named = next((one for one in view.arbiters if parse_address(one.address) == arbiter), None)
        if arbiter and named is None:
            raise PurchaseRefused("the listing does not name this arbiter")
        total = view.variants[item].price * quantity + (view.shipping or [0])[option]
        token, conversion = await self._token(view.token), None
        if pay_with is not None and await self._token(pay_with) != token:
            exchange = amounts.text(total, token), pay_with, view.token
            conversion = await self._client.liquidity.quote(
                *exchange, exact_output=True, slippage_percent=slippage_percent, limit=limit
            )
        return PurchaseQuote(found, item, option, quantity, total, named, conversion)

    async def buy(
        self,
        quote: PurchaseQuote,
        *,
        address: str = "",
        message: str = "",
        another: bool = False,
        country: str | None = None,
    ) -> PurchaseView:
        """Pay the quoted price into escrow, and wait until the purchase has been created.

        Only the seller can read `address` and `message`. Goods need an address. If the shipping
        option serves only some countries, end it with one of them, or pass `country`, such as "DE".

        Errors: `PurchaseRepeated` if you have an open purchase from this listing, or an interrupted
        call has paid, unless you ask for `another`; `DestinationRefused`; E363 if the listing has
        changed; any error from `confirm`.
        """
        view, address = quote.listing.view, quote.destination(address, country)
        purpose = f"buy listing {view.number}"
        order = OrderNote(self._public, address, message)
        note = await self._upload_note(order, bytes.fromhex(quote.listing.document.seller_key[2:]))
        action, status = self._action(quote, note), await self._client.status()
        if quote.conversion is not None:
            self._client.liquidity._accepted(quote.conversion, action)
        check_fields(action)
        if not another:
            await self._check_first(view.number, purpose)

        async def find() -> PurchaseView | None:
            bought = await self._bought(view.number)
            ended = [one for one in bought if one.note is None and one.paid_ms >= status.time_ms]
            return next(
                iter([one for one in bought if one.note == to_text(note.cid)] or ended), None
            )

        async with self._client.once([action], purpose=purpose, another=another) as sent:
            await self._client.confirm(sent)
            if sent.begun_ms is None or sent.receipt is not None:
                return await self._shown(find, "the purchase is paid")  # until then the note stays
        raise PurchaseRepeated("an earlier payment for this listing was executed")

    def _action(self, quote: PurchaseQuote, note: FileToLease) -> BuyItem:
        view, convert = quote.listing.view, quote.conversion.bounds if quote.conversion else None
        return BuyItem(
            listing=view.number,
            revision=view.revision,
            seller=parse_address(view.seller.address),
            document=self._binary(view.document),
            variant=quote.variant,
            quantity=quote.quantity,
            shipping=quote.shipping,
            token=self._client.known_tokens.find(view.token)[0],
            total_max=quote.total,
            arbiter=parse_address(quote.arbiter.address) if quote.arbiter else None,
            note=note,
            route=PaymentRoute(convert.token, convert.markets, convert.give) if convert else None,
        )

    async def _bought(self, listing: int) -> list[PurchaseView]:
        page = await self.purchases_of(self._client.address, role="buyer", limit=PAGE_ITEMS_MAX)
        return [one for one in page.purchases if one.listing == listing]

    async def _check_first(self, listing: int, purpose: str) -> None:
        """Check that a new payment is no repetition. Errors: `PurchaseRepeated`."""
        notes, wanted = self._client.wallet.withdrawals, self._client._wanted(purpose)
        if left := notes.left(wanted):
            notes.release(left)
            return  # it is resumed
        if any(note.wanted == wanted for note in notes.starting_with(wanted)):
            raise PurchaseRepeated("an earlier payment for this listing may still be executed")
        if earlier := [one for one in await self._bought(listing) if one.state in OPEN]:
            raise PurchaseRepeated(f"you have already bought this, as purchase {earlier[0].number}")

    async def _explain(self, action: object, code: str, /) -> tuple[str, str] | None:
        if not isinstance(action, BuyItem) or code != InsufficientFunds.code:
            return None
        if action.route:
            return await self._client._shortfall(action.route.token, action.route.give)
        return await self._client._shortfall(action.token, action.total_max)


def _place(what: str, wanted: str | None, names: list[str]) -> int:
    """The place of a choice; it needs no name if it is the only one. Errors: `PurchaseRefused`."""
    if wanted is None and len(names) <= 1:
        return 0
    if wanted in names:
        return names.index(wanted)
    for keys in map(same_words, names), map(str, range(1, len(names) + 1)):
        for place, key in enumerate(keys):
            if wanted is not None and key == same_words(str(wanted)):
                return place
    if names in ([], [""]):
        raise PurchaseRefused(f"the listing has no {what}; leave it out")
    raise PurchaseRefused(f"the listing offers {listed(list(map(quoted, names)))}; name one {what}")
