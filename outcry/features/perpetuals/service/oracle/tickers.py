"""The base of exchanges as price sources: polling rate, bounds, and which prices count.

    ticker = Kraken(["BTC", "ETH"], now_ms)     # see `exchanges` for what differs
    nursery.start_soon(ticker.run)

An answer that is not believed leaves the last quote as it was, so that it grows old.

A new time alone proves nothing, so a book counts as moving only if its prices or sizes change, or
without sizes its volume. A dead ticker looks sound at first, so that of a listed asset is quiet
until it has changed once.
"""

import logging
import re
import socket
import ssl
import zlib
from abc import abstractmethod
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import aclosing, suppress
from email.utils import parsedate_to_datetime
from fractions import Fraction
from typing import TYPE_CHECKING, ClassVar, NamedTuple

import msgspec
import structlog
import trio

from outcry.features.perpetuals.service.oracle.source import Quote, Source
from outcry.features.perpetuals.service.oracle.stablecoin import RATE_AGE_MS_MAX
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import Discreet, without_secrets
from outcry.primitives.runtime.tls import trust_for

if TYPE_CHECKING:
    import httpx

log = structlog.get_logger(__name__)

POLL_INTERVAL_MS = 1_000  # for each asset, if the exchange's limit allows it
REQUEST_MS_MAX = 2_500  # from looking up the name to the last byte
BACKOFF_MS_MAX = 10_000  # the pause doubles with each failure in a row, up to this
RETRY_AFTER_MS_MAX = 600_000  # an exchange that wants a longer pause gets this one
ANSWER_BYTES_MAX = 16_384  # as sent, and unpacked; this also bounds how deep JSON is nested
UNCHANGED_MS_MAX = 60_000  # the same prices and sizes for so long: the book is quiet
QUIET_MS_MAX = 300_000  # for so long: it is frozen, and gives no quote
STABLECOIN_QUIET_MS_MAX = 3_600_000  # the same for a stablecoin, whose book often rests
STABLECOIN_ROUNDS = 5  # it is asked for once in so many rounds of the assets
LAG_MS_MAX = 3_000  # a quote that arrives older is kept, and is trouble
PRICE_DIGITS_MAX = 12  # before the point, and behind it; more: no quote
SPREAD_PPM_MAX = 10_000  # of the middle; wider: no quote
REASON_CHARACTERS_MAX = 80  # of an exchange's own words; the rest is cut off

_DIGITS = f"[0-9]{{1,{PRICE_DIGITS_MAX}}}"
_PRICE = re.compile(rf"({_DIGITS})(?:\.({_DIGITS}))?(?:e-([0-9]{{1,2}}))?")
_JSON = msgspec.json.Decoder(float_hook=str)  # no price is ever a float
_TOO_OFTEN = (418, 429)


class Top(NamedTuple):
    """Best bid and ask as an exchange wrote them, with what else it tells of them.

    `volume` is that of the last 24 hours.
    """

    bid: object
    ask: object
    sizes: object = None
    time_ms: int | None = None
    volume: object = None

    def has_moved(self, before: "Top") -> bool:
        """Whether anybody has ordered or traded. Time passes and the volume falls without that."""
        if (self.bid, self.ask, self.sizes) != (before.bid, before.ask, before.sizes):
            return True
        return (_number(self.volume) or 0) > (_number(before.volume) or 0)


class Unusable(Exception):
    """Raised when an answer gives no price; the message says why, and is safe to print."""


class Request(NamedTuple):
    """A request that is sent again and again, within the exchange's limit `per_minute`."""

    url: str
    assets: list[str]
    per_minute: int
    bytes_max: int = ANSWER_BYTES_MAX


