"""What the page shows while it is measured: a busy market, and a trader who has a stake in it."""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx
from playwright.sync_api import Browser, Page

from benchmarks.busy_market import busy_market
from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from tests.page.browser import served
from tests.page.wallet import BrowserWallet, connect, funded_many, install

MARKET, SIZE = "BTC-PERP", "0.05"
POSITION, MARGIN = "0.25", "20000"
EXIT_PPM = 8_000  # from the mark; orders rest half as far from it
_PPM = 1_000_000

_COUNT_UPDATES = """window.bookUpdates = 0;
window.WebSocket = class extends WebSocket {
    constructor(...given) {
        super(...given);
        this.addEventListener("message", ({data}) => {
            if (data.includes('"channel":"book"')) bookUpdates++;
        });
    }
}"""


@dataclass(frozen=True)
class Scene:
    """The market's page at `url`, and one account: as a `trader` of the SDK, and in a `wallet`."""

    url: str
    trader: Trader
    wallet: BrowserWallet

    def price(self, ppm: int) -> str:
        """The price so far from the mark."""
        mark = self.trader.perpetuals.market(MARKET).mark or 0
        return str(self.trader.grid(MARKET).price_text(mark + mark * ppm // _PPM))

    def take_position(self, exit_ppm: int = EXIT_PPM) -> None:
        """Buy, set a take-profit and a stop-loss, and leave orders on both sides of the book."""
        trader = self.trader
        trader.confirm(trader.buy(MARKET, POSITION))
        exits = {"take_profit": self.price(exit_ppm), "stop_loss": self.price(-exit_ppm)}
        trader.confirm(trader.perpetuals.protect(MARKET, **exits))
        bid = trader.order(MARKET, "buy", SIZE, self.price(-exit_ppm // 2))
        ask = trader.order(MARKET, "sell", SIZE, self.price(exit_ppm // 2))
        trader.confirm(trader.batch([bid, ask]))

    @contextmanager
    def signed_in(self, browser: Browser, screen: Mapping[str, Any]) -> Iterator[Page]:
        """The page with the wallet connected. Its variable `bookUpdates` counts those."""
        with browser.new_context(color_scheme="dark", **screen) as context:
            page = context.new_page()
            install(page, self.wallet)
            page.add_init_script(_COUNT_UPDATES)
            page.goto(self.url)
            connect(page)
            page.locator(".ladder-buy button").first.wait_for()
            page.mouse.move(0, 0)  # a ladder under the pointer holds still
            yield page


@contextmanager
def open_scene(cluster: Cluster, build: Path | None = None) -> Iterator[Scene]:
    """The page is the first node's, or a `build` that asks it. Others trade through the last."""
    first, last = cluster.state.nodes[0].api, cluster.state.nodes[-1].api
    with ExitStack() as stack:
        url = stack.enter_context(served(build, [first])) if build else f"{first}/"
        if ".js" not in httpx.get(url, trust_env=False).text:
            raise RuntimeError("the node has no page: build it with scripts/page, and start anew")
        maker, taker, own = funded_many(cluster.layout, 3, {"USD": 100_000})
        stack.enter_context(busy_market(last, MARKET, maker.secret, taker.secret))
        trader = stack.enter_context(Trader.connect(first, Wallet.from_hex(own.secret)))
        trader.confirm(trader.authorize())
        trader.confirm(trader.perpetuals.add_margin("USD", MARGIN))
        yield Scene(f"{url}#/trade/{MARKET}", trader, own)
        trader.confirm(trader.cancel_all())
