"""Checks a view that `test_every_view` does not reach, and saves pictures as that test does."""

import os

from tests.page.browser import DESKTOP, PHONE, serious_faults
from tests.waiting import wait_until

FITS = "parts => parts.every((part) => part.scrollWidth <= part.clientWidth)"


def check_both_screens(page, view):
    for name, screen in ("phone", PHONE), ("desktop", DESKTOP):
        page.set_viewport_size(screen["viewport"])
        wait_until(lambda: page.locator("html, main, dialog").evaluate_all(FITS))
        assert serious_faults(page) == []
        if folder := os.environ.get("OUTCRY_PAGE_SCREENSHOTS"):
            page.screenshot(path=f"{folder}/chromium-{name}/{view}.png")
