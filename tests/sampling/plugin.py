"""Runs as many of the selected tests as there is time for, in an order that follows from a seed.

    pytest -m long --shuffle "$(git rev-parse HEAD)" --until "$(date +%s -d '10 minutes')"

A test that has begun is never interrupted. Those that have not begun are counted as "not reached".
"""

import time

import pytest

NOT_REACHED = "not reached"


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--shuffle", metavar="SEED", help="run the files in the order of this seed")
    parser.addoption("--until", type=float, metavar="UNIX_TIME", help="begin no test after that")


def pytest_configure(config: pytest.Config) -> None:
    if config.option.until is not None:
        config.pluginmanager.register(Deadline(config.option.until), "deadline")


def pytest_report_header(config: pytest.Config) -> list[str]:
    return [f"order: --shuffle={config.option.shuffle}"] if config.option.shuffle else []


class Deadline:
    """Begins no test after a time, and adds the number of those left to pytest's last line."""

    def __init__(self, until: float) -> None:
        self._until = until
        self._begun = 0

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self) -> bool | None:
        return True if time.time() >= self._until else None

    def pytest_runtest_logstart(self) -> None:
        self._begun += 1

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if reporter := session.config.pluginmanager.get_plugin("terminalreporter"):
            report = pytest.TestReport("", ("", None, ""), {}, "skipped", None, "setup")
            reporter._add_stats(NOT_REACHED, [report] * (session.testscollected - self._begun))
