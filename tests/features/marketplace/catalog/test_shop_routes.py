"""A node serves the marketplace, whatever sellers have put into their bundles."""

from contextlib import ExitStack
from random import Random

import httpx
import pytest
from msgspec.structs import replace

from outcry.features.marketplace.lib import bundles
from outcry.features.marketplace.service import fetching, routes
from outcry.features.marketplace.types import actions
from outcry.testing import local_node
from tests.features.marketplace.catalog.stall import (
    SHOP_PATHS,
    bundle,
    cid,
    line,
    open_stall,
    picture,
)
from tests.waiting import wait_until


@pytest.fixture(scope="module")
def stall():
    with local_node() as local, open_stall(local) as stall:
        yield stall


@pytest.mark.long
def test_a_search_follows_a_listing_from_its_publication_to_its_end(stall):
    number = stall.publish(data := bundle("Kettle", later="kept"), category="food")
    assert stall.find("kettle") == stall.find(seller=stall.address, limit=1) == [number]
    assert stall.get(f"/listings/{number}")["text"] == data.decode()
    assert stall.get("")["listings"]["food"] == 1
    stall.publish(bundle("Samovar"), number=number)
    assert (stall.find("kettle"), stall.find("samovar")) == ([], [number])
    stall.do(stall.seller, actions.CloseListing(number))
    assert (stall.find("samovar"), stall.code(f"/listings/{number}")) == ([], "E361")
    assert stall.code(f"/bundles/{cid(data)}/document") == "E404"


def test_only_its_seller_finds_a_listing_whose_bundle_is_not_what_it_says(stall):
    honest = stall.publish(data := bundle("Honest"))
    file = bundles.measure([data])
    wrong = [
        stall.announce(data, document=bundles.document_cid(b"other")),
        stall.announce(data, bundle=replace(file, size=1)),
        stall.announce(data, bundle=replace(file, cid=bytes(36))),
        stall.publish(b'{"title": "Honest", "x":' + b"[" * 60_000 + b"\n"),
        stall.publish(bundle("Honest", later="?").replace(b"?", b"\xff")),
    ]
    assert stall.find("honest") == [honest]
    assert stall.http.get(f"/v1/shop/bundles/{cid(data)}/document").content == data
    assert {*wrong} < {*stall.find(seller=stall.address)}
    assert {stall.get(f"/listings/{number}")["text"] for number in wrong} == {None}


def test_a_bundle_that_comes_late_is_found(stall, monkeypatch):
    monkeypatch.setattr(fetching, "RETRY_S", 0.01)
    number = stall.announce(data := bundle("Latecomer"))
    assert stall.get(f"/listings/{number}")["text"] is None
    stall.upload(data)
    assert wait_until(lambda: stall.find("latecomer")) == [number]


def test_the_routes_of_moderation_and_services_have_their_declared_shapes(stall):
    stall.buyer.confirm(stall.buyer.moderation.report(stall.publish(bundle("Fake")), "fraud"))
    reports, *_ = (stall.read(path.format(address=stall.address)) for path in SHOP_PATHS)
    assert reports["listings"]


def test_wrong_requests_are_refused(stall):
    assert stall.code("/listings", price_min=0) == "E401"
    assert stall.code("/listings", order="cheapest") == "E401"
    assert stall.code("/listings", token="USDD") == "E202"
    assert stall.code("/purchases/999") == "E366"
    assert stall.get(f"/members/0x{'11' * 20}")["since_ms"] is None


def test_a_purchase_keeps_its_revision_and_loses_its_address(stall):
    number = stall.publish(first := bundle("Vase", variants=["blue"]))
    purchase = stall.buy(number, b"address")
    stall.publish(bundle("Shards"), number=number)
    view = stall.get(f"/purchases/{purchase}")
    assert (view["title"], view["variant"], view["shipping"]) == ("Vase", "blue", "")
    assert view in stall.get(f"/members/{stall.address}/purchases", only="turn")["purchases"]
    assert stall.http.get(f"/v1/shop/bundles/{cid(first)}/document").content == first
    assert stall.is_pinned(b"address")
    assert stall.node.files.of_account(stall.buyer.address) == []
    assert stall.code(f"/bundles/{view['note']}/document") == "E404"
    stall.do(stall.buyer, actions.CancelPurchase(purchase))
    wait_until(lambda: not stall.node.index.blocks.has(bundles.measure([b"address"]).cid))


def test_pages_of_purchases_skip_none(stall, monkeypatch):
    number, path = stall.publish(bundle("Nails")), f"/members/{stall.address}/purchases"
    older, newer = stall.buy(number), stall.buy(number)
    for only in "all", "open":
        assert stall.get(path, only=only, limit=1)["next"] == newer
        assert stall.get(path, only=only, before=newer)["purchases"][0]["number"] == older
    monkeypatch.setattr(routes, "SCANNED_ITEMS_MAX", 1)
    assert stall.get(path, role="buyer") == {"purchases": [], "next": newer, "forgotten": 0}


