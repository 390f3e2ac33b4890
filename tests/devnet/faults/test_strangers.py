"""What a stranger sends to one validator, while others trade."""

import secrets

import httpx
import pytest
import trio

from outcry.exchange.envelope import sign_envelope
from outcry.exchange.types.actions import CancelAll
from outcry.node.sync.wire import PACKED_ITEMS_MAX, TOPIC_ENVELOPES
from outcry.p2p import NetworkConfig, open_network
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from tests.devnet.scenarios import funded
from tests.waiting import until

pytestmark = pytest.mark.cluster

MARKET = "XOM-USD"
PACKS = 100


def packs_of_nobody(network):
    """Orders that are signed, by keys that nobody has allowed to trade."""
    key, account = SigningKey(secrets.token_bytes(32)), secrets.token_bytes(20)
    wires = [
        sign_envelope(key, network, account, nonce, 5_000, [CancelAll(None)])
        for nonce in range(PACKED_ITEMS_MAX + PACKS)
    ]
    return [codec.encode(wires[start : start + PACKED_ITEMS_MAX]) for start in range(PACKS)]


async def metrics_of(node):
    async with httpx.AsyncClient(trust_env=False) as http:
        lines = (await http.get(f"{node.api}/metrics")).text.splitlines()
    numbers = (line.rpartition(" ") for line in lines if line and not line.startswith("#"))
    return {name: float(value) for name, _, value in numbers}


async def received(cluster):
    """How many envelopes came to each validator but the first."""
    nodes = [node for node in cluster.state.nodes if node.role == "validator"][1:]
    return [(await metrics_of(node))["outcry_intake_received_total"] for node in nodes]


async def test_packs_of_nobodys_orders_end_at_the_first_validator_and_a_gateways_do_not(
    outcry_cluster,
):
    target, network = outcry_cluster.node("v0"), bytes.fromhex(outcry_cluster.state.network)
    packs = packs_of_nobody(network)
    async with funded(outcry_cluster, 1, "g0") as trader:
        before = await received(outcry_cluster)
        config = NetworkConfig(network, secrets.token_bytes(32), bootstrap=[target.p2p])
        async with open_network(config) as stranger, trio.open_nursery() as nursery:
            await until(
                lambda: stranger._gossip.wire.peer_topics.get(config.protocol(TOPIC_ENVELOPES))
            )

            async def flood():
                for pack in packs:
                    await stranger.publish(TOPIC_ENVELOPES, pack)
                    await trio.sleep(0.05)

            nursery.start_soon(flood)
            for _ in range(5):
                order = await trader.buy(MARKET, "1", "0.10")
                await trader.wait_executed(order.id)
        after = await received(outcry_cluster)
    assert (await metrics_of(target))["outcry_intake_received_total"] > PACKED_ITEMS_MAX
    assert all(now - then < PACKED_ITEMS_MAX for now, then in zip(after, before, strict=True))
