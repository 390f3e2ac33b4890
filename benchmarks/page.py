"""The trading page in Chromium, on a network of real validators: `python -m benchmarks.page`.

A connected trader with orders and a position watches a perpetual market whose book changes about
20 times a second. References are the project's aims, a blank page in the same browser under the
same load, and the Python SDK on the same network.

Chromium is headless and has no graphics card. Memory is that of scripts and the document after
garbage collection. `--screenshots docs/images` takes the README's pictures.
"""

import argparse
import gzip
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from statistics import median, quantiles

from playwright.sync_api import Browser, Page, Response

from benchmarks.rows import Row, show, write
from benchmarks.support.logs import quiet_logs
from benchmarks.support.page_history import traded_network
from benchmarks.support.page_scene import MARKET, SIZE, Scene, open_scene
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from tests.page.browser import DESKTOP, PHONE, open_browser

SECONDS = 120
TURNS = 6  # of each measurement
ORDERS_PER_TURN = 3
PIXEL_RATIO = 2  # of screenshots
SHOWN_EXIT_PPM = 3_000  # in screenshots: so near that the chart keeps its scale
RESTING_PPM = -20_000  # from the mark: such a bid stays in the book
FIRST_VIEW_S = 2  # what a page fetches so long after its prices show belongs to its first view
AIMS = {"KB": 300, "paint": 500, "updates": 20, "frame": 20, "busy": 25, "MB": 50, "order": 300}
BLANK, _BLANK_URL = "a blank page", "data:text/html,<p>blank"
_CODE = {"document", "script", "stylesheet", "font", "image"}

# The time of the frame after the one that has the book's first price.
_NOTE_PRICES = """window.pricesShown = new Promise((tell) => {
    const look = () => document.querySelector(".ladder-buy button")
        ? requestAnimationFrame(() => tell(performance.now())) : requestAnimationFrame(look);
    look();
})"""
_FIRST_PAINT = """() => new Promise((tell) => new PerformanceObserver((found) => {
    for (const paint of found.getEntriesByName("first-contentful-paint")) tell(paint.startTime);
}).observe({type: "paint", buffered: true}))"""
_FRAMES = """async (ms) => {
    const times = [await new Promise(requestAnimationFrame)];
    while (times.at(-1) - times[0] < ms) times.push(await new Promise(requestAnimationFrame));
    return times.slice(1).map((time, at) => time - times[at]);
}"""
# From the next click until a frame in which the table has one more open order.
_NOTE_ORDER = """() => {
    const count = () => [...document.querySelectorAll("table[aria-label=Orders] td")]
        .filter((cell) => cell.textContent === "Open").length;
    const before = count();
    window.orderShown = new Promise((tell, fail) => {
        setTimeout(() => fail(new Error("the order did not open within a minute")), 60_000);
        addEventListener("click", async ({timeStamp}) => {
            while (count() <= before) await new Promise(requestAnimationFrame);
            tell(performance.now() - timeStamp);
        }, {once: true, capture: true});
    });
}"""


def measure(browser: Browser, scene: Scene, seconds: float, turns: int = TURNS) -> list[Row]:
    """All rows; the market is watched for `seconds` in all."""
    rows = _loading_rows(browser, scene, turns)
    with scene.signed_in(browser, DESKTOP) as page:
        rows += _watching_rows(browser, page, seconds / turns, turns)
        return rows + _order_rows(page, scene, turns * ORDERS_PER_TURN)


def _row(
    name: str,
    unit: str,
    samples: Sequence[float],
    peer: str,
    value: float,
    ours: float | None = None,
) -> Row:
    ours = median(samples) if ours is None else ours
    kept = [round(sample, 2) for sample in samples]
    return Row(f"page: {name}", ours, peer, value, ours / value, unit, kept)


def _loading_rows(browser: Browser, scene: Scene, turns: int) -> list[Row]:
    """Visits of a browser that has nothing in its cache."""
    sizes, paints, prices, blanks = [], [], [], []
    for _ in range(turns):
        with browser.new_context(**DESKTOP) as context:
            blank = context.new_page()
            blank.goto(_BLANK_URL)
            blanks.append(blank.evaluate(_FIRST_PAINT))
        with browser.new_context(**DESKTOP) as context:
            page = context.new_page()
            answers: list[Response] = []
            page.on("response", lambda answer, kept=answers: kept.append(answer))
            page.add_init_script(_NOTE_PRICES)
            page.goto(scene.url)
            page.locator(".ladder-buy button").first.wait_for()
            prices.append(page.evaluate("pricesShown"))
            paints.append(page.evaluate(_FIRST_PAINT))
            page.wait_for_timeout(FIRST_VIEW_S * 1_000)
            code = [one.body() for one in answers if one.request.resource_type in _CODE]
            sizes.append(sum(len(gzip.compress(body)) for body in code) / 1_000)
    return [
        _row("first view, gzipped", "KB", sizes, "aim", AIMS["KB"]),
        _row("first paint", "ms", paints, "aim", AIMS["paint"]),
        _row("first paint", "ms", paints, BLANK, median(blanks)),
        _row("first prices", "ms", prices, f"first paint of {BLANK}", median(blanks)),
    ]


