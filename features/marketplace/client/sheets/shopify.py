"""Shopify's export of products, with its old or its new column names, in our own columns."""

import html
import re
from typing import Final

COLUMNS: Final = {
    "option1_value": (),
    "option2_value": (),
    "option3_value": (),
    "published": ("published_on_online_store",),
    "inventory_tracker": ("variant_inventory_tracker",),
    "requires_shipping": ("variant_requires_shipping",),
    "variant_image": ("variant_image_url",),
}
MARKS: Final = frozenset({"body_html", "url_handle", "option1_value", "variant_price"})
_CATEGORIES: Final = {  # by how the category of Shopify begins; the first that fits
    "apparel": "clothing",
    "luggage": "clothing",
    "arts & entertainment > hobbies & creative arts > collectibles": "collectibles",
    "art": "art",
    "cameras": "electronics",
    "electronics": "electronics",
    "food": "food",
    "health": "health",
    "furniture": "home",
    "hardware": "home",
    "home": "home",
    "media > books": "books",
    "media": "media",
    "services": "services",
    "software": "software",
    "sport": "sports",
    "toys": "toys",
    "vehicles": "vehicles",
}
_FALSE: Final = {"false", "falsch", "falso", "faux", "onwaar", "no", "0"}  # as spreadsheets save it
_UNSEEN = re.compile(r"<!--.*?(-->|\Z)|<(script|style)\b.*?(</\2>|\Z)", re.I | re.S)
_TAG = re.compile(r"<(/?)([a-z][a-z0-9]*)\b[^<>]*>", re.I | re.A)
_BLOCK = re.compile(r"p|div|h\d|ul|ol|table|blockquote")
_OPENINGS: Final = {"br": "\n", "li": "\n- ", "tr": "\n", "td": " ", "th": " "}


def own_cells(cells: dict[str, str]) -> dict[str, str]:
    """A row of Shopify as one of ours."""
    own = dict(cells)
    if options := [name for at in "123" if (name := cells.get(f"option{at}_value"))]:
        own["variant"] = "" if options[0].lower() == "default title" else " / ".join(options)
    own["description"] = html_text(cells.get("description", ""))
    if path := cells.get("category", "").lower():
        fitting = (ours for start, ours in _CATEGORIES.items() if path.startswith(start))
        own["category"] = next(fitting, path if path in _CATEGORIES.values() else "other")
    if cells.get("published", "").lower() in _FALSE:
        own["status"] = "draft"
    if cells.get("title") and cells.get("requires_shipping", "").lower() in _FALSE:
        own["kind"] = cells.get("kind") or "digital"
    is_oversold = cells.get("stock", "").startswith("-")
    if is_oversold or cells.get("stock") == "0":
        own["stock"] = "" if cells.get("inventory_tracker") == "" else "0"
    return own


def html_text(body: str) -> str:
    """The words of an HTML fragment, with its paragraphs and lists."""
    text = _UNSEEN.sub("", body)
    if _TAG.search(text):
        text = _TAG.sub(_tag_text, text.replace("\n", " "))
    text = re.sub(r"&#?\w{1,32};", lambda found: html.unescape(found[0]), text)
    text = re.sub(r" ?\n ?", "\n", re.sub("[ \t\xa0]+", " ", text))
    return re.sub(r"\n{3,}", "\n\n", re.sub(r"\n-\n+", "\n- ", text)).strip()


def _tag_text(tag: re.Match[str]) -> str:
    name = tag[2].lower()
    if _BLOCK.fullmatch(name):
        return "\n\n"
    return "" if tag[1] else _OPENINGS.get(name, "")
