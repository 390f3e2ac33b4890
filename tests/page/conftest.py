"""A real Chromium with the page that a real node serves.

    def test_prices_show(visit):
        page = visit()                  # or visit(node=-1, screen=PHONE, path="#/network")
        expect(page.get_by_role("status")).to_have_text("Live")

A test fails if its page throws, or breaks its content policy. While you work on the page, set
OUTCRY_PAGE_DEVNET to the directory of a running devnet, and OUTCRY_PAGE_FOLDER to a build.
"""

import os
from contextlib import ExitStack
from pathlib import Path

import pytest
from playwright.sync_api import expect

from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.testing import local_node
from tests.page.browser import DESKTOP, NO_CHROMIUM, WAIT_MS, chromium, open_browser, served
from tests.page.wallet import connect, funded, install

IDLE_MS = 500
WITHOUT_PREFETCH = """addEventListener("DOMContentLoaded", () => {
  for (const list of document.querySelectorAll("meta[name=later]")) list.remove();
})"""

expect.set_options(timeout=WAIT_MS)


def pytest_itemcollected(item):
    if {"cluster", "browser"} & set(item.fixturenames):
        item.add_marker(pytest.mark.process)


@pytest.fixture(scope="package", autouse=True)
def _little_work_in_the_background(tmp_path_factory):
    """A browser takes its time, and meanwhile a node in this process makes empty blocks and polls
    its chain. Node.js compiles web/protocol once, rather than for each script."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("outcry.testing._validator.FOLLOW_MS", IDLE_MS)
        patch.setattr("outcry.testing._node.POLL_MS", IDLE_MS)
        patch.setenv("NODE_COMPILE_CACHE", str(tmp_path_factory.getbasetemp() / "compiled"))
        yield


@pytest.fixture(scope="package")
def validators(tmp_path_factory):
    """Four validators and their chain, shared by the files that need them; leave them running."""
    with Cluster(tmp_path_factory.mktemp("cluster") / "the state") as made:
        made.up(Plan(validators=4, traders=0))
        yield made


@pytest.fixture(scope="module")
def cluster(request, tmp_path_factory):
    """The network of a file: `validators` if it has the mark `cluster`, else a node in this
    process."""
    if running := os.environ.get("OUTCRY_PAGE_DEVNET"):
        yield Cluster(Path(running))
    elif request.node.get_closest_marker("cluster"):
        yield request.getfixturevalue("validators")
    else:
        folder = tmp_path_factory.mktemp("network")
        with local_node(folder, vault=True, realtime=True):
            yield Cluster(folder)


@pytest.fixture(scope="module")
def browser():
    if not chromium() and not os.environ.get("CI"):
        pytest.skip(NO_CHROMIUM)
    with open_browser() as opened:
        yield opened


@pytest.fixture
def address_of(cluster):
    """A function from a node's number to the address of its page."""
    with ExitStack() as stack:

        def find(node):
            api = cluster.state.nodes[node].api
            folder = os.environ.get("OUTCRY_PAGE_FOLDER")
            return stack.enter_context(served(Path(folder), [api])) if folder else f"{api}/"

        yield find


@pytest.fixture
def visit(browser, address_of):
    """A function that opens the page in a browser that has never seen it.

    `before(page)` runs ahead of the page, to install a wallet; `url` is used instead of a node's.
    Only a page that `prefetches` loads the parts that it has not needed yet, which costs seconds.
    """
    contexts, mistakes = [], []

    def hear(message):
        if "Content Security Policy" in message.text:
            mistakes.append(message.text)

    def open_page(
        node=0, *, path="", screen=DESKTOP, before=None, url=None, prefetches=False, **options
    ):
        contexts.append(browser.new_context(**{"color_scheme": "dark"} | screen | options))
        contexts[-1].set_default_timeout(WAIT_MS)
        if not prefetches:
            contexts[-1].add_init_script(WITHOUT_PREFETCH)
        page = contexts[-1].new_page()
        page.on("pageerror", lambda error: mistakes.append(error.stack or error.message))
        page.on("console", hear)
        page.on("requestfailed", lambda lost: print(lost.url, lost.failure))  # shown on a failure
        if before:
            before(page)
        page.goto((url or address_of(node)) + path)
        return page

    yield open_page
    for context in contexts:
        context.close()
    assert mistakes == []


@pytest.fixture
def sign_in(cluster, visit):
    """A function like `visit` whose page has a connected trader: the `wallet`, or a new one with
    money. The page has it as `page.wallet`."""

    def open_page(node=0, *, wallet=None, **options):
        wallet = wallet or funded(cluster.layout)
        page = visit(node, before=lambda page: install(page, wallet), **options)
        connect(page)
        page.wallet = wallet
        return page

    return open_page


@pytest.fixture
def signed_in(sign_in):
    """A page with a new, funded, connected trader."""
    return sign_in()
