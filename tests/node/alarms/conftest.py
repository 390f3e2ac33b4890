"""A new vault for each test, on one chain for each file."""

import pytest

from tests.node.alarms.scene import Scene
from tests.node.settlement.test_anchor import evm as evm


@pytest.fixture
def scene(evm, tmp_path):
    with Scene(evm, tmp_path) as made:
        yield made
