"""The examples of the manual as released. Users have copied them, so they have to run unchanged."""

from pathlib import Path

import pytest

HERE = Path(__file__).parent
TODAY = HERE.parents[1] / "docs" / "examples"


def editions(*files: str) -> list:
    """Parameters for a test: today's folder, and each released one in which these files differ."""
    found = {}
    for folder in (TODAY, *sorted(HERE.glob("*/examples"))):
        if all((folder / file).exists() for file in files):
            found.setdefault(tuple((folder / file).read_bytes() for file in files), folder)
    assert found, f"no example is called {files}"
    return [pytest.param(folder, id=folder.parent.name) for folder in found.values()]


def each_edition(*files: str) -> pytest.MarkDecorator:
    """Run a test with each of the `editions` as its argument `examples`."""
    return pytest.mark.parametrize("examples", editions(*files))
