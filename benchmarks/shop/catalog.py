"""What a search of the marketplace costs: `python -m benchmarks.shop.catalog`.

The route's handler answers from a real state and catalog, without HTTP. It takes turns with the
usual query of SQLite's FTS5, joined with a table and ranked by BM25. Both count processor time.
"""

import gc
from contextlib import closing
from itertools import accumulate
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from time import process_time
from types import SimpleNamespace
from typing import Any

import apsw
import trio

from benchmarks.escrows import PRICE, Stocked
from benchmarks.rows import Row, report
from benchmarks.support.turns import compared
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.lib.bundles import document_cid, document_line
from outcry.features.marketplace.service.search import search_listings
from outcry.features.marketplace.service.service import CatalogService
from outcry.features.marketplace.types import actions
from outcry.features.marketplace.types.documents import ListingDocument, ShippingOption
from outcry.features.marketplace.types.queries import ListingSearch
from outcry.node.api.route import respond
from outcry.node.execution.feed import Feed
from outcry.node.files.deny_list import DenyList
from outcry.node.tables import feature_tables
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import Index

LISTINGS, REPETITIONS = 100_000, 9
VOCABULARY, TITLE_WORDS, TEXT_WORDS = 20_000, 4, 40
LOOK_S = 0.1
SEARCHES = {  # with the end of the peer's query
    "a word that 1% have": (ListingSearch("w400x"), "ORDER BY rank"),
    "a word that all have": (ListingSearch("item"), "ORDER BY rank"),
    "that word, cheapest first": (
        ListingSearch("item", token="USD", order="cheapest"),
        "ORDER BY price",
    ),
    "that word, a destination of all": (
        ListingSearch("item", destination="DE"),
        "AND country = 'DE' ORDER BY rank",
    ),
    "that word, a destination of none": (
        ListingSearch("item", destination="FR"),
        "AND country = 'FR' ORDER BY rank",
    ),
    "that word, a price and stars of none": (
        ListingSearch("item", token="USD", price_max=1, stars_min=5),
        "AND price <= 1 ORDER BY rank",
    ),
}


class Described(Stocked):
    """An exchange whose listings have documents in `blocks`, and the same in the `peer`."""

    def __init__(self, listings: int) -> None:
        super().__init__(0)
        self._usd = [one.symbol for one in self.exchange.genesis.tokens].index("USD")
        self.blocks: dict[bytes, bytes] = {}
        self.peer = apsw.Connection("")
        self.peer.execute(
            """CREATE VIRTUAL TABLE texts USING fts5(title, description);
            CREATE TABLE listings(price, country)"""
        )
        dice, ranks = Random(1), range(1, VOCABULARY)
        words, weights = [f"w{rank}x" for rank in ranks], [*accumulate(1 / rank for rank in ranks)]
        with self.peer:
            for number in range(listings):
                title, text = (
                    " ".join(dice.choices(words, cum_weights=weights, k=count))
                    for count in (TITLE_WORDS, TEXT_WORDS)
                )
                self._list(number, f"Item {title}", text, PRICE + dice.randrange(PRICE))
        self._end_block()

    def _list(self, owner: int, title: str, text: str, price: int) -> None:
        shipping = [ShippingOption("post", ["DE"])]
        line = document_line(ListingDocument(title, "0x" + "0" * 64, text, shipping=shipping))
        file, variant = FileToLease(document_cid(line), len(line), bytes(32)), (0, price, 1)
        terms = actions.ListingTerms(
            file.cid, file, "goods", "art", self._usd, [actions.Variant(*variant)], [0], 1, [], None
        )
        self._act(owner, actions.SetListing(0, 0, terms, 90, False, AMOUNT_MAX))
        self.blocks[file.cid] = line
        self.peer.execute("INSERT INTO texts VALUES(?, ?)", (title, text))
        self.peer.execute("INSERT INTO listings VALUES(?, 'DE')", (price,))


async def _start(nursery: trio.Nursery, node: Any, listings: int) -> float:
    """Run a catalog; the seconds until it has all listings."""
    started, service = process_time(), CatalogService(node)
    node.service = lambda _kind: service
    nursery.start_soon(service.run)
    while ("outcry_catalog_listings", listings) not in [one[:3:2] for one in service.metrics()]:
        await trio.sleep(LOOK_S)
    await service.catalog()
    return process_time() - started


async def _search(node: Any, peer: apsw.Connection, name: str, repetitions: int) -> Row:
    (search, rest), ours, theirs = SEARCHES[name], [], []
    call: Any = SimpleNamespace(node=node, parameters=search, client="")
    query = f"SELECT l.rowid FROM texts(?) t CROSS JOIN listings l ON l.rowid = t.rowid {rest}"
    for _ in range(repetitions):
        started = process_time()
        respond(page := await search_listings(call))
        between = process_time()
        rows = peer.execute(f"{query} LIMIT ?", (search.words, search.limit)).fetchall()
        ours.append(1e3 * (between - started))
        theirs.append(1e3 * (process_time() - between))
        assert len(page.listings) == len(rows)
    return compared(f"search: {name}", ours, "FTS5 and a join", theirs, "ms")


async def measure(listings: int = LISTINGS, repetitions: int = REPETITIONS) -> list[Row]:
    """The start of a catalog without and with its file, and searches."""
    shop, rows = Described(listings), []
    gc.collect()
    with (
        TemporaryDirectory() as folder,
        closing(
            Index.open(
                path := Path(folder, "index.db"), shop.exchange.network, tables=feature_tables()
            )
        ) as index,
    ):
        node = SimpleNamespace(
            exchange=shop.exchange,
            index=index,
            feed=Feed(),
            deny_list=DenyList(),
            config=SimpleNamespace(index_path=path),
            downloads=SimpleNamespace(blocks=shop.blocks),
            files=SimpleNamespace(),
        )
        for how, searches in ("built from local blocks", {}), ("read at a restart", SEARCHES):
            async with trio.open_nursery() as nursery:
                took = await _start(nursery, node, listings)
                rows.append(Row(f"{listings:,} listings {how}", took, "", None, None, "s", [took]))
                rows += [await _search(node, shop.peer, name, repetitions) for name in searches]
                nursery.cancel_scope.cancel()
    return rows


if __name__ == "__main__":
    report(trio.run(measure), title="The marketplace's catalog")
