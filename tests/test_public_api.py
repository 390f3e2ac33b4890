"""Each package has an example, and the names that it exports lazily exist."""

import importlib
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent
WHEEL = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["hatch"]["build"]["targets"]
PACKAGES = ["outcry", *(f"outcry.{name}" for name in WHEEL["wheel"]["sources"])]


@pytest.mark.parametrize("name", [*PACKAGES, "outcry.devnet.crash"])
def test_every_exported_name_exists(name):
    package = importlib.import_module(name)
    exported = getattr(package, "__all__", [])
    assert bool(exported) == ("__getattr__" in vars(package))
    assert [item for item in exported if not hasattr(package, item)] == []
    assert not hasattr(package, "no_such_name")


@pytest.mark.parametrize("name", PACKAGES)
def test_a_package_explains_itself_with_an_example(name):
    docstring = importlib.import_module(name).__doc__
    assert any(line.startswith("    ") for line in docstring.splitlines()), docstring


def test_the_top_package_exports_all_of_the_sdk():
    top, client = map(importlib.import_module, ("outcry", "outcry.client"))
    assert [name for name in client.__all__ if getattr(top, name) != getattr(client, name)] == []
