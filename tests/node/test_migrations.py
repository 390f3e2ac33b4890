"""Whoever starts a node sees that a stored file is brought up to date."""

import sys
from pathlib import Path

import pytest
from structlog.testing import capture_logs

from outcry.node.telemetry import migrations
from outcry.storage import MigrationProgress

ONE = MigrationProgress(Path("data/index.db"), "orders know their market", 1, 2, 3)


def test_a_log_has_an_event_for_each_step() -> None:
    with capture_logs() as logs, migrations.shown() as progress:
        progress(ONE)
    (event,) = logs
    assert (event["event"], event["file"], event["step"], event["of"]) == (
        "migrating",
        "index.db",
        1,
        2,
    )


def test_a_terminal_has_a_line_and_none_where_nothing_is_done(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    monkeypatch.setenv("COLUMNS", "120")
    with migrations.shown():
        pass
    assert capsys.readouterr().err == ""
    with migrations.shown() as progress:
        progress(ONE)
    told = capsys.readouterr().err
    assert "bringing index.db up to date, step 1 of 2, 3 s: orders know their market" in told
