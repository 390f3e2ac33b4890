"""A node tells the addresses of directory.toml, and never one that holds a key."""

import re

import httpx
import pytest
import trio

from outcry.devnet.layout import ClusterState, Layout, NodeState
from outcry.devnet.wiring import write_configs
from outcry.node.api.server import serve_api
from outcry.node.directory import DIRECTORY_NAME, EMPTY, load_directory
from outcry.node.faults import DirectoryInvalid
from outcry.node.process import run_node
from tests.manual.pages import PAGES
from tests.node.api.api_world import open_world

SECRET = "9aa3d95b3bc440fa88ea12eaa4456161"


def loaded(folder, text):
    (folder / DIRECTORY_NAME).write_text(text)
    return load_directory(folder / DIRECTORY_NAME)


async def told(folder, directory):
    async with open_world(folder) as world, trio.open_nursery() as nursery:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0, directory)
        async with httpx.AsyncClient() as client:
            answer = (await client.get(f"{url}/v1/directory")).json()
        nursery.cancel_scope.cancel()
    assert answer["chain"].pop("id") == world.node.genesis.exchange.chain_id
    return answer


def devnet(folder, evm_kind="embedded", **more):
    nodes = [
        NodeState(
            name=f"v{number}",
            role="validator",
            index=number,
            api=f"http://127.0.0.1:{8001 + number}",
            p2p=f"/ip4/127.0.0.1/tcp/{4001 + number}/p2p/Peer",
            peer_id="Peer",
            evm_address="",
        )
        for number in range(2)
    ]
    chain = {"chain_id": 1, "evm": "http://127.0.0.1:8545", "evm_kind": evm_kind} | more
    state = ClusterState(network="", vault="", tokens={}, nodes=nodes, traders=[], **chain)
    layout = Layout(folder)
    for node in nodes:
        layout.node(node.name).mkdir(parents=True)
    write_configs(layout, state)
    return layout


async def test_the_example_of_the_manual_is_told(tmp_path):
    [example] = re.findall(r"```toml\n(nodes = .*?)```", PAGES["docs/operations/settings.md"], re.S)
    assert await told(tmp_path, loaded(tmp_path, example)) == {
        "nodes": ["https://a.example.org", "https://b.example.org"],
        "chain": {
            "name": "Base",
            "currency": {"name": "Ether", "symbol": "ETH", "decimals": 18},
            "endpoints": ["https://mainnet.base.org"],
            "explorer": "https://basescan.org",
        },
        "faucet": None,
    }


async def test_without_the_file_nothing_is_told_of_the_nodes_own_endpoints(tmp_path):
    assert load_directory(tmp_path / DIRECTORY_NAME) == EMPTY
    answer = await told(tmp_path, EMPTY)
    assert (answer["nodes"], answer["chain"]["endpoints"], answer["faucet"]) == ([], [], None)


@pytest.mark.parametrize(
    "address",
    [
        f"https://user:{SECRET}@rpc.example",
        f"https://rpc.example/?key={SECRET}",
        f"https://rpc.example/v3/{SECRET}",
    ],
)
@pytest.mark.parametrize("line", ['nodes = ["{}"]', 'faucet = "{}"', 'chain.endpoints = ["{}"]'])
def test_an_address_with_credentials_is_refused_and_not_repeated(tmp_path, line, address):
    with pytest.raises(DirectoryInvalid, match="a password or a key") as raised:
        loaded(tmp_path, line.format(address))
    assert SECRET not in raised.value.sentence


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ('nodes = ["https://a.example", "a.example"]', "address 2 of nodes is no web address"),
        ('chain.explorer = "javascript:alert(1)"', "explorer is no web address"),
        ('node = ["https://a.example"]', "node"),
        ("nodes = [", "line 1"),
    ],
)
def test_a_bad_file_is_refused_with_the_place(tmp_path, text, why):
    with pytest.raises(DirectoryInvalid, match=why) as raised:
        loaded(tmp_path, text)
    assert raised.value.code == "E439"


def test_a_node_does_not_start_with_a_bad_file(tmp_path):
    folder = devnet(tmp_path).node("v0")
    (folder / DIRECTORY_NAME).write_text("nodes = 1")
    with pytest.raises(DirectoryInvalid):
        run_node(folder / "config.toml")


@pytest.mark.parametrize(
    ("kind", "faucet"), [("embedded", "http://127.0.0.1:8545/faucet"), ("anvil", "")]
)
def test_a_devnet_lists_its_nodes_its_chain_and_its_faucet(tmp_path, kind, faucet):
    directory = load_directory(devnet(tmp_path, kind).node("v1") / DIRECTORY_NAME)
    assert directory.nodes == ["http://127.0.0.1:8001", "http://127.0.0.1:8002"]
    assert (directory.chain.endpoints, directory.faucet) == (["http://127.0.0.1:8545"], faucet)


def example_of_other_chains():
    return re.search(r"```toml\n(\[\[other_.*?)```", PAGES["docs/operations/settings.md"], re.S)[1]


async def test_the_page_gets_the_other_chains_of_the_manuals_example(tmp_path):
    directory = loaded(tmp_path, example_of_other_chains())
    async with open_world(tmp_path) as world, trio.open_nursery() as nursery:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0, directory)
        async with httpx.AsyncClient() as client:
            [chain] = (await client.get(f"{url}/start.json")).json()["other_chains"]
        nursery.cancel_scope.cancel()
    assert (chain["id"], chain["assets"][0]["token"]) == (8453, "USD")


def test_a_key_in_another_chains_endpoint_is_refused(tmp_path):
    with pytest.raises(DirectoryInvalid, match="address 1 of other chain 1 seems to hold"):
        loaded(tmp_path, example_of_other_chains().replace("base.org", f"base.org/{SECRET}"))


@pytest.mark.long
def test_a_development_network_lists_its_second_evm_chain(tmp_path):
    layout = devnet(tmp_path, chain_ports=[9001, 9002, 9003, 9004])
    [chain] = load_directory(layout.node("v1") / DIRECTORY_NAME).other_chains
    assert chain.endpoints == ["http://127.0.0.1:9001", "http://127.0.0.1:9002"]
