"""What a test does to the environment variables of its process does not reach the next test."""

import os

import pytest

SHARED = {"PROBE_CHANGED": "shared", "PROBE_REMOVED": "shared"}


@pytest.fixture(scope="module")
def _shared_variables():
    with pytest.MonkeyPatch.context() as patch:
        for name, value in SHARED.items():
            patch.setenv(name, value)
        yield


@pytest.mark.usefixtures("_shared_variables")
@pytest.mark.parametrize("turn", ["first", "second"])
def test_each_test_finds_the_variables_that_shared_fixtures_have_set(turn):
    assert {name: text for name, text in os.environ.items() if name.startswith("PROBE_")} == SHARED
    os.environ.update(PROBE_ADDED=turn, PROBE_CHANGED=turn)
    del os.environ["PROBE_REMOVED"]
