"""The explorer's search, and the links between its views."""

import re

from playwright.sync_api import expect

from outcry.primitives.ipfs.cid import from_text
from tests.page.browser import serious_faults
from tests.page.trading import fact, open_view, rows
from tests.waiting import recorded_block


def search(page, text):
    open_view(page, "Explorer")
    expect(page.get_by_role("heading", level=1)).to_have_text("Network")
    page.get_by_role("searchbox").fill(text)
    page.keyboard.press("Enter")


def test_one_search_finds_blocks_envelopes_accounts_and_validators(node, bob, visit):
    status = bob.wait_executed(bob.sell("XOM-USD", "10", "1").id)
    block, page = recorded_block(node.url, status.height), visit(path="#/network")
    for text in (f" #{status.height} ", block["cid"], from_text(block["cid"])[-32:].hex().upper()):
        search(page, text)
        expect(fact(page, "Hash")).to_contain_text(block["cid"])
    rows(page, "Envelopes").get_by_title(status.id).click()
    fact(page, "Sender").get_by_role("link").click()
    expect(fact(page, "Name")).to_have_text("bob")
    page.reload()
    expect(rows(page, "Balances", "XOM")).to_contain_text("10 XOM")
    assert serious_faults(page) == []

    address = fact(page, "Address").locator("code").inner_text()
    for text, name in (("@Bob", "bob"), (address, "bob"), ("v0", "v0")):
        search(page, text)
        expect(fact(page, "Name")).to_have_text(name)
    expect(page.locator("main a[href^=http]")).to_have_count(0)  # a development chain
    search(page, fact(page, "Operator").locator("code").get_attribute("title"))
    matches = page.get_by_role("region", name="Matches")
    expect(matches.get_by_role("term")).to_have_text(["Account", "Validator"])

    search(page, status.id)
    expect(fact(page, "State")).to_contain_text("Executed")
    page.go_back()
    expect(page).to_have_url(re.compile("#/explorer$"))
    for text in ("nobody", "9" * 15, "9" * 42, "0x" + "ab" * 32, block["batch"], "../status?%"):
        search(page, text)
        expect(page.get_by_role("main")).to_contain_text("has found nothing")
