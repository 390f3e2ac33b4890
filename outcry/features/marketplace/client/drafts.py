"""Listings as sellers write them, and their translation into terms and a bundle.

draft = ListingDraft("Lamp", "USD", [DraftVariant("", "25", stock=3)], pictures=[path])
number = await trader.marketplace.publish(draft)
await trader.marketplace.publish(replace(await trader.marketplace.draft(number), days=30))
"""

import re
from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass, field
from hashlib import sha256
from pathlib import Path
from typing import cast

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.markets.known_tokens import KnownTokens
from outcry.client.wallet import parse_address
from outcry.exchange.types.genesis import Token
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.marketplace.lib import bundles
from outcry.features.marketplace.lib.faults import DraftInvalid
from outcry.features.marketplace.lib.pictures import THUMBNAIL_PIXELS, clean_picture
from outcry.features.marketplace.types import terms
from outcry.features.marketplace.types.actions import ListingTerms, Variant
from outcry.features.marketplace.types.documents import BundledFile, ListingDocument, ShippingOption
from outcry.features.marketplace.types.responses import ShopListingView
from outcry.primitives.text.human_text import composed, harmless

_TEXTS = ("title", "description", "condition", "language", "returns", "handle")


@dataclass(frozen=True)
class DraftVariant:
    """One form of an item, such as a size. The only variant of a listing needs no name."""

    name: str
    price: Amount
    stock: int = 1


@dataclass(frozen=True)
class DraftShipping:
    """A way to ship to these `countries`, or without any to all. Its price may be 0."""

    name: str
    price: Amount
    countries: Sequence[str] = ()


@dataclass(frozen=True)
class DraftOrigin:
    """The revision that a draft edits."""

    listing: ShopListingView
    bundle: bundles.Bundle[ListingDocument]


@dataclass(frozen=True)
class ListingDraft:
    """A listing before it is published. Prices are in whole tokens.

    A picture is a path or the bytes of a file. A `BundledFile` is a file of the `origin` that
    stays. Without `days`, a listing lasts as long as it can, and an edit keeps its last day.
    """

    title: str
    token: str
    variants: Sequence[DraftVariant]
    _: KW_ONLY
    kind: str = "goods"
    category: str = "other"
    description: str = ""
    tags: Sequence[str] = ()
    condition: str = ""
    language: str = ""
    returns: str = ""
    handle: str = ""
    shipping: Sequence[DraftShipping] = ()
    handling_days: int = 3
    pictures: Sequence[str | Path | bytes | BundledFile] = ()
    attachments: Sequence[str | Path | BundledFile] = ()
    arbiters: Sequence[bytes] = ()
    requirement: ClaimRequirement | None = None
    days: int | None = None
    is_premium: bool = False
    origin: DraftOrigin | None = field(default=None, repr=False)


def variant_id(name: str) -> int:
    """The id of the variant with this name: the first 4 bytes of its SHA-256."""
    return int.from_bytes(sha256(name.encode()).digest()[:4], "big")


def units_or_zero(amount: Amount, token: Token) -> int:
    """The units of an amount that may be 0. Errors: `AmountOffGrid`."""
    is_zero = re.fullmatch(rf"(?i)0+([.,]0*)?\s*({token.symbol})?", str(amount).strip())
    return 0 if is_zero else amounts.units(amount, token)


def variants_of(
    listing: ShopListingView, document: ListingDocument, token: Token
) -> list[DraftVariant]:
    """The variants of a listing. One that its document does not name is called by its place."""
    names = dict(enumerate(document.variants, 1))
    return [
        DraftVariant(names.get(place, str(place)), amounts.text(one.price, token), one.stock)
        for place, one in enumerate(listing.variants, 1)
    ]


def shipping_of(
    listing: ShopListingView, document: ListingDocument, token: Token
) -> list[DraftShipping]:
    """The shipping options of a listing, named as `variants_of` names variants."""
    options, found = dict(enumerate(document.shipping, 1)), []
    for place, price in enumerate(listing.shipping, 1):
        option = options.get(place, ShippingOption(str(place)))
        found.append(DraftShipping(option.name, amounts.text(price, token), option.countries))
    return found


