"""A cluster of real processes on one machine: an EVM chain and its nodes.

    with Cluster(Path("devnet-state")) as cluster:
        cluster.up(Plan(validators=5))
        cluster.kill("v2")
        cluster.start_node("v2")

State stays in the directory: `up` on an existing one continues its history. Leaving the block
stops what this object started.
"""

import shlex
import signal
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any, Self

import httpx
import psutil

from outcry.devnet import chains, processes
from outcry.devnet.faults import ClusterRunning, OutsidePoolsFailed, ProcessDied, UnknownNode
from outcry.devnet.layout import SERVICES, ClusterState, Layout, NodeState
from outcry.devnet.wiring import DIRECT, Wiring, forced_processes, write_configs
from outcry.node.faults import SettlementFailing
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from outcry.primitives.runtime.footprint import descendants_bytes
from outcry.settlement import EvmKind, evm_command

if TYPE_CHECKING:
    from outcry.devnet.plan import Plan

EVM_READY_MS = 60_000
NODE_READY_MS = 90_000
PROBE_TIMEOUT_S = 2.0
EVM_MARKER = "outcry.settlement.evm"
NODE_MARKER = "config.toml"

Progress = Callable[[str], None]


def _silent(_message: str) -> None:
    """Progress that is not shown."""


class Cluster:
    """The processes of one state directory. `progress` gets a short message for each step."""

    def __init__(self, root: Path, progress: Progress = _silent) -> None:
        self.layout = Layout(root)
        self._progress = progress
        self._state: ClusterState | None = None
        self._started = False
        self._wiring = DIRECT

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._started:
            self.down()

    @property
    def state(self) -> ClusterState:
        """The content of cluster.json. Errors: `NoCluster`."""
        if self._state is None:
            self._state = self.layout.load()
        return self._state

    @property
    def wiring(self) -> Wiring:
        """How nodes reach each other, as `rewire` has set it."""
        return self._wiring

    # The whole

    def up(self, plan: "Plan") -> ClusterState:
        """Start everything, making a new cluster if there is none; returns when all nodes answer.

        Errors: `ClusterRunning`, `ProcessDied`, `NotReadyInTime`.
        """
        self.prepare(plan)
        self.start_nodes()
        return self.state

    def prepare(self, plan: "Plan") -> None:
        """Start the chain and have every node's directory ready; nodes do not start yet.

        Errors: `ClusterRunning`, `ProcessDied`, `NotReadyInTime`, `ProcessesInvalid`.
        """
        forced_processes()  # a wrong number is refused before anything starts
        if self.layout.exists():
            self._check_not_running()
            self._progress(f"continuing the network in {self.layout.root}")
            self._started = True
            self._start_evm(int(self.state.evm.rpartition(":")[2]))
            self._repair_ports()
        else:
            self._create(plan)
        if plan.has_outside_pools:
            self._open_outside_pools()
        if plan.has_chains:
            self.reserve_chain_ports()
            self._repair_ports()

    def reserve_chain_ports(self) -> None:
        """Reserve the ports of the other chains: their former ones, if those are free."""
        former = self.state.chain_ports or [0] * chains.ENDPOINTS
        self.state.chain_ports = [*map(processes.reserve_again, former)]

    def start_nodes(self) -> None:
        """Start all nodes; returns when all answer, and run this release's protocol version.

        Errors: `ProcessDied`, `NotReadyInTime`, `PredecessorMissing`.
        """
        from outcry.devnet import upgrading  # imports all rules of the exchange

        is_upgrading = upgrading.prepare_upgrade(self.layout, self.state.nodes, self._progress)
        for node in self.state.nodes:
            self.start_node(node.name, wait=False)
        for node in self.state.nodes if is_upgrading else ():
            version, is_alive = partial(self.version, node.name), partial(self._is_alive, node)
            upgrading.wait_upgraded(self.layout, node, version, is_alive, self._progress)
        self.wait_all()

    def rewire(self, wiring: Wiring) -> None:
        """Have nodes reach each other in another way from their next start on."""
        self._wiring = wiring
        self._repair_ports()

    def wait_all(self) -> None:
        """Wait until all nodes answer. Errors: `ProcessDied`, `NotReadyInTime`."""
        for node in self.state.nodes:
            self._wait_ready(node)
        self._progress("all nodes answer")

    def _create(self, plan: "Plan") -> None:
        # Takes two seconds to import, and showing or stopping a cluster does not need it.
        from outcry.devnet import creation

        self._started = True
        self._state = ClusterState(
            network="",
            chain_id=creation.CHAIN_ID,
            vault="",
            tokens={},
            evm="",
            evm_kind=plan.evm_kind,
            nodes=[],
            traders=[],
        )
        self._start_evm(0)
        self._progress("deploying contracts, creating keys and the genesis")
        evm_pid = self._state.evm_pid
        self._state = creation.create(self.layout, plan, self._state.evm)
        self._state.evm_pid = evm_pid
        self.layout.save(self._state)

    def _open_outside_pools(self) -> None:
        """The network itself does not need them, so it starts even if this fails."""
        from outcry.devnet.outside.chain import DevChain
        from outcry.devnet.outside.pools import open_pools

        self._progress("opening outside pools for swaps")
        tokens = {symbol: bytes.fromhex(at[2:]) for symbol, at in self.state.tokens.items()}
        try:
            with DevChain(self.state.evm) as chain:
                open_pools(chain, tokens, self.layout.routing)
        except OutsidePoolsFailed as fault:
            self._progress(f"going on without outside pools: {fault}")

    def refresh(self) -> None:
        """Learn of nodes that another process added to the cluster."""
        if self.layout.exists():
            self._state = self.layout.load()

    def down(self) -> None:
        """Stop all processes, the vault's chain last; state stays."""
        self.refresh()
        for name in reversed(self.state.services):
            self.stop_service(name)
        self.stop_nodes()
        evm = processes.find(self.state.evm_pid, self._evm_marker())
        if evm is not None:
            processes.stop(evm)
        self.state.evm_pid = None
        if self.state.nodes:
            self.layout.save(self.state)
        self._started = False
        self._progress("stopped")

    def stop_nodes(self) -> None:
        """Stop all nodes; the chain goes on."""
        for node in self.state.nodes:
            process = self._node_process(node)
            if process is not None:
                process.resume()
                process.terminate()
        for node in self.state.nodes:
            process = self._node_process(node)
            if process is not None:
                processes.stop(process)
            node.pid = None

    def kill_at_once(self, names: Sequence[str]) -> None:
        """kill -9 of all processes of these nodes, none of which sees another one end."""
        for name in names:
            self.pause(name)
        for name in names:
            self._end(name, processes.kill_all)

    def release(self) -> None:
        """Leave the processes running when this object's block ends."""
        self._started = False

    def log(self, name: str) -> Path:
        """The log of a node, a service, or the chain (`evm`)."""
        if name in SERVICES and name in self.state.services:
            return self.layout.service_log(name)
        return self.layout.evm / "evm.log" if name == "evm" else self.layout.node_log(name)

    def is_running(self) -> bool:
        """Whether any process of the cluster runs."""
        nodes = any(map(self._is_alive, self.state.nodes))
        evm = processes.find(self.state.evm_pid, self._evm_marker())
        return nodes or evm is not None or any(map(self.service_process, self.state.services))

    def dead(self) -> list[str]:
        """Names of nodes, services and `evm` whose processes should run but do not."""
        names = [
            node.name
            for node in self.state.nodes
            if node.pid is not None and self._node_process(node) is None
        ]
        if processes.find(self.state.evm_pid, self._evm_marker()) is None:
            names.append("evm")
        services = self.state.services.items()
        return names + [name for name, pid in services if pid and not self.service_process(name)]

    def stopped(self) -> list[str]:
        """Names of nodes that have no process."""
        return [node.name for node in self.state.nodes if self._node_process(node) is None]

    # One node

    def node(self, name: str) -> NodeState:
        """Return the node with the given name.

        Errors: `UnknownNode`.
        """
        for node in self.state.nodes:
            if node.name == name:
                return node
        names = ", ".join(node.name for node in self.state.nodes)
        raise UnknownNode(f"there is no node {name}; choose one of: {names}")

    def start_node(self, name: str, *, wait: bool = True) -> None:
        """Start a node that does not run. Errors: `ClusterRunning`, `ProcessDied`."""
        node = self.node(name)
        if self._node_process(node) is not None:
            raise ClusterRunning(f"{name} is already running")
        config = self.layout.node(name) / "config.toml"
        command = [sys.executable, "-m", "outcry.node", str(config)]
        node.pid = processes.start(
            [*self._wiring.commands.get(name, ()), *command],
            self.layout.node_log(name),
            {PASSPHRASE_VARIABLE: self.layout.passphrase.read_text()},
        )
        self.layout.save(self.state)
        self._progress(f"starting {name} as process {node.pid}")
        if wait:
            self._wait_ready(node)

    def stop_node(self, name: str) -> None:
        """Stop a node cleanly."""
        self._end(name, processes.stop)

    def kill(self, name: str) -> None:
        """kill -9."""
        self._end(name, processes.kill)

    def kill_child(self, name: str, number: int) -> None:
        """Kill one of the processes that a node has started, counted round; or itself, if none.

        Returns when the node has ended, or answers without that process.
        Errors: `NotReadyInTime` if it does neither.
        """
        node = self.node(name)
        process = self._node_process(node)
        children = [] if process is None else processes.descendants(process)
        if children:
            processes.kill(children[number % len(children)])
            with suppress(ProcessDied):
                processes.wait_until(
                    lambda: self.height(name) is not None,
                    partial(self._is_alive, node),
                    name,
                    self.log(name),
                    NODE_READY_MS,
                )
                return
        self.kill(name)

    def pause(self, name: str) -> None:
        """Stop a node's processes without ending them (SIGSTOP)."""
        self._signal(name, signal.SIGSTOP)

    def resume(self, name: str) -> None:
        """Let a paused node go on (SIGCONT)."""
        self._signal(name, signal.SIGCONT)

    def rss_mb(self, name: str) -> float:
        """Resident memory of a node's processes in MiB, 0 when it does not run."""
        process = self._node_process(self.node(name))
        if process is None:
            return 0.0
        return float(process.memory_info().rss + descendants_bytes(process)) / (1 << 20)

    def height(self, name: str) -> int | None:
        """The height that a node says it has executed, None when it does not answer."""
        status = _status(self.node(name).api)
        return None if status is None else int(status["height"])

    def version(self, name: str) -> int:
        """The protocol version that a node says it runs, 0 when it does not answer."""
        status = _status(self.node(name).api)
        return 0 if status is None else int(status["protocol"]["version"])

    # One service

    def service_process(self, name: str) -> psutil.Process | None:
        """The process of a service, if it runs."""
        return processes.find(self.state.services.get(name), str(self.layout.service(name)))

    def check_stopped(self, name: str) -> None:
        """Check that a service does not run. Errors: `ClusterRunning`."""
        if self.service_process(name):
            raise ClusterRunning(f"{name} is already running")

    def start_service(
        self,
        name: str,
        command: Sequence[str],
        environment: Mapping[str, str],
        is_ready: Callable[[], bool],
    ) -> None:
        """Start a command that names the service's folder, and wait until it is ready.

        Errors: `ProcessDied`, `NotReadyInTime`.
        """
        log = self.layout.service_log(name)
        pid = self.state.services[name] = processes.start(command, log, environment)
        self.layout.save(self.state)
        self._progress(f"starting the {name} as process {pid}")
        processes.wait_until(
            is_ready, lambda: bool(self.service_process(name)), name, log, NODE_READY_MS
        )

    def stop_service(self, name: str) -> None:
        """Stop a service cleanly."""
        if process := self.service_process(name):
            processes.stop(process)
        self.state.services[name] = None
        self.layout.save(self.state)

    # Inside

    def _end(self, name: str, how: Callable[[psutil.Process], None]) -> None:
        node = self.node(name)
        process = self._node_process(node)
        if process is not None:
            how(process)
        node.pid = None
        self.layout.save(self.state)

    def _signal(self, name: str, number: int) -> None:
        process = self._node_process(self.node(name))
        if process is not None:
            processes.signal_all(process, number)

    def _node_process(self, node: NodeState) -> psutil.Process | None:
        return processes.find(node.pid, str(self.layout.node(node.name) / NODE_MARKER))

    def _is_alive(self, node: NodeState) -> bool:
        return self._node_process(node) is not None

    def _evm_marker(self) -> str:
        return EVM_MARKER if self.state.evm_kind == "embedded" else "anvil"

    def _check_not_running(self) -> None:
        if self.is_running():
            where = shlex.quote(str(self.layout.root))
            raise ClusterRunning(
                f"the network in {self.layout.root} is already running; see it with: outcry devnet "
                f"status --dir {where}, or stop it with: outcry devnet down --dir {where}"
            )

    def _start_evm(self, port: int) -> None:
        state, port = self.state, processes.reserve_again(port)
        state.evm = f"http://127.0.0.1:{port}"
        kind: EvmKind = "anvil" if state.evm_kind == "anvil" else "embedded"
        command = evm_command(kind, port, self.layout.evm, state.chain_id, Path.cwd())
        log = self.layout.evm / "evm.log"
        state.evm_pid = processes.start(command, log, {})
        self._progress(f"starting the EVM chain ({kind}) as process {state.evm_pid}")
        marker = self._evm_marker()
        processes.wait_until(
            lambda: _answers_chain(state.evm),
            lambda: processes.find(state.evm_pid, marker) is not None,
            "the EVM chain",
            log,
            EVM_READY_MS,
        )

    def _repair_ports(self) -> None:
        """Give nodes other ports where theirs were taken meanwhile; then write configurations."""
        for node in self.state.nodes:
            api = processes.reserve_again(int(node.api.rpartition(":")[2]))
            p2p = processes.reserve_again(int(node.p2p.split("/")[4]))
            host = self._wiring.host(node.name)
            node.api = f"http://{host}:{api}"
            node.p2p = f"/ip4/{host}/tcp/{p2p}/p2p/{node.peer_id}"
        write_configs(self.layout, self.state, self._wiring)
        self.layout.save(self.state)

    def _wait_ready(self, node: NodeState) -> None:
        processes.wait_until(
            lambda: _answers_node(node.api),
            partial(self._is_alive, node),
            node.name,
            self.layout.node_log(node.name),
            NODE_READY_MS,
        )


def _probe(method: str, url: str, body: object = None) -> httpx.Response:
    """The answer of a process of the cluster. Errors: `httpx.HTTPError`."""
    # It speaks plain HTTP: reading the certificates of authorities would be most of the work.
    return httpx.request(
        method, url, json=body, timeout=PROBE_TIMEOUT_S, trust_env=False, verify=False
    )


def _status(url: str) -> Any:
    try:
        reply = _probe("GET", f"{url}/v1/status")
        return reply.json() if reply.status_code == httpx.codes.OK else None
    except (httpx.HTTPError, ValueError):
        return None


def _answers_chain(url: str) -> bool:
    question = {"jsonrpc": "2.0", "id": 1, "method": "eth_chainId", "params": []}
    try:
        reply = _probe("POST", url, question)
    except httpx.HTTPError:
        return False
    return reply.status_code == httpx.codes.OK and "result" in reply.json()


def _answers_node(url: str) -> bool:
    try:
        reply = _probe("GET", f"{url}/v1/health")
    except httpx.HTTPError:
        return False
    return reply.status_code == httpx.codes.OK or SettlementFailing.code in reply.text
