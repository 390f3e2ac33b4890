"""A network without stakes says which features it lacks."""

import httpx
import pytest

from outcry.features.credentials.types.errors import NoCredentials
from tests.node.api.api_world import Trader
from tests.node.api.routes.test_api_orders import trading
from tests.node.api.test_api_stream import serving


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path, staked=False) as world:
        await world.fund(Trader(1))
        yield world


@pytest.mark.parametrize(
    ("path", "code"),
    [("/v1/staking", "E992"), ("/v1/fees/services", "E341"), ("/v1/shop", "E393")],
)
async def test_a_route_of_a_missing_feature_has_its_own_error(world, path, code):
    url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
    async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
        assert (await client.get(path)).json()["error"]["code"] == code


async def test_the_sdk_says_that_there_are_no_credentials(world):
    async with trading(world) as trader:
        with pytest.raises(NoCredentials):
            await trader.credentials.issuers()
