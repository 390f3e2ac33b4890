"""Exchanges as sources of prices: what they answer, how often they are asked, how they fail."""

import gzip
import logging
import threading
import tracemalloc
from email.utils import formatdate
from fractions import Fraction

import pytest
import trio
from structlog.testing import capture_logs

from outcry.features.perpetuals.service.oracle import tickers
from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.features.perpetuals.service.oracle.source import Quote
from tests.node.oracle.ticker_server import DOCUMENTED, Answer, TickerServer
from tests.waiting import until

START_MS = 1_800_000_000_000
PATIENCE_S = 60
BTC, ETH = Fraction("60000.1"), Fraction("3000.07")
TOO_OFTEN = "it refuses: too many requests from this address"
each_exchange = pytest.mark.parametrize("name", EXCHANGES)


class World:
    """The server, tickers that ask it, and a clock for both that only their pauses move."""

    def __init__(self):
        self.now_ms = START_MS
        self.server = TickerServer(lambda: self.now_ms)
        self.tickers = []

    def ticker(self, name, assets=("BTC",), url=""):
        made = EXCHANGES[name](assets, lambda: self.now_ms, url or self.server.url(name))
        self.tickers.append(made)
        return made

    async def poll(self, ticker, times=1):
        """The pauses after so many requests."""
        pauses = []
        for _ in range(times):
            pauses.append(await ticker.poll())
            self.now_ms += pauses[-1]
        return pauses

    async def trouble(self, name, url=""):
        """Why a first request gives no quote."""
        ticker = self.ticker(name, url=url)
        await self.poll(ticker)
        assert quote(ticker) is None
        return ticker.trouble


@pytest.fixture
async def world(monkeypatch):
    monkeypatch.setattr(tickers, "REQUEST_MS_MAX", PATIENCE_S * 1_000)
    made = World()
    with made.server:
        yield made
        for ticker in made.tickers:
            await ticker.aclose()


def quote(ticker, asset="BTC"):
    return ticker.quote(asset, START_MS)


# ---- prices -----------------------------------------------------------------------------------


def test_the_server_knows_every_exchange():
    assert list(DOCUMENTED) == list(EXCHANGES)


@each_exchange
async def test_a_price_is_exactly_the_middle_of_bid_and_ask(world, name):
    ticker = world.ticker(name, ["BTC", "ETH"])
    await world.poll(ticker, 2)
    assert (quote(ticker).price, quote(ticker, "ETH").price, ticker.trouble) == (BTC, ETH, "")


async def test_a_price_may_be_a_whole_number_of_json(world):
    world.server.tops["bitfinex"] = ("60000", "60001")
    await world.poll(ticker := world.ticker("bitfinex"))
    assert quote(ticker).price == Fraction(120_001, 2)


@each_exchange
async def test_an_asset_that_is_not_listed_is_never_asked_for(world, name):
    ticker = world.ticker(name, ["XOM", "BTC"])
    await world.poll(ticker, 2)
    assert [asked for asked in world.server.asked if "XOM" in asked.path.upper()] == []
    assert (quote(ticker, "XOM"), ticker.trouble) == (None, "")


async def test_an_exchange_that_lists_none_of_the_assets_is_left_alone(world):
    ticker = world.ticker("kraken", ["XOM"])
    await ticker.run()
    assert (list(world.server.asked), ticker.trouble) == ([], "it lists none of the assets")


async def test_a_quote_is_as_old_as_its_request(world):
    def slow_clock():
        return START_MS + 700 * len(world.server.asked)

    ticker = EXCHANGES["gemini"](["BTC"], slow_clock, world.server.url("gemini"))
    world.tickers.append(ticker)
    await ticker.poll()
    assert quote(ticker) == Quote(BTC, START_MS)