def draft_of(origin: DraftOrigin, token: Token) -> ListingDraft:
    """The draft that publishes a listing again as it is."""
    listing, document, needs = origin.listing, origin.bundle.document, origin.listing.requirement
    return ListingDraft(
        **{name: getattr(document, name) for name in (*_TEXTS, "tags", "pictures", "attachments")},
        token=listing.token,
        variants=variants_of(listing, document, token),
        kind=listing.kind,
        category=listing.category,
        shipping=shipping_of(listing, document, token),
        handling_days=listing.handling_days,
        arbiters=[parse_address(one.address) for one in listing.arbiters],
        requirement=ClaimRequirement(needs.age, needs.countries, needs.issuers) if needs else None,
        is_premium=listing.premium_until_ms >= listing.expires_ms,
        origin=origin,
    )


def pack(draft: ListingDraft, seller_key: str, tokens: KnownTokens) -> tuple[ListingTerms, bytes]:
    """The terms and the bundle of a draft. Blocks.

    Errors: `DraftInvalid`, `PictureInvalid`, `AmountOffGrid`, `UnknownSymbol`, OSError.
    """
    number, token = tokens.find(draft.token)
    bundle = _Packer(draft).bundle(seller_key)
    return ListingTerms(
        document=bundles.document_cid(bundles.first_line(bundle)),
        bundle=bundles.measure([bundle]),
        kind=cast("terms.ListingKind", draft.kind),
        category=cast("terms.Category", draft.category),
        token=number,
        variants=[
            Variant(variant_id(one.name), amounts.units(one.price, token), one.stock)
            for one in draft.variants
        ],
        shipping=[units_or_zero(one.price, token) for one in draft.shipping],
        handling_days=draft.handling_days,
        arbiters=list(draft.arbiters),
        requirement=draft.requirement,
    ), bundle


class _Packer:
    """Collects the files of a draft, from its origin and from the disk."""

    def __init__(self, draft: ListingDraft) -> None:
        nothing = bundles.Bundle(ListingDocument("", ""), b"", {}, b"")
        self._draft, self._old = draft, draft.origin.bundle if draft.origin else nothing
        self._contents = dict(self._old.contents)

    def bundle(self, seller_key: str) -> bytes:
        draft = self._draft
        most = terms.PREMIUM_PICTURES_ITEMS_MAX if draft.is_premium else terms.PICTURES_ITEMS_MAX
        if len(draft.pictures) > most:
            raise DraftInvalid(f"the listing has {len(draft.pictures)} pictures; choose {most}")
        for option in draft.shipping:
            if not all(re.fullmatch("(?!UK|EU)[A-Z]{2}", code) for code in option.countries):
                raise DraftInvalid("a destination is not a country code; write it like DE or GB")
        pictures = [self._picture(place, one) for place, one in enumerate(draft.pictures, 1)]
        document = ListingDocument(
            **{name: getattr(draft, name) for name in _TEXTS},
            version=self._old.document.version,
            seller_key=seller_key,
            tags=list(draft.tags),
            variants=[one.name for one in draft.variants],
            shipping=[ShippingOption(one.name, list(one.countries)) for one in draft.shipping],
            thumbnail=self._thumbnail(pictures[0]) if pictures else None,
            pictures=pictures,
            attachments=[self._attachment(one) for one in draft.attachments],
        )
        line = bundles.document_line(document, self._old.line)
        return b"".join([line, *map(self._content, document.files), self._old.rest])

    def _picture(self, place: int, source: str | Path | bytes | BundledFile) -> BundledFile:
        if isinstance(source, BundledFile):
            return source
        picture = clean_picture(source if isinstance(source, bytes) else Path(source))
        return self._add(f"picture-{place}.jpg", picture)  # a camera's name for it has the date

    def _thumbnail(self, picture: BundledFile) -> BundledFile:
        old = self._old.document
        if old.thumbnail and old.pictures[:1] == [picture]:
            return old.thumbnail
        return self._add("thumbnail.jpg", clean_picture(self._content(picture), THUMBNAIL_PIXELS))

    def _attachment(self, source: str | Path | BundledFile) -> BundledFile:
        if isinstance(source, BundledFile):
            return source
        with Path(source).open("rb") as file:
            content = file.read(terms.PREMIUM_BUNDLE_BYTES_MAX + 1)
        if len(content) > terms.PREMIUM_BUNDLE_BYTES_MAX:
            raise DraftInvalid(f"{source} is larger than a listing can be; leave it out")
        return self._add(composed(harmless(Path(source).name)), content)

    def _add(self, name: str, content: bytes) -> BundledFile:
        file = bundles.describe(name, [content])
        self._contents[file] = content
        return file

    def _content(self, file: BundledFile) -> bytes:
        if file not in self._contents:
            raise DraftInvalid(f"{file.name!r} is not a file in the edited listing; give its path")
        return self._contents[file]
