"""Etsy's download of listings, in our own columns.

A listing is one row, with the values of its variations, one price and one quantity.
"""

from collections.abc import Iterator
from typing import Final

from outcry.features.marketplace.client.sheets.cells import items_of, variant_names
from outcry.features.marketplace.client.sheets.notes import RowNote
from outcry.primitives.text.tables import Row

_IMAGES: Final = [f"image{at}" for at in range(1, 21)]
COLUMNS: Final = dict.fromkeys(
    [*_IMAGES, *(f"variation_{at}_{part}" for at in "123" for part in ("type", "name", "values"))],
    (),
)
MARKS: Final = frozenset({"currency_code", "variation_1_values"})


def own_rows(rows: list[Row], remarks: list[RowNote]) -> Iterator[Row]:
    """A row of ours for each combination of variations."""
    for row, cells in rows:
        names = variant_names(
            items_of(cells.get(f"variation_{at}_values", ""), ",") for at in "123"
        )
        if len(names) > 1:
            remarks.append(RowNote(row, "price", "lowest"))
        own = cells | {
            "tags": cells.get("tags", "").replace("_", " "),
            "pictures": "\n".join(cells.get(column, "") for column in ("pictures", *_IMAGES)),
            "stock_row": str(row),
        }
        yield from ((row, own | {"variant": name} if name else own) for name in names)