@pytest.mark.parametrize(
    ("name", "lag_ms", "age_ms"),
    [
        ("coinbase", 1_234, 1_234),
        ("bitstamp", 2_000, 1_001),
        ("coinbase", -9_000, 0),
        ("cryptocom", 1_234, 1_234),
    ],
)
async def test_the_time_of_the_exchange_counts_if_it_is_older(world, name, lag_ms, age_ms):
    world.server.lags_ms[name] = lag_ms
    await world.poll(ticker := world.ticker(name))
    assert (quote(ticker).time_ms, ticker.trouble) == (START_MS - age_ms, "")


async def test_a_quote_that_arrives_too_old_is_explained(world):
    world.server.lags_ms["coinbase"] = 7_000
    await world.poll(ticker := world.ticker("coinbase"))
    assert ticker.trouble == "its quote of BTC is 7 s behind this machine's clock"


@pytest.mark.parametrize(
    "written",
    ["0", "0.00", "-5", "NaN", "Infinity", "1e999999999", "1" * 13, "1." + "1" * 5_000, "", "1/3"],
    ids=lambda written: written[:13],
)
async def test_a_number_that_is_no_price_gives_no_quote(world, written):
    world.server.tops["kraken"] = (written, written)
    assert await world.trouble("kraken") == "its bid or ask of BTC is no price"


@pytest.mark.parametrize(
    "written", ["-5", "1e999999999", "9" * 400, "true", "null", "[1]"], ids=len
)
async def test_json_that_is_no_price_gives_no_quote(world, written):
    world.server.tops["bitfinex"] = ("60000", written)
    assert await world.trouble("bitfinex") == "its bid or ask of BTC is no price"


@each_exchange
async def test_a_crossed_book_gives_no_quote(world, name):
    world.server.tops[name] = ("60000.01", "60000")
    assert await world.trouble(name) == "its bid of BTC is above its ask"


async def test_a_spread_may_be_one_percent_and_no_more(world):
    world.server.tops = {"kraken": ("99.5", "100.5"), "gemini": ("99.5", "100.51")}
    await world.poll(ticker := world.ticker("kraken"))
    assert quote(ticker).price == 100
    assert await world.trouble("gemini") == "its spread of BTC is wider than 1%"


async def test_an_auction_gives_no_quote(world):
    book = {"bids": [["5"]], "asks": [["5"]], "time": "2027-01-15T08:00:00Z", "auction_mode": True}
    world.server.failures["coinbase"] = Answer(200, book)
    assert await world.trouble("coinbase") == "its book of BTC is in an auction"


async def test_the_same_answer_for_a_minute_renews_no_quote_until_it_changes(world):
    world.server.failures["kraken"] = "stuck"
    await world.poll(ticker := world.ticker("kraken"))
    world.now_ms = START_MS + 59_000
    await world.poll(ticker, 2)
    assert quote(ticker).time_ms == START_MS + 59_000
    assert ticker.quiet_quote("BTC").time_ms == START_MS + 60_000
    world.server.failures.clear()
    await world.poll(ticker)
    assert (quote(ticker).time_ms, ticker.trouble) == (START_MS + 61_000, "")


@each_exchange
async def test_a_frozen_book_is_stuck_beside_a_living_one_whose_price_stays(world, name):
    world.server.still[name, "BTC"] = "60000"
    await world.poll(ticker := world.ticker(name, ["BTC", "ETH"]), 2)
    world.now_ms = later_ms = START_MS + 600_000
    await world.poll(ticker, 2)
    assert quote(ticker).time_ms < later_ms <= quote(ticker, "ETH").time_ms
    assert ticker.quiet_quote("BTC") is None
    assert ticker.trouble.startswith("it is stuck: the same prices and sizes of BTC for 60")


