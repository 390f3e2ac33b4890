"""Importing and exporting by SDK and command, on a node in this process."""

import json
from contextlib import contextmanager
from pathlib import Path

import pytest
from msgspec.structs import replace
from PIL import Image

from outcry.client.synchronous import Trader
from outcry.exchange.types.scopes import Scope
from outcry.features.marketplace.client import ImportOptions, MarketplaceTrader
from outcry.features.marketplace.client.sheets import methods
from outcry.features.marketplace.client.sheets.faults import RowsRefused, SheetUnreadable
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.released.examples import TODAY, each_edition

SAMPLE = TODAY / "products.csv"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("node")) as running:
        yield running


@contextmanager
def member(node):
    with Trader.connect(node.url, node.wallet(USD=10_000, XOM=1_000)) as trader:
        trader.confirm(trader.authorize(~Scope(0)))
        yield trader


@pytest.fixture
def seller(node):
    with member(node) as trader:
        yield trader


@pytest.fixture
def command(node, seller, outcry, tmp_path):  # noqa: F811
    seller.wallet.save(tmp_path / "outcry-wallet.json", "secret", light=True)
    return lambda *words: outcry("shop", *words, "--node", node.url)


def imported(seller, path=SAMPLE, **options):
    plan = seller.marketplace.plan_import(path, ImportOptions(**options))
    return seller.marketplace.import_listings(plan)


def stocks(seller):
    return sorted((one.title, one.stock) for one in seller.marketplace.listings_of(seller.address))


def buy(node, listing):
    with member(node) as buyer:
        buyer.marketplace.buy(buyer.marketplace.quote(listing), address="Here")


@pytest.mark.long
@each_edition(SAMPLE.name)
def test_an_interrupted_import_continues_without_duplicates(seller, examples):
    sheet = examples / SAMPLE.name

    def interrupt(_done, _total):
        raise InterruptedError

    with pytest.raises(InterruptedError):
        seller.marketplace.import_listings(
            seller.marketplace.plan_import(sheet), progress=interrupt
        )
    assert [item.step for item in imported(seller, sheet)] == ["keep", "new"]
    assert stocks(seller) == [("Café table", 1), ("Linen shirt", 6)]


@pytest.mark.long
def test_a_listing_that_arrives_late_leaves_no_twin(seller, monkeypatch):
    async def nothing_yet(_self):
        return []

    first = [item.listing for item in imported(seller)]
    monkeypatch.setattr(MarketplaceTrader, "_own_cards", nothing_yet)
    assert [item.listing for item in imported(seller)] == first
    assert len(stocks(seller)) == 2


@pytest.mark.long
def test_sold_stock_comes_back_only_on_request(node, seller, tmp_path):
    shop, file = seller.marketplace, tmp_path / "lamps.csv"
    Image.new("RGB", (4, 4)).save(tmp_path / "lamp.png")
    file.write_text("title,price,stock,picture,tags\nLamp,20,1,lamp.png,brass")
    [lamp] = imported(seller, file, shipping="4")
    buy(node, lamp.listing)
    file.write_text("title,price,stock\nLamp,25,1")
    imported(seller, file, existing="update")
    now = shop.draft(lamp.listing)
    assert [(one.price, one.stock) for one in now.variants] == [("25", 0)]
    assert (now.tags, len(now.pictures), now.shipping[0].price) == (["brass"], 1, "4")
    with pytest.raises(RowsRefused, match="is in USD"):
        imported(seller, file, existing="update", token="XOM")
    imported(seller, file, existing="restock")
    assert stocks(seller) == [("Lamp", 1)]
    seller.confirm(shop.close(lamp.listing))
    assert [item.step for item in imported(seller, file)] == ["sold"]
    assert [item.step for item in imported(seller, file, existing="restock")] == ["new"]


def test_one_wrong_row_stops_all(seller, tmp_path):
    (file := tmp_path / "a.csv").write_text("title,price,picture\nA,20,\nB,20,a.csv\nC,20,gone.png")
    with pytest.raises(RowsRefused) as refused:
        imported(seller, file)
    assert [note.row for note in refused.value.problems] == [3, 4]
    file.write_bytes(b"PK\x03\x04")
    with pytest.raises(SheetUnreadable, match="workbook"):
        imported(seller, file)
    assert stocks(seller) == []


@pytest.mark.long
def test_the_commands_preview_import_and_export(node, seller, command, monkeypatch):
    Path("a.csv").write_bytes("Title;Price\r\n=Café\x1b[2J;19,50 $\r\n".encode("cp1252"))
    preview = command("import", "a.csv", "--dry-run").out
    assert "19.5 USD" in preview
    assert "\x1b" not in preview
    assert stocks(seller) == []
    assert "row 2, price" in command("import", "a.csv", "--token", "XOM").err
    [product] = json.loads(command("import", "a.csv", "--yes", "--json").out)["products"]
    buy(node, product["listing"])
    assert "warning" not in command("export", "--output", "sales.csv", "--decimal-comma").err
    assert ";'=Café[2J;;1;;USD;19,5;" in Path("sales.csv").read_text("utf-8-sig")
    stored = methods.purchase_pages

    async def forgetful(*given, **filters):
        return replace(await stored(*given, **filters), forgotten=3)

    monkeypatch.setattr(methods, "purchase_pages", forgetful)
    done = command("export", "--json")
    assert json.loads(done.out)["forgotten"] == 3
    assert "no longer stores 3" in done.err
