"""Protected swaps through private endpoints that are not full nodes."""

import pytest

from outcry.client.faults import ChainRefused, ChainUnreachable
from outcry.routing.execution.relays import with_fewest_hints
from outcry.routing.settings import WalletSettings
from tests.providers import SEND, Manners, Told
from tests.routing.execution.scene import intent


class Relay(Manners):
    """Serves only the given methods."""

    def __init__(self, *methods):
        super().__init__()
        self.methods = methods

    def answer(self, chain, method, params):
        if method not in self.methods:
            raise Told(-32601, "rpc method is not whitelisted", 403)
        return chain(method, *params)


async def protected_swap(scene, public, relay, **settings):
    settings |= {"private_endpoints": scene.urls(relay), "wallets": WalletSettings(addresses=1)}
    async with scene.routing(public, **settings) as routing:
        scene.world.fund(routing.wallets.addresses.rotating()[0], USD=5_000, GAS=1)
        return await scene.swap(routing, intent(protection="enhanced"))


@pytest.mark.extras("anvil")
async def test_one_endpoint_simulates_a_swap_and_another_receives_it(scene):
    public, trusted, relay = Manners(), Manners(), Relay(SEND)
    swap = await protected_swap(scene, public, relay, simulation_endpoints=scene.urls(trusted))
    scene.assert_traded(swap)
    assert trusted.asked["eth_estimateGas"] > 0
    assert public.asked["eth_estimateGas"] == public.asked[SEND] == trusted.asked[SEND] == 0


@pytest.mark.extras("anvil")
async def test_a_relay_that_cannot_simulate_is_reported_before_anything_is_sent(scene):
    public, relay = Manners(), Relay(SEND, "eth_chainId")
    with pytest.raises((ChainRefused, ChainUnreachable)) as caught:
        await protected_swap(scene, public, relay)
    assert "simulation_endpoints" in caught.value.told()[1]
    assert public.asked["eth_estimateGas"] == relay.asked[SEND] == 0


@pytest.mark.parametrize(
    ("url", "added"),
    [
        ("https://rpc.flashbots.net", "?hint=hash"),
        ("https://rpc-sepolia.flashbots.net/fast?builder=flashbots", "&hint=hash"),
        ("https://rpc.flashbots.net?hint=logs", ""),
        ("https://relay.example.org/rpc.flashbots.net", ""),
        ("https://[malformed", ""),
    ],
)
def test_flashbots_is_asked_to_share_only_the_hash(url, added):
    assert with_fewest_hints(url) == url + added
