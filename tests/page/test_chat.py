"""Public rooms in the page: browsers talk with each other and with the SDK."""

import random
import re
import secrets
from contextlib import ExitStack, contextmanager

import pytest
from playwright.sync_api import expect

from outcry.chat import Ban, Edit, Hide, Pin, React, Retract, Say
from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.exchange.envelope import Scope
from outcry.primitives.ipfs.cid import from_text
from tests.page.browser import PHONE, serious_faults
from tests.page.wallet import funded_many

MARKET = "XOM-USD"

SCRIPTS = '<script>window.ran=1</script><img src=x onerror="window.ran=1"><a href="//a.test">a</a>'
HOSTILE = {
    SCRIPTS: SCRIPTS,
    "pay \u202eecila\u2069\u2067\u200f ברכה": "pay \ufffdecila\ufffd\ufffd\u200f ברכה",
    "Z" + "\u0301\u0316" * 500: "Z" + "\u0301\u0316" * 2,
    "🙂" * 512: "🙂" * 512,
    "W" * 2_048: "W" * 2_048,
    "a" + "\n" * 2_000 + "b": "a" + "\n" * 2_000 + "b",
}
"""What is sent, and what is shown of it."""
LAYOUT = """(chat) => {
  const log = chat.querySelector("[role=log]");
  const edges = (part) => part.getBoundingClientRect();
  const messages = [...log.querySelectorAll("article")];
  const overflows = (part) => part.scrollWidth > part.clientWidth;
  const isTurned = (head) => edges(head.firstChild).right > edges(head.lastChild).left;
  return {
    isWider: [document.documentElement, log, ...messages].some(overflows),
    isTaller: messages.some((it) => edges(it).height > 250),
    isTurned: [...log.querySelectorAll(".message-head")].some(isTurned),
    isPushedOut: edges(chat.querySelector("textarea")).bottom > edges(chat).bottom,
    hasMarkup: log.querySelector("script, img, a, iframe") !== null,
    hasRun: "ran" in window,
  };
}"""


@pytest.fixture(scope="module")
def wallets(cluster):
    """New accounts that can pay the bond of a room; each test takes its own."""
    return iter(funded_many(cluster.layout, 16, {"XOM": 100_000}))


@pytest.fixture
def program(cluster, wallets):
    """A function for a trader of the SDK, by default a new one, on the last node."""

    @contextmanager
    def connected(holder):
        wallet = Wallet.from_hex(holder.secret)
        with Trader.connect(cluster.state.nodes[-1].api, wallet) as trader:
            trader.wait_executed(trader.authorize(Scope.TRADE | Scope.TRANSFER | Scope.CHAT).id)
            yield trader

    with ExitStack() as stack:
        yield lambda holder=None: stack.enter_context(connected(holder or next(wallets)))


def fresh(word):
    """A name or a text that no other test has used in this network."""
    return f"{word}{secrets.token_hex(3)}"


def open_room(owner, **settings):
    room = fresh("room")
    owner.confirm(owner.rooms.set_room(room, **settings))
    return f"#{room}"


def enter(page, room):
    page.get_by_role("tab", name="Rooms").click()
    page.get_by_role("button", name=re.compile(f"^{room}")).click()


def field(page):
    return page.get_by_role("textbox", name="Message")


def write(page, text):
    field(page).fill(text)
    field(page).press("Enter")
    expect(field(page)).to_have_value("")


def message(page, text):
    """The message with these words of its own, not one that quotes them."""
    words = page.locator(".message-text", has_text=text)
    return page.get_by_role("log").get_by_role("article").filter(has=words)


def act(page, text, deed):
    message(page, text).get_by_role("button", name="Actions").press("Enter")
    page.get_by_role("dialog").get_by_role("button", name=deed).click()


def heard(messages, kind, text=""):
    """The next message of a kind that the SDK has checked."""
    return next(one for one in messages if isinstance(one.body, kind) and text in one.text)


