"""The site that `make docs` builds: its links and its search, in a real browser.

The whole site takes a minute to build, so the small size has only a few of its pages.
"""

import os
import re
import subprocess
import sys
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, urlsplit

import pytest
from playwright.sync_api import expect

from tests.page.browser import DESKTOP, NO_CHROMIUM, WAIT_MS, chromium, open_browser
from tests.sizes import sized
from tests.test_tidy import ROOT

pytestmark = [pytest.mark.process, pytest.mark.xdist_group("manual-site")]

FEW_PAGES = [
    "-Dinclude_patterns=README.md,docs/README.md,docs/fairness.md,docs/troubleshooting.md",
    "-Dsuppress_warnings=misc.highlighting_failure,myst.xref_missing,toc",  # of the absent pages
]
# Each query, with the pages that have to come first, in any order.
SEARCHES = {
    "PnL": ["trading/risk", "trading/perpetuals"],
    "MEV": ["fairness"],
    "backup": ["trading/wallet-backup", "operations/backup"],
    "node does not sync": ["troubleshooting"],
    "node not syncing": ["troubleshooting"],
    "stuck withdrawal": ["troubleshooting"],
    "forgot password": ["troubleshooting"],
    "disk full": ["troubleshooting"],
    "seed phrase": ["trading/wallet-backup"],
    "ZK rollup": ["trading/states"],
    "governance": ["operations/governance"],
    "auto-deleveraging": ["trading/perpetuals"],
    "AMM": ["trading/liquidity"],
    "slashing": ["internals/participation"],
    "trailing stop": ["trading/orders"],
    "E021": ["reference/errors"],
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    command = [sys.executable, "-m", "sphinx", "-qW", "-c", "docs/site", ".", str(folder)]
    command += sized(FEW_PAGES, [])
    built = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert built.returncode == 0, built.stderr
    return folder


@pytest.fixture(scope="module")
def address(site):
    handler = partial(SimpleHTTPRequestHandler, directory=site)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


@pytest.fixture(scope="module")
def browser():
    if not chromium() and not os.environ.get("CI"):
        pytest.skip(NO_CHROMIUM)
    with open_browser() as opened:
        yield opened


@pytest.fixture
def page(browser, address):
    """Open the first page. Requests to other hosts are blocked, and fail the test."""
    foreign = []

    def block(route):
        foreign.append(route.request.url)
        route.abort()

    with browser.new_context(**DESKTOP) as context:
        context.route(re.compile(f"^(?!{re.escape(address)}|file:)"), block)
        opened = context.new_page()
        opened.goto(address)
        yield opened
    assert foreign == []


def search(page, query):
    """Type a query, and return the pages that it finds, best first."""
    page.get_by_placeholder("Search").fill(query)
    page.keyboard.press("Enter")
    expect(page.locator(".search-summary")).not_to_be_empty(timeout=WAIT_MS)
    links = page.locator("ul.search > li > a").evaluate_all("all => all.map(link => link.href)")
    return list(dict.fromkeys(re.sub(r".*/docs/|\.html.*", "", link) for link in links))


@pytest.mark.parametrize("query", sized(["disk full"], SEARCHES))
def test_a_search_finds_the_right_page_first(page, query):
    found, expected = search(page, query), SEARCHES[query]
    assert set(found[: len(expected)]) == set(expected), found


def test_the_search_works_without_a_server(page, site):
    page.goto((site / "index.html").as_uri())
    assert search(page, "MEV")[0] == "fairness"


def test_no_link_is_dead_and_nothing_is_loaded_from_another_host(site):
    pages = {path: path.read_text() for path in site.rglob("*.html")}
    assert site / sized("docs/fairness.html", "docs/reference/sdk.html") in pages
    wrong = []
    for path, html in pages.items():
        for tag, link in set(re.findall(r'<(\w+)[^<>]* (?:href|src)="([^"]+)"', html)):
            url = urlsplit(unquote(link))
            target = (path.parent / url.path).resolve() if url.path else path
            if url.netloc:
                is_good = tag == "a"
            elif url.fragment:
                is_good = f'id="{url.fragment}"' in pages.get(target, "")
            else:
                is_good = target.is_file()
            if not is_good:
                wrong.append((path.name, link))
    assert wrong == []
