"""The machine's Chromium, headless, and what tests of the page do with it."""

import ctypes
import os
import queue
import shutil
import sys
import threading
from contextlib import contextmanager
from pathlib import Path

import trio
from anycorn.utils import LifespanFailureError
from playwright.sync_api import sync_playwright

from outcry.cli.page import serve
from outcry.node.api.page import Page, Start

WAIT_MS = 30_000
DESKTOP = {"viewport": {"width": 1440, "height": 900}}
PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True}
NO_CHROMIUM = "needs Chromium, on PATH or in CHROMIUM: apt-get install chromium-headless-shell"
AXE = Path(__file__).resolve().parents[2] / "web/node_modules/axe-core/axe.min.js"
PR_CAPBSET_DROP, CAP_SYS_NICE = 24, 23


def chromium():
    """The program, or None if this machine has none."""
    names = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
    return os.environ.get("CHROMIUM") or next(filter(None, map(shutil.which, names)), None)


def forbid_higher_priorities():
    """Keep child processes from raising their priority, which only those of root could do.

    Chromium would raise that of its media threads, and starve the page's workers and the nodes.
    """
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_CAPBSET_DROP, CAP_SYS_NICE, 0, 0, 0)


@contextmanager
def open_browser(*switches):
    assert chromium(), NO_CHROMIUM
    forbid_higher_priorities()
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(
            executable_path=chromium(), args=["--disable-gpu", *switches]
        )


def falsify(page, path, change):
    """Have the node's answers changed, until `page.unroute_all`."""

    def answer(route):
        change(body := route.fetch().json())
        route.fulfill(json=body)

    page.route(lambda url: url.partition("?")[0].endswith(path), answer)


def fits(page):
    """Whether the view is no wider than the screen."""
    return page.locator("main").evaluate("main => main.scrollWidth <= main.clientWidth")


def serious_faults(page):
    """What axe-core finds serious or critical in the page as it is now, a line each."""
    if not page.evaluate("'axe' in window"):
        page.evaluate(AXE.read_text())
    return [
        f"{fault['id']}: {place['html'][:200]}: {place['failureSummary']}"
        for fault in page.evaluate("axe.run({resultTypes: ['violations']})")["violations"]
        for place in fault["nodes"]
        if fault["impact"] in {"serious", "critical"}
    ]


@contextmanager
def served(folder, nodes, chains=()):
    """The address of a build, served as by `outcry page`, which asks these nodes."""
    told, scope = queue.Queue(), trio.CancelScope()

    def announce(url):
        told.put((url, trio.lowlevel.current_trio_token()))

    async def run():
        try:
            with scope:
                await serve(Page.read(folder), Start(nodes, None, chains), 0, announce)
        except* LifespanFailureError:  # how the server reports that it was cancelled
            assert scope.cancel_called

    thread = threading.Thread(target=trio.run, args=[run])
    thread.start()
    url, token = told.get(timeout=WAIT_MS / 1_000)
    try:
        yield url
    finally:
        token.run_sync_soon(scope.cancel)
        thread.join()
