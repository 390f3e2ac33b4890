"""The products of a CSV file, and all that is wrong with its rows. Nothing here does I/O.

Rows with one handle are one product. Each of them can add a variant, pictures and a way to ship.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Any, Final, get_args

from msgspec import Struct

from outcry.features.marketplace.client.sheets import shopify
from outcry.features.marketplace.types import actions, documents, terms
from outcry.primitives.amounts import format_units, parse_units
from outcry.primitives.codec import Malformed
from outcry.primitives.text.human_text import composed
from outcry.primitives.text.tables import Row, decimal_sign, plain_number, read_sheet
from outcry.primitives.text.wording import quoted

SHEET_ROWS_MAX: Final = 50_000  # more: E385
PRICE_UNITS_MAX: Final = 2**63 - 1  # more: E386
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
    "token": ("currency",),
    "handling_days": (),
    "status": (),
    "variant": (),
    "price": ("variant_price",),
    "stock": ("quantity", "inventory_quantity", "variant_inventory_qty"),
    "pictures": ("picture", "images", "image", "image_src", "product_image_url"),
    "shipping": (),
    "shipping_price": (),
    "countries": (),
}
_TEXT_CHARS_MAX: Final = {
    "title": documents.LABEL_CHARS_MAX,
    "description": documents.DESCRIPTION_CHARS_MAX,
    "condition": documents.LABEL_CHARS_MAX,
    "language": documents.LABEL_CHARS_MAX,
    "returns": documents.REMARK_CHARS_MAX,
}
_STATUSES: Final = ("active", "draft", "archived", "unlisted")
_SIGNS: Final = {"$": "USD", "US$": "USD", "€": "EUR", "£": "GBP", "¥": "JPY", "₹": "INR"}
_MONEY = re.compile(r"([^\d.,#=(-]*)(.*\d)([^\d.,-]*)")
_COUNTRY = re.compile("(?!UK|EU)[A-Z]{2}")  # no buyer lives in UK, which is GB, or in EU
_SUM = re.compile("(grand |sub)?total:?|sum(me)?:?|gesamt:?", re.IGNORECASE)
_SENTENCES: Final = {
    "sum": "{value} looks like a row of sums: remove it, or give it a handle",
    "missing": "it is empty: fill it in",
    "long": "it is too long: shorten it to {limit} characters",
    "choice": "{value} is not known: write one of {limit}",
    "differs": "{value} differs from row {limit}: leave it out, or give this row another handle",
    "twice": "{value} is there twice: give it another name, or this row another handle",
    "count": "{value} is no whole number from 0 to {limit}",
    "amount": "{value} is no amount with at most {limit} decimals: write it like 12.50",
    "ambiguous": "{value} can mean two numbers: leave the sign out, or add a 0 to the decimals",
    "currency": "{value} is not in {limit}: convert it, or name another token",
    "cheap": "{value} is too low: ask {limit} or more",
    "country": "{value} is no country: write codes such as DE or GB",
    "many": "there are more than {limit}: split the product",
    "token": "the listing is in {limit}, not in {value}: name that token, or close the listing",
    "absent": "{value} is not in {limit}, or several pictures have its name",
    "other": "{limit}",
    "cut": "only the first {limit} are taken",
    "assumed": "it is empty or not tracked, so it is 1",
    "ignored": "this column is not read",
    "address": "{value} is a web address, and is left out without --download",
}


class RowNote(Struct, frozen=True, order=True):
    """A problem with a cell, or a remark on it. Row 0 is the head."""

    row: int
    column: str
    kind: str
    value: str = ""
    limit: str = ""

    def __str__(self) -> str:
        sentence = _SENTENCES[self.kind].format(value=quoted(self.value), limit=self.limit)
        return f"{f'row {self.row}' if self.row else 'head'}, {self.column}: {sentence}"


class Product(Struct):
    """A future listing. `fields` has only what the file says; prices are in units of its token."""

    row: int
    handle: str
    token: str
    fields: dict[str, Any] = {}
    variants: dict[str, tuple[int, int]] = {}  # price and stock
    shipping: dict[str, tuple[int, list[str]]] = {}  # price and countries
    pictures: dict[str, int] = {}  # the row that names each


class Products(Struct):
    """A file's products, and the handles of its `drafts`. With any `problems`, none is imported."""

    products: list[Product] = []
    drafts: list[str] = []
    problems: list[RowNote] = []
    remarks: list[RowNote] = []


