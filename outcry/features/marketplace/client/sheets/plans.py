"""What an import is asked to do, and the draft that each product becomes."""

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal, get_args

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.exchange.types.genesis import Token
from outcry.features.marketplace.client.drafts import DraftShipping, DraftVariant, ListingDraft
from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.features.marketplace.client.sheets.products import (
    Product,
    Products,
    handle_of,
    part_handle,
)
from outcry.features.marketplace.types.responses import ListingCard
from outcry.features.marketplace.types.terms import ListingKind

ImportStep = Literal["new", "update", "keep", "sold"]


@dataclass(frozen=True, kw_only=True)
class ImportOptions:
    """The settings of an import that its file does not give.

    token         that of rows which name none
    shipping      the price for goods in that token which have no way to ship
    existing      for products that were listed before: "keep" them, "update" all but their stock,
                  or "restock" them too
    pictures      their folder; by default that of the file
    may_download  whether pictures are fetched from web addresses
    """

    token: str = "USD"
    shipping: Amount | None = None
    existing: Literal["keep", "update", "restock"] = "keep"
    pictures: str | Path | None = None
    may_download: bool = False
    is_premium: bool = False


@dataclass
class ImportItem:
    """A product with its `step`, and the number of its `listing` once it has one.

    "keep" leaves a listing as it is; "sold" leaves out a product whose listing ended after a sale.
    """

    product: Product
    step: ImportStep
    listing: int | None = None
    pictures: Sequence[Path] = ()
    fee_max: int = 0
    kind: str = "goods"  # of the listing after the import


@dataclass(frozen=True)
class ImportPlan:
    """A checked file. Its `bond` and `fee_max` are in units of the stake token."""

    options: ImportOptions
    items: list[ImportItem]
    drafts: list[str]
    remarks: list[RowNote]
    bond: int
    fee_max: int


def match_products(
    table: Products, listed: Mapping[str, ListingCard], sold: Container[str], existing: str
) -> list[ImportItem]:
    """The step of each product, given the seller's listings and the titles that were `sold`.

    An import never changes a listing's token, kind or status. If the file has another one, the
    table gets a note.
    """
    items, updates = [], existing in ("update", "restock")
    handles = set(table.handles)
    for product in table.products:
        kind = product.fields.get("kind")
        part = part_handle(product.handle, kind or "goods")
        if part in listed and part not in handles:  # an earlier import has split it
            product.handle = part
        card = listed.get(product.handle)
        if card is None:
            is_sold = existing != "restock" and handle_of(product.fields.get("title", "")) in sold
            items.append(ImportItem(product, "sold" if is_sold else "new", kind=kind or "goods"))
            continue
        notes = table.problems if updates else table.remarks
        for column, new, old in ("token", product.token, card.token), ("kind", kind, card.kind):
            if new and new != old:
                notes.append(RowNote(product.row, column, column, new, old))
        items.append(
            ImportItem(product, "update" if updates else "keep", card.number, kind=card.kind)
        )
    active = {product.handle for product in table.products}
    for handle in table.handles:
        for name in (part_handle(handle, kind) for kind in get_args(ListingKind)):
            if name in listed and name not in active:
                table.remarks.append(RowNote(0, "status", "listed", name, str(listed[name].number)))
    return items


def draft_for(
    item: ImportItem, options: ImportOptions, token: Token, old: ListingDraft | None
) -> ListingDraft:
    """The draft of a product. All that its rows leave empty stays as in the `old` one."""
    product, start = item.product, old or ListingDraft("", token.symbol, [])
    left = {one.name: one.stock for one in start.variants if options.existing != "restock"}
    variants = [
        DraftVariant(name, amounts.text(price, token), left.get(name, stock))
        for name, (price, stock) in product.variants.items()
    ]
    shipping = [
        DraftShipping(name, amounts.text(price, token), countries)
        for name, (price, countries) in product.shipping.items()
    ]
    draft = replace(
        start,
        **product.fields,
        handle=product.handle,
        token=token.symbol,
        variants=variants,
        shipping=shipping or start.shipping,
        pictures=item.pictures or start.pictures,
        is_premium=options.is_premium or start.is_premium,
    )
    needs_shipping = draft.kind == "goods" and not draft.shipping
    if needs_shipping and options.shipping is not None and token.symbol == options.token.upper():
        return replace(draft, shipping=[DraftShipping("Standard", options.shipping)])
    return draft
