"""The marketplace's documents on IPFS.

A *bundle* is one file under one lease: a document as a line of JSON, then the bytes of its `files`
in their order. Readers take any `version` and ignore unknown fields, and an edit keeps them.
"""

from typing import Annotated, Final

from msgspec import Meta, Struct

from outcry.features.credentials.types.requirements import Country
from outcry.features.marketplace.types.actions import SHIPPING_ITEMS_MAX
from outcry.features.marketplace.types.terms import (
    PREMIUM_PICTURES_ITEMS_MAX,
    PREMIUM_VARIANTS_ITEMS_MAX,
)

DOCUMENT_BYTES_MAX: Final = 65_536  # a longer line is no document, nor is one with more of these:
LABEL_CHARS_MAX: Final = 255
DESCRIPTION_CHARS_MAX: Final = 10_000
REMARK_CHARS_MAX: Final = 1_500
TAGS_ITEMS_MAX: Final = 20
ATTACHMENTS_ITEMS_MAX: Final = 4
DESTINATIONS_ITEMS_MAX: Final = 250

Label = Annotated[str, Meta(max_length=LABEL_CHARS_MAX)]
Remark = Annotated[str, Meta(max_length=REMARK_CHARS_MAX)]
HexKey = Annotated[str, Meta(pattern=r"^0x[0-9a-f]{64}\Z")]


class BundledFile(Struct, frozen=True):
    """A file of a bundle, with the CID that it has by itself."""

    name: Label
    size: Annotated[int, Meta(ge=0)]
    cid: Label


class ShopDocument(Struct, frozen=True, kw_only=True):
    """The base of all documents."""

    version: int = 1

    @property
    def files(self) -> list[BundledFile]:
        """The files that follow it in its bundle."""
        return []


class ShippingOption(Struct, frozen=True):
    """A way to ship to these `countries`, or without any to all."""

    name: Label
    countries: Annotated[list[Country], Meta(max_length=DESTINATIONS_ITEMS_MAX)] = []


class ListingDocument(ShopDocument, frozen=True):
    """The words and files of a listing. `variants` and `shipping` name those of its terms by place.

    Buyers seal their notes to `seller_key`. An import finds the listing again by its `handle`.
    The `thumbnail` is a small copy of the first picture.
    """

    title: Annotated[str, Meta(min_length=1, max_length=LABEL_CHARS_MAX)]
    seller_key: HexKey
    description: Annotated[str, Meta(max_length=DESCRIPTION_CHARS_MAX)] = ""
    tags: Annotated[list[Label], Meta(max_length=TAGS_ITEMS_MAX)] = []
    condition: Label = ""
    language: Label = ""
    returns: Remark = ""
    handle: Label = ""
    variants: Annotated[list[Label], Meta(max_length=PREMIUM_VARIANTS_ITEMS_MAX)] = []
    shipping: Annotated[list[ShippingOption], Meta(max_length=SHIPPING_ITEMS_MAX)] = []
    thumbnail: BundledFile | None = None
    pictures: Annotated[list[BundledFile], Meta(max_length=PREMIUM_PICTURES_ITEMS_MAX)] = []
    attachments: Annotated[list[BundledFile], Meta(max_length=ATTACHMENTS_ITEMS_MAX)] = []

    @property
    def files(self) -> list[BundledFile]:
        return [*filter(None, [self.thumbnail]), *self.pictures, *self.attachments]


class ProfileDocument(ShopDocument, frozen=True):
    """An owner's public profile, apart from its name."""

    about: Remark = ""
    location: Label = ""
    picture: BundledFile | None = None

    @property
    def files(self) -> list[BundledFile]:
        return [*filter(None, [self.picture])]


class OrderNote(ShopDocument, frozen=True):
    """The buyer's address and message, sealed to the seller, who seals to `buyer_key` in turn."""

    buyer_key: HexKey
    address: Remark = ""
    message: Remark = ""


class DeliveryNote(ShopDocument, frozen=True):
    """The seller's message, such as a tracking number, and digital `goods`; sealed to the buyer."""

    message: Remark = ""
    goods: Annotated[list[BundledFile], Meta(max_length=PREMIUM_PICTURES_ITEMS_MAX)] = []

    @property
    def files(self) -> list[BundledFile]:
        return self.goods


class ReviewDocument(ShopDocument, frozen=True):
    """The text of a review, which is encrypted with its key, or that of the seller's answer."""

    text: Remark
