"""Seeds each test and each shared fixture from its name. A failure says how to repeat it."""

import shlex
from collections.abc import Generator

import pytest

from tests.seeding.entropy import seeded
from tests.seeding.seed import DEFAULT_SEED, SEED, VARIABLE


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    if SEED != DEFAULT_SEED and config.option.hypothesis_seed is None:
        config.option.hypothesis_seed = SEED


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    with seeded(item.nodeid):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, object, object]:
    if request.scope == "function":
        return (yield)
    with seeded(f"{request.node.nodeid} {request.fixturename} {request.param_index}"):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed:
        command = shlex.join([".venv/bin/python", "-m", "pytest", item.nodeid])
        line = f"{VARIABLE}={shlex.quote(SEED)} {command}"
        report.sections.append(("to repeat it with the same seed", line))
    return report
