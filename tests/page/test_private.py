"""Private rooms in the page, with the SDK on the other side."""

import re
import time
from contextlib import ExitStack

import pytest
from playwright.sync_api import expect

from outcry import Wallet
from outcry.chat.bodies import Retract
from outcry.client.synchronous import Trader
from outcry.primitives.ipfs.cid import from_text
from tests.page.browser import WAIT_MS
from tests.page.wallet import connect, funded_many, install

FUNDS = {"USD": 1_000}


@pytest.fixture
def terminal(cluster, tmp_path):
    """A function from a wallet to its trader and its private rooms in the SDK, at another node."""
    with ExitStack() as stack:

        def open_rooms(wallet):
            connected = Trader.connect(cluster.state.nodes[-1].api, Wallet.from_hex(wallet.secret))
            trader = stack.enter_context(connected)
            trader.wait_executed(trader.authorize().id)
            return trader, stack.enter_context(trader.private(tmp_path / wallet.address))

        yield open_rooms


def enter(visit, wallet):
    page = visit(before=lambda page: install(page, wallet))
    connect(page)
    show_direct(page)
    return page


def show_direct(page):
    page.get_by_role("tab", name="Direct").click()


def button(within, name):
    return within.get_by_role("button", name=name, exact=isinstance(name, str))


def say(page, text):
    field = page.get_by_role("textbox", name=re.compile("^Message [@+]"))
    field.fill(text)
    field.press("Enter")
    expect(field).to_have_value("")


def words(page):
    return page.get_by_role("log").locator(".message-text")


def until(page, find):
    """What `find` gives once it gives something. The page's wallet works meanwhile."""
    deadline = time.monotonic() + WAIT_MS / 1_000
    while not (found := find()):
        assert time.monotonic() < deadline, "it did not come"
        page.wait_for_timeout(100)
    return found


def heard(page, private, room, text):
    return until(page, lambda: [one for one in private.history(room) if one.text == text])[0]


def test_the_sdk_begins_a_talk_and_a_group_that_moves(visit, cluster, terminal):
    alice, bob, carol = funded_many(cluster.layout, 3, FUNDS)
    (_, founder), (_, third) = terminal(bob), terminal(carol)
    page, room = enter(visit, alice), f"@{alice.address}"

    founder.say(room, "are you there?")
    button(page, "Accept").click()
    expect(words(page)).to_have_text(["are you there?"])
    say(page, "I am")
    heard(page, founder, room, "I am")
    secret = founder.say(room, "a secret")
    expect(page.locator(".messages [aria-live=polite]")).to_contain_text("a secret")
    founder.say(room, Retract(from_text(secret)))
    expect(page.locator(".messages")).not_to_contain_text("a secret")
    button(page, "All private rooms").click()

    desk = founder.found("desk")
    for member in (alice, carol):
        founder.invite(desk, member.address)
    until(page, lambda: third.invitations)
    third.join(desk)
    button(page, "Accept").click()
    say(page, "for three")
    heard(page, third, desk, "for three")

    founder.remove(desk, carol.address)
    founder.say(desk, "carol is out")
    expect(words(page).last).to_have_text("carol is out")
    say(page, "for two")
    heard(page, founder, desk, "for two")
    assert [one.text for one in third.history(desk)] == ["for three"]
