import pytest

from tests.features.crosschain.rules.world import LockWorld


@pytest.fixture
def world():
    return LockWorld()
