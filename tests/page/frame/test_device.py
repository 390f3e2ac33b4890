"""The page as an app, its notifications, and input methods."""

import io

import httpx
from PIL import Image
from playwright.sync_api import expect

from outcry.features.names.types import TakeName
from tests.page.browser import serious_faults, served
from tests.page.loading.weight import PAGE
from tests.page.shop.shopping import draft, program
from tests.page.test_chat import field
from tests.page.test_private import until
from tests.page.trading import Form, cell, number, press, rows, show
from tests.page.wallet import connect, funded, install
from tests.waiting import wait_until

BELL, PERPETUAL = "Notifications and app", "ETH-PERP"
SYSTEM = """
  Object.defineProperty(Notification, "permission", { value: "granted" });
  Notification.requestPermission = async () => "granted";
  ServiceWorkerRegistration.prototype.showNotification = (title, { body }) => record([title, body]);
  document.hasFocus = () => false;
"""


def allow_notifications(page, shown):
    page.context.expose_function("record", lambda one: shown.append(tuple(one)))
    page.context.add_init_script(SYSTEM)


def turn_on(page):
    press(page, BELL)
    press(page, "Turn on notifications")
    expect(page.get_by_role("checkbox", name="Fills")).to_be_checked()


def test_an_own_copy_is_an_app_whose_worker_answers_no_request(node, visit):
    with served(PAGE, [node.url]) as url:
        page = visit(url=url, path="#/explorer", before=lambda it: allow_notifications(it, []))
        read = page.context.new_cdp_session(page).send("Page.getAppManifest")
        assert (read["errors"], read["manifest"]["startUrl"]) == ([], url)
        for icon in read["manifest"]["icons"]:
            picture = Image.open(io.BytesIO(httpx.get(icon["url"], trust_env=False).content))
            assert icon["sizes"] == f"{picture.width}x{picture.height}"
        turn_on(page)
        assert serious_faults(page) == []
        assert not page.reload().from_service_worker
        assert page.evaluate("navigator.serviceWorker.controller !== null")
        assert page.evaluate("caches.keys()") == []
        page.close()


def test_two_tabs_notify_once_of_each_kind_and_give_details_only_if_asked(
    node, cluster, bob, visit
):
    wallet, shown = funded(cluster.layout), []

    def prepare(page):
        allow_notifications(page, shown)
        install(page, wallet)

    with program(cluster, wallet) as ann:
        ann.confirm(ann.batch([TakeName("ann")]))
        listing = ann.marketplace.publish(draft("Lamp"))
    wait_until(lambda: bob.perpetuals.market(PERPETUAL).state == "good")
    mark = bob.grid(PERPETUAL).price_text(bob.perpetuals.market(PERPETUAL).mark)
    bob.confirm(bob.perpetuals.add_margin("USD", "5000"))
    bob.confirm(bob.buy(PERPETUAL, "2", mark))
    connect(page := visit(path=f"#/trade/{PERPETUAL}", before=prepare))
    install(other := page.context.new_page(), wallet)
    other.goto(page.url)
    expect(field(other)).to_be_visible()
    turn_on(page)
    page.keyboard.press("Escape")

    form = Form(page)
    form.choose("Sell", "Isolated", "Market")
    form.element.get_by_label("Leverage").select_option("100")
    form.place(size="2")
    until(page, lambda: len(shown) > 0)
    bob.marketplace.buy(bob.marketplace.quote(listing), address="Leeds")
    until(page, lambda: len(shown) > 1)
    show(page, "Positions")
    node.set_price("ETH", number(cell(rows(page, "Positions"), "Liquidation")) - 4)
    until(page, lambda: len(shown) > 2)
    press(page, BELL)
    press(other, BELL)
    page.get_by_label("Show amounts and names").check()
    expect(other.get_by_label("Show amounts and names")).to_be_checked()
    bob.say(PERPETUAL, "@ann, the code is 1234")
    until(page, lambda: len(shown) > 3)
    *plain, (_, mention) = shown
    assert plain == [
        ("New fill", "One of your orders has traded."),
        ("Shop", "There is news about a purchase."),
        ("Margin warning", "A position is at risk, or was closed by the exchange. Check it now."),
    ]
    assert mention.split(maxsplit=1)[1] == f"has written to you in {PERPETUAL}."


"""Headless Chromium has no notifications, and each of its tabs has the focus."""
