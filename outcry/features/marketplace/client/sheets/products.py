"""The products of a CSV file, and all that is wrong with its rows. Nothing here does I/O.

Rows with one handle are one product. Each of them can add a variant, pictures and a way to ship.

A listing has one kind, so a product with variants of several becomes a listing for each, with
handles such as `guide` and `guide:digital`. A shared stock is divided among its variants.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import Any, Final, get_args

from msgspec import Struct, field

from outcry.features.marketplace.client.sheets.cells import items_of
from outcry.features.marketplace.client.sheets.formats import read_rows
from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.features.marketplace.types import actions, documents, terms
from outcry.primitives.amounts import format_units, parse_units
from outcry.primitives.codec import Malformed
from outcry.primitives.text.human_text import composed
from outcry.primitives.text.tables import Row, decimal_sign, plain_number

PRICE_UNITS_MAX: Final = 2**63 - 1  # more: E386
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
_NO_VARIANT: Final = dict.fromkeys(
    ("variant", "price", "stock", "variant_kind", "variant_image"), ""
)
_NO_SHIPPING: Final = dict.fromkeys(("shipping", "shipping_price", "countries"), "")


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
    handles: list[str] = []  # of products and drafts, before any is split


class SheetTerms(Struct, frozen=True):
    """The decimals and the least price of all `tokens`, and the `token` of rows that name none."""

    tokens: Mapping[str, tuple[int, int]]
    token: str
    is_premium: bool = False
    today: date = field(default_factory=date.today)  # decides which sale prices apply


def read_products(text: str, given: SheetTerms) -> Products:
    """Check all rows of a file. Errors: `LineRefused`, if it is no table of products."""
    found = Products()
    rows = read_rows(text, given.token, given.today.isoformat(), found.problems, found.remarks)
    prices = (cells.get(name, "") for _, cells in rows for name in ("price", "shipping_price"))
    sign = decimal_sign(_money(price)[0] for price in prices)
    groups: dict[str, list[Row]] = {}
    handle = ""
    for row, cells in rows:
        if not cells.get("handle") and _SUM.fullmatch(cells["title"]):
            found.problems.append(RowNote(row, "title", "sum", cells["title"]))
        handle = handle_of(cells.get("handle") or cells["title"] or handle)
        groups.setdefault(handle, []).append((row, cells))
    found.handles = list(groups)
    for handle, group in groups.items():
        _ProductReader(found, given, sign, group).read(handle)
    handles = Counter(product.handle for product in found.products)
    twins = (product for product in found.products if handles[product.handle] > 1)
    found.problems += [RowNote(twin.row, "handle", "twice", twin.handle) for twin in twins]
    found.problems = sorted(dict.fromkeys(found.problems), key=lambda note: note.row)
    found.remarks = list(dict.fromkeys(found.remarks))
    return found


def part_handle(handle: str, kind: str) -> str:
    """The handle for the variants of one kind, if a product has several kinds."""
    return handle if kind == "goods" else f"{handle}:{kind}"


def handle_of(text: str) -> str:
    """A handle or a title in the spelling by which products and listings are compared."""
    return "-".join(composed(text).lower().split())


def _money(cell: str) -> tuple[str, str]:
    """The number in a price, and its currency."""
    parts = _MONEY.fullmatch(cell) if len(cell) <= documents.LABEL_CHARS_MAX else None
    return (parts[2], (parts[1] + parts[3]).strip().upper()) if parts else (cell, "")


def _rows_of_kind(rows: list[Row], kind: str) -> Iterator[Row]:
    """A product's rows without the variants of other kinds."""
    for row, cells in rows:
        own = cells if (cells.get("variant_kind") or "goods") == kind else cells | _NO_VARIANT
        yield row, own | {"kind": kind} | ({} if kind == "goods" else _NO_SHIPPING)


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
        for name, rows in self._parts(handle).items():
            self._rows = rows
            self._add_product(name)

    def _parts(self, handle: str) -> dict[str, list[Row]]:
        """The rows of each listing by its handle: a listing has one kind for all its variants."""
        stated = [cells.get("variant_kind") for _, cells in self._rows if cells["price"]]
        if self._shared("kind") or not any(stated):
            return {handle: self._rows}
        kinds = dict.fromkeys(kind or "goods" for kind in stated)
        names = {part_handle(handle, kind) if len(kinds) > 1 else handle: kind for kind in kinds}
        self._found.remarks += [
            RowNote(self._first, "kind", "split", name) for name in names if name != handle
        ]
        return {name: list(_rows_of_kind(self._rows, kind)) for name, kind in names.items()}

    def _add_product(self, handle: str) -> None:
        token = self._token()
        product = Product(self._first, self._text("handle", handle), token, self._fields())
        for row, cells in self._rows:
            self._row = row
            self._add_variant(product, cells)
            self._add_shipping(product, cells)
        self._row = self._first
        self._divide_stock(product)
        self._add_pictures(product)
        self._check_counts(product)
        self._found.products.append(product)

    def _token(self) -> str:
        """A currency stands for the token of its name, or for the chosen one, as EUR for EURC."""
        named = self._choice("token", list(self._given.tokens))
        written = self._shared("currency")
        currency = _SIGNS.get(written.upper(), written.upper())
        same = next((token for token in self._given.tokens if token.upper() == currency), "")
        token = named or same or self._given.token
        if not token.upper().startswith(currency):
            self._refuse("currency", "foreign", written, token)
        return token

    def _fields(self) -> dict[str, Any]:
        fields: dict[str, Any] = {
            column: self._text(column, self._shared(column)) for column in _TEXT_CHARS_MAX
        }
        fields["category"] = self._choice("category", get_args(terms.Category))
        fields["kind"] = self._choice("kind", get_args(terms.ListingKind))
        if tags := items_of(self._shared("tags"), "[,;\n]"):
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
        kind = product.fields.get("kind", "goods")
        if cells.get("variant_kind") == "goods" and kind != "goods":
            self._refuse("kind", "shipped", kind)
        if not stock:
            self._found.remarks.append(RowNote(self._row, "stock", "assumed"))
        price = self._units("price", cells["price"], product.token)
        product.variants[name] = price, self._count("stock", stock or "1", actions.STOCK_ITEMS_MAX)

    def _divide_stock(self, product: Product) -> None:
        """Variants that share a stock get equal parts, so that no piece is sold twice."""
        sharing: dict[int, list[str]] = {}
        for _, cells in self._rows:
            if cells.get("stock") and "stock_row" in cells:
                name = composed(cells.get("variant", ""))
                sharing.setdefault(int(cells["stock_row"]), []).append(name)
        for row, names in sharing.items():
            stock = product.variants[names[0]][1]
            if len(names) > 1 and stock:
                self._found.remarks.append(RowNote(row, "stock", "divided", str(stock)))
            each, rest = divmod(stock, len(names))
            for place, name in enumerate(names):
                product.variants[name] = product.variants[name][0], each + (place < rest)

    def _add_shipping(self, product: Product, cells: dict[str, str]) -> None:
        name, price = cells.get("shipping", ""), cells.get("shipping_price", "")
        countries = items_of(cells.get("countries", "").upper(), r"[,;\s]")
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
                for name in items_of(cells.get(column, ""), r"[;|\n]|,\s"):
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
