"""Each package has an example, and the names that it exports lazily exist."""

import ast
import importlib
import re
from pathlib import Path

import pytest

from tests import test_tidy

PACKAGES = ["outcry", *(f"outcry.{name}" for name in test_tidy.PACKAGES)]


def imported_for_type_checkers(package):
    source = ast.parse(Path(package.__file__).read_text())
    blocks = [node.body for node in source.body if isinstance(node, ast.If)]
    for line in (line for block in blocks for line in block):
        if line.names[0].name == "*":
            exports = Path(importlib.import_module(line.module).__file__).read_text()
            yield from re.findall(r"(\w+) as \1\b", exports)
        else:
            yield from (item.name for item in line.names)


@pytest.mark.parametrize("name", [*PACKAGES[1:], "outcry.devnet.lab.crash"])
def test_what_type_checkers_see_exists(name):
    package = importlib.import_module(name)
    exported = imported_for_type_checkers(package)
    assert [item for item in exported if not hasattr(package, item)] == []
    assert not hasattr(package, "no_such_name")


@pytest.mark.parametrize("name", PACKAGES)
def test_a_package_explains_itself_with_an_example(name):
    docstring = importlib.import_module(name).__doc__
    assert any(line.startswith("    ") for line in docstring.splitlines()), docstring


def test_the_top_package_exports_all_of_the_sdk():
    top, client = map(importlib.import_module, ("outcry", "outcry.client"))
    assert [name for name in client.__all__ if getattr(top, name) != getattr(client, name)] == []
