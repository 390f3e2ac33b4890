"""Whatever logs, own module or library: a line that repeats is written once, and counted."""

import io
import json
import logging
import threading

import pytest
import structlog

from outcry.node.config import LogSection
from outcry.node.telemetry import logs
from outcry.node.telemetry.repetition import SUMMARY_S_MIN, Repeated
from outcry.node.telemetry.sparing import SparingHandler


class Log:
    """The log of a node, with a clock of its own."""

    def __init__(self) -> None:
        self.now_s = 100.0
        self._stream = io.StringIO()
        self.handler = SparingHandler(self._stream, lambda: self.now_s)
        own = threading.get_ident()  # an abandoned thread of an earlier test may still log
        self.handler.addFilter(lambda record: record.thread == own)

    def lines(self) -> list[tuple[str, int]]:
        """What was written: each event, and how many were left out before it."""
        found = [json.loads(line) for line in self._stream.getvalue().splitlines()]
        return [(line["event"], line.get("more", 0)) for line in found]


@pytest.fixture
def written(monkeypatch):
    """Everything is configured as in a node, but for where it is written."""
    log = Log()
    monkeypatch.setattr(logs, "SparingHandler", lambda _stream: log.handler)
    root = logging.getLogger()
    kept = root.handlers, root.level
    logs.configure_logs(LogSection())
    yield log
    root.handlers, root.level = kept


def test_a_warning_of_ours_that_repeats_is_written_once_and_counted(written):
    log = structlog.get_logger("outcry.test")
    for number in range(1_000):
        log.warning("chain_unreachable", code="E701", number=number)
    log.warning("chain_unreachable", code="E702")
    assert written.lines() == [("chain_unreachable", 0)] * 2
    written.now_s += SUMMARY_S_MIN
    log.warning("chain_unreachable", code="E701")
    assert written.lines()[2:] == [("chain_unreachable", 999)]


@pytest.mark.parametrize("event", ["block_failed", "block_recovered"])
def test_every_failed_block_is_written(written, event):
    for height in (17, 31):
        structlog.get_logger("outcry.test").error(event, height=height)
    assert written.lines() == [(event, 0)] * 2


@pytest.mark.parametrize("name", ["libp2p.host", "anycorn.error", "trio"])
def test_so_is_that_of_a_library_whatever_it_fills_in(written, name):
    for number in range(50):
        logging.getLogger(name).error(f"peer {number} broke")
    written.now_s += SUMMARY_S_MIN
    structlog.get_logger("outcry.test").info("epoch_started")
    assert written.lines() == [
        ("peer 0 broke", 0),
        ("peer 49 broke (more: 48)", 0),
        ("epoch_started", 0),
    ]


def test_what_a_node_says_of_its_own_life_is_always_written(written):
    log = structlog.get_logger("outcry.test")
    for number in range(5):
        log.info("rollup_committed", number=number)
    assert written.lines() == [("rollup_committed", 0)] * 5


def test_what_is_counted_already_is_not_counted_twice(written):
    refusals = Repeated("refused", logger=structlog.get_logger("outcry.test"))
    for validator in range(3):
        refusals.log(validator, code="E304", validator=validator)
    assert written.lines() == [("refused", 0)] * 3


def test_what_was_only_counted_is_told_at_the_end(written):
    log = structlog.get_logger("outcry.test")
    for _ in range(3):
        log.warning("disk_slow")
    written.handler.close()
    assert written.lines() == [("disk_slow", 0), ("disk_slow", 1)]


def test_a_signer_that_is_away_again_soon_is_not_last_logged_as_back():
    stream = io.StringIO()
    handler = SparingHandler(stream, clock=lambda: 0.0)
    away = {"levelno": logging.WARNING, "msg": {"event": "signer_away", "code": "E321"}}
    back = {"levelno": logging.INFO, "msg": {"event": "signer_is_back"}}
    for line in (away, back, away):
        handler.handle(logging.makeLogRecord(line))
    assert stream.getvalue().splitlines() == [str(line["msg"]) for line in (away, back, away)]
