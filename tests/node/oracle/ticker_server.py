"""All exchanges on one port of loopback: each answers as it documents, and keeps its limit.

    with TickerServer() as server:
        Kraken(["BTC"], now_ms, url=server.url("kraken"))
        server.prices["BTC"] = "61000.5"            # the middle of bid and ask, everywhere
        server.failures["kraken"] = "html"          # until it is deleted; see `Failure`

Exchanges count requests by address. Here each node needs a name: `server.url("kraken", "v2")`.
"""

import gzip
import json
import re
import time
from collections import defaultdict, deque
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Event, Lock, Thread
from typing import Any, Literal, NamedTuple, Self
from urllib.parse import unquote

HALF_SPREAD = Decimal("0.00005")  # of the price
REMEMBERED_REQUESTS_MAX = 10_000
SYMBOLS = {
    "kraken": {
        "XXBTZUSD": "BTC",
        "XETHZUSD": "ETH",
        "USDCUSD": "USDC",
        "USDTZUSD": "USDT",
        "DAIUSD": "DAI",
        "XDGUSD": "DOGE",
        "XXRPZUSD": "XRP",
    },
    "bitfinex": {"UDC": "USDC", "UST": "USDT", "ATO": "ATOM"},
}


@dataclass(frozen=True)
class Answer:
    """A body that is not bytes is sent as JSON."""

    status: int
    body: Any = b""
    headers: Mapping[str, str] = field(default_factory=dict)


Failure = Answer | Literal["error", "limit", "html", "stuck", "drop", "half", "silent", "endless"]
"""Any answer; the exchange's own for a failure, or for too many requests; a proxy's page; the last
answer again; a connection closed before or within the answer; none at all; one without end."""


class Book(NamedTuple):
    bid: str
    ask: str
    size: str  # differs from answer to answer, as in a market that lives
    time_ms: int


class Asked(NamedTuple):
    name: str
    path: str
    headers: Mapping[str, str]


def _bitfinex(books: dict[str, Book]) -> Any:
    [(bid, ask, size, _)] = books.values()
    return f"[[{bid},2,{size}],[{ask},1,-{size}]]".encode()


