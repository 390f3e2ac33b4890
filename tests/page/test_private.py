"""Private rooms in the page, with the SDK and with another browser."""

import re
import time
from contextlib import ExitStack

import pytest
from playwright.sync_api import expect

from outcry import Wallet
from outcry.chat.bodies import Retract
from outcry.client.synchronous import Trader
from outcry.primitives.ipfs.cid import from_text
from tests.page.browser import WAIT_MS, serious_faults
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


def address_to(page, who):
    page.get_by_label("To", exact=True).fill(who)
    button(page, "Write").click()


def open_talk(page, title):
    button(page.get_by_role("list", name="Private rooms"), re.compile(re.escape(title))).click()


def say(page, text):
    field = page.get_by_role("textbox", name=re.compile("^Message [@+]"))
    field.fill(text)
    field.press("Enter")
    expect(field).to_have_value("")


def words(page):
    return page.get_by_role("log").locator(".message-text")


def until(page, find, wait_ms=WAIT_MS):
    """What `find` gives once it gives something. The page's wallet works meanwhile."""
    deadline = time.monotonic() + wait_ms / 1_000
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


@pytest.mark.long
def test_a_browser_founds_a_group_with_a_browser_and_the_sdk(visit, cluster, terminal):
    alice, bob, carol = funded_many(cluster.layout, 3, FUNDS)
    _, private = terminal(carol)
    first, second = enter(visit, alice), enter(visit, bob)

    address_to(first, bob.address)
    say(first, "hello, browser")
    button(second, "Accept").click()
    expect(words(second)).to_have_text(["hello, browser"])
    say(second, "hello back")
    expect(words(first)).to_have_text(["hello, browser", "hello back"])

    tab = first.context.new_page()
    install(tab, alice)
    tab.goto(first.url)
    show_direct(tab)
    button(tab, "Use them here").click()
    expect(first.get_by_text("open in another tab")).to_be_visible()
    first.close()
    button(tab, "New group").click()
    tab.get_by_role("dialog").get_by_label("Name").fill("desk")
    button(tab, "Create").click()
    button(tab, "Members").click()
    members = tab.get_by_role("dialog")
    for member in (bob, carol):
        members.get_by_label("Member").fill(member.address)
        button(members, "Invite").click()
        expect(members.get_by_label("Member")).to_have_value("")
    assert serious_faults(tab) == []

    button(second, "All private rooms").click()
    button(second, "Accept").click()
    until(tab, lambda: private.invitations)
    private.join("+desk")
    private.say("+desk", "for three")
    expect(words(second)).to_have_text(["for three"])

    button(members.get_by_role("listitem").filter(has_text=bob.address.lower()), "Remove").click()
    expect(members.get_by_role("listitem")).to_have_count(2)
    until(tab, lambda: len(private.groups[0].members) == 2)
    button(members, "Close").click()
    private.say("+desk", "for two")
    expect(words(tab)).to_have_text(["for three", "for two"])
    expect(words(second)).to_have_text(["for three"])
