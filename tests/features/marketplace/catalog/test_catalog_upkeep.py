"""A catalog survives the loss of its file, and uploads stay only while they are needed."""

import shutil

import httpx
import pytest
from msgspec.structs import replace

from outcry.devnet.layout import Layout
from outcry.features.marketplace.service import service
from outcry.features.marketplace.service.faults import CatalogDamaged
from outcry.features.marketplace.service.store import HeadStore
from outcry.features.marketplace.service.uploads import UNNAMED_MS_MAX
from outcry.features.marketplace.types import actions
from outcry.features.marketplace.types.terms import REVIEW_MS
from outcry.testing import LocalNode, local_node
from tests.features.marketplace.catalog.stall import bundle, open_stall, picture
from tests.waiting import wait_until

pytestmark = pytest.mark.long


def test_an_outdated_or_damaged_file_is_brought_up_to_the_state(tmp_path, monkeypatch):
    monkeypatch.setattr(service, "RESTART_S", 0)
    with local_node(tmp_path / "net") as local, open_stall(local) as stall:
        number, data = stall.publish(bundle("Old")), stall.node.config.index_path.parent
        assert stall.find("old")
        for name in "catalog.db", "catalog.db-wal":  # as a killed process leaves them
            shutil.copy(data / name, tmp_path)
        stall.publish(bundle("New"), number=number)
    for path in tmp_path.glob("catalog.db*"):
        shutil.copy(path, data)
    passphrase = Layout(tmp_path / "net").passphrase.read_text()
    for restarts in 0, 1:
        with (
            LocalNode(local.log.with_name("config.toml"), passphrase, vault=False) as again,
            httpx.Client(base_url=again.url, trust_env=False, timeout=60) as http,
        ):
            wait_until(lambda: http.get("/v1/shop/listings?words=new").json().get("listings"))
            metrics = http.get("/metrics").text
        for shown in "documents 1", "uploads_held 1", f"restarts_total {restarts}":
            assert f"outcry_catalog_{shown}.0" in metrics
        (data / "catalog.db").write_bytes(b"damaged" * 1_000)


def test_damage_that_a_search_meets_is_repaired(outcry_node, monkeypatch):
    def fail(*_):
        raise CatalogDamaged(outcry_node.log, "planted")

    monkeypatch.setattr(service, "RESTART_S", 0)
    monkeypatch.setattr(HeadStore, "matching", fail)
    with open_stall(outcry_node) as stall:
        stall.publish(bundle("Lamp"))
        assert stall.code("/listings", words="lamp") == "E394"
        wait_until(lambda: "restarts_total 1" in stall.http.get("/metrics").text)
        wait_until(stall.find)


def test_time_removes_unneeded_uploads_and_opens_a_single_review(outcry_node):
    with open_stall(outcry_node) as stall:
        number = stall.publish(sold := bundle("Song", [picture()]))
        purchase, delivery = stall.buy(number), stall.upload(b"goods")
        steps = actions.AcceptPurchase(purchase), actions.ShipPurchase(purchase, delivery, 0)
        stall.do(stall.seller, *steps, actions.CloseListing(number))
        stall.do(stall.buyer, actions.ConfirmPurchase(purchase))
        stall.review(stall.buyer, purchase, 5, "Catchy")
        stall.upload(b"unnamed")
        stall.announce(b"understated", bundle=replace(stall.upload(b"understated"), size=1))
        for ms, gone in (
            (UNNAMED_MS_MAX, [b"unnamed", b"understated"]),
            (REVIEW_MS, [sold, b"goods"]),
        ):
            assert all(map(stall.is_pinned, gone))
            outcry_node.advance(ms / 1_000, step=ms / 1_000)
            assert not any(map(stall.is_pinned, gone))

        def reviews():
            outcry_node.advance(1)
            return stall.get(f"/members/{stall.address}/reviews")["reviews"]

        assert [(one["title"], one["text"]) for one in wait_until(reviews)] == [("Song", "Catchy")]
