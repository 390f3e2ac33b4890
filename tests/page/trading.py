"""What the tests of orders and positions do with the form and the tables."""

from contextlib import contextmanager
from decimal import Decimal

from playwright.sync_api import expect

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Scope


@contextmanager
def program(cluster, holder):
    """A trader of the SDK for a browser's wallet, on the last node."""
    with Trader.connect(cluster.state.nodes[-1].api, Wallet.from_hex(holder.secret)) as trader:
        trader.wait_executed(trader.authorize(Scope.TRADE | Scope.WITHDRAW).id)
        yield trader
        trader.confirm(trader.cancel_all())


class Form:
    """The order form of a page."""

    def __init__(self, page):
        self.element = page.locator(".order-form")
        self.send = self.element.locator("button[type=submit]")
        self.backing = self.element.locator(".backing + dd")

    def field(self, label):
        return self.element.get_by_role("textbox", name=label, exact=True)

    def choose(self, *options):
        for option in options:
            self.element.get_by_role("radio", name=option, exact=True).check()

    def fill(self, **fields):
        """By their labels, in small letters and with `_` for what is between words."""
        labels = {"stop_loss": "Stop-loss", "take_profit": "Take-profit", "trigger": "Stop trigger"}
        for name, text in fields.items():
            self.field(labels.get(name, name.capitalize().replace("_", " "))).fill(text)

    def place(self, **fields):
        self.fill(**fields)
        self.send.click()
        expect(self.field("Size")).to_have_value("")

    def fits(self):
        """Whether all of it is there without scrolling."""
        return self.element.evaluate("({parentElement: it}) => it.scrollHeight <= it.clientHeight")


def press(within, name):
    within.get_by_role("button", name=name, exact=True).click()


def confirm_terms(page):
    """Answer the question about a later market or token."""
    press(page.get_by_role("dialog", name="Confirm new terms"), "Confirm these terms")


def fact(within, name):
    """The figure that stands beside a name."""
    return within.locator(f"dt:text-is('{name}') + dd")


def rows(page, table, *texts):
    """The rows of a table that have all these texts."""
    found = page.get_by_role("table", name=table).locator("tbody tr")
    for text in texts:
        found = found.filter(has_text=text)
    return found


def cell(row, title):
    return row.locator(f"[data-title='{title}']")


def open_view(page, section, name=None):
    """Go to a section of the navigation, such as "Earn", and to one of its pages."""
    page.get_by_role("navigation", name="Sections").get_by_role("link", name=section).click()
    if name:
        page.get_by_role("navigation", name=section).get_by_role("link", name=name).click()


def show(page, tab):
    page.get_by_role("tab", name=tab).click()


def number(locator):
    """The first number of an element's text."""
    return Decimal(locator.inner_text().replace("\u202f", "").split()[0])
