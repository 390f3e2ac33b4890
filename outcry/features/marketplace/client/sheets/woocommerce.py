"""WooCommerce's export of products, in our own columns.

A variable product has a row without a price. Its variations can be anywhere in the file, and name
it as their parent, by its SKU or as "id:12".

The handle is the SKU, or else the ID. A virtual product is a service, or digital goods if it is
also downloadable; files are not imported. Products that are not published, grouped or external are
left out. A sale price counts if its sale is on today, in UTC. Untracked stock is 1.
"""

import re
from collections.abc import Iterator
from typing import Final

from outcry.features.marketplace.client.sheets.cells import (
    FALSE,
    TRUE,
    Cells,
    category_of,
    html_text,
    items_of,
    variant_names,
    without_entities,
)
from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.primitives.text.tables import Row

ATTRIBUTES_ITEMS_MAX: Final = 50  # further attributes of a product are not read
_ATTRIBUTES: Final = {
    f"attribute_{at}_name": f"attribute_{at}_value_s" for at in range(1, ATTRIBUTES_ITEMS_MAX + 1)
}
_STARTS, _ENDS = "date_sale_price_starts", "date_sale_price_ends"
COLUMNS: Final = dict.fromkeys(
    [
        *("id", "type", "sku", "parent", "visibility_in_catalog", "short_description"),
        *("categories", "in_stock?", "sale_price", _STARTS, _ENDS),
        *_ATTRIBUTES,
        *_ATTRIBUTES.values(),
    ],
    (),
)
_TYPES: Final = {"simple", "variable", "variation", "downloadable", "virtual"}
_PUBLISHED: Final = {"", *TRUE}
_OWN_IN_VARIATION: Final = ("kind", "token", "currency", "shipping", "shipping_price", "countries")
_WHOLE_NUMBERS: Final = ("id", "published", "in_stock?")
_FORMULA_GUARD = re.compile(r"^'(?=[-=+@\t\r\n])")
_DATE = re.compile(r"(\d{1,4})([-./])(\d\d?)\2(\d{1,4})(?!\d)", re.ASCII)
_MONTHS: Final = 12


class Translator:
    """Translates the rows of an export on the day `today`, such as "2030-12-31"."""

    def __init__(self, today: str, problems: list[RowNote], remarks: list[RowNote]) -> None:
        self._today, self._problems, self._remarks = today, problems, remarks

    def own_rows(self, rows: list[Row]) -> Iterator[Row]:
        """For each product a row with its texts, and then a row for each variant."""
        rows = [(row, _restored(cells)) for row, cells in rows]
        products = {row: cells for row, cells in rows if not _is_variation(cells)}
        parents = {
            key: row
            for row, cells in products.items()
            if "simple" not in _types(cells)
            for key in _keys(cells)
        }
        variations: dict[int, list[Row]] = {row: [] for row in products}
        for row, cells in rows:
            if row in products:
                continue
            if (parent := cells.get("parent", "")) in parents:
                variations[parents[parent]].append((row, cells))
            else:
                self._problems.append(RowNote(row, "parent", "orphan", parent))
        for row, cells in products.items():
            if _types(cells) <= _TYPES:
                yield from self._product(row, cells, variations[row])
            else:
                self._remarks.append(RowNote(row, "type", "unsupported", cells["type"]))

    def _product(self, row: int, cells: Cells, variations: list[Row]) -> Iterator[Row]:
        own = _texts(cells)
        is_hidden = cells.get("visibility_in_catalog", "").lower() == "hidden"
        is_disabled = variations and not any(_is_for_sale(one) for _, one in variations)
        if is_hidden or is_disabled or cells.get("published", "").lower() not in _PUBLISHED:
            yield row, own | {"status": "draft"}
        elif variations:
            yield row, own
            for place, variant in self._variants(row, cells, variations):
                yield place, variant | {"handle": own["handle"], "title": ""}
        else:
            yield row, own | self._offer(row, cells)

    def _variants(self, first: int, parent: Cells, variations: list[Row]) -> Iterator[Row]:
        """An attribute without a value stands for all values that no other variation has."""
        choices, named = _attributes(parent), []
        for row, cells in variations:
            if _is_for_sale(cells):
                options = (its or choices.get(name, []) for name, its in _attributes(cells).items())
                named.append((row, cells, variant_names(options)))
            else:
                self._remarks.append(RowNote(row, "variant", "disabled"))
        taken = {names[0] for _, _, names in named if len(names) == 1}
        for row, cells, names in named:
            own = {column: cells.get(column, "") for column in _OWN_IN_VARIATION}
            own |= self._offer(row, cells) | {"variant_image": _pictures(cells)}
            if own["stock"].lower() in ("", "parent"):
                own |= {"stock": _stock(parent), "stock_row": str(first)}
            for name in names:
                if len(names) == 1 or name not in taken:
                    yield row, own | {"variant": name or without_entities(cells["title"])}
            taken.update(names)

    def _offer(self, row: int, cells: Cells) -> Cells:
        """Only virtual products need no shipping: a record can come with a download."""
        types = _types(cells)
        if "downloadable" in types:
            self._remarks.append(RowNote(row, "type", "files"))
        virtual = "digital" if "downloadable" in types else "service"
        return {
            "price": self._price(row, cells),
            "stock": _stock(cells),
            "stock_row": str(row),
            "variant_kind": virtual if "virtual" in types else "goods" if types else "",
        }

    def _price(self, row: int, cells: Cells) -> str:
        if not (sale := cells.get("sale_price")):
            return cells["price"]
        begun = {day <= self._today for day in _days(cells.get(_STARTS) or self._today)}
        lasts = {day >= self._today for day in _days(cells.get(_ENDS) or self._today)}
        for column, readings in (_STARTS, begun), (_ENDS, lasts):
            if len(readings) != 1:
                self._problems.append(RowNote(row, column, "date", cells[column]))
        is_on = all(begun | lasts)
        self._remarks.append(RowNote(row, "price", "sale" if is_on else "regular", sale))
        return sale if is_on else cells["price"]


