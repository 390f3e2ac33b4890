"""Buying in the page, with the SDK on the other side."""

import io
from dataclasses import replace

import pytest
from PIL import Image
from playwright.sync_api import expect

from outcry.features.marketplace.client import drafts
from outcry.features.marketplace.client.drafts import DraftShipping, DraftVariant
from tests.page.browser import PHONE, fits
from tests.page.shop.shopping import (
    ADDRESS,
    card,
    check_out,
    draft,
    go,
    paid_number,
    pay_button,
    program,
    review,
    take,
)
from tests.page.trading import fact, press
from tests.page.wallet import funded

SCRIPT = "<img src=x onerror=window.ran=1><script>window.ran=1</script>"
HOSTILE = f"{SCRIPT}\u202egnp.exe Z{chr(0x30A) * 30}{'W' * 120}"
SVG = b"<svg xmlns='http://www.w3.org/2000/svg' onload='window.ran=1'/>"


@pytest.fixture(scope="module")
def other(cluster):
    with program(cluster, funded(cluster.layout)) as trader:
        yield trader


def purchases(other, page):
    return other.marketplace.purchases_of(bytes.fromhex(page.wallet.address[2:])).purchases


def test_a_double_click_pays_once_for_what_was_chosen_and_stores_no_key_that_pays(other, sign_in):
    variants = [DraftVariant("S", 10, 9), DraftVariant("L", 12, 9)]
    shirt = draft("Shirt", shipping=[DraftShipping("Post", 0), DraftShipping("Express", 7)])
    listing = other.marketplace.publish(replace(shirt, variants=variants))
    page = sign_in(path=f"#/shop/listing/{listing}")
    stored_keys = "Object.values(localStorage).join().match(/0x[0-9a-f]{64}/g)"
    before = page.evaluate(stored_keys)
    page.get_by_label("Variant").select_option(label="L")
    page.get_by_label("Quantity").fill("2")
    press(page, "Buy now")
    page.get_by_label("Name and address").fill(" \n")
    pay_button(page).click()
    expect(page.get_by_role("dialog").get_by_role("alert")).to_contain_text("Enter the address")
    page.get_by_label("Name and address").fill(ADDRESS)
    page.get_by_label("Shipping").select_option(index=1)
    pay_button(page).dblclick()
    assert other.marketplace.order_note(paid_number(page)).address == ADDRESS
    [bought] = purchases(other, page)
    assert (bought.variant, bought.quantity, bought.shipping) == ("L", 2, "Express")
    assert page.evaluate(stored_keys) == before
    take(page, "Cancel order")
    expect(fact(page, "Refunded")).to_have_text("31.00 USD")


def test_a_buyer_pays_only_for_the_revision_that_was_shown_and_can_read_it_later(other, sign_in):
    shop = other.marketplace
    listing = shop.publish(draft("Vase", description="As new."))
    page = sign_in(path=f"#/shop/listing/{listing}")
    check_out(page)
    shop.publish(replace(shop.draft(listing), description="Chipped."))
    pay_button(page).click()
    expect(page.get_by_role("dialog")).to_contain_text("read the listing again")
    press(page.get_by_role("dialog"), "Close")
    check_out(page)
    pay_button(page).click()
    paid_number(page)
    shop.publish(replace(shop.draft(listing), description="In pieces."))
    press(page, "Show the listing as it was bought")
    expect(page.get_by_role("dialog")).to_contain_text("Chipped.")


def hostile_listing(shop, monkeypatch, **files):
    """Publish a listing as a seller would whose program cleans nothing."""
    monkeypatch.setattr(drafts, "clean_picture", lambda content, *_: content)
    monkeypatch.setattr(drafts, "harmless", str)
    texts = dict.fromkeys(("description", "condition", "returns"), HOSTILE)
    listed = draft(HOSTILE, tags=[HOSTILE], shipping=[DraftShipping(HOSTILE, 1)], **texts, **files)
    return shop.publish(
        replace(listed, variants=[DraftVariant(HOSTILE, 20), DraftVariant("b", 20)])
    )


def check_harmless(page, name):
    expect(page.get_by_text("Loading…")).to_have_count(0)
    assert fits(page), name
    assert "\u202e" not in page.locator("body").inner_text(), name
    assert page.evaluate("window.ran") is None, name


def saved_file(page):
    with page.expect_download() as saving:
        page.get_by_role("button", name=".exe").click()
    return saving.value.suggested_filename, saving.value.path().read_bytes()


def test_hostile_texts_file_names_and_pictures_stay_harmless(other, sign_in, monkeypatch, tmp_path):
    shop, file = other.marketplace, tmp_path / "<b>photo\u202egnp.exe"
    file.write_bytes(SVG)
    other.confirm(shop.set_profile(about=HOSTILE, location=HOSTILE))
    Image.new("1", (10_000, 10_000)).save(huge := io.BytesIO(), "PNG")
    listing = hostile_listing(
        shop, monkeypatch, pictures=[huge.getvalue(), SVG], attachments=[file]
    )
    page = sign_in(path="#/shop/purchases", screen=PHONE)
    # An honest node does not even send these two.
    page.route("**/bundles/*/files/1?*", lambda route: route.fulfill(body=huge.getvalue()))
    page.route("**/bundles/*/files/2?*", lambda route: route.fulfill(body=SVG))
    go(page, f"listing/{listing}")
    expect(page.get_by_role("heading", level=1)).to_contain_text(SCRIPT)
    for preview in "Picture 1 of 2", "Picture 2 of 2":
        press(page, preview)
        expect(page.get_by_text("This picture cannot be shown.")).to_be_visible()
    assert saved_file(page) == ("_b_photognp.exe", SVG)
    check_harmless(page, "hostile-listing")
    expect(page.locator("main img")).to_have_count(0)
    check_out(page)
    check_harmless(page, "hostile-checkout")
    pay_button(page).click()
    number = paid_number(page)
    other.confirm(shop.accept(number))
    other.confirm(shop.ship(number, HOSTILE, [file]))
    assert saved_file(page)[1] == SVG
    take(page, "Release payment")
    review(page, 1, HOSTILE)
    other.confirm(shop.review(number, 1, HOSTILE))
    expect(card(page, "Reviews").get_by_label("1 of 5 stars")).to_have_count(2)
    check_harmless(page, "hostile-purchase")
    fact(page, "Seller").get_by_role("link").click()
    expect(fact(card(page, "As a seller"), "Buyers")).to_have_text("1")
    check_harmless(page, "hostile-member")
