"""Deeply nested input raises an error, also once the libraries for the EVM are imported."""

import subprocess
import sys

import pytest

NESTED = """
import {module}, msgspec
try:
    msgspec.json.decode("[" * 200_000)
except RecursionError:
    print("refused")
"""


def output_of(program):
    return subprocess.check_output([sys.executable, "-c", program], text=True, timeout=120)


@pytest.mark.process
@pytest.mark.parametrize("module", ["outcry.node.settlement.anchor", "outcry.client.phrase"])
def test_nested_json_does_not_overflow_the_stack(module):
    assert output_of(NESTED.format(module=module)) == "refused\n"


def test_the_limit_that_a_program_has_set_stays():
    program = "import sys, outcry; sys.setrecursionlimit(2345); import py_ecc.secp256k1"
    assert output_of(f"{program}; print(sys.getrecursionlimit())") == "2345\n"