def _bitstamp(books: dict[str, Book]) -> Any:
    [(bid, ask, size, time_ms)] = books.values()
    return {"timestamp": str(time_ms // 1_000), "last": "1", "volume": size, "bid": bid, "ask": ask}


def _coinbase(books: dict[str, Book]) -> Any:
    [(bid, ask, size, time_ms)] = books.values()
    stamp = datetime.fromtimestamp(time_ms / 1_000, UTC).strftime("%Y-%m-%dT%H:%M:%S.%f000Z")
    sides = {"bids": [[bid, size, 2]], "asks": [[ask, size, 1]]}
    return sides | {"sequence": 13051505638, "auction_mode": False, "time": stamp}


def _cryptocom(books: dict[str, Book]) -> Any:
    [(symbol, (bid, ask, size, time_ms))] = books.items()
    data = [{"bids": [[bid, size, "2"]], "asks": [[ask, size, "1"]], "t": time_ms}]
    result = {"depth": 1, "data": data, "instrument_name": f"{symbol}_USD"}
    return {"code": 0, "method": "public/get-book", "result": result}


def _gemini(books: dict[str, Book]) -> Any:
    [(bid, ask, size, time_ms)] = books.values()
    level = {"amount": size, "timestamp": str(time_ms // 1_000)}
    return {"bids": [{"price": bid, **level}], "asks": [{"price": ask, **level}]}


def _kraken(books: dict[str, Book]) -> Any:
    daily = {key: ["30243.40000", "30297.00000"] for key in "cvplh"} | {"t": [34, 38], "o": "1.0"}
    result = {
        pair: {"a": [ask, "1", size], "b": [bid, "1", size], **daily}
        for pair, (bid, ask, size, _) in books.items()
    }
    return {"error": [], "result": result}


def _all_of_bitfinex(books: dict[str, Book]) -> Any:
    rows = ['["fUSD",0.0003,0.0002,30,16.1,0.0004,2,14.2,0,0,0.0003,15.3,0.1,4e-7,null,null,1,1]']
    for symbol, (bid, ask, size, _) in books.items():
        pair = f"t{symbol}{':' * (len(symbol) > 3)}USD"
        rows.append(f'["{pair}",{bid},{size},{ask},{size},7.5,0.07,1,144.8,1,1,1358182043000]')
    return f"[{','.join(rows)}]".encode()


def _all_of_bitstamp(books: dict[str, Book]) -> Any:
    return [_bitstamp({one: book}) | {"pair": f"{one}/USD"} for one, book in books.items()]


def _all_of_cryptocom(books: dict[str, Book]) -> Any:
    daily = dict.fromkeys(("a", "c", "h", "l", "oi", "vv"), "1.00")
    data = [
        {"i": f"{symbol}_USD", "b": bid, "k": ask, "v": size, "t": str(time_ms), **daily}
        for symbol, (bid, ask, size, time_ms) in books.items()
    ]
    return {"id": "-1", "method": "public/get-tickers", "code": "0", "result": {"data": data}}


def _all_of_kraken(books: dict[str, Book]) -> Any:
    return _kraken({one.removesuffix("USD") + "USD": book for one, book in books.items()})


class Bulk(NamedTuple):
    """The request for all tickers, with its own limit."""

    path: str
    answer: Callable[[dict[str, Book]], Any]
    requests: int
    window_ms: int


BULK = {
    "bitfinex": Bulk("/v2/tickers?symbols=ALL", _all_of_bitfinex, 30, 60_000),
    "bitstamp": Bulk("/api/v2/ticker/", _all_of_bitstamp, 10_000, 600_000),
    "cryptocom": Bulk("/exchange/v1/public/get-tickers", _all_of_cryptocom, 100, 1_000),
    "kraken": Bulk("/0/public/Ticker", _all_of_kraken, 1, 1_000),
}


class Exchange(NamedTuple):
    path: str  # its group is the symbols
    answer: Callable[[dict[str, Book]], Any]
    requests: int  # so many are allowed
    window_ms: int  # within this time
    limit: Answer
    error: Answer


DOCUMENTED = {
    "bitfinex": Exchange(
        r"/v2/book/t([A-Z]+)USD/P0\?len=1", _bitfinex, 90, 60_000,
        Answer(429, ["error", 11010, "ratelimit: error"]),
        Answer(500, ["error", 10020, "symbol: invalid"]),
    ),
    "bitstamp": Exchange(
        r"/api/v2/ticker/([a-z]+)usd/", _bitstamp, 10_000, 600_000,
        Answer(400, {"response_code": "400.002", "response_explanation": "Request rejected"}),
        Answer(404, {"message": "Not found."}),
    ),
    "coinbase": Exchange(
        r"/products/([A-Z]+)-USD/book\?level=1", _coinbase, 10, 1_000,
        Answer(429, {"message": "Public rate limit exceeded"}),
        Answer(404, {"message": "NotFound"}),
    ),
    "cryptocom": Exchange(
        r"/exchange/v1/public/get-book\?instrument_name=([A-Z]+)_USD&depth=1", _cryptocom,
        100, 1_000,
        Answer(429, {"code": 42901, "message": "TOO_MANY_REQUESTS"}),
        Answer(400, {"code": 40004, "message": "Invalid instrument_name"}),
    ),
    "gemini": Exchange(
        r"/v1/book/([a-z]+)usd\?limit_bids=1&limit_asks=1", _gemini, 120, 60_000,
        Answer(429, {"result": "error", "reason": "RateLimit", "message": "Too Many Requests"}),
        Answer(400, {"result": "error", "reason": "InvalidSymbol", "message": "Unknown symbol"}),
    ),
    "kraken": Exchange(
        r"/0/public/Ticker\?pair=([A-Z,]+)", _kraken, 1, 1_000,
        Answer(200, {"error": ["EGeneral:Too many requests"]}),
        Answer(200, {"error": ["EQuery:Unknown asset pair"]}),
    ),
}  # fmt: skip
PAGE = Answer(502, b"<html><h1>502 Bad Gateway</h1></html>", {"Content-Type": "text/html"})


class TickerServer:
    """Serves from threads of its own. All settings but `prices` are by the name of an exchange."""

    def __init__(self, now_ms: Callable[[], int] = lambda: time.time_ns() // 1_000_000) -> None:
        self.prices: dict[str, Decimal | str | int] = {"BTC": "60000.1", "ETH": "3000.07"}
        self.failures: dict[str, Failure] = {}
        self.tops: dict[str, tuple[str, str]] = {}  # bid and ask, written instead of all prices
        self.lags_ms: dict[str, int] = {}  # how far its stamps are behind
        self.still: dict[tuple[str, str], str] = {}  # and by asset: a price whose sizes stay
        self.asked: deque[Asked] = deque(maxlen=REMEMBERED_REQUESTS_MAX)
        self.limited = 0  # requests that came too often
        self.closed = Event()
        self._now_ms = now_ms
        self._lock = Lock()
        self._answers = 0
        self._last: dict[tuple[str, str], Answer] = {}
        self._arrivals: dict[tuple[str, str], deque[int]] = defaultdict(deque)

    def __enter__(self) -> Self:
        self._http = ThreadingHTTPServer(("127.0.0.1", 0), _Handler, bind_and_activate=False)
        self._http.request_queue_size = 128  # all sources of all nodes connect at once
        self._http.server_bind()
        self._http.server_activate()
        self._http.tickers = self
        Thread(target=self._http.serve_forever, args=(0.005,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.closed.set()
        self._http.shutdown()
        self._http.server_close()

    def url(self, name: str, client: str = "anybody") -> str:
        return f"http://127.0.0.1:{self._http.server_port}/{client}/{name}"

    def answer(self, client: str, asked: Asked) -> tuple[Answer, Failure | None]:
        """What to send, and how that fails."""
        name, exchange = asked.name, DOCUMENTED[asked.name]
        is_bulk = name in BULK and asked.path == BULK[name].path
        with self._lock:
            self.asked.append(asked)
            if self._is_too_often(client, name, BULK[name] if is_bulk else exchange):
                self.limited += 1
                return exchange.limit, None
            failure = self.failures.get(name)
            if failure != "stuck" or (name, asked.path) not in self._last:
                self._answers += 1
                current = self._all(name) if is_bulk else self._current(name, asked.path)
                self._last[name, asked.path] = current
            if isinstance(failure, Answer):
                return failure, None
            errors = {"error": exchange.error, "limit": exchange.limit, "html": PAGE}
            return errors.get(failure, self._last[name, asked.path]), failure

    def _is_too_often(self, client: str, name: str, limit: Exchange | Bulk) -> bool:
        arrivals, now_ms = self._arrivals[client, name], self._now_ms()
        while arrivals and arrivals[0] <= now_ms - limit.window_ms:
            arrivals.popleft()
        arrivals.append(now_ms)
        return len(arrivals) > limit.requests

    def _current(self, name: str, path: str) -> Answer:
        exchange, books = DOCUMENTED[name], {}
        found = re.fullmatch(exchange.path + r"([?&]key=\w+)?", path)
        for symbol in found[1].split(",") if found else [""]:
            asset = SYMBOLS.get(name, {}).get(symbol, symbol.upper())
            if asset not in self.prices and (name, asset) not in self.still:
                return exchange.error
            books[symbol] = self._book(name, asset)
        return Answer(200, exchange.answer(books))

    def _all(self, name: str) -> Answer:
        symbols = {asset: symbol for symbol, asset in SYMBOLS.get(name, {}).items()}
        books = {symbols.get(asset, asset): self._book(name, asset) for asset in self.prices}
        return Answer(200, BULK[name].answer(books))

    def _book(self, name: str, asset: str) -> Book:
        price = self.still.get((name, asset), self.prices.get(asset))
        size = "1.5" if (name, asset) in self.still else f"{self._answers}.5"
        sides = (f"{Decimal(price) * (1 + side * HALF_SPREAD):f}" for side in (-1, 1))
        return Book(*self.tops.get(name, sides), size, self._now_ms() - self.lags_ms.get(name, 0))


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with suppress(ConnectionError):  # a client may leave at any time
            super().handle()

    def do_GET(self) -> None:
        tickers = self.server.tickers
        _, client, name, path = unquote(self.path).split("/", 3)
        answer, failure = tickers.answer(client, Asked(name, f"/{path}", dict(self.headers)))
        if failure == "silent":
            tickers.closed.wait()
        if failure in ("drop", "silent") or tickers.closed.is_set():
            self.close_connection = True
            return
        body, headers = answer.body, {"Content-Type": "application/json", **answer.headers}
        if not isinstance(body, bytes):
            body = json.dumps(body).encode()
            if "gzip" in self.headers.get("Accept-Encoding", ""):
                body, headers["Content-Encoding"] = gzip.compress(body), "gzip"
        if failure != "endless":
            headers["Content-Length"] = str(len(body))
        self.send_response(answer.status)
        for header in headers.items():
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(body[: len(body) // 2] if failure == "half" else body)
        while failure == "endless" and not tickers.closed.is_set():
            self.wfile.write(b" " * 4_096)
        self.close_connection = failure in ("half", "endless")

    def log_message(self, *_: object) -> None:
        """Quiet."""
