"""Private rooms in the page: with the SDK, with another browser, and over reloads and tabs."""

import re
import time
from contextlib import ExitStack
from secrets import token_bytes, token_hex

import pytest
from playwright.sync_api import expect

from outcry import Wallet
from outcry.chat.bodies import Attach, Retract
from outcry.client.synchronous import Trader
from outcry.primitives.ipfs.cid import from_text, to_text
from tests.page.browser import WAIT_MS, serious_faults
from tests.page.wallet import connect, funded_many, install

FUNDS = {"USD": 1_000}
BRIEF_MS = 600_000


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


def test_a_browser_begins_a_talk_with_the_sdk(visit, cluster, terminal, tmp_path):
    alice, bob = funded_many(cluster.layout, 2, FUNDS)
    (trader, private), name, room = terminal(bob), f"bob_{token_hex(4)}", f"@{alice.address}"
    trader.wait_executed(trader.names.take(name).id)
    page = enter(visit, alice)

    address_to(page, "0x" + token_hex(20))
    page.get_by_role("textbox", name="Message @").fill("anybody?")
    button(page, "Send").click()
    expect(page.locator(".composer .problem").first).to_contain_text("has no key that may chat")
    button(page, "All private rooms").click()

    address_to(page, name)
    say(page, "hello from the page 🌍")
    assert heard(page, private, room, "hello from the page 🌍").account == alice.address.lower()
    private.say(room, "hello from Python")
    expect(words(page)).to_have_text(["hello from the page 🌍", "hello from Python"])
    assert serious_faults(page) == []

    page.get_by_label("Time until nodes delete").select_option(str(BRIEF_MS))
    say(page, "brief from the page")
    brief = heard(page, private, room, "brief from the page")
    assert brief.until_ms == brief.time_ms + BRIEF_MS
    private.say(room, "brief from Python", lasts_s=BRIEF_MS / 1_000)
    expect(words(page).last).to_have_text("brief from Python")

    page.clock.install()
    page.reload()
    show_direct(page)
    open_talk(page, name)
    expect(words(page)).to_have_count(4)
    say(page, "after the reload")
    heard(page, private, room, "after the reload")

    content = token_bytes(2 * 65_536)
    (tmp_path / "plan.bin").write_bytes(content)
    private.say(room, private.attach(tmp_path / "plan.bin"))
    with page.expect_download() as download:
        button(page.get_by_role("log"), re.compile("plan")).click()
    assert download.value.path().read_bytes() == content
    page.get_by_label("Share a file").set_input_files(tmp_path / "plan.bin")
    button(page.get_by_role("dialog"), re.compile("^Share")).click()

    def files():
        own = [one.body for one in private.history(room) if one.account == alice.address.lower()]
        return [body for body in own if isinstance(body, Attach)]

    [attached] = until(page, files)
    trader.get_file(to_text(attached.cid), tmp_path / "back.bin", key=attached.key)
    assert (attached.name, (tmp_path / "back.bin").read_bytes()) == ("plan.bin", content)

    page.clock.fast_forward(BRIEF_MS)
    lasting = ["hello from the page 🌍", "hello from Python", "after the reload"]
    expect(words(page)).to_have_text(lasting)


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
