"""Finding and buying in the page, with the SDK on the other side."""

import io
from dataclasses import replace

import pytest
from PIL import Image
from playwright.sync_api import expect

from outcry.exchange.envelope import Scope
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.marketplace.client import drafts
from outcry.features.marketplace.client.drafts import DraftShipping, DraftVariant
from tests.page.browser import PHONE
from tests.page.shop.shopping import (
    ADDRESS,
    card,
    check_out,
    check_view,
    draft,
    follow,
    go,
    paid_number,
    pay_button,
    picture,
    program,
    review,
    step,
    take,
)
from tests.page.test_private import until, words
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


def test_a_visitor_narrows_a_search_by_each_filter_and_can_share_it(other, visit):
    shop, post = other.marketplace, [DraftShipping("Post", 4, ["DE"])]
    shop.publish(draft("Café cup", 8, category="home", shipping=post, pictures=[picture("teal")]))
    table = shop.publish(draft("Café table", 120, category="home", pictures=[picture("sienna")]))
    shop.publish(draft("Café guide", 9, "XOM", category="books", kind="digital"))
    other.confirm(shop.feature(table))
    page = visit(path="#/shop?words=cafe")
    titles = card(page, "Listings").locator(".shop-title")
    expect(titles).to_have_count(3)
    expect(card(page, "Listings").get_by_role("link").first).to_contain_text("Featured · paid for")
    check_view(page, "browse")
    page.get_by_label("Kind").select_option("digital")
    expect(titles).to_have_text(["Café guide"])
    page.go_back()
    page.get_by_label("Priced in").select_option("USD")
    page.get_by_label("Sort by").select_option("dearest")
    follow(page, "Home")
    expect(titles).to_have_text(["Café table", "Café cup"])
    page.get_by_label("Up to").fill("10")
    press(page, "Apply prices")
    page.reload()
    expect(titles).to_have_text(["Café cup"])
    for label, value in ("Ships to", "FR"), ("Seller's rating", "4"):
        page.get_by_label(label).select_option(value)
        expect(page.get_by_text("No listing matches")).to_be_visible()
        page.go_back()
        expect(titles).to_have_count(1)


def test_a_listing_says_which_claim_it_needs_and_can_be_discussed_and_reported(other, sign_in):
    pictures, adult = [picture("darkred"), picture("olive")], ClaimRequirement(18, ["DE"], [])
    wine = draft(
        "Pinot noir", description="Dry.", tags=["wine"], pictures=pictures, requirement=adult
    )
    page = sign_in(path=f"#/shop/listing/{other.marketplace.publish(wine)}")
    expect(fact(page, "Resident of")).to_have_text("Germany")
    expect(page.get_by_role("button", name="Buy now")).to_be_disabled()
    page.get_by_role("textbox", name="Message").fill("Which year?")
    page.keyboard.press("Enter")
    expect(words(page)).to_have_text(["Which year?"])
    check_view(page, "listing")
    press(page, "Report this listing")
    press(page, "Send report")
    expect(page.get_by_text("Your report was sent.")).to_be_visible()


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


def test_goods_are_paid_for_only_with_a_country_that_is_served(other, sign_in):
    vase = draft("Vase", shipping=[DraftShipping("Post", 4, ["DE", "AT"])])
    page = sign_in(path=f"#/shop/listing/{other.marketplace.publish(vase)}")
    press(page, "Buy now")
    page.get_by_label("Name and address").fill("Via Roma 1, Pisa, Italia")
    for country, problem in ("", "Choose the country"), ("DE", "ends with Italy"):
        page.get_by_label("Country").select_option(country)
        pay_button(page).click()
        expect(page.get_by_role("dialog").get_by_role("alert")).to_contain_text(problem)
    check_view(page, "country")
    assert purchases(other, page) == []
    page.get_by_label("Name and address").fill(ADDRESS)
    pay_button(page).click()
    assert other.marketplace.order_note(paid_number(page)).address == f"{ADDRESS}\nGermany"


def test_a_payment_that_outlives_its_tab_is_not_made_again(other, sign_in):
    page = sign_in(path=f"#/shop/listing/{other.marketplace.publish(draft('Kettle'))}")
    sent = []

    def hold_payment(route):
        sent.append((route.request.url, route.request.post_data_json))
        if len(sent) == 1:  # the key's authorization
            route.continue_()
        else:
            route.abort()

    page.route("**/v1/envelopes?*", hold_payment)
    check_out(page)
    pay_button(page).click()
    url, payment = until(page, lambda: sent[1:])[0]
    page.reload()
    expect(page.get_by_text("Your payment is under way")).to_be_visible()
    expect(page.get_by_role("button", name="Buy now")).to_be_disabled()
    page.request.post(url, data=payment)
    assert [paid_number(page)] == [one.number for one in purchases(other, page)]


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


def test_a_seller_on_a_new_device_is_told_and_delivers_refunds_and_splits(
    cluster, other, sign_in, tmp_path
):
    wallet, shop = funded(cluster.layout), other.marketplace
    with program(cluster, wallet) as seller:
        listing = seller.marketplace.publish(draft("Font", kind="digital"))
    number = shop.buy(shop.quote(listing), message=HOSTILE).number
    page = sign_in(wallet=wallet, screen=PHONE)
    expect(page.get_by_text("It is your turn in the shop")).to_be_visible()
    go(page, f"purchase/{number}")
    press(page, "Unlock with your wallet")
    expect(card(page, "Address and message")).to_contain_text(SCRIPT)
    check_harmless(page, "new-device")
    press(page, "Invite all parties")
    expect(page.get_by_role("textbox", name=f"Message +purchase-{number}")).to_be_visible()
    take(page, "Accept order")
    font = {"name": "a.otf", "mimeType": "font/otf", "buffer": bytes(range(256)) * 1_200}
    with step(page, "Mark as shipped") as dialog:
        dialog.get_by_label("Files for the buyer").set_input_files(font)
    assert [file.read_bytes() for file in shop.download(number, tmp_path).files] == [font["buffer"]]
    take(page, "Refund", refund="2")
    take(page, "Agree on a split", refund="3")
    press(page, "Agree on a split")
    check_view(page, "split")
    press(page, "Take my offer back")
    expect(page.get_by_text("The seller offers")).to_be_hidden()
    other.confirm(shop.split(number, 5))
    expect(
        page.get_by_text("The buyer offers to end this with a refund of 5.00 USD.")
    ).to_be_visible()
    take(page, "Agree on a split")
    expect(fact(page, "Paid to the seller")).to_have_text("14.70 USD")
    keys = other.account(bytes.fromhex(wallet.address[2:])).keys
    assert sum(bool(key.scope & Scope.WITHDRAW) for key in keys) == 2  # of the SDK, and of the tab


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
    check_view(page, name)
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
