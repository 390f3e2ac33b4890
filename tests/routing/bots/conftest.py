import pytest

from tests.cli.conftest import outcry  # noqa: F401
from tests.routing.bots.harness import Bots


@pytest.fixture
def bots(outcry_node, tmp_path):
    return Bots(outcry_node, tmp_path)