async def test_old_trades_that_leave_the_daily_volume_are_no_movement(world):
    ticker = world.ticker("bitstamp")
    for volume in ("900", "899"):
        body = {"bid": "5", "ask": "5", "volume": volume, "timestamp": str(world.now_ms // 1_000)}
        world.server.failures["bitstamp"] = Answer(200, body)
        await ticker.poll()
        world.now_ms += 600_000
    assert ticker.trouble.startswith("it is stuck")


async def test_an_answer_from_a_cache_is_as_old_as_the_cache_says(world):
    world.server.failures["bitfinex"] = Answer(200, [[5, 1, 1], [5, 1, -1]], {"Age": "20"})
    await world.poll(ticker := world.ticker("bitfinex"))
    assert quote(ticker).time_ms == START_MS - 20_000


@pytest.mark.parametrize("name", ["bitfinex", "kraken"])
async def test_a_delisted_stablecoin_leaves_the_slowest_exchanges_fresh(world, name):
    await world.poll(ticker := world.ticker(name, ["BTC", "ETH", "DAI"]))
    for _ in range(12):
        await world.poll(ticker)
        assert world.now_ms - quote(ticker).time_ms <= 2_001
    assert ticker.trouble.endswith("(DAI)")
    assert world.server.limited == 0


# ---- failures ---------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("bitfinex", "symbol: invalid"),
        ("bitstamp", "Not found."),
        ("coinbase", "NotFound"),
        ("cryptocom", "40004 Invalid instrument_name"),
        ("gemini", "InvalidSymbol"),
        ("kraken", "EQuery:Unknown asset pair"),
    ],
)
async def test_an_error_is_told_in_the_words_of_the_exchange(world, name, said):
    world.server.failures[name] = "error"
    assert await world.trouble(name) == f"it refuses: {said}"


@pytest.mark.parametrize(
    ("failure", "trouble"),
    [
        ("html", "it answers with status 502"),
        ("drop", "the connection broke"),
        ("half", "the connection broke"),
        ("endless", "its answer is larger than 16384 bytes"),
        (Answer(200, b"<html>Welcome</html>"), "its answer is not readable as JSON"),
        (Answer(200, b"[" * 16_000), "its answer is not readable as JSON"),
        (Answer(200, b'"\xff"'), "its answer is not readable as JSON"),
        (Answer(200, b"?", {"Content-Encoding": "gzip"}), "its answer is not readable as JSON"),
    ],
)
async def test_a_failure_gives_no_quote_and_is_named(world, failure, trouble):
    world.server.failures["gemini"] = failure
    assert await world.trouble("gemini") == trouble


@each_exchange
async def test_json_of_another_shape_gives_no_quote(world, name):
    sides = {"bid": "5", "ask": "5", "bids": [["5"]], "asks": [["5"]]}
    undated = sides | {"time": "soon", "timestamp": "soon"}
    for body in ([], 5, {"bids": [], "asks": []}, {"result": {}}, [[5, 1, 1], [5, 1, 1]], undated):
        world.server.failures[name] = Answer(200, body)
        assert await world.trouble(name) == "its answer has no bid and ask of BTC"


async def test_an_answer_is_not_unpacked_beyond_the_bound(world):
    await world.poll(ticker := world.ticker("gemini"))
    packed = gzip.compress(b" " * 10_000_000)
    assert len(packed) < tickers.ANSWER_BYTES_MAX
    world.server.failures["gemini"] = Answer(200, packed, {"Content-Encoding": "gzip"})
    tracemalloc.start()
    await world.poll(ticker)
    _, peak_bytes = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert ticker.trouble == "its answer is larger than 16384 bytes"
    assert peak_bytes < 5_000_000


async def test_silence_ends_at_the_deadline(world, monkeypatch):
    monkeypatch.setattr(tickers, "REQUEST_MS_MAX", 50)
    world.server.failures["gemini"] = "silent"
    assert await world.trouble("gemini") == "no answer within 50 ms"


async def test_a_redirect_is_not_followed(world):
    elsewhere = world.server.url("kraken") + "/0/public/Ticker?pair=XXBTZUSD"
    world.server.failures["gemini"] = Answer(302, headers={"Location": elsewhere})
    assert await world.trouble("gemini") == "it answers with status 302"
    assert len(world.server.asked) == 1


