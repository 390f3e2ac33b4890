import pytest

from tests.routing.execution.scene import Scene


@pytest.fixture
def scene(world):
    with Scene(world) as scene:
        yield scene
