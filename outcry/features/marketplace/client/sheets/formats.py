"""Recognises which shop wrote a file, and reads its rows in our own columns.

A translated row can have three more cells: `variant_image`; `variant_kind`, the kind that the shop
gives this variant; and `stock_row`, which is the same for variants that share their stock.
"""

from typing import Final

from outcry.features.marketplace.client.sheets import etsy, shopify, woocommerce
from outcry.features.marketplace.client.sheets.cells import FALSE, TRUE, Cells
from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.primitives.text.tables import Row, read_sheet

SHEET_ROWS_MAX: Final = 50_000  # more: E385
COLUMNS: Final = {  # with the other names that they can have
    "handle": ("url_handle",),
    "title": ("name",),
    "description": ("body_html",),
    "category": ("product_category",),
    "kind": (),
    "tags": (),
    "condition": ("google_shopping_condition",),
    "language": (),
    "returns": (),
    "token": (),
    "currency": ("currency_code",),
    "handling_days": (),
    "status": (),
    "variant": (),
    "price": ("variant_price", "regular_price"),
    "stock": ("quantity", "inventory_quantity", "variant_inventory_qty"),
    "pictures": ("picture", "images", "image", "image_src", "product_image_url"),
    "shipping": (),
    "shipping_price": (),
    "countries": (),
}
_FLAGS: Final = {
    "published": ("published_on_online_store",),
    "requires_shipping": ("variant_requires_shipping",),
}
_FLAG_VALUES: Final = {"", *TRUE, *FALSE}


def read_rows(
    text: str, token: str, today: str, problems: list[RowNote], remarks: list[RowNote]
) -> list[Row]:
    """Read a file, and note what is assumed about it. Errors: `LineRefused`."""
    columns: dict[str, tuple[str, ...]] = {
        **COLUMNS,
        **_FLAGS,
        **shopify.COLUMNS,
        **etsy.COLUMNS,
        **woocommerce.COLUMNS,
    }
    head, rows = read_sheet(text, columns, needed=["title", "price"], rows_max=SHEET_ROWS_MAX)
    if head.get("regular_price") == "price":
        remarks += _defaults(rows, token, "type")
        return list(woocommerce.Translator(today, problems, remarks).own_rows(rows))
    unclear = [
        RowNote(row, column, "choice", cells[column], "true, false")
        for row, cells in rows
        for column in _FLAGS
        if cells.get(column, "").lower() not in _FLAG_VALUES
    ]
    if shopify.MARKS.intersection(head):
        problems += unclear
        remarks += _defaults(rows, token, "requires_shipping")
        return [(row, _flagged(shopify.own_cells(cells))) for row, cells in rows]
    # In a bookseller's own sheet, "published" can be a year.
    read = {*COLUMNS, *_FLAGS} - {note.column for note in unclear}
    if etsy.MARKS.intersection(head):
        read.update(etsy.COLUMNS)
        remarks += _defaults(rows, token, "requires_shipping")
        rows = list(etsy.own_rows(rows, remarks))
    unread = {name: column for name, column in head.items() if name and column not in read}
    remarks += [RowNote(0, name, "ignored") for name in unread]
    blank = {column: "" for column in _FLAGS if column not in read}
    return [(row, _flagged(cells | blank)) for row, cells in rows]


def _defaults(rows: list[Row], token: str, kind_column: str) -> list[RowNote]:
    """Remarks on the currency and the kind, if an export does not name them."""
    return [
        RowNote(0, column, "default", value)
        for column, other, value in (("currency", "token", token), ("kind", kind_column, "goods"))
        if not any(cells.get(column) or cells.get(other) for _, cells in rows)
    ]


def _flagged(cells: Cells) -> Cells:
    own = dict(cells)
    if cells.get("published", "").lower() in FALSE:
        own["status"] = "draft"
    if flag := cells.get("requires_shipping", "").lower():
        own["variant_kind"] = "digital" if flag in FALSE else "goods"
    return own
