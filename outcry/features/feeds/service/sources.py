"""Requests to the addresses that an operator has set, with bounds on their rate, size and time."""

import logging
import re
import time
from codecs import BOM_UTF8
from collections import Counter
from collections.abc import Sequence
from http import HTTPStatus
from typing import TYPE_CHECKING, Final, Literal, NamedTuple

import msgspec
import trio

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.feeds.lib.kinds import BUILT_IN, SIMULATED, reader_type
from outcry.features.feeds.lib.pointer import PLACEHOLDER
from outcry.features.feeds.lib.reader import AnswerMalformed, EventCancelled, ValueMissing
from outcry.features.feeds.service.settings import FeedsSection
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.perpetuals.service.oracle.tickers import (
    RETRY_AFTER_MS_MAX,
    Unusable,
    bounded_body,
    cause_of,
    joined,
    open_client,
    retry_after_ms,
)
from outcry.node.config import Config
from outcry.node.faults import ConfigInvalid
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import Discreet
from outcry.primitives.text.wording import quoted

if TYPE_CHECKING:
    import httpx

REQUEST_MS_MAX: Final = 10_000  # from looking up the name to the last byte; later: no report
ANSWER_BYTES_MAX: Final = 256 * 1_024  # as sent, and unpacked; larger: no report
BACKOFF_INTERVALS_MAX: Final = 16  # the pause doubles with each failure in a row, up to this

# No placeholder can be in the host, or complete a percent-encoding.
_ADDRESS: Final = re.compile(r"https?://[^\s/?#{}\\]+([/?]([^\s#%\\]|%[0-9A-Fa-f]{2})*)?")
_JSON: Final = msgspec.json.Decoder(float_hook=str)  # no value is ever a float


class FeedReading(NamedTuple):
    """A source's answer for a feed. Without a `value`, it has a `reason` that is safe to print."""

    state: Literal["value", "cancelled", "missing", "failed"]
    value: int | None = None
    reason: str = ""

    @property
    def has_failed(self) -> bool:
        """Whether the source gave no proper answer."""
        return self.state == "failed"


def interpret(terms: FeedTerms, answer: object) -> FeedReading:
    """The meaning of decoded JSON for a feed. Errors: `FeedArgumentsInvalid`."""
    try:
        return FeedReading("value", reader_type(terms.kind)(terms).value(answer))
    except EventCancelled as reason:
        return FeedReading("cancelled", reason=str(reason))
    except ValueMissing as reason:
        return FeedReading("missing", reason=str(reason))
    except AnswerMalformed as reason:
        return FeedReading("failed", reason=str(reason))


class FeedSource:
    """The address of one kind, for one task. It is empty if the kind is simulated."""

    def __init__(self, address: str, interval_ms: int, contact: str = "") -> None:
        self._address, self.interval_ms = address, interval_ms
        self._headers = {"User-Agent": f"outcry ({contact})"} if contact else {}
        self._discreet = Discreet([address])
        self._http: httpx.AsyncClient | None = None
        self._backoff = 1  # the pause after a request, in intervals
        self._wanted_ms = 0  # the pause that the last answer asked for
        self._turn_s = 0.0
        self.readings = Counter[str]()  # by state

    def url(self, terms: FeedTerms) -> str:
        """Where to ask for a feed. It can hold a key. Errors: `FeedArgumentsInvalid`."""
        reader = reader_type(terms.kind)(terms)
        address, path = reader.filled(self._address), reader.path()
        return joined(address, path) if path else address

    async def wait_turn(self) -> None:
        """Wait until the source takes another request."""
        await trio.sleep_until(self._turn_s)

    async def read(self, url: str, feeds: Sequence[FeedTerms]) -> list[FeedReading]:
        """Read feeds that have this `url`, with one request in its turn."""
        await self.wait_turn()
        readings = []
        try:
            answer = await self._fetch(url) if url else None
            for terms in feeds:
                await trio.lowlevel.checkpoint()
                readings.append(interpret(terms, answer))
        except Exception as error:  # guard: httpx lets errors of sockets through  # noqa: BLE001
            readings = [FeedReading("failed", reason=cause_of(error))] * len(feeds)
        pause_ms = min(self._backoff * self.interval_ms, RETRY_AFTER_MS_MAX)
        self._turn_s = trio.current_time() + max(pause_ms, self._wanted_ms) / 1_000
        self.readings.update(reading.state for reading in readings)
        return readings

    async def aclose(self) -> None:
        """Give up the connection."""
        logging.getLogger("httpx").removeFilter(self._discreet)
        if self._http is not None:
            await self._http.aclose()

    async def _fetch(self, url: str) -> object:
        """An error that concerns one feed, such as an unknown station, delays no other."""
        if self._http is None:
            self._http = await trio.to_thread.run_sync(open_client, self._address)
            logging.getLogger("httpx").addFilter(self._discreet)
        self._http.cookies.clear()  # they would pile up
        self._backoff, self._wanted_ms = min(2 * self._backoff, BACKOFF_INTERVALS_MAX), 0
        with trio.move_on_after(REQUEST_MS_MAX / 1_000) as deadline:
            async with self._http.stream("GET", url, headers=self._headers) as response:
                self._wanted_ms = retry_after_ms(response, time.time_ns() // 1_000_000)
                body = await bounded_body(response, ANSWER_BYTES_MAX)
        if deadline.cancelled_caught:
            raise Unusable(f"no answer within {REQUEST_MS_MAX} ms")
        if not response.is_server_error and response.status_code != HTTPStatus.TOO_MANY_REQUESTS:
            self._backoff = 1
        if response.status_code != HTTPStatus.OK:
            raise Unusable(f"it answers with status {response.status_code}")
        if len(body) > ANSWER_BYTES_MAX:
            raise Unusable(f"its answer is larger than {ANSWER_BYTES_MAX} bytes")
        try:
            return _JSON.decode(body.removeprefix(BOM_UTF8))
        except UNDECODABLE:
            raise Unusable("its answer is not readable as JSON") from None


def sources_of(config: Config, chain_id: int) -> dict[str, FeedSource]:
    """A node's sources by kind. Errors: `ConfigInvalid`."""
    section = config.section(FeedsSection)
    for kind in section.intervals_ms.keys() - section.sources.keys():
        raise ConfigInvalid(f"[feeds.intervals_ms] names {quoted(kind)}, which has no source")
    sources = {SIMULATED: FeedSource("", 0)} if chain_id in DEVELOPMENT_CHAINS else {}
    for kind, address in section.sources.items():
        _check_address(kind, address)
        interval_ms = section.intervals_ms.get(kind, reader_type(kind).interval_ms)
        sources[kind] = FeedSource(address, interval_ms, section.contact)
    return sources


def _check_address(kind: str, address: str) -> None:
    setting = f"{quoted(kind)} in [feeds.sources]"
    if kind == SIMULATED:
        raise ConfigInvalid(f"{setting} takes no address; remove that line")
    if not _ADDRESS.fullmatch(address):
        raise ConfigInvalid(f"{setting} is not a valid URL; write https://, a fixed host, and no #")
    if re.search("[{}]", address if kind in BUILT_IN else PLACEHOLDER.sub("", address)):
        raise ConfigInvalid(
            f"{setting} has an invalid placeholder; write {{name}}, and only in a kind of your own"
        )
