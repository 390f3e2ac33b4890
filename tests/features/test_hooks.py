"""A misspelt hook would override nothing, and its feature would silently lack a rule."""

import re
from pathlib import Path

import pytest

import outcry
from outcry.exchange.feature import Feature
from outcry.exchange.protocol import FEATURES

pytestmark = pytest.mark.lint


@pytest.fixture(scope="module")
def read_attributes():
    """The names that follow a dot anywhere in the product."""
    package = Path(outcry.__file__).parent
    folders = {one.resolve() for one in package.iterdir() if one.is_dir()}
    files = [*package.glob("*.py"), *(one for folder in folders for one in folder.rglob("*.py"))]
    return {name for file in files for name in re.findall(r"\.(\w+)", file.read_text())}


def unreachable(kind, read_attributes):
    """The public members of a feature that neither are hooks nor are read by anything."""
    own = {name for name in dir(kind) if not name.startswith("_")} - set(dir(Feature))
    return sorted(own - read_attributes)


def test_each_member_of_a_feature_is_a_hook_or_is_read(read_attributes):
    found = {kind.__name__: unreachable(kind, read_attributes) for kind in FEATURES}
    assert {kind: names for kind, names in found.items() if names} == {}


def test_misspelt_hooks_are_found(read_attributes):
    class Misspelt(Feature):
        is_shard = True

        def begin_block(self): ...

        def end_blok(self): ...

    assert unreachable(Misspelt, read_attributes) == ["end_blok", "is_shard"]
