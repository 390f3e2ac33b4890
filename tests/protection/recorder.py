"""A pytest plugin that records each test's time, processor time, outcome and probes.

It has to be loaded before anything of the product: `pytest -p tests.protection.recorder`.
"""

import json
import os
import time
import zlib
from base64 import b64encode

import pytest

from tests.protection import sharing

# isort: split
from tests.protection.flags import reached
from tests.protection.usage import processor_s

_failed = set()


def note(test, **fields):
    probes = b64encode(zlib.compress(reached, 1)).decode()
    reached[:] = bytes(len(reached))
    with (sharing.FOLDER / f"tests-{os.getpid()}.jsonl").open("a") as file:
        print(json.dumps({"test": test, **fields, "probes": probes}), file=file)


def pytest_collection_finish():
    note("", seconds=0, processor_s=0, is_passed=True, marks=[])


def pytest_runtest_logreport(report):
    if not report.passed:
        _failed.add(report.nodeid)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    marks = sorted({mark.name for mark in item.iter_markers()})
    is_with_programs = bool({"process", "cluster", "smoke"} & set(marks))
    began, used = time.perf_counter(), processor_s(is_with_programs)
    result = yield
    note(
        item.nodeid.rpartition("@")[0] or item.nodeid,
        seconds=time.perf_counter() - began,
        processor_s=processor_s(is_with_programs) - used,
        is_passed=item.nodeid not in _failed,
        marks=marks,
    )
    return result
