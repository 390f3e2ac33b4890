import pytest

from tests.cli.conftest import outcry  # noqa: F401
from tests.routing.bots.harness import EDITIONS, Bots


@pytest.fixture(params=EDITIONS)
def bots(request, outcry_node, tmp_path):
    return Bots(outcry_node, tmp_path, request.param)