def _watching_rows(browser: Browser, page: Page, turn_s: float, turns: int) -> list[Row]:
    """Frames are timed apart from the main thread, because timing them is work for it."""
    tools = page.context.new_cdp_session(page)
    tools.send("Performance.enable")

    def counters() -> dict[str, float]:
        found = {
            one["name"]: one["value"] for one in tools.send("Performance.getMetrics")["metrics"]
        }
        return found | {"updates": page.evaluate("bookUpdates")}

    def memory_mb() -> float:
        tools.send("HeapProfiler.collectGarbage")
        heap = tools.send("Runtime.getHeapUsage")
        parts = ("usedSize", "embedderHeapUsedSize", "backingStorageSize")
        return float(sum(heap.get(part, 0) for part in parts)) / 1e6

    rates, busy, working, memory, frames, blank_frames = [], [], [], [], [], []
    with browser.new_context(**DESKTOP) as other:
        blank = other.new_page()
        blank.goto(_BLANK_URL)
        for _ in range(turns):
            before = counters()
            page.wait_for_timeout(turn_s * 1_000 / 3)
            grown = {name: value - before[name] for name, value in counters().items()}
            rates.append(grown["updates"] / grown["Timestamp"])
            busy.append(100 * grown["TaskDuration"] / grown["Timestamp"])
            working.append(100 * grown["ThreadTime"] / grown["Timestamp"])
            frames += page.evaluate(_FRAMES, turn_s * 1_000 / 3)
            blank_frames += blank.evaluate(_FRAMES, turn_s * 1_000 / 3)
            memory.append(memory_mb())
    slow, held = _p99(frames), "memory after garbage collection"
    return [
        _row("updates of the book", "1/s", rates, "aim", AIMS["updates"]),
        _row("frame time, p99", "ms", frames, "aim", AIMS["frame"], slow),
        _row("frame time, p99", "ms", frames, BLANK, _p99(blank_frames), slow),
        _row("main thread", "% busy", busy, "aim", AIMS["busy"]),
        _row("main thread, processor time", "% of a core", working, "aim", AIMS["busy"]),
        _row(f"{held}, most", "MB", memory, "aim", AIMS["MB"], max(memory)),
        _row(f"{held}, last", "MB", memory, "first", memory[0], memory[-1]),
    ]


def _p99(values: Sequence[float]) -> float:
    return quantiles(values, n=100, method="inclusive")[-1]


def _order_rows(page: Page, scene: Scene, count: int) -> list[Row]:
    """Sealed orders of one account through one node, from the page and the SDK in turns."""
    form, ours, peers = page.locator(".order-form"), [], []
    opened = page.get_by_role("table", name="Orders").get_by_text("Open", exact=True)
    for _ in range(count):
        price = scene.price(RESTING_PPM)
        form.get_by_role("textbox", name="Price").fill(price)
        form.get_by_role("textbox", name="Size").fill(SIZE)
        page.evaluate(_NOTE_ORDER)
        form.locator("button[type=submit]").click()
        ours.append(page.evaluate("orderShown"))
        shown = opened.count()
        peers.append(_sdk_order_ms(scene, price))
        opened.nth(shown).wait_for()  # or the next click would be credited with this order
    name = "click to open order"
    return [
        _row(name, "ms", ours, "aim", AIMS["order"]),
        _row(name, "ms", ours, "the Python SDK", median(peers)),
    ]


def _sdk_order_ms(scene: Scene, price: str) -> float:
    """As the page, the SDK hears of its order by the account's stream."""
    trader = scene.trader
    with trader.stream("account", account=trader.wallet.address) as stream:
        updates = iter(stream)
        next(updates)
        began = time.perf_counter()
        sent = trader.buy(MARKET, SIZE, price)
        for update in updates:
            if any(getattr(one, "envelope", "") == f"0x{sent.id.hex()}" for one in update.events):
                break
        took_ms = (time.perf_counter() - began) * 1_000
    trader.confirm(sent)  # a rejection is no measurement
    return took_ms


def take_screenshots(browser: Browser, scene: Scene, folder: Path) -> None:
    """Write page-desktop.png and page-phone.png."""
    for name, screen in {"desktop": DESKTOP, "phone": PHONE}.items():
        with scene.signed_in(browser, screen | {"device_scale_factor": PIXEL_RATIO}) as page:
            page.wait_for_timeout(FIRST_VIEW_S * 1_000)
            page.screenshot(path=folder / f"page-{name}.png")


@contextmanager
def _network(running: Path | None, validators: int) -> Iterator[Cluster]:
    if running:
        yield Cluster(running)
        return
    with tempfile.TemporaryDirectory() as directory, Cluster(Path(directory) / "net") as cluster:
        cluster.up(Plan(validators=validators))
        yield cluster


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.page", description=__doc__)
    add = parser.add_argument
    add("--seconds", type=int, default=SECONDS, help="how long the market is watched")
    add("--validators", type=int, default=Plan.validators, help="they share the processors")
    add("--json", type=Path, metavar="FILE", help="write the rows there")
    add("--devnet", type=Path, metavar="DIR", help="use this running network, not a new one")
    add("--page", type=Path, metavar="FOLDER", help="serve this build, not the node's")
    add(
        "--screenshots",
        type=Path,
        metavar="FOLDER",
        help="measure nothing; take the README's pictures",
    )
    arguments = parser.parse_args()
    if arguments.seconds < TURNS:
        parser.error(f"--seconds must be at least {TURNS}")
    quiet_logs()
    # A canvas takes its pixels from the real screen, not from the one that is emulated.
    sharp = [f"--force-device-scale-factor={PIXEL_RATIO}"] if arguments.screenshots else []
    is_staged = arguments.screenshots and not arguments.devnet
    network = traded_network() if is_staged else _network(arguments.devnet, arguments.validators)
    with (
        open_browser(*sharp) as browser,
        network as cluster,
        open_scene(cluster, arguments.page) as scene,
    ):
        if arguments.screenshots:
            scene.take_position(SHOWN_EXIT_PPM)
            take_screenshots(browser, scene, arguments.screenshots)
            return
        scene.take_position()
        rows = measure(browser, scene, arguments.seconds)
    show(rows, title="The trading page")
    if arguments.json:
        write(rows, arguments.json)


if __name__ == "__main__":
    main()
