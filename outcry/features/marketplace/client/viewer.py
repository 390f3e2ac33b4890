"""Reads listings, members, purchases and reviews."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING

import trio

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid, NodeMisbehaved
from outcry.client.files import Progress, no_progress
from outcry.client.namespace import Namespace
from outcry.exchange.types.genesis import Token
from outcry.features.marketplace.client import drafts, saving
from outcry.features.marketplace.client.paging import purchase_pages
from outcry.features.marketplace.lib import bundles
from outcry.features.marketplace.lib.faults import BundleUnreadable
from outcry.features.marketplace.types import queries, responses
from outcry.features.marketplace.types.documents import ListingDocument, ProfileDocument
from outcry.features.marketplace.types.featured import PLACEMENTS, PlacementAuctions
from outcry.features.marketplace.types.terms import PREMIUM_BUNDLE_BYTES_MAX, PROFILE_BYTES_MAX
from outcry.primitives.ipfs.cid import from_text, to_text

if TYPE_CHECKING:
    from outcry.answers.ledger import LedgerEntry
    from outcry.client.ledger.parts import LedgerOwner


@dataclass(frozen=True)
class ListingDetails:
    """A listing with its document. `variants` and `shipping` have prices in whole tokens."""

    view: responses.ShopListingView
    document: ListingDocument
    variants: list[drafts.DraftVariant]
    shipping: list[drafts.DraftShipping]


class MarketplaceViewer(Namespace):
    """`viewer.marketplace`: listings, members, purchases and reviews."""

    async def overview(self) -> responses.ShopView:
        """Return the number of listings in each category, the bonds and the commission."""
        return await self._query(queries.SHOP)

    async def search(
        self,
        words: str = "",
        *,
        token: str | None = None,
        price_min: Amount | None = None,
        price_max: Amount | None = None,
        seller: bytes | None = None,
        **filters: str | int | None,
    ) -> responses.ListingCards:
        """Search the listings, and return one page of results.

        `price_min` and `price_max` require a `token`. The supported `filters` are `category`,
        `kind`, `destination`, `stars_min`, `order`, `offset` and `limit`.
        """
        unit = await self._token(token) if token else None
        for name, price in ("price_min", price_min), ("price_max", price_max):
            if price is not None:
                if unit is None:
                    raise AmountOffGrid("a bound of the price needs a token; name one, such as USD")
                filters[name] = drafts.units_or_zero(price, unit)
        whose, symbol = seller and "0x" + seller.hex(), unit and unit.symbol
        return await self._query(queries.SEARCH, words=words, token=symbol, seller=whose, **filters)

    async def listings_of(self, seller: bytes) -> list[responses.ListingCard]:
        """Return all open listings of a seller, newest first."""
        found: dict[int, responses.ListingCard] = {}
        limit = queries.PAGE_ITEMS_MAX
        for offset in range(0, queries.OFFSET_ITEMS_MAX, limit):
            page = await self.search(seller=seller, order="newest", offset=offset, limit=limit)
            found |= {card.number: card for card in page.listings}
            if page.next is None:
                break
        return sorted(found.values(), key=lambda card: -card.number)

    async def listing(self, number: int) -> ListingDetails:
        """Return the details of a listing.

        The result contains its `view`, with amounts in units, its `document`, and its named
        `variants` and `shipping` options.

        Errors: `BundleUnreadable`.
        """
        view = await self._query(queries.LISTING, number=number)
        if view.text is None:
            raise BundleUnreadable(
                f"the node lacks the text of listing {number}; repeat this later"
            )
        line = view.text.removesuffix("\n").encode() + b"\n"
        if view.number != number or to_text(bundles.document_cid(line)) != view.document:
            raise NodeMisbehaved(
                self._client.endpoints[0], "with text that does not match the listing"
            )
        document = bundles.read_document(line, ListingDocument)
        parts = view, document, await self._token(view.token)
        return ListingDetails(
            view, document, drafts.variants_of(*parts), drafts.shipping_of(*parts)
        )

    async def save_listing(
        self, bundle: str, folder: str | Path, *, progress: Progress = no_progress
    ) -> list[Path]:
        """Save the text, pictures and documents in a listing's or purchase's `bundle` to
        `folder`.
        """
        async with self._fetched(bundle, PREMIUM_BUNDLE_BYTES_MAX, progress) as path:
            return await trio.to_thread.run_sync(saving.save_listing, path, Path(folder))

    async def member(self, address: bytes) -> responses.ShopMemberView:
        """Return an owner's reputation as a seller and as a buyer."""
        return await self._query(queries.MEMBER, address="0x" + address.hex())

    async def profile(self, address: bytes) -> ProfileDocument:
        """Return an owner's profile, or an empty profile if none has been published.

        Errors: `BundleUnreadable`.
        """
        return (await self._profile(address)).document

    async def placements(self, category: str | None = None) -> PlacementAuctions:
        """Return the featured slots and pending bids, for one category or for all categories."""
        return await self._query(PLACEMENTS, category=category)

    async def arbiters(self) -> list[responses.ArbiterView]:
        """Return all arbiters, largest bond first."""
        return (await self._query(queries.ARBITERS)).arbiters

    async def purchase(self, number: int) -> responses.PurchaseView:
        """Return a purchase, with the steps that each party can take."""
        found = await self._query(queries.PURCHASE, number=number)
        await self._token(found.token)  # it may be newer than this connection
        return found

    async def purchases_of(
        self, address: bytes, **filters: str | int | None
    ) -> responses.PurchaseList:
        """Return a page of an owner's purchases, sales and arbitration cases, newest first.

        The supported `filters` are `role`, `only` ("open" or "turn"), `before` and `limit`.
        """
        return await self._query(queries.PURCHASES, address="0x" + address.hex(), **filters)

    async def all_purchases_of(
        self, address: bytes, **filters: str | None
    ) -> list[responses.PurchaseView]:
        """Return the purchases from all pages of `purchases_of`, filtered by `role` and `only`."""
        return (await purchase_pages(self._client, address, **filters)).purchases

    async def _earlier_entries(self, owner: "LedgerOwner") -> "list[LedgerEntry]":
        from outcry.features.marketplace.client.ledger import purchase_entries

        return await purchase_entries(self._client, owner)

    async def reviews(self, address: bytes, **filters: int | None) -> responses.ReviewList:
        """Return a page of the reviews that an owner has received.

        The supported `filters` are `listing`, `before` and `limit`.
        """
        return await self._query(queries.REVIEWS, address="0x" + address.hex(), **filters)

    def money_text(self, units: int, token: str) -> str:
        """Format an amount in units as text, such as "12.5 USD"."""
        found = self._client.known_tokens.find(token)[1]
        return f"{amounts.text(units, found)} {found.symbol}"

    async def _token(self, symbol: str) -> Token:
        if symbol.upper() not in self._client.known_tokens.symbols():
            await self._client.markets()
        return self._client.known_tokens.find(symbol)[1]

    async def _profile(self, address: bytes) -> bundles.Bundle[ProfileDocument]:
        cid = (await self.member(address)).profile
        data = await self._read(cid, PROFILE_BYTES_MAX) if cid else b'{"version":1}\n'
        return bundles.read_bundle(data, ProfileDocument)

    async def _read(self, cid: str, bytes_max: int) -> bytes:
        async with self._fetched(cid, bytes_max) as path:
            return path.read_bytes()

    @asynccontextmanager
    async def _fetched(
        self, cid: str, bytes_max: int, progress: Progress = no_progress
    ) -> AsyncIterator[Path]:
        """A temporary copy of a file, checked against its CID. Errors: those of `get_file`."""

        def check(done: int, total: int) -> None:
            if max(done, total) > bytes_max:
                raise BundleUnreadable(f"{cid} has more than {bytes_max} bytes")
            progress(done, total)

        self._binary(cid)
        with TemporaryDirectory(prefix="outcry-") as folder:
            path = Path(folder) / "bundle"
            await self._client.get_file(cid, path, progress=check)
            yield path

    @staticmethod
    def _binary(cid: str) -> bytes:
        try:
            return from_text(cid)
        except ValueError:
            raise BundleUnreadable(f"{cid[:80]!r} is not the CID of a file") from None