def test_two_browsers_and_a_program_talk_in_a_markets_room(sign_in, wallets, program):
    sdk, name, hello = program(), fresh("ann_"), fresh("hello ")
    ann, bob = (sign_in(node, wallet=next(wallets), path=f"#/trade/{MARKET}") for node in (0, -1))
    ann.get_by_role("button", name="Your name and chat settings").click()
    ann.get_by_role("textbox", name="Your name").fill("<b>ann</b>")
    ann.keyboard.press("Enter")
    expect(ann.get_by_role("dialog")).to_contain_text("A name has 3 to 20 characters")
    ann.get_by_role("textbox", name="Your name").fill(name)
    ann.keyboard.press("Enter")
    expect(ann.get_by_role("dialog")).to_contain_text(f"You are called {name}.")
    ann.keyboard.press("Escape")

    with sdk.listen(MARKET) as stream:
        messages = (one for one in stream if one.account == ann.wallet.address.lower())
        field(ann).fill("hel")
        expect(bob.get_by_text(f"{name} is writing")).to_be_visible()
        write(ann, hello)
        first = heard(messages, Say)
        assert first.text == hello
        expect(message(bob, hello)).to_have_accessible_name(name)

        act(bob, hello, "Reply")
        write(bob, f"re {name}")
        expect(message(ann, f"re {name}")).to_contain_text(hello)
        expect(ann.locator(".messages > [aria-live=polite]")).to_contain_text(f"writes: re {name}")
        expect(bob.locator(".messages > [aria-live=polite]")).to_be_empty()

        sdk.say(MARKET, React(from_text(first.cid), "🚀"))
        message(ann, hello).get_by_role("button", name="🚀 1").click()
        assert heard(messages, React).body == React(from_text(first.cid), "🚀")
        message(ann, hello).get_by_role("button", name="🚀 2", pressed=True).click()
        heard(messages, Retract)
        expect(message(bob, hello).get_by_role("button", name="🚀 1")).to_be_visible()

        field(ann).fill("half a thought")
        act(ann, hello, "Edit")
        field(ann).fill(f"{hello}, all")
        field(ann).press("Enter")
        expect(field(ann)).to_have_value("half a thought")
        assert heard(messages, Edit).body == Edit(from_text(first.cid), f"{hello}, all")
        expect(message(bob, f"{hello}, all")).to_contain_text("edited")

    act(ann, hello, "Delete")
    expect(bob.get_by_text(hello)).to_have_count(0)
    ann.reload()
    expect(field(ann)).to_have_value("half a thought")

    sdk.say(MARKET, f"{hello} for a moment", lasts_s=4)
    expect(message(bob, hello)).to_contain_text("until")
    expect(message(bob, hello)).to_have_count(0)

    act(ann, f"re {name}", "Author")
    ann.get_by_role("button", name="Mute").click()
    expect(message(ann, f"re {name}")).to_have_count(0)
    ann.get_by_role("button", name="Your name and chat settings").click()
    ann.get_by_role("button", name="Unmute").click()
    ann.keyboard.press("Escape")
    expect(message(ann, f"re {name}")).to_be_visible()


def test_moderators_decide_and_anybody_reads_the_history(sign_in, visit, wallets, program):
    wallet, owner, guests = next(wallets), program(), [program() for _ in range(5)]
    room = open_room(
        owner, about="<i>All</i> welcome", moderators=[bytes.fromhex(wallet.address[2:])]
    )
    oldest = owner.say(room, "the first word")
    for number in range(50):
        guests[number % 5].say(room, f"word {number}.")
    owner.say(room, Pin(from_text(oldest), True))

    reader = visit(-1)
    enter(reader, room)
    expect(reader.get_by_role("button", name="Connect a wallet to write")).to_be_visible()
    expect(message(reader, "word 49.")).to_be_in_viewport()
    reader.get_by_role("button", name="Pinned: 1").click()
    expect(reader.get_by_role("dialog")).to_contain_text("the first word")
    reader.keyboard.press("Escape")
    reader.get_by_role("button", name="Search").click()
    reader.get_by_role("textbox", name="Words").fill("FIRST")
    reader.keyboard.press("Enter")
    expect(reader.get_by_role("dialog").get_by_role("article")).to_have_text([re.compile("first")])
    reader.keyboard.press("Escape")
    reader.get_by_role("button", name="Show older messages").click()
    expect(reader.get_by_role("log").get_by_role("article")).to_have_count(51)
    expect(message(reader, "word 1.")).to_be_in_viewport()
    message(reader, "word 1.").get_by_role("button", name="Actions").press("ArrowDown")
    expect(message(reader, "word 2.").get_by_role("button", name="Actions")).to_be_focused()

    reader.get_by_role("tab", name=MARKET).click()
    owner.say(room, "buy my coin")
    reader.get_by_role("tab", name="Rooms 1 unread").click()
    expect(reader.get_by_role("log").get_by_text("New", exact=True)).to_be_visible()
    expect(reader.get_by_role("tab", name="Rooms", exact=True)).to_be_visible()

    moderator = sign_in(wallet=wallet)
    enter(moderator, room)
    message(moderator, "buy my coin").get_by_role("button", name="Actions").press("Enter")
    moderator.get_by_role("textbox", name="Reason").fill("spam")
    moderator.get_by_role("button", name="Hide").click()
    expect(message(reader, "Hidden by a moderator: spam")).to_be_visible()
    expect(reader.get_by_text("buy my coin")).to_have_count(0)
    with owner.listen(room) as messages:
        assert heard(messages, Hide).body.reason == "spam"
        act(moderator, "Hidden by", "Ban")
        assert heard(messages, Ban).body.account == owner.address
    owner.say(room, "buy it now")
    expect(message(reader, "the author was banned")).to_be_visible()
    assert serious_faults(reader) == []