class SheetTerms(Struct, frozen=True):
    """The decimals and the least price of all `tokens`, and the `token` of rows that name none."""

    tokens: Mapping[str, tuple[int, int]]
    token: str
    is_premium: bool = False


def read_products(text: str, given: SheetTerms) -> Products:
    """Check all rows of a file. Errors: `LineRefused`, if it is no table of products."""
    head, rows = read_sheet(
        text, COLUMNS | shopify.COLUMNS, needed=["title", "price"], rows_max=SHEET_ROWS_MAX
    )
    found = Products()
    if shopify.MARKS.intersection(head):
        rows = [(row, shopify.own_cells(cells)) for row, cells in rows]
    else:
        unread = [name for name, column in head.items() if name and column not in COLUMNS]
        found.remarks += [RowNote(0, name, "ignored") for name in unread]
    prices = (cells.get(name, "") for _, cells in rows for name in ("price", "shipping_price"))
    sign = decimal_sign(_money(price)[0] for price in prices)
    groups: dict[str, list[Row]] = {}
    handle = ""
    for row, cells in rows:
        if not cells.get("handle") and _SUM.fullmatch(cells["title"]):
            found.problems.append(RowNote(row, "title", "sum", cells["title"]))
        handle = handle_of(cells.get("handle") or cells["title"] or handle)
        groups.setdefault(handle, []).append((row, cells))
    for handle, group in groups.items():
        _ProductReader(found, given, sign, group).read(handle)
    found.problems.sort(key=lambda note: note.row)
    return found


def handle_of(text: str) -> str:
    """A handle or a title in the spelling by which products and listings are compared."""
    return "-".join(composed(text).lower().split())


def _money(cell: str) -> tuple[str, str]:
    """The number in a price, and its currency."""
    parts = _MONEY.fullmatch(cell) if len(cell) <= documents.LABEL_CHARS_MAX else None
    return (parts[2], (parts[1] + parts[3]).strip().upper()) if parts else (cell, "")


def _items(cell: str, between: str) -> list[str]:
    return list(dict.fromkeys(filter(None, map(str.strip, re.split(between, cell)))))


