"""A vault with all that a balance table holds."""

import pytest

from tests.settlement.tables.scene import Scene


@pytest.fixture(scope="module")
def shared(make_bench):
    """A scene that tests only read: its table is one rollup block old."""
    scene = Scene(make_bench([1]))
    scene.commit()
    return scene


@pytest.fixture
def scene(make_bench):
    return Scene(make_bench([1]))
