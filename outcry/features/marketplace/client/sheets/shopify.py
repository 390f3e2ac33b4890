"""Shopify's export of products, with its old or its new column names, in our own columns.

Options become variants such as `S / Red`, and a product that needs no shipping is digital goods.
Products that are not active and published are left out. Untracked stock is 1.
"""

from typing import Final

from outcry.features.marketplace.client.sheets.cells import Cells, category_of, html_text

COLUMNS: Final = {
    "option1_value": (),
    "option2_value": (),
    "option3_value": (),
    "inventory_tracker": ("variant_inventory_tracker",),
    "variant_image": ("variant_image_url",),
}
MARKS: Final = frozenset({"body_html", "url_handle", "option1_value", "variant_price"})


def own_cells(cells: Cells) -> Cells:
    """A row of Shopify as one of ours."""
    own = dict(cells)
    if options := [name for at in "123" if (name := cells.get(f"option{at}_value"))]:
        own["variant"] = "" if options[0].lower() == "default title" else " / ".join(options)
    own["description"] = html_text(cells.get("description", ""))
    own["category"] = category_of([cells.get("category", "")])
    is_oversold = cells.get("stock", "").startswith("-")
    if is_oversold or cells.get("stock") == "0":
        own["stock"] = "" if cells.get("inventory_tracker") == "" else "0"
    return own