async def test_cookies_are_not_kept(world):
    world.server.failures["gemini"] = Answer(200, headers={"Set-Cookie": "a=b; Path=/"})
    await world.poll(world.ticker("gemini"), 2)
    assert "Cookie" not in world.server.asked[-1].headers


async def test_an_address_that_is_no_url_is_trouble(world):
    url = world.server.url("gemini") + "\n"
    assert await world.trouble("gemini", url) == "its address is no URL of HTTP"


async def test_a_failure_leaves_the_last_quote_to_grow_old(world):
    await world.poll(ticker := world.ticker("gemini"))
    world.server.failures["gemini"] = "drop"
    await world.poll(ticker)
    assert quote(ticker) == Quote(BTC, START_MS)


async def test_trouble_is_short_and_steers_no_terminal(world):
    world.server.failures["coinbase"] = Answer(400, {"message": "a\x1b\n\x9b\u202e" * 500})
    assert await world.trouble("coinbase") == "it refuses: " + "a" * tickers.REASON_CHARACTERS_MAX


async def test_the_secrets_of_a_mirror_are_sent_and_never_shown(world, caplog):
    caplog.set_level(logging.INFO, "httpx")
    url = world.server.url("coinbase", "secret1").replace("//", "//user:secret2@") + "?key=secret3"
    await world.poll(ticker := world.ticker("coinbase", url=url))
    assert quote(ticker).price == BTC
    assert "Authorization" in world.server.asked[0].headers
    assert world.server.asked[0].path.endswith("&key=secret3")
    world.server.failures["coinbase"] = Answer(403, {"message": "secret1 secret2 sec\0ret3"})
    await world.poll(ticker)
    assert ticker.trouble == "it refuses: ... ... ..."
    assert caplog.text
    assert "secret" not in caplog.text


async def test_the_log_tells_only_when_trouble_begins_and_ends(world):
    ticker = world.ticker("gemini", ["BTC", "ETH"])
    with capture_logs() as lines:
        for failure in (None, "html", "drop", None):
            world.server.failures["gemini"] = failure
            await world.poll(ticker, 3)
    assert [line["event"] for line in lines] == ["price_source_troubled", "price_source_recovered"]


# ---- pace -------------------------------------------------------------------------------------


@each_exchange
async def test_the_pace_keeps_the_limit_and_renews_each_quote_within_1400_ms(world, name):
    pauses = await world.poll(world.ticker(name, ["BTC", "ETH"]), 4)
    requests = len({asked.path for asked in world.server.asked})
    assert min(pauses) * DOCUMENTED[name].requests >= DOCUMENTED[name].window_ms
    assert 1_000 <= max(pauses) * requests <= 1_400
    assert world.server.limited == 0


@pytest.mark.parametrize(
    ("name", "took_ms", "pause_ms"),
    [("coinbase", 300, 700), ("kraken", 300, 1_000), ("coinbase", -3_600_000, 1_000)],
)
async def test_a_slow_answer_shortens_the_pause_down_to_the_limit(world, name, took_ms, pause_ms):
    def clock():
        return START_MS + took_ms * len(world.server.asked)

    world.tickers.append(ticker := EXCHANGES[name](["BTC"], clock, world.server.url(name)))
    assert await ticker.poll() == pause_ms


async def test_the_server_refuses_a_client_that_asks_too_often_and_no_other(world):
    hasty, other = (world.ticker("kraken", url=world.server.url("kraken", who)) for who in "ab")
    for ticker in (hasty, hasty, other):
        await ticker.poll()
    assert (hasty.trouble, other.trouble) == (TOO_OFTEN, "")


