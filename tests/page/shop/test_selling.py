"""The seller's side of the page, against what the SDK then sees."""

import io
import json
from dataclasses import replace

from PIL import ExifTags, Image
from playwright.sync_api import expect

from outcry.features.marketplace.client import DraftShipping, DraftVariant
from tests.page.browser import PHONE
from tests.page.shop.shopping import check_view, follow, picture, program
from tests.page.trading import cell, fact, press, rows
from tests.page.wallet import funded

SHOPIFY = """Handle,Title,Body (HTML),Variant Price,Variant Inventory Qty,Image Src,Status
mug,=Mug <b>,<p>Caf&eacute; &#8364;</p><script>x</script>,{},3,https://shop.example/mug.png,active
soon,Soon,,1,1,,draft
"""


def choose(page, label, files):
    chosen = [{"name": name, "mimeType": "", "buffer": data} for name, data in files.items()]
    page.get_by_label(label).set_input_files(chosen)


def fill(page, fields):
    for label, text in fields.items():
        page.get_by_role("textbox", name=label, exact=True).last.fill(text)


def photo():
    """A JPEG that lies on its side, and names its camera."""
    exif, file = Image.Exif(), io.BytesIO()
    exif.update({ExifTags.Base.Orientation: 6, ExifTags.Base.Model: "Telltale"})
    Image.new("RGB", (2_000, 100), "teal").save(file, "JPEG", exif=exif)
    return file.getvalue()


def test_a_seller_lists_edits_features_and_closes(cluster, sign_in):
    page = sign_in(path="#/shop/sell/new")
    list_lamp(page)
    with program(cluster, page.wallet) as seller, program(cluster, funded(cluster.layout)) as buyer:
        shop = seller.marketplace
        [card] = shop.listings_of(seller.address)
        listed = shop.draft(card.number)
        assert listed.shipping == [DraftShipping("Parcel", "4.9", ["DE", "AT"])]
        old = listed.origin.bundle
        assert Image.open(io.BytesIO(old.contents[listed.pictures[0]])).size == (80, 1_600)
        assert b"Telltale" not in b"".join([old.line, *old.contents.values()])
        newer = replace(old, line=b'{"video":5,' + old.line[1:], rest=b"video")
        shop.publish(replace(listed, origin=replace(listed.origin, bundle=newer)))

        press(page, "Edit")
        fill(page, {"Title": "Brass lamp"})
        quote = buyer.marketplace.quote(card.number, variant="Tall")
        buyer.marketplace.buy(quote, address="Graz, Austria")
        press(page, "Save changes")
        expect(rows(page, "Your listings", "Brass lamp")).to_be_visible()
        edited = shop.draft(card.number)
    assert edited.variants == [DraftVariant("", "19.5", 3), DraftVariant("Tall", "19.5", 0)]
    new = edited.origin.bundle
    assert (json.loads(new.line)["video"], new.rest, new.contents) == (5, b"video", old.contents)

    press(page, "Feature")
    press(page, "Place the bid")
    expect(rows(page, "Your listings").get_by_text("Featured", exact=True)).to_be_visible()
    press(page, "Export sales")
    with page.expect_download() as saved:
        press(page, "Download CSV")
    assert ",Lamp,Tall,1,Parcel,USD,24.4," in saved.value.path().read_text()
    press(rows(page, "Your listings"), "Close")
    press(page, "Close the listing")
    expect(page.get_by_text("You have nothing for sale.")).to_be_visible()


def list_lamp(page):
    press(page, "I accept these terms")
    press(page, "Publish")
    expect(page.get_by_label("Title")).to_be_focused()
    fill(page, {"Title": "Lamp", "Price": "19,50", "Stock": "3"})
    huge = picture("red")[:16] + (10_000).to_bytes(4) * 2
    choose(page, "Add pictures", {"Telltale.jpg": photo(), "huge.png": huge})
    expect(page.get_by_text("“huge.png” is too large")).to_be_visible()
    choose(page, "Attach documents", {"manual.txt": b"Plug it in."})
    press(page, "Add a variant")
    press(page, "Add a shipping option")
    fill(page, {"Variant name": "Tall", "Shipping name": "Parcel"})
    fill(page, {"Shipping price": "4.90", "Ships to": "de, at"})
    page.get_by_label("Premium").check()
    expect(fact(page, "Premium, at most")).to_contain_text("XOM")
    press(page, "Publish")
    expect(cell(rows(page, "Your listings"), "Stock")).to_have_text("4")


def test_a_seller_on_a_phone_imports_once_and_becomes_known(cluster, sign_in):
    page = sign_in(path="#/shop/sell/import", screen=PHONE, color_scheme="light")
    press(page, "I accept these terms")
    choose(page, "Choose a CSV file", {"a.csv": SHOPIFY.format("free").encode()})
    expect(page.get_by_text("Row 2, price")).to_be_visible()
    right = {"a.csv": SHOPIFY.format("12.50").encode("utf-16")}
    choose(page, "Choose a CSV file", right)
    choose(page, "Choose its pictures", {"mug.png": picture("navy")})
    expect(rows(page, "Preview", "=Mug <b>", "12.50 USD")).to_be_visible()
    check_view(page, "import")
    press(page, "Publish (1)")
    expect(rows(page, "Your listings")).to_have_count(1)
    check_view(page, "listings")
    follow(page, "Import")
    choose(page, "Choose a CSV file", right)
    expect(rows(page, "Preview", "Listed already")).to_be_visible()

    follow(page, "Profile")
    fill(page, {"About you": "A potter."})
    choose(page, "Choose a picture", {"me.jpg": photo()})
    press(page, "Save the profile")
    expect(page.get_by_text("Remove the profile")).to_be_visible()
    follow(page, "Arbiter")
    press(page, "Become an arbiter")
    expect(page.get_by_text("You are an arbiter.")).to_be_visible()
    with program(cluster, page.wallet) as seller:
        [card] = seller.marketplace.listings_of(seller.address)
        mug = seller.marketplace.listing(card.number).document
        assert (mug.description, len(mug.pictures)) == ("Café €", 1)
        assert seller.marketplace.profile(seller.address).about == "A potter."
