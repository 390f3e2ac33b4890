"""What the tests of the shop do in the page and with the SDK."""

import io
import re
from contextlib import contextmanager

from PIL import Image, ImageOps
from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Scope
from outcry.features.marketplace.client.drafts import DraftVariant, ListingDraft
from tests.client.terms.trusting import accept_any
from tests.page.browser import fits, serious_faults
from tests.page.trading import press

ADDRESS = "Erika Mustermann\nHeidestraße 17\n51147 Köln"


@contextmanager
def program(cluster, wallet):
    """A trader of the SDK that can sell and buy for a browser's wallet, on the last node."""
    with Trader.connect(
        cluster.state.nodes[-1].api, Wallet.from_hex(wallet.secret), approve_terms=accept_any
    ) as trader:
        trader.confirm(trader.authorize(Scope.TRADE | Scope.TRANSFER | Scope.WITHDRAW | Scope.CHAT))
        yield trader


def picture(colour):
    file = io.BytesIO()
    ImageOps.colorize(Image.radial_gradient("L"), "ivory", colour).save(file, "PNG")
    return file.getvalue()


def draft(title, price=20, token="USD", **fields):
    return ListingDraft(title, token, [DraftVariant("", price, stock=5)], **fields)


def go(page, path):
    page.evaluate("path => { location.hash = `#/shop/${path}` }", path)


def follow(page, name):
    page.get_by_role("main").get_by_role("link", name=name).click()


def card(page, title):
    return page.get_by_role("region", name=title, exact=True)


def check_out(page):
    """Open the checkout of a listing of goods, and enter the address."""
    press(page, "Buy now")
    page.get_by_label("Name and address").fill(ADDRESS)


def pay_button(page):
    return page.get_by_role("button", name=re.compile("^Pay "))


def paid_number(page):
    expect(card(page, "Paid")).to_be_visible()
    return int(page.url.rpartition("/")[2])


@contextmanager
def step(page, name):
    """The dialog of a purchase's step, which is sent at the end."""
    press(page, name)
    dialog = page.get_by_role("dialog", name=name)
    yield dialog
    dialog.locator("[type=submit]").click()
    expect(dialog).to_be_hidden()


def take(page, name, refund=None):
    with step(page, name) as dialog:
        if refund is not None:
            dialog.get_by_label("Refund in all").fill(refund)


def review(page, stars, text):
    with step(page, "Write a review") as dialog:
        dialog.get_by_role("radio", name=f"{stars} ★").check()
        dialog.get_by_label("Your review").fill(text)


def check_view(page, name):
    """Check that a view fits its screen, and has no serious fault of accessibility."""
    expect(page.get_by_text("Loading…")).to_have_count(0)
    assert fits(page), name
    assert serious_faults(page) == [], name