class _ProductReader:
    """Adds the product of some rows to what was `found`, with its problems."""

    def __init__(
        self, found: Products, given: SheetTerms, sign: str | None, rows: list[Row]
    ) -> None:
        self._found, self._given, self._sign, self._rows = found, given, sign, rows
        self._first = self._row = rows[0][0]

    def read(self, handle: str) -> None:
        if self._choice("status", _STATUSES) not in ("", "active"):
            self._found.drafts.append(handle)
            return
        token = self._choice("token", list(self._given.tokens)) or self._given.token
        product = Product(self._first, self._text("handle", handle), token, self._fields())
        for row, cells in self._rows:
            self._row = row
            self._add_variant(product, cells)
            self._add_shipping(product, cells)
        self._row = self._first
        self._add_pictures(product)
        self._check_counts(product)
        self._found.products.append(product)

    def _fields(self) -> dict[str, Any]:
        fields: dict[str, Any] = {
            column: self._text(column, self._shared(column)) for column in _TEXT_CHARS_MAX
        }
        fields["category"] = self._choice("category", get_args(terms.Category))
        fields["kind"] = self._choice("kind", get_args(terms.ListingKind))
        if tags := _items(self._shared("tags"), "[,;\n]"):
            kept = self._cut("tags", tags, documents.TAGS_ITEMS_MAX)
            fields["tags"] = [self._text("tags", tag) for tag in kept]
        if days := self._shared("handling_days"):
            fields["handling_days"] = self._count("handling_days", days, actions.HANDLING_DAYS_MAX)
        return {name: value for name, value in fields.items() if value != ""}

    def _add_variant(self, product: Product, cells: dict[str, str]) -> None:
        name, stock = self._text("variant", cells.get("variant", "")), cells.get("stock", "")
        if not (name or stock or cells["price"]):
            return
        if name in product.variants:
            self._refuse("variant", "twice", name or product.handle)
        if not stock:
            self._found.remarks.append(RowNote(self._row, "stock", "assumed"))
        price = self._units("price", cells["price"], product.token)
        product.variants[name] = price, self._count("stock", stock or "1", actions.STOCK_ITEMS_MAX)

    def _add_shipping(self, product: Product, cells: dict[str, str]) -> None:
        name, price = cells.get("shipping", ""), cells.get("shipping_price", "")
        countries = _items(cells.get("countries", "").upper(), r"[,;\s]")
        if not (name or price or countries):
            return
        if wrong := [code for code in countries if not _COUNTRY.fullmatch(code)]:
            self._refuse("countries", "country", wrong[0])
        name = self._text("shipping", name or "Standard")
        option = self._units("shipping_price", price, product.token), countries
        if product.shipping.setdefault(name, option) != option:
            self._refuse("shipping", "twice", name)

    def _add_pictures(self, product: Product) -> None:
        named: dict[str, int] = {}
        for column in "pictures", "variant_image":
            for row, cells in self._rows:
                for name in _items(cells.get(column, ""), r"[;|\n]|,\s"):
                    named.setdefault(name, row)
        is_premium = self._given.is_premium
        most = terms.PREMIUM_PICTURES_ITEMS_MAX if is_premium else terms.PICTURES_ITEMS_MAX
        product.pictures = {name: named[name] for name in self._cut("pictures", list(named), most)}

    def _check_counts(self, product: Product) -> None:
        is_premium = self._given.is_premium
        most = terms.PREMIUM_VARIANTS_ITEMS_MAX if is_premium else terms.VARIANTS_ITEMS_MAX
        if "title" not in product.fields:
            self._refuse("title", "missing")
        if not product.variants:
            self._refuse("price", "missing")
        if len(product.variants) > most:
            self._refuse("variant", "many", limit=most)
        if len(product.shipping) > actions.SHIPPING_ITEMS_MAX:
            self._refuse("shipping", "many", limit=actions.SHIPPING_ITEMS_MAX)

    def _shared(self, column: str) -> str:
        """The value that a column has for the whole product. Later problems name its row."""
        filled = [(row, cells[column]) for row, cells in self._rows if cells.get(column)]
        self._row, value = filled[0] if filled else (self._first, "")
        self._found.problems += [
            RowNote(row, column, "differs", other, str(self._row))
            for row, other in filled[1:]
            if other.lower() != value.lower()
        ]
        return value

    def _choice(self, column: str, choices: Sequence[str]) -> str:
        value = self._shared(column)
        chosen = next((choice for choice in choices if choice.lower() == value.lower()), "")
        if value and not chosen:
            self._refuse(column, "choice", value, ", ".join(choices))
        return chosen

    def _text(self, column: str, value: str) -> str:
        if len(value) > (most := _TEXT_CHARS_MAX.get(column, documents.LABEL_CHARS_MAX)):
            self._refuse(column, "long", limit=most)
        return composed(value)

    def _cut(self, column: str, items: list[str], most: int) -> list[str]:
        if len(items) > most:
            self._found.remarks.append(RowNote(self._row, column, "cut", "", str(most)))
        return items[:most]

    def _count(self, column: str, cell: str, most: int) -> int:
        if (number := plain_number(cell, self._sign)) is None:
            return self._refuse(column, "ambiguous", cell)
        count = _scaled(number, 0)
        return self._refuse(column, "count", cell, most) if count is None or count > most else count

    def _units(self, column: str, cell: str, token: str) -> int:
        (written, currency), (decimals, least) = _money(cell), self._given.tokens[token]
        if not cell:
            return self._refuse(column, "missing")
        if currency not in ("", token) and not token.startswith(_SIGNS.get(currency, " ")):
            return self._refuse(column, "currency", cell, token)
        if (number := plain_number(written, self._sign)) is None:
            return self._refuse(column, "ambiguous", cell)
        if (units := _scaled(number, decimals)) is None:
            return self._refuse(column, "amount", cell, decimals)
        if column == "price" and units < least:
            self._refuse(column, "cheap", cell, format_units(least, decimals))
        return units

    def _refuse(self, column: str, kind: str, value: str = "", limit: object = "") -> int:
        """Note a problem of the present row; 0 stands for its number."""
        self._found.problems.append(RowNote(self._row, column, kind, value, str(limit)))
        return 0


def _scaled(number: str, decimals: int) -> int | None:
    """The units of a plain number; None if it is none, or they are not whole or too many."""
    if not re.fullmatch(r"[0-9]{1,30}(\.[0-9]{1,30})?", number):
        return None
    try:
        return parse_units(number, decimals, PRICE_UNITS_MAX)
    except Malformed:
        return None
