"""Routing says what an endpoint lacks, instead of finding no liquidity."""

import pytest

from outcry.evm.faults import EndpointUnfit
from tests.providers import Manners, provider
from tests.routing.execution.scene import intent

pytestmark = pytest.mark.extras("anvil")


class IgnoresOverrides(Manners):
    def answer(self, chain, method, params):
        return chain(method, *(params[:2] if method == "eth_call" else params))


async def test_a_quote_needs_one_endpoint_with_state_overrides(world):
    with provider(world.url, IgnoresOverrides()) as url:
        async with world.routing(endpoints=(url,)) as routing:
            with pytest.raises(EndpointUnfit, match=f"{url} cannot run eth_call with state over"):
                await routing.quote(intent())
        async with world.routing(endpoints=(url, world.url)) as routing:
            assert (await routing.quote(intent())).route.bought > 0
