"""All worker processes use the one protocol of `primitives.runtime.calls`."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

USES_PIPES = re.compile(r"\b(started_child|open_process)\(")
ALLOWED = {
    "primitives/runtime/children.py",
    "primitives/runtime/calls.py",
    "features/states/lib/keys.py",  # makes no calls: its child derives one key, and ends
}


def test_no_other_module_uses_the_pipes_of_a_worker() -> None:
    assert {
        str(path) for path in PRODUCT if USES_PIPES.search((PACKAGE / path).read_text())
    } == ALLOWED


def test_a_second_protocol_is_found() -> None:
    assert USES_PIPES.search("async with started_child(job.command) as pipes:")
    assert not USES_PIPES.search("async with open_child(job.module) as child:")
