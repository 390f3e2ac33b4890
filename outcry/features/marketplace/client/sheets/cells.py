"""What the exports of several shops have in their cells: HTML, categories, flags and options."""

import html
import re
from collections.abc import Iterable
from itertools import islice, product
from typing import Final

from outcry.features.marketplace.types.terms import PREMIUM_VARIANTS_ITEMS_MAX

Cells = dict[str, str]

# As spreadsheets save them.
TRUE: Final = {"true", "wahr", "verdadero", "verdadeiro", "vero", "vrai", "waar", "yes", "1"}
FALSE: Final = {"false", "falsch", "falso", "faux", "onwaar", "no", "0"}
_CATEGORIES: Final = {  # by how a shop's category begins; the first that fits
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
_UNSEEN = re.compile(r"<!--.*?(-->|\Z)|<(script|style)\b.*?(</\2>|\Z)", re.I | re.S)
_TAG = re.compile(r"<(/?)([a-z][a-z0-9]*)\b[^<>]*>", re.I | re.A)
_BLOCK = re.compile(r"p|div|h\d|ul|ol|table|blockquote")
_OPENINGS: Final = {"br": "\n", "li": "\n- ", "tr": "\n", "td": " ", "th": " "}


def items_of(cell: str, between: str) -> list[str]:
    """The different items of a list."""
    return list(dict.fromkeys(filter(None, map(str.strip, re.split(between, cell)))))


def variant_names(options: Iterable[list[str]]) -> list[str]:
    """The combinations of the options' values, up to one more than any listing can have."""
    combinations = product(*filter(None, options))
    return list(map(" / ".join, islice(combinations, PREMIUM_VARIANTS_ITEMS_MAX + 1)))


def category_of(paths: list[str]) -> str:
    """Our category for the first of these that has one, such as "Media > Books"."""
    for path in map(str.lower, paths):
        for start, ours in _CATEGORIES.items():
            if path.startswith(start) or path.partition(" >")[0] == ours:
                return ours
    return "other" if any(paths) else ""


def without_entities(text: str) -> str:
    """A text with characters in place of its HTML entities."""
    return re.sub(r"&#?\w{1,32};", lambda found: html.unescape(found[0]), text)


def html_text(body: str) -> str:
    """The words of an HTML fragment, with its paragraphs and lists."""
    text = _UNSEEN.sub("", body)
    if _TAG.search(text):
        text = _TAG.sub(_tag_text, text.replace("\n", " "))
    text = without_entities(text)
    text = re.sub(r" ?\n ?", "\n", re.sub("[ \t\xa0]+", " ", text))
    return re.sub(r"\n{3,}", "\n\n", re.sub(r"\n-\n+", "\n- ", text)).strip()


def _tag_text(tag: re.Match[str]) -> str:
    name = tag[2].lower()
    if _BLOCK.fullmatch(name):
        return "\n\n"
    return "" if tag[1] else _OPENINGS.get(name, "")
