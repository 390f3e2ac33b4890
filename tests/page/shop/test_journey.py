"""A seller, a buyer on a phone and an arbiter, in three browsers."""

from playwright.sync_api import expect

from tests.page.browser import PHONE
from tests.page.shop.shopping import (
    ADDRESS,
    card,
    check_out,
    check_view,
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
from tests.page.test_private import say, until, words
from tests.page.trading import fact, press
from tests.page.wallet import funded_many

TITLE = "Brass desk lamp"


def test_an_item_is_listed_bought_and_reviewed_and_a_second_one_is_disputed(cluster, sign_in):
    wallets = funded_many(cluster.layout, 3)
    with program(cluster, wallets[2]) as third:
        third.confirm(third.marketplace.register_arbiter(1_000, 2, ["en"]))
        seller = sign_in(wallet=wallets[0], path="#/shop/sell/new")
        buyer = sign_in(wallet=wallets[1], path="#/shop", screen=PHONE, color_scheme="light")
        arbiter = sign_in(wallet=wallets[2], path="#/shop/cases")
        list_lamp(seller)
        until(buyer, lambda: third.marketplace.search("brass").listings)
        find_lamp(buyer)
        listing = buyer.url
        third.confirm(third.buy("XOM-USD", 100, 1))
        try:
            buy_with_another_token(buyer)
        finally:
            third.confirm(third.cancel_all())
    talk_and_ship(seller, buyer)
    release_and_review(seller, buyer)
    buyer.goto(listing)
    expect(card(buyer, "Reviews")).to_contain_text("Glad you like it.")
    expect(card(buyer, "Seller")).to_contain_text("$0.80 commission paid")
    dispute(seller, buyer)
    rule(arbiter, buyer)


def list_lamp(seller):
    press(seller, "I accept these terms")
    for label, text in ("Title", TITLE), ("Price", "40"), ("Stock", "2"):
        seller.get_by_role("textbox", name=label, exact=True).fill(text)
    photo = {"name": "lamp.png", "mimeType": "image/png", "buffer": picture("goldenrod")}
    seller.get_by_label("Add pictures").set_input_files(photo)
    expect(seller.get_by_label("Remove picture 1")).to_be_visible()
    seller.get_by_role("checkbox", name="fee 2").check()
    press(seller, "Publish")
    expect(seller.get_by_text("Your listing is published.")).to_be_visible()


def find_lamp(buyer):
    buyer.get_by_role("searchbox").fill("BRASS")
    press(buyer, "Search")
    follow(buyer, TITLE)
    expect(buyer.get_by_alt_text("Picture 1 of 1")).to_be_visible()


def buy_with_another_token(buyer):
    check_out(buyer)
    buyer.get_by_label("Pay with").select_option("XOM")
    expect(pay_button(buyer)).to_contain_text("XOM")
    check_view(buyer, "checkout")
    pay_button(buyer).click()
    paid_number(buyer)


def talk_and_ship(seller, buyer):
    expect(seller.get_by_role("banner").get_by_label("1 waiting for you")).to_be_visible()
    follow(seller, "Sales")
    check_view(seller, "sales")
    follow(seller, TITLE)
    expect(card(seller, "Address and message")).to_contain_text(ADDRESS)
    expect(words(seller)).to_have_text([ADDRESS])
    say(seller, "It leaves today.")
    expect(words(buyer).last).to_have_text("It leaves today.")
    check_view(seller, "sale")
    take(seller, "Accept order")
    with step(seller, "Mark as shipped") as dialog:
        dialog.get_by_label("Tracking number").fill("Parcel 0034 0434")
        check_view(seller, "shipping")
    expect(card(buyer, "Delivery")).to_contain_text("Parcel 0034 0434")


def release_and_review(seller, buyer):
    take(buyer, "Release payment")
    expect(fact(seller, "Paid to the seller")).to_have_text("39.20 USD")
    review(buyer, 5, "Warm light, well packed.")
    expect(card(seller, "Reviews")).to_contain_text("This review is sealed")
    review(seller, 4, "Paid at once.")
    expect(card(seller, "Reviews")).to_contain_text("Warm light, well packed.")
    with step(seller, "Answer the review") as dialog:
        dialog.get_by_label("Your answer").fill("Glad you like it.")
    expect(card(buyer, "Reviews")).to_contain_text("Glad you like it.")
    check_view(buyer, "reviewed")


def dispute(seller, buyer):
    check_out(buyer)
    buyer.get_by_label("Arbiter").select_option(index=1)
    pay_button(buyer).click()
    go(seller, f"purchase/{paid_number(buyer)}")
    take(seller, "Accept order")
    take(seller, "Mark as shipped")
    take(buyer, "Open a dispute")


def rule(arbiter, buyer):
    follow(arbiter, TITLE)
    say(arbiter, "What is wrong with it?")
    expect(words(buyer).last).to_have_text("What is wrong with it?")
    say(buyer, "The shade is dented.")
    expect(words(arbiter)).to_have_text(["What is wrong with it?", "The shade is dented."])
    take(arbiter, "Rule", refund="15")
    expect(card(buyer, "Ruled")).to_contain_text("The arbiter has ruled a refund of 15.00 USD.")
    check_view(buyer, "ruled")
    take(buyer, "Appeal")
    expect(buyer.get_by_text("the ruling stands")).to_be_visible()
