"""A random day of trading: each row, time and notice of the page is held against the API."""

import json
import time
from contextlib import ExitStack, contextmanager
from decimal import Decimal
from pathlib import Path
from random import Random

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.testing import local_node
from tests.client.terms.trusting import accept_any
from tests.page.browser import WAIT_MS
from tests.page.day.episodes import BTC, ETH, MARKETS, REPEATABLE, SPOT, TELLING, end_of_market
from tests.page.day.expected import FORCED, Expected
from tests.page.wallet import BrowserWallet, connect, install
from tests.sizes import sized

NOTICES_MAX = 3
LOOK_MS = 200


@pytest.fixture
def node(tmp_path):
    with local_node(tmp_path / "network") as running:
        yield running


@pytest.fixture
def cluster(node, tmp_path):  # noqa: ARG001
    return Cluster(tmp_path / "network")


def eventually(page, check):
    """Read the page until it passes a check, and return that reading."""
    deadline = time.monotonic() + WAIT_MS / 1_000
    while True:
        page.wait_for_timeout(LOOK_MS)
        shown = json.loads(page.evaluate("readPage()"))
        try:
            check(**shown)
        except AssertionError:
            if time.monotonic() > deadline:
                raise
        else:
            return shown


def is_warning(text):
    return text.startswith("Your position in")


class Day:
    """Three traders, and the page of the first. It is checked after each step."""

    def __init__(self, seed, node, traders, page, tab):
        self.random, self.node, self.page, self.tab = Random(seed), node, page, tab
        self.me, self.other, self.loser = traders
        self.marks = {BTC: 60_000, ETH: 3_000}
        self.expected = Expected(self.me, MARKETS, node)
        self._told = len(json.loads(page.evaluate("readPage()"))["told"])
        self._is_offline = False

    def size(self):
        return Decimal(self.random.randint(5, 30)) / 100

    def do(self, sent, trader=None):
        (trader or self.me).confirm(sent)
        self.check()

    def wait(self, steps, step=1):
        for _ in range(steps):
            self.node.advance(step, step=step)
            self.check()

    def move(self, market, mark):
        self.marks[market] = mark
        self.node.set_price(market.split("-")[0], mark)
        self.check()

    def quote(self, market, around=None):
        """Offer both sides near a price, by default the mark, and return it."""
        other, price = self.other, around or self.marks[market]
        other.confirm(other.cancel_all(market))
        sides = other.order(market, "buy", 5, price - 1), other.order(market, "sell", 5, price + 1)
        other.confirm(other.batch(sides))
        return price

    def risk(self, trader, against=None):
        """Open an isolated long position at the highest leverage, and return the mark."""
        seller, mark = against or self.other, self.marks[BTC]
        seller.confirm(seller.sell(BTC, "0.1", mark))
        order = trader.order(BTC, "buy", "0.1", mark)
        self.do(trader.perpetuals.isolate(order, Decimal(mark * 116) / 100_000, 100), trader)
        return mark

    def crash(self):
        """Let the mark fall through an empty book."""
        self.other.confirm(self.other.cancel_all(BTC))
        self.move(BTC, self.marks[BTC] * 988 // 1_000)

    @contextmanager
    def offline(self):
        self.page.context.set_offline(True)
        self.page.evaluate("closeSockets()")
        self._is_offline = True
        yield
        self._is_offline = False
        self.page.context.set_offline(False)
        self.check()

    def check(self):
        """The page that was never reloaded has the API's rows, and has told the news once."""
        if self._is_offline:
            return
        before = self.expected
        self.expected = now = Expected(self.me, MARKETS, self.node, before)
        wanted, news = now.tables(), now.news(before)

        def compare(tables, told, **_):
            assert list(tables) == [*wanted, "Balances"]
            for label, rows in wanted.items():
                for row, shown in zip(rows, tables[label], strict=False):
                    assert {title: shown.get(title) for title in row} == row
                assert len(tables[label]) == len(rows)
            new = [text for text in told[self._told :] if not is_warning(text)]
            assert set(new) <= news
            assert len(set(new)) == len(new) >= min(len(news), NOTICES_MAX)
            assert now.warnings() - before.warnings() <= set(told[self._told :])

        reading = eventually(self.page, compare)
        # This is not waited for: every notice goes away in time.
        assert set(filter(is_warning, reading["notices"])) <= now.warnings()
        self._told = len(reading["told"])
        if now.warnings():
            self.check_reloaded()

    def check_reloaded(self):
        """A tab that loads the page now has the same cells, and no notice but the warnings."""

        def compare(tables, told, **_):
            assert tables == json.loads(self.page.evaluate("readPage()"))["tables"]
            assert set(told) == self.expected.warnings()

        self.tab.goto(self.page.url)
        eventually(self.tab, compare)
        self.tab.goto("about:blank")


@pytest.mark.parametrize("seed", sized([1], [2, 3]))
@pytest.mark.long
def test_the_page_shows_what_the_api_says_live_and_reloaded(seed, node, cluster, visit):
    wallet = BrowserWallet(cluster.layout)

    def prepare(page):
        install(page, wallet)
        page.add_init_script(path=Path(__file__).with_name("watching.js"))

    with ExitStack() as stack:
        traders = []
        for holder in (Wallet.from_hex(wallet.secret), Wallet.create(), Wallet.create()):
            node.deposit(holder.address, USD=100_000, XOM=100_000)
            trader = stack.enter_context(Trader.connect(node.url, holder, approve_terms=accept_any))
            trader.confirm(trader.authorize())
            trader.confirm(trader.perpetuals.add_margin("USD", 50_000))
            traders.append(trader)
        place = {"timezone_id": "UTC", "locale": "en-US"}
        page = visit(path=f"#/trade/{SPOT}", before=prepare, prefetches=True, **place)
        connect(page)
        tab = page.context.new_page()
        prepare(tab)
        day = Day(seed, node, traders, page, tab)
        episodes = sized([*TELLING], [*REPEATABLE * 2, end_of_market])
        day.random.shuffle(episodes)
        for episode in episodes:
            print(episode.__name__)  # shown on a failure
            episode(day)
        day.check_reloaded()
    if end_of_market in episodes:
        assert_everything_has_happened(day)


def assert_everything_has_happened(day):
    """A whole day has each cause of a fill, and each rare end of an order."""
    assert {fill.cause for fill in day.expected.fills} == {"maker", "taker", "private", *FORCED}
    statuses = {order.status for order in day.expected.orders.values()}
    assert statuses >= {"triggered", "other", "replaced", "expired", "unfilled", "refused"}
    assert any(order.kind == "backstop" and order.filled for order in day.expected.orders.values())