def test_what_people_write_stays_text_and_in_its_place(sign_in, wallets, program):
    sdk = program()
    room = open_room(sdk, about=SCRIPTS)
    cids = [sdk.say(room, text) for text in HOSTILE]
    sdk.say(room, React(from_text(cids[0]), "\u202e<b>" + "﷽" * 8))
    sdk.say(room, Say("\u200fברכה", from_text(cids[1])))
    page = sign_in(wallet=next(wallets), screen=PHONE, color_scheme="light")
    page.get_by_role("tab", name="Chat").click()
    enter(page, room)
    texts = page.get_by_role("log").locator(".message-text")
    expect(texts).to_have_count(len(HOSTILE) + 1)
    assert texts.all_text_contents() == [*HOSTILE.values(), "\u200fברכה"]
    expect(field(page)).to_be_in_viewport(ratio=1)
    chat = page.locator(".area-details")
    assert [fault for fault, holds in chat.evaluate(LAYOUT).items() if holds] == []
    assert serious_faults(page) == []


def test_files_are_checked_and_only_ever_saved(sign_in, wallets, program, tmp_path):
    sdk, path = program(), tmp_path / "page.html"
    room, content = open_room(sdk), SCRIPTS.encode() + random.randbytes(600_000)
    path.write_bytes(content)
    cid = sdk.put_file(path).cid
    sdk.say(room, f"<img src=x> {'א' * 200}\u202egnp.html: /ipfs/{cid}")
    page = sign_in(wallet=next(wallets))
    enter(page, room)
    card = page.get_by_role("log").get_by_role("button", name="Download")
    expect(card).to_contain_text("600.1 kB")
    expect(card.locator(".file-ending")).to_have_text(".html")
    expect(card.locator(".file-ending")).to_be_in_viewport(ratio=1)

    headers = {"access-control-allow-origin": "*"}
    page.route("**/v1/files/*", lambda route: route.fulfill(body=content[:-1], headers=headers))
    card.click()
    expect(page.get_by_role("log")).to_contain_text("sent other bytes than the file's")
    page.unroute_all(behavior="wait")
    with page.expect_download() as saving:
        card.click()
    assert saving.value.suggested_filename.endswith(".html")
    assert saving.value.path().read_bytes() == content
    assert not any(page.get_by_role("region", name="Chat").evaluate(LAYOUT).values())

    mine = {"name": "my\u202efdp.bin", "mimeType": "text/html", "buffer": content[::-1]}
    page.get_by_label("Time until nodes delete").select_option("600000")
    page.get_by_label("Share a file").set_input_files(mine)
    with sdk.listen(room) as messages:
        page.get_by_role("button", name=f"Share in {room}").click()
        told = heard(messages, Say, "fdp.bin")
    assert told.until_ms == told.time_ms + 600_000
    name, cid = told.text.split(": /ipfs/")
    sdk.get_file(cid, path)
    assert (name, path.read_bytes()) == ("myfdp.bin", content[::-1])
