"""Code that polls a chain leaves it to `evm.polling` to remember when it last did."""

import re

import pytest

from tests.test_tidy import PACKAGE, PRODUCT

pytestmark = pytest.mark.lint

USES_CHAIN = re.compile(r"import settlement|from outcry\S*\.(evm|settlement|chains)\b")
OWN_SCHEDULE = re.compile(r"[<>]=? self\._\w*(look|looked|polled|last_poll|head)_(s|ms|at) \+")


def is_copy(text):
    return bool(USES_CHAIN.search(text) and OWN_SCHEDULE.search(text))


def test_no_poller_keeps_a_schedule_of_its_own():
    paths = [path for path in PRODUCT if path.parts[0] != "evm"]
    assert [str(path) for path in paths if is_copy((PACKAGE / path).read_text())] == []


def test_a_copy_is_found():
    assert is_copy("from outcry import settlement\nif now < self._looked_s + LOOK_S_MAX: ...")
