"""How the nodes of a cluster find each other: in each one's configuration.

Nodes listen on free ports of loopback, because several networks share a machine and no other one
should reach them. Each names all others in `bootstrap`: ports can change between starts, and
simulations put a proxy into each link. They share one genesis, beside which a file steers the
prices. A second process only costs time unless it has its own core.
"""

import os
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

import msgspec
import tomlkit

from outcry.devnet.faults import ProcessesInvalid
from outcry.devnet.layout import ClusterState, Layout, NodeState
from outcry.node import creation
from outcry.node.directory import DIRECTORY_NAME
from outcry.primitives.runtime.durable import replace_file

LOOPBACK = "127.0.0.1"
PROCESSES_VARIABLE = "OUTCRY_DEVNET_PROCESSES"
# List each setting that differs from an operator's in docs/operations/devnet.md. The chain mines at
# once and never reorganises, so nodes need no confirmations, and can take over a turn sooner.
SETTINGS: creation.Settings = {"evm.confirmations": 0, "evm.turn_ms": 6_000}


@dataclass(frozen=True)
class Wiring:
    """How the nodes of a cluster reach each other and the chain; directly unless said otherwise.

    addresses: multiaddr by (dialling node, other node); without one, where the other one listens
    hosts: IP address by node where it listens, 127.0.0.1 without one
    commands: by node what stands in front of its command line, as in `ip netns exec`
    evm: URL of the chain as nodes see it, empty for the one in the state
    with_worker: the nodes that have one of `api_workers`
    """

    addresses: Mapping[tuple[str, str], str] = field(default_factory=dict)
    hosts: Mapping[str, str] = field(default_factory=dict)
    commands: Mapping[str, Sequence[str]] = field(default_factory=dict)
    evm: str = ""
    with_worker: Collection[str] = ()

    def host(self, name: str) -> str:
        """Where a node listens."""
        return self.hosts.get(name, LOOPBACK)


DIRECT = Wiring()


def write_configs(layout: Layout, state: ClusterState, wiring: Wiring = DIRECT) -> None:
    """One config.toml per node, from the endpoints in `state`."""
    for node in state.nodes:
        write_config(layout, state, node, wiring)


def write_config(
    layout: Layout, state: ClusterState, node: NodeState, wiring: Wiring = DIRECT
) -> None:
    """The config.toml and the directory.toml of one node, from the endpoints in `state`."""
    host = wiring.host(node.name)
    settings: dict[str, creation.Setting] = {
        "node.name": node.name,
        "node.role": node.role,
        "node.genesis": str(layout.genesis),
        "p2p.listen": f"{host}:{node.p2p.split('/')[4]}",
        "p2p.bootstrap": [
            wiring.addresses.get((node.name, other.name), other.p2p)
            for other in state.nodes
            if other.name != node.name
        ],
        "api.listen": f"{host}:{node.api.rpartition(':')[2]}",
        "evm.endpoints": [wiring.evm or state.evm],
        **SETTINGS,
    }
    if not wiring.addresses:  # learned addresses would bypass rewired links
        settings["p2p.private_networks"] = [host]
    if _is_one_process(state, node, wiring):
        settings["node.processes"] = 1
    if state.keep:
        settings["storage.keep"] = state.keep
    if node.name in wiring.with_worker:
        settings["node.api_workers"] = 1
    creation.write_config(layout.node(node.name) / "config.toml", settings)
    replace_file(layout.node(node.name) / DIRECTORY_NAME, _directory(state).encode())


def forced_processes() -> int | None:
    """How many processes the environment sets for a validator. Errors: `ProcessesInvalid`."""
    forced = os.environ.get(PROCESSES_VARIABLE)
    if not forced:
        return None
    if forced not in ("1", "2"):
        raise ProcessesInvalid(f"{PROCESSES_VARIABLE} is {forced!r}")
    return int(forced)


def _is_one_process(state: ClusterState, node: NodeState, wiring: Wiring) -> bool:
    """Whether to depart from the usual two processes, which only cost if they lack a core each.

    A node behind a command keeps both, as operators run it. Errors: `ProcessesInvalid`.
    """
    if forced := forced_processes():
        return forced == 1
    return node.name not in wiring.commands and 2 * len(state.nodes) > (os.cpu_count() or 1)


def _directory(state: ClusterState) -> str:
    """What every node tells pages and wallets. Only the embedded chain has a faucet."""
    directory: dict[str, object] = {
        "nodes": [node.api for node in state.nodes],
        "faucet": f"{state.evm}/faucet" if state.evm and state.evm_kind == "embedded" else "",
        "chain": {
            "name": "Outcry development chain",
            "endpoints": [state.evm] if state.evm else [],
        },
    }
    if state.chain_ports:
        directory["other_chains"] = [_other_chain(state.chain_ports[:2])]
    return tomlkit.dumps(directory)


def _other_chain(ports: list[int]) -> dict[str, object]:
    """The second EVM chain, as the page gets it."""
    from outcry.devnet.chains import FINALITY_S, evm  # slow

    urls = [f"http://127.0.0.1:{port}" for port in ports]
    return {
        "name": "base",
        "id": evm.CHAIN_ID,
        "endpoints": urls,
        "faucet": f"{urls[0]}/faucet",
        "finality_s": FINALITY_S,
        "assets": msgspec.to_builtins([evm.COIN, evm.USDC]),
    }