@each_exchange
async def test_too_many_requests_bring_a_pause_however_the_exchange_says_it(world, name):
    world.server.failures[name] = "limit"
    pauses = await world.poll(ticker := world.ticker(name))
    assert (pauses, ticker.trouble) == ([60_000 if name == "bitfinex" else 5_000], TOO_OFTEN)


@pytest.mark.parametrize(
    ("status", "retry_after", "pause_ms"),
    [
        (429, "42", 42_000),
        (418, "42", 42_000),
        (503, "42", 42_000),
        (429, formatdate(START_MS / 1_000 + 42, usegmt=True), 42_000),
        (429, "9" * 400, tickers.RETRY_AFTER_MS_MAX),
        (429, formatdate(0, usegmt=True), 5_000),
        (429, "-1", 5_000),
        (418, "nan", 5_000),
    ],
    ids=lambda value: str(value)[:16],
)
async def test_retry_after_is_honoured_up_to_a_bound(world, status, retry_after, pause_ms):
    world.server.failures["gemini"] = Answer(status, b"x" * 20_000, {"Retry-After": retry_after})
    ticker = world.ticker("gemini")
    assert await world.poll(ticker) == [pause_ms]
    world.server.failures.clear()
    assert await world.poll(ticker) == [1_000]


async def test_pauses_grow_with_failures_up_to_a_bound_and_end_with_them(world):
    world.server.failures["gemini"] = "html"
    ticker = world.ticker("gemini")
    assert await world.poll(ticker, 6) == [1_000, 2_000, 4_000, 8_000, 10_000, 10_000]
    world.server.failures.clear()
    assert await world.poll(ticker) == [1_000]


async def test_a_wild_market_is_asked_as_often_as_a_calm_one(world):
    world.server.tops["gemini"] = ("50000", "60000")
    assert await world.poll(world.ticker("gemini"), 3) == [1_000] * 3


async def test_an_asset_that_fails_does_not_hold_up_another(world):
    del world.server.prices["BTC"]
    ticker = world.ticker("coinbase", ["BTC", "ETH"])
    assert await world.poll(ticker, 6) == [500] * 6
    assert (quote(ticker, "ETH").price, ticker.trouble) == (ETH, "it refuses: NotFound")


# ---- running ----------------------------------------------------------------------------------


async def test_a_running_ticker_outlasts_a_failure(world, monkeypatch):
    monkeypatch.setattr(tickers, "POLL_INTERVAL_MS", 10)
    world.server.failures["cryptocom"] = "drop"
    ticker = world.ticker("cryptocom")
    async with trio.open_nursery() as nursery:
        nursery.start_soon(ticker.run)
        await until(lambda: ticker.trouble == "the connection broke")
        world.server.failures.clear()
        await until(lambda: quote(ticker))
        nursery.cancel_scope.cancel()


async def test_a_running_ticker_waits_as_long_as_each_poll_says(world, autojump_clock):
    times_s = []

    async def poll():
        times_s.append(autojump_clock.current_time())
        return 1_500

    ticker = world.ticker("kraken")
    ticker.poll = poll
    with trio.move_on_after(4):
        await ticker.run()
    assert times_s == [0, 1.5, 3]


async def test_the_client_is_built_once_and_outside_the_event_loop(world, monkeypatch):
    threads, build = [], tickers.open_client

    def watched(url):
        threads.append(threading.current_thread())
        return build(url)

    monkeypatch.setattr(tickers, "open_client", watched)
    await world.poll(world.ticker("gemini"), 2)
    assert len(threads) == 1
    assert threads[0] is not threading.current_thread()


@each_exchange
async def test_a_listed_asset_is_asked_for_alone_only_at_coinbase(world, name):
    world.server.prices["SOL"] = "150"
    ticker = world.ticker(name, ("BTC", "ETH"))
    follower = ticker.follow("SOL", Fraction(1))
    assert (follower is not None) == (name == "coinbase")
    if follower is not None:
        world.tickers.append(follower)
        await world.poll(follower)
        assert quote(ticker, "SOL").price == 150
