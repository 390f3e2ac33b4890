"""Requests to a local server, and the settings that name it."""

import gzip
import logging
from contextlib import aclosing

import msgspec
import pytest
import trio

from outcry.features.feeds.lib.kinds import SIMULATED, FeedArgumentsInvalid
from outcry.features.feeds.service import sources
from outcry.features.feeds.service.sources import ANSWER_BYTES_MAX, FeedSource, sources_of
from outcry.node.config import Config
from outcry.node.faults import ConfigInvalid
from tests.features.feeds.source_server import (
    RIVER,
    TEMPERATURE,
    WINNER,
    Raw,
    changed,
    source_server,
)
from tests.waiting import WAIT_S

HUGE = b'{"level": 1}' + b" " * ANSWER_BYTES_MAX
GZIP = [("Content-Encoding", "gzip")]


@pytest.fixture
def server(monkeypatch):
    monkeypatch.setattr(sources, "REQUEST_MS_MAX", WAIT_S * 1_000)
    with source_server() as server:
        yield server


async def read(server, answer, terms=RIVER, tail="/"):
    server.answers["/"] = answer
    async with aclosing(FeedSource(server.url + tail, 1, "eve@example.org")) as source:
        return (await source.read(source.url(terms), [terms]))[0]


def configured(chain_id=1, **feeds):
    table = {"node": {"name": "eve"}, "evm": {"endpoints": ["embedded"]}, "feeds": feeds}
    return sources_of(msgspec.convert(table, Config), chain_id)


async def test_a_packed_answer_with_a_byte_order_mark_keeps_all_its_digits(server):
    packed = gzip.compress(b'\xef\xbb\xbf{"level": 0.24999999999999999999}')
    assert (await read(server, Raw(body=packed, headers=GZIP))).value == 2


@pytest.mark.parametrize(
    ("answer", "words"),
    [
        (Raw(body=HUGE, hangs=True), "larger"),
        (Raw(body=gzip.compress(HUGE), headers=GZIP), "larger"),
        (Raw(body=b'{"level": 1'), "JSON"),
        (Raw(body=b"[" * ANSWER_BYTES_MAX), "JSON"),
        (Raw(headers=[("Content-Length", "99")]), "broke"),
        (Raw(302, headers=[("Location", "/other")]), "302"),
        (Raw(500), "500"),
    ],
)
async def test_a_bad_answer_gives_no_value_and_no_further_request(server, answer, words):
    reading = await read(server, answer)
    assert (reading.state, words in reading.reason, len(server.asked)) == ("failed", True, 1)


async def test_a_late_answer_gives_no_value(server, monkeypatch):
    monkeypatch.setattr(sources, "REQUEST_MS_MAX", 50)
    assert await read(server, Raw(hangs=True)) == ("failed", None, "no answer within 50 ms")


async def test_requests_are_as_documented_and_keys_stay_out_of_logs(server, caplog):
    caplog.set_level(logging.INFO, "httpx")
    await read(server, {}, changed(TEMPERATURE, hours="2", aggregate="max"), "?key=SECRET")
    await read(server, {}, WINNER, "/SECRET/")
    await read(server, {}, changed(RIVER, gauge="a.1"), "/{gauge}?key=SECRET")
    dates = "date=2027-01-15T07:00:00Z&last_date=2027-01-15T08:00:00Z"
    assert [path for path, _ in server.asked] == [
        f"/weather?dwd_station_id=00433&{dates}&units=dwd&key=SECRET",
        "/SECRET/getmatchdata/bl1/2026/16",
        "/a.1?key=SECRET",
    ]
    assert server.asked[0][1] == "outcry (eve@example.org)"
    assert (caplog.text.count("HTTP Request"), "SECRET" in caplog.text) == (3, False)


async def test_only_trouble_of_the_whole_source_lengthens_the_pause(server, mock_clock):
    answers = [Raw(), Raw(429), *[Raw(503)] * 4, Raw(404), Raw(429, headers=[("Retry-After", "9")])]
    pauses = []
    async with aclosing(FeedSource(server.url, 1_000)) as source:
        for server.answers["/"] in answers:
            await source.read(server.url, [RIVER])
            began_s, mock_clock.autojump_threshold = trio.current_time(), 0
            await source.wait_turn()
            mock_clock.autojump_threshold = float("inf")
            pauses.append(trio.current_time() - began_s)
    assert pauses == [1, 2, 4, 8, 16, 16, 1, 9]


def test_arguments_and_placeholders_have_to_match():
    with pytest.raises(FeedArgumentsInvalid, match="begin, gauge"):
        FeedSource("https://example.org/{gauge}", 1).url(changed(RIVER, begin="x"))


@pytest.mark.parametrize(
    ("kind", "address"),
    [
        ("rivers", "https://{gauge}.example.org/SECRET"),
        ("rivers", "https://example.org{gauge}/SECRET"),
        ("rivers", "https://example.org/SECRET/%{gauge}"),
        ("rivers", "https://example.org/SECRET/{Gauge}"),
        ("rivers", "example.org/SECRET"),
        ("weather", "https://example.org/SECRET/{station}"),
        (SIMULATED, "https://example.org/SECRET"),
    ],
)
def test_a_wrong_address_is_refused_without_being_shown(kind, address):
    with pytest.raises(ConfigInvalid) as refused:
        configured(sources={kind: address})
    assert "SECRET" not in refused.value.sentence


def test_an_interval_needs_a_source():
    with pytest.raises(ConfigInvalid, match="no source"):
        configured(intervals_ms={"wether": 5})


def test_without_settings_only_a_development_chain_has_a_source():
    assert (list(configured()), list(configured(31337))) == ([], [SIMULATED])
