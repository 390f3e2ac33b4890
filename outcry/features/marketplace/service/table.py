"""The open listings as columns in memory, so that no filter or order needs an index."""

from dataclasses import dataclass
from typing import Final, get_args

import numpy as np
from numpy.typing import NDArray

from outcry.features.marketplace.rules.state import ShopListing
from outcry.features.marketplace.service.store import HeadStore, Ids
from outcry.features.marketplace.types.queries import ListingSearch
from outcry.features.marketplace.types.terms import Category, ListingKind

_CATEGORIES: Final = get_args(Category)
_KINDS: Final = get_args(ListingKind)
_COLUMNS: Final = ("number", "head", "seller", "category", "kind", "token", "price", "sold_out")
_NUMBER_BITS: Final = 48


@dataclass(frozen=True)
class Selection:
    """A search with what the state says of its parameters. `sellers` are ids of the table."""

    search: ListingSearch
    token: int | None
    sellers: list[int] | None
    featured: list[int]


def lowest_price(listing: ShopListing) -> int:
    """The price of the cheapest variant that is in stock, or of any if none is."""
    variants = zip(listing.terms.variants, listing.stock, strict=True)
    return min((not stock, variant.price) for variant, stock in variants)[1]


class ListingTable:
    """A row for each open listing, and an id for each of their `sellers`. Threads may `select`."""

    def __init__(self) -> None:
        self.sellers: dict[bytes, int] = {}
        self._cells = np.zeros((len(_COLUMNS), 1), np.int64)  # a free row has the number 0
        self._rows: dict[int, int] = {}
        self._free = [0]

    def put(self, listing: ShopListing, head: int) -> None:
        """Add a listing, with the id of its head in the store, or 0."""
        if not self._free:
            self._free += reversed(range(len(self._rows), 2 * len(self._rows)))
            self._cells = np.hstack([self._cells, np.zeros_like(self._cells)])
        if listing.number not in self._rows:
            self._rows[listing.number] = self._free.pop()
        self._cells[:, self._rows[listing.number]] = (
            listing.number,
            head,
            self.sellers.setdefault(listing.seller, len(self.sellers)),
            _CATEGORIES.index(listing.terms.category),
            _KINDS.index(listing.terms.kind),
            listing.terms.token,
            lowest_price(listing),
            not any(listing.stock),
        )

    def discard(self, number: int) -> None:
        """Remove a listing, if it is here."""
        if number in self._rows:
            self._free.append(self._rows.pop(number))
            self._cells[:, self._free[-1]] = 0

    def counts(self) -> dict[str, int]:
        """The listings with a document, by category."""
        column = dict(zip(_COLUMNS, self._cells, strict=True))
        counts = np.bincount(column["category"][column["head"] > 0], minlength=len(_CATEGORIES))
        return dict(zip(_CATEGORIES, counts.tolist(), strict=True))

    def select(self, store: HeadStore, chosen: Selection, hidden: set[int], most: int) -> list[int]:
        """The numbers of the first results: the featured ones, then the others in their order.

        The best are those in stock, then those with the words in their title, then the newest.
        """
        search, column = chosen.search, dict(zip(_COLUMNS, self._cells, strict=True))
        rows = np.flatnonzero(_filter(column, chosen) & ~np.isin(column["number"], list(hidden)))
        words = search.words.strip()
        if (words or search.destination) and len(rows):
            rows = rows[np.isin(column["head"][rows], store.matching(words, search.destination))]
        numbers = column["number"][rows]
        ranks = -numbers
        if search.order in ("cheapest", "dearest"):
            ranks = column["price"][rows] * (1 if search.order == "cheapest" else -1)
        elif search.order == "best":
            tiers = 2 * column["sold_out"][rows]
            if words and len(rows):
                tiers -= np.isin(column["head"][rows], store.with_title(words))
            ranks += tiers << _NUMBER_BITS
        is_featured = np.isin(numbers, chosen.featured)
        featured = sorted(numbers[is_featured].tolist(), key=chosen.featured.index)
        return (featured + _first(numbers[~is_featured], ranks[~is_featured], most))[:most]


def _filter(column: dict[str, Ids], chosen: Selection) -> NDArray[np.bool_]:
    """Which rows pass the filters. Only a seller's list has those without a document."""
    search = chosen.search
    passes = column["number" if search.seller else "head"] > 0
    for name, compare, value in (
        ("category", np.equal, search.category and _CATEGORIES.index(search.category)),
        ("kind", np.equal, search.kind and _KINDS.index(search.kind)),
        ("token", np.equal, chosen.token),
        ("price", np.greater_equal, search.price_min),
        ("price", np.less_equal, search.price_max),
    ):
        if value is not None:
            passes &= compare(column[name], value)
    if chosen.sellers is not None:
        passes &= np.isin(column["seller"], chosen.sellers)
    return passes


def _first(numbers: Ids, ranks: Ids, most: int) -> list[int]:
    """The numbers with the lowest ranks; of equal ones the newest first."""
    if len(ranks) > most:
        is_near = ranks <= np.partition(ranks, most)[most]
        numbers, ranks = numbers[is_near], ranks[is_near]
    return list(map(int, numbers[np.lexsort((-numbers, ranks))[:most]]))