def _restored(cells: Cells) -> Cells:
    """A row without apostrophes before formulas, or decimals that a spreadsheet has added."""
    own = {column: _FORMULA_GUARD.sub("", cell) for column, cell in cells.items()}
    return own | {column: re.sub(r"[.,]00?$", "", own.get(column, "")) for column in _WHOLE_NUMBERS}


def _texts(cells: Cells) -> Cells:
    """A product's row without its offer."""
    title = without_entities(cells["title"])
    parts = (_description(cells.get(column, "")) for column in ("short_description", "description"))
    return cells | {
        "handle": cells.get("handle") or [*_keys(cells), title][0],
        "title": title,
        "description": "\n\n".join(filter(None, dict.fromkeys(parts))),
        "category": cells.get("category") or category_of(_values(cells.get("categories", ""))),
        "tags": re.sub(r"\\, ?", " ", without_entities(cells.get("tags", ""))),
        "pictures": _pictures(cells),
        "price": "",
        "stock": "",
    }


def _description(cell: str) -> str:
    """WordPress shows the line breaks in its HTML. The export escapes LF, but not CR."""
    parts = (re.sub(r"[\r\n]?\\n|\n", "<br>", part) for part in cell.split(r"\\n"))
    return html_text(re.sub(r"<br>\s*(?=<(li|t[rdh])\b)", "", r"\n".join(parts)))


def _stock(cells: Cells) -> str:
    stock, state = cells.get("stock", ""), cells.get("in_stock?", "").lower()
    return "0" if stock.startswith("-") or state in (*FALSE, "backorder") else stock


def _days(cell: str) -> list[str]:
    """The days that a date can mean, once a spreadsheet has rewritten it."""
    if not (found := _DATE.match(cell)):
        return []
    first, sign, second, last = found.groups()
    orders = [(first, second, last), (last, second, first)]
    orders += [] if sign == "." else [(last, first, second)]
    return [
        f"{year}-{month:0>2}-{day:0>2}"
        for year, month, day in orders
        if len(year) == 4 and int(month) <= _MONTHS
    ]


def _keys(cells: Cells) -> list[str]:
    return list(filter(None, [cells.get("sku"), cells.get("id") and f"id:{cells['id']}"]))


def _types(cells: Cells) -> set[str]:
    return set(_values(cells.get("type", "").lower()))


def _is_variation(cells: Cells) -> bool:
    written = cells.get("type", "").lower()
    return "variation" in written if written else bool(cells.get("parent"))


def _is_for_sale(variation: Cells) -> bool:
    return bool(variation["price"]) and variation.get("published", "").lower() in _PUBLISHED


def _attributes(cells: Cells) -> dict[str, list[str]]:
    return {
        cells[name].lower(): _values(cells.get(values, ""))
        for name, values in _ATTRIBUTES.items()
        if cells.get(name)
    }


def _pictures(cells: Cells) -> str:
    return "\n".join(_values(cells.get("pictures", "")))


def _values(cell: str) -> list[str]:
    return [value.replace("\\,", ",") for value in items_of(cell, r"(?<!\\),")]