def test_the_validator_opens_due_reviews_and_no_other_box(stall, monkeypatch):
    sent, send = set(), stall.node.reports.send
    monkeypatch.setattr(stall.node.reports, "send", lambda one: (sent.add(one.key), send(one)))
    number, path = stall.publish(bundle("Clock")), f"/members/{stall.address}/reviews"
    purchase = stall.buy(number)
    stall.do(
        stall.seller, actions.AcceptPurchase(purchase), actions.ShipPurchase(purchase, None, 0)
    )
    stall.do(stall.buyer, actions.ConfirmPurchase(purchase))
    stall.review(stall.buyer, purchase, 4, "Ticks loudly")
    [sealed] = stall.get(f"/purchases/{purchase}")["reviews"]
    assert (sealed["stars"], sealed["text"], sent) == (None, "", set())
    stall.review(stall.seller, purchase, 5, "Paid", boxed=b"s" * 32)
    wait_until(lambda: stall.get(path)["reviews"])
    assert len(sent) == 1
    stall.do(stall.seller, actions.AnswerReview(purchase, stall.upload(line(text="It should"))))
    [review] = stall.get(path, listing=number)["reviews"]
    assert (review["stars"], review["text"], review["answer"]) == (4, "Ticks loudly", "It should")
    assert (stall.find("clock", stars_min=4), stall.find("clock", stars_min=5)) == ([number], [])
    with stall.denying("/outcry/word/loudly"):
        assert stall.get(path)["reviews"] == [review | {"text": ""}]


def test_an_arbiter_is_listed(stall):
    stall.do(stall.buyer, actions.SetArbiter(stall.get("")["arbiter_bond_min"], 100, ["de"]))
    assert [one["languages"] for one in stall.get("/arbiters")["arbiters"]] == [["de"]]


def test_only_fit_pictures_are_shown_and_other_files_are_attachments(stall):
    large, script = Random(1).randbytes(700_000), b"<svg onload='alert(1)'/>"
    pictures = [picture(), picture(size=(5_000, 1)), script]
    stall.publish(data := bundle("Files", pictures, [large, script, b""]))
    shown, *refused = (stall.file(data, index) for index in (0, 1, 2, 6))
    assert (shown.content, shown.headers["content-type"]) == (picture(), "image/png")
    assert "max-age" in shown.headers["cache-control"]
    assert {response.status_code for response in refused} == {404}
    for index, content in enumerate([large, script, b""], 3):
        saved = stall.file(data, index)
        assert saved.content == content
        assert saved.headers["content-type"] == "application/octet-stream"
        assert saved.headers["content-disposition"] == 'attachment; filename="page-html.bin"'


def test_a_file_that_differs_from_its_cid_never_arrives_whole(stall):
    data = bundle("Forged", [], [b"GOOD", bytes(700_000) + b"GOOD", b"cut"])
    stall.publish(data := data.replace(b"GOOD", b"EVIL")[:-1])
    assert {stall.code(f"/bundles/{cid(data)}/files/{index}") for index in (0, 2)} == {"E395"}
    with pytest.raises(httpx.TransportError):
        stall.file(data, 1)


def test_a_page_of_thumbnails_fits_while_another_one_is_on_its_way(stall):
    stall.publish(data := bundle("Postcard", [picture()]))
    with ExitStack() as held:
        for _ in range(2 * 24 - 1):
            held.enter_context(stall.service.files.take("127.0.0.1"))
        assert stall.file(data, 0).is_success


def test_only_a_premium_listing_shows_more_than_twelve_pictures(stall):
    number = stall.publish(data := bundle("Album", [picture()] * 13, [b"manual"]))
    assert [stall.file(data, index).status_code for index in (11, 12, 13)] == [200, 404, 200]
    stall.announce(data, number, is_premium=True)
    assert stall.file(data, 12).is_success


@pytest.mark.parametrize("by", ["word", "bundle", "picture"])
def test_the_deny_list_counts_as_soon_as_it_changes(stall, by):
    other, image = stall.publish(bundle(f"Comb {by}")), picture(size=(len(by), 7))
    number = stall.publish(data := bundle(f"Comb {by}", [image], tags=[f"ivory{by}"]))
    rules = {"bundle": f"/ipfs/{cid(data)}", "picture": f"/ipfs/{cid(image)}"}
    assert stall.file(data, 0).is_success
    with stall.denying(rules.get(by, "/outcry/word/ivoryword")):
        assert stall.find("comb", limit=1) == [other]
        assert stall.code(f"/listings/{number}") == "E841"
        assert stall.code(f"/bundles/{cid(data)}/files/0") == "E841"
    wait_until(lambda: stall.find("comb", limit=1) == [number])


def test_a_denied_seller_has_no_listings_and_no_profile_but_its_escrows(stall):
    purchase = stall.buy(stall.publish(bundle("Rope")))
    stall.do(stall.seller, actions.SetProfile(stall.upload(profile := line(about="Hello"))))
    assert stall.get(f"/members/{stall.address}")["profile"] == cid(profile)
    with stall.denying(f"/outcry/seller/{stall.address}"):
        assert stall.find() == []
        assert stall.get(f"/members/{stall.address}")["profile"] is None
        assert "cancel" in stall.get(f"/purchases/{purchase}")["buyer"]["steps"]
