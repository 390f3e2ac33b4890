"""What `init` and `join` make of the links that nodes report."""

from pathlib import Path

import httpx
import pytest
from msgspec.structs import replace

from outcry.answers.node import P2pView, PeerView
from outcry.cli.operating.init import fetch_network
from outcry.features.staking.cli import requesting
from tests.cli.operating import test_validating
from tests.cli.operating.test_validating import make, saying
from tests.p2p.topology import peer_id

network, told = test_validating.network, test_validating.told


@pytest.fixture
def report(network, monkeypatch):
    """Change fields of the status of the network's node."""
    usual, changes = network.world.node.status, {}

    async def status():
        return replace(await usual(), **changes)

    monkeypatch.setattr(network.world.node, "status", status)
    return changes.update


def test_a_new_node_gets_the_asked_node_and_only_valid_public_addresses(network, report):
    asked, other = peer_id(0), peer_id(1)
    hosts = ["ip4/192.88.99.1", "ip4/10.0.0.1", "ip4/127.0.0.1", "dns/localhost", "ip6/::1"]
    peers = [PeerView(other, 1, True, f"/{host}/tcp/1/p2p/{other}") for host in hosts]
    peers.append(PeerView(other, 1, True, "/ip4/192.88.99.1/tcp/99999"))
    peers.append(PeerView("x", 1, True, "/ip4/192.88.99.1/tcp/1"))
    report(p2p=P2pView(asked, 4009, [f"/ip4/10.0.0.2/tcp/1/p2p/{asked}"]), peers=peers)
    _, bootstrap = fetch_network(network.url)
    assert bootstrap == [f"/ip4/127.0.0.1/tcp/4009/p2p/{asked}", peers[0].address]


@pytest.mark.parametrize(
    ("missing", "running", "said"),
    [
        (["v1"], ["v1"], "E547: the validator's node cannot reach v1,"),
        (["v1", "v2"], [], "E547: the validator's node cannot reach v1, v2,"),
        (["v1"], ["v2"], "warning: the node cannot reach the validator v1"),
    ],
)
def test_a_node_joins_only_if_it_reaches_the_running_validators(
    told, network, report, monkeypatch, missing, running, said
):
    monkeypatch.setattr(requesting, "LINKS_WAIT_S", 0)
    config = Path(make(told, network, "cora"))
    report(peers=[PeerView("B", 1, True, "", name) for name in running])
    status = httpx.get(f"{network.url}/v1/status", trust_env=False).json()
    with saying(status | {"name": "cora", "height": 10**9, "unreachable": missing}) as listen:
        config.write_text(config.read_text().replace("127.0.0.1:8001", listen))
        words = ("--config", str(config), "--operator", "0x" + 40 * "1")
        is_refused = "E547" in said
        assert said in told("validator", "request-join", *words, code=int(is_refused)).err
    assert Path("join.json").exists() != is_refused
