"""If a test on real nodes fails, its report has the last lines of their logs."""

import time
from collections.abc import Generator
from pathlib import Path

import pytest

LINES_MAX = 15  # of each log
LOGS_MAX = 12
COARSE_S = 0.05  # the times of files can be so much behind the clock
_BEGAN = pytest.StashKey[float]()


def pytest_runtest_setup(item: pytest.Item) -> None:
    item.stash[_BEGAN] = time.time()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed and "outcry_node" not in getattr(item, "fixturenames", ()):
        for log in logs_of(item):
            lines = log.read_text(errors="replace").splitlines()[-LINES_MAX:]
            report.sections.append((f"end of {log}", "\n".join(lines)))
    return report


def logs_of(item: pytest.Item) -> list[Path]:
    """The logs of the test's networks, and those that were written while it ran."""
    temporary = item.config._tmp_path_factory.getbasetemp()
    began = item.stash.get(_BEGAN, time.time()) - COARSE_S
    found = {log for log in temporary.rglob("node.log") if log.stat().st_mtime >= began}
    for value in getattr(item, "funcargs", {}).values():
        if layout := getattr(value, "layout", None):
            found.update(layout.root.glob("nodes/*/node.log"))
    return sorted(found)[:LOGS_MAX]
