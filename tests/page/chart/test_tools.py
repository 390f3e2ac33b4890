"""Indicators and drawn lines on the chart."""

from statistics import mean

import pytest
from playwright.sync_api import expect

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.testing import local_node
from tests.page.browser import serious_faults
from tests.page.test_market import middle
from tests.page.trading import press

MARKET = "XOM-USD"
PATH = f"#/trade/{MARKET}"
CLOSES = [(1_000 + minute + minute**2 % 11) / 1_000 for minute in range(32)]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Its market has a candle for each of the `CLOSES`."""
    folder = tmp_path_factory.mktemp("network")
    with (
        local_node(folder) as node,
        Trader.connect(node.url, node.wallet(XOM=1_000)) as seller,
        Trader.connect(node.url, node.wallet(USD=1_000)) as buyer,
    ):
        for trader in seller, buyer:
            trader.confirm(trader.authorize())
        for close in CLOSES:
            node.advance(60, step=60)
            seller.confirm(seller.sell(MARKET, "10", f"{close}"))
            buyer.confirm(buyer.buy(MARKET, "10", f"{close}"))
        yield Cluster(folder)


def line(page, name):
    return page.get_by_role("slider", name=name, exact=True)


def ticks(element):
    return int(element.get_attribute("aria-valuenow"))


def add_indicators(page, *names):
    press(page, "Indicators")
    for name in names:
        press(page, f"Add {name}")


def test_indicators_and_lines_are_remembered_for_their_market(visit):
    page = visit(path=PATH)
    legend = page.get_by_role("list", name="Indicators").get_by_role("listitem")
    add_indicators(page, "MA", "EMA", "Bollinger", "VWAP", "RSI", "MACD")
    period = page.get_by_role("group", name="MA", exact=True).get_by_label("Period")
    period.fill("5")
    period.fill("0")
    expect(page.get_by_role("dialog")).to_contain_text("Enter 2 to 500")
    expect(legend.first).to_have_text(f"MA 5 {mean(CLOSES[-5:]):.4f}")
    page.get_by_role("group", name="RSI").get_by_label("Period").fill("7")
    assert serious_faults(page) == []
    press(page, "Remove EMA")
    press(page.get_by_role("dialog"), "Close")

    press(page, "Draw a trend line")
    for position in {"x": 200, "y": 220}, {"x": 600, "y": 120}:
        page.locator(".sketch").click(position=position)
    first, second = (line(page, f"End {end} of the trend line") for end in (1, 2))
    before, (x, y) = (ticks(first), ticks(second)), middle(second)
    page.mouse.move(x, y)
    page.mouse.down()
    page.mouse.move(x + 50, y - 40)
    page.mouse.up()
    assert ticks(first) == before[0] < before[1] < ticks(second)

    page.get_by_role("button", name="Draw a horizontal line").press("Enter")
    level = line(page, "Horizontal line")
    expect(level).to_be_focused()
    placed = ticks(level)
    level.press("Shift+ArrowUp")
    assert (moved := ticks(level)) > placed
    assert serious_faults(page) == []

    page.evaluate("location.hash = '#/trade/BTC-PERP'")
    expect(legend).to_have_count(0)
    expect(level).to_be_hidden()
    page.go_back()
    page.reload()
    page.get_by_role("radio", name="5m", exact=True).check()
    expect(legend).to_have_count(5)
    assert ticks(level) == moved
    level.press("Delete")
    expect(level).to_have_count(0)
    expect(line(page, "Trend line")).to_have_count(1)
