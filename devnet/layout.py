"""The files of a cluster: one directory, with one JSON file that describes it.

devnet-state/
  cluster.json         what runs where: endpoints, pids, funded accounts
  genesis.json
  passphrase           of all keystores; this is a development network
  demo                 an empty file; it lets the next demo delete this directory
  steering.json        what simulated prices obey, if anybody has steered them
  routing.toml         the settings of swaps over the outside pools; tokens.json lists their tokens
  evm/                 the chain's state
  chains.toml          with --chains: the settings of the other chains, whose state is in chains/
  solver/              with --chains: solver.toml, solver.log
  proven/              with --proven: the terms of the proven market, and its transactions
  states/              the address and the transactions of `outcry state deploy`
  nodes/v0/            config.toml, directory.toml, keys.json, data/, node.log
  traders/alice.json   funded accounts with their EVM keys
"""

from pathlib import Path
from shlex import quote

import msgspec

from outcry.devnet.faults import NoCluster
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.formats import WRITTEN_LATER, format_of, is_later
from outcry.primitives.runtime.durable import replace_file

FORMAT = "outcry/cluster/1"
SERVICES = ("chains", "solver")  # the processes of `outcry devnet up --chains`
STATE_FILE_BYTES_MAX = 1 << 20  # a larger cluster.json is refused with E901


class NodeState(msgspec.Struct, kw_only=True):
    """One node: its name, its role, its endpoints, and its process while it runs."""

    name: str
    role: str
    index: int | None
    api: str
    p2p: str
    peer_id: str
    evm_address: str
    pid: int | None = None


class TraderState(msgspec.Struct, kw_only=True):
    """A funded account of the development network; its key is for play only."""

    name: str
    address: str
    evm_secret: str


class ClusterState(msgspec.Struct, kw_only=True):
    """The whole of cluster.json. `evm_kind` is embedded or anvil.

    `services` has the pid of each of the `SERVICES` that was ever started, None if it is stopped.
    `keep` is how much history the nodes keep; empty for the default.
    """

    format: str = FORMAT
    network: str
    chain_id: int
    vault: str
    tokens: dict[str, str]
    evm: str
    evm_kind: str
    evm_pid: int | None = None
    nodes: list[NodeState]
    traders: list[TraderState]
    services: dict[str, int | None] = {}
    chain_ports: list[int] = []
    keep: str = ""


class Layout:
    """The paths below one state directory."""

    def __init__(self, root: Path) -> None:
        self.root = root.resolve()
        self.cluster = self.root / "cluster.json"
        self.genesis = self.root / "genesis.json"
        self.passphrase = self.root / "passphrase"
        self.demo_mark = self.root / "demo"
        self.steering = self.root / "steering.json"
        self.routing = self.root / "routing.toml"
        self.evm = self.root / "evm"
        self.chains = self.root / "chains.toml"
        self.proven = self.root / "proven"
        self.solver = self.service("solver") / "solver.toml"

    def service(self, name: str) -> Path:
        return self.root / name

    def service_log(self, name: str) -> Path:
        return self.service(name) / f"{name}.log"

    def node(self, name: str) -> Path:
        return self.root / "nodes" / name

    def node_log(self, name: str) -> Path:
        return self.node(name) / "node.log"

    def exists(self) -> bool:
        return self.cluster.exists()

    def load(self) -> ClusterState:
        """Load the saved description of the development network.

        Errors: `NoCluster`.
        """
        try:
            data = self.cluster.read_bytes()
            if len(data) > STATE_FILE_BYTES_MAX:
                raise NoCluster(f"{self.cluster} is too large for the description of a network")
            if is_later(format_of(data), FORMAT):
                raise NoCluster(f"{self.cluster} {WRITTEN_LATER}")
            return msgspec.json.decode(data, type=ClusterState)
        except OSError:
            raise NoCluster(
                f"there is no network in {self.root}; start one with: outcry devnet up --dir "
                f"{quote(str(self.root))}"
            ) from None
        except UNDECODABLE as error:
            raise NoCluster(f"{self.cluster} does not describe a network: {error}") from None

    def save(self, state: ClusterState) -> None:
        replace_file(self.cluster, msgspec.json.format(msgspec.json.encode(state), indent=2))
