import pytest

from tests.features.marketplace.rules.world import Shop


@pytest.fixture
def world():
    return Shop()
