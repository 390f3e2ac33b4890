"""The fixture `outcry_node` for pytest, and its mark."""

from collections.abc import Generator, Iterator
from typing import TYPE_CHECKING

import pytest

from outcry import testing

if TYPE_CHECKING:
    from outcry.testing import LocalNode

LOG_LINES_MAX = 20  # of the node's log, in the report of a failure
OPTIONS = ("markets", "vault", "realtime", "proven")
_NODE = pytest.StashKey["LocalNode"]()


def pytest_configure(config: pytest.Config) -> None:
    options = "markets=(), vault=False, realtime=False, proven=False"
    config.addinivalue_line("markers", f"outcry({options}): options of the fixture outcry_node")


@pytest.fixture
def outcry_node(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator["LocalNode"]:
    """Provide a new single-validator network that runs in the test's process.

    Configure it with `@pytest.mark.outcry`.
    """
    options = {}
    for mark in reversed(list(request.node.iter_markers("outcry"))):
        if mark.args or mark.kwargs.keys() - set(OPTIONS):
            from outcry.testing._node import LocalNodeMisused

            raise LocalNodeMisused(
                f"the mark outcry has an unknown option; give these by name: {', '.join(OPTIONS)}"
            )
        options.update(mark.kwargs)
    with testing.local_node(tmp_path_factory.mktemp("outcry"), **options) as node:
        request.node.stash[_NODE] = node
        yield node


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed and (node := item.stash.get(_NODE, None)):
        lines = node.log.read_text().splitlines()[-LOG_LINES_MAX:]
        report.sections.append((f"end of {node.log}", "\n".join(lines)))
    return report