class Ticker(Source):
    """An exchange's public prices in US dollars; `url` replaces its `base_url`, `listed` its list.

    A stablecoin among the `assets` is asked for less often.
    """

    kind = "exchange"
    base_url: ClassVar[str]
    requests_per_minute: ClassVar[int]  # the exchange's limit for one address
    listed: ClassVar[tuple[str, ...]] = ("BTC", "ETH")
    stablecoins: ClassVar[tuple[str, ...]] = ("USDC", "USDT", "DAI")  # traded against dollars
    too_often: ClassVar[tuple[str, ...]] = ()  # words of a refusal that mean status 429
    blocked_ms: ClassVar[int] = 5_000  # the pause after that, if the answer names none

    def __init__(
        self,
        assets: Sequence[str],
        now_ms: Callable[[], int],
        url: str = "",
        listed: Sequence[str] = (),
    ) -> None:
        self.assets = [asset for asset in listed or self.listed if asset in assets]
        self._followers: dict[str, Ticker] = {}  # by asset
        self._optional: set[str] = set()  # assets whose trouble is not that of the whole source
        self.trouble = "it has not answered yet" if self.assets else "it lists none of the assets"
        self._now_ms = now_ms
        self._url = url or self.base_url
        self._discreet = Discreet([self._url])
        self._http: httpx.AsyncClient | None = None
        self._quotes: dict[str, Quote] = {}
        self._quiet_quotes: dict[str, Quote] = {}
        self._tops: dict[str, tuple[Top, int]] = {}  # the newest, and when the book last moved
        self._troubles: dict[str, str] = {}  # by asset
        self._backoff_ms = 0
        self._wanted_ms = 0  # the pause that the last answer asked for
        requests: dict[str, Request] = {}
        limit = self.requests_per_minute
        for asset in self.assets:
            address = joined(self._url, self.path(asset))
            requests.setdefault(address, Request(address, [], limit)).assets.append(asset)
        self._turn_ms = POLL_INTERVAL_MS // max(len(requests), 1)
        self._turns = deque([*requests.values()] * STABLECOIN_ROUNDS)
        for coin in self.stablecoins:
            if coin in assets:
                self._turns.appendleft(Request(joined(self._url, self.path(coin)), [coin], limit))

    @abstractmethod
    def path(self, asset: str, /) -> str:
        """Where to ask for an asset. Assets with the same path share a request."""

    @abstractmethod
    def top(self, answer: object, asset: str, /) -> Top | None:
        """What decoded JSON says of an asset; numbers with a point or an exponent are strings."""

    @abstractmethod
    def refusal(self, answer: object) -> str:
        """The exchange's words if this is one of its errors, whatever the status; else empty."""

    def quote(self, asset: str, now_ms: int) -> Quote | None:  # noqa: ARG002
        return self._followers.get(asset, self)._quotes.get(asset)

    def quiet_quote(self, asset: str, /) -> Quote | None:
        return self._followers.get(asset, self)._quiet_quotes.get(asset)

    def trouble_with(self, asset: str, /) -> str:
        return self._followers.get(asset, self)._troubles.get(asset, "")

    def follow(self, asset: str, _tick: Fraction, /) -> "Ticker | None":
        """Ask on another connection, if the limit has room: a refusal delays no other asset."""
        assets = len(self.assets) + len(self._followers) + 1
        if (
            assets * 60_000 >= self.requests_per_minute * POLL_INTERVAL_MS
            or asset in self.stablecoins
        ):
            return None
        self._followers[asset] = type(self)([asset], self._now_ms, self._url, [asset])
        return self._followers[asset]

    async def run(self) -> None:
        async with aclosing(self):
            while self._turns:
                await trio.sleep(await self.poll() / 1_000)
        await trio.lowlevel.checkpoint()

    async def poll(self) -> int:
        """Send the request whose turn it is; the milliseconds to wait before the next.

        The limit counts from the answer, so that no delay on the way brings two requests closer.
        """
        request = self._turns[0]
        self._turns.rotate(-1)
        began_ms, self._wanted_ms = self._now_ms(), 0
        try:
            troubles = await self._refresh(request)
            self._backoff_ms = 0
        except Exception as error:  # guard: httpx lets errors of sockets through  # noqa: BLE001
            first, *others = request.assets
            about = f" ({first})" if first in self.stablecoins and not others else ""
            troubles = dict.fromkeys(request.assets, cause_of(error) + about)
            self._backoff_ms = min(2 * self._backoff_ms or self._turn_ms, BACKOFF_MS_MAX)
        self._note(troubles)
        left_ms = self._turn_ms - max(self._now_ms() - began_ms, 0)
        limit_ms = -(-60_000 // request.per_minute)
        return max(left_ms, limit_ms, self._backoff_ms, self._wanted_ms)

    async def aclose(self) -> None:
        """Give up the connection; `run` does that itself."""
        logging.getLogger("httpx").removeFilter(self._discreet)
        http, self._http = self._http, None
        if http is not None:
            await http.aclose()

    async def _refresh(self, request: Request) -> dict[str, str]:
        """Ask, and keep what can be believed; the trouble with each asset."""
        if self._http is None:
            self._http = await trio.to_thread.run_sync(open_client, self._url)
            logging.getLogger("httpx").addFilter(self._discreet)
        self._http.cookies.clear()  # they would pile up
        sent_ms = self._now_ms()
        with trio.fail_after(REQUEST_MS_MAX / 1_000):
            async with self._http.stream("GET", request.url) as response:
                self._wanted_ms = retry_after_ms(response, self._now_ms())
                body = await bounded_body(response, request.bytes_max)
        self._check_refusal(response.status_code, body)
        if len(body) > request.bytes_max:
            raise Unusable(f"its answer is larger than {request.bytes_max} bytes")
        await trio.lowlevel.checkpoint()  # with all tickers, each step takes milliseconds
        tops = self._read(request, body)
        await trio.lowlevel.checkpoint()
        made_ms = sent_ms - _cached_ms(response)
        return {asset: self._keep(asset, top, sent_ms, made_ms) for asset, top in tops.items()}

    def _check_refusal(self, status: int, body: bytes) -> None:
        """Check that an answer is no error. Errors: `Unusable`."""
        reason = self.refusal(decoded(body))
        if status in _TOO_OFTEN or any(words in reason for words in self.too_often):
            self._wanted_ms = self._wanted_ms or self.blocked_ms
            raise Unusable("it refuses: too many requests from this address")
        if reason:
            reason = without_secrets("".join(filter(str.isprintable, reason)), [self._url])
            raise Unusable(f"it refuses: {reason[:REASON_CHARACTERS_MAX]}")
        if status != 200:
            raise Unusable(f"it answers with status {status}")

    def _read(self, request: Request, body: bytes) -> dict[str, Top | None]:
        """Find each asset of a request in its answer. Errors: `Unusable` if none is there."""
        if (answer := decoded(body)) is None:
            raise Unusable("its answer is not readable as JSON")
        tops = {asset: self.top(answer, asset) for asset in request.assets}
        if not any(tops.values()):
            raise Unusable(f"its answer has no bid and ask of {' or '.join(tops)}")
        return tops

    def _keep(self, asset: str, top: Top | None, sent_ms: int, made_ms: int) -> str:
        """Make a quote of `top` if it is sound; the trouble with it."""
        if top is None:
            return f"its answer has no bid and ask of {asset}"
        bid, ask = _number(top.bid), _number(top.ask)
        if not bid or not ask:
            return f"its bid or ask of {asset} is no price"
        if bid > ask:
            return f"its bid of {asset} is above its ask"
        middle = (bid + ask) / 2
        if (ask - bid) * 1_000_000 > middle * SPREAD_PPM_MAX:
            return f"its spread of {asset} is wider than {SPREAD_PPM_MAX / 1_000_000:.0%}"
        time_ms = made_ms if top.time_ms is None else min(made_ms, top.time_ms)
        return self._store(asset, top, Quote(middle, time_ms), sent_ms)

    def _store(self, asset: str, top: Top, quote: Quote, sent_ms: int) -> str:
        """Store the quote of a book that moves or is quiet; the trouble with it."""
        # Lists of all tickers include dead ones, so these books are quiet until they first move.
        first_ms = sent_ms - UNCHANGED_MS_MAX if asset in self._optional else sent_ms
        before, moved_ms = self._tops.get(asset, (top, first_ms))
        moved_ms = sent_ms if top.has_moved(before) else min(moved_ms, sent_ms)
        self._tops[asset] = top, moved_ms
        self._quiet_quotes.pop(asset, None)
        still_ms, lag_ms = sent_ms - moved_ms, sent_ms - quote.time_ms
        is_stablecoin = asset in self.stablecoins
        if still_ms < UNCHANGED_MS_MAX:
            self._quotes[asset] = quote
        elif still_ms < (STABLECOIN_QUIET_MS_MAX if is_stablecoin else QUIET_MS_MAX):
            self._quiet_quotes[asset] = quote
        else:
            return f"it is stuck: the same prices and sizes of {asset} for {still_ms // 1_000} s"
        if lag_ms > (RATE_AGE_MS_MAX if is_stablecoin else LAG_MS_MAX):
            return f"its quote of {asset} is {lag_ms // 1_000} s behind this machine's clock"
        return ""

    def _note(self, troubles: dict[str, str]) -> None:
        had_trouble = bool(self._troubles and self.trouble)
        self._troubles |= troubles
        required = (text for asset, text in self._troubles.items() if asset not in self._optional)
        self.trouble = next(filter(None, required), "")
        if self.trouble and not had_trouble:
            log.warning("price_source_troubled", source=self.name, reason=self.trouble)
        elif had_trouble and not self.trouble:
            log.info("price_source_recovered", source=self.name)


def decoded(text: bytes | msgspec.Raw) -> object:
    """Decode a small answer, or one row of a large one; None if it is too long or malformed."""
    with suppress(*UNDECODABLE):
        if len(text) <= ANSWER_BYTES_MAX:
            return _JSON.decode(text)
    return None


def joined(url: str, path: str) -> str:
    """Append a path to a URL, and keep its query: a mirror may want a key there."""
    base, _, query = url.partition("?")
    separator = "&" if "?" in path else "?"
    return base.rstrip("/") + path + (separator + query if query else "")


def open_client(url: str) -> "httpx.AsyncClient":
    """For a thread: the import and the certificate authorities would hold up votes."""
    import httpx

    return httpx.AsyncClient(
        verify=trust_for([url], httpx.create_ssl_context),
        headers={"Accept": "application/json", "Accept-Encoding": "gzip", "User-Agent": "outcry"},
        timeout=None,  # one deadline holds for the whole request
        follow_redirects=False,
        trust_env=False,
    )


async def bounded_body(response: "httpx.Response", bytes_max: int) -> bytes:
    """It ends soon after `bytes_max`; httpx itself would unpack any amount at once."""
    body = bytearray()
    async for chunk in response.aiter_raw():
        body += chunk
        if len(body) > bytes_max:
            return bytes(body)
    if response.headers.get("Content-Encoding", "").lower() == "gzip":
        with suppress(zlib.error):  # what stays packed is no JSON
            return zlib.decompressobj(zlib.MAX_WBITS | 16).decompress(body, bytes_max + 1)
    return bytes(body)


def _cached_ms(response: "httpx.Response") -> int:
    """How long a cache on the way says that it has kept an answer."""
    return int((_number(response.headers.get("Age")) or 0) * 1_000)


def retry_after_ms(response: "httpx.Response", now_ms: int) -> int:
    """The pause that an error asks for, in seconds or until a date; 0 if it names none."""
    text = "" if response.is_success else response.headers.get("Retry-After", "")
    try:
        if text.isdecimal():
            wanted_ms = float(text) * 1_000
        else:
            wanted_ms = parsedate_to_datetime(text).timestamp() * 1_000 - now_ms
    except (ValueError, OverflowError):
        return 0
    return int(min(max(wanted_ms, 0), RETRY_AFTER_MS_MAX))


def _number(written: object) -> Fraction | None:
    found = _PRICE.fullmatch(str(written)) if isinstance(written, str | int) else None
    if found is None:
        return None
    whole, decimals, exponent = found.groups("")
    return Fraction(int(whole + decimals), 10 ** (len(decimals) + int(exponent or 0)))


def cause_of(error: BaseException) -> str:
    """Why a request failed, never in a library's words: they may repeat a part of the address."""
    import httpx

    chain = [error]
    while (earlier := chain[-1].__cause__ or chain[-1].__context__) and earlier not in chain:
        chain.append(earlier)
    for kinds, sentence in (
        (Unusable, str(error)),
        (trio.TooSlowError, f"no answer within {REQUEST_MS_MAX} ms"),
        (socket.gaierror, "its host name is not found"),
        (ssl.SSLCertVerificationError, "its certificate is not trusted"),
        (ssl.SSLError, "TLS fails"),
        (httpx.ConnectError, "it accepts no connection"),
        ((httpx.InvalidURL, httpx.UnsupportedProtocol), "its address is no URL of HTTP"),
        (httpx.TransportError, "the connection broke"),
    ):
        if any(isinstance(link, kinds) for link in chain):
            return sentence
    return f"the request failed with {type(error).__name__}"
