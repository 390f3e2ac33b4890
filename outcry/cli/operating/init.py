"""`outcry init`: a node's keys and configuration."""

import re
from dataclasses import dataclass
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Annotated, Literal
from urllib.parse import urlsplit

import typer

from outcry.cli.connect import as_viewer
from outcry.cli.faults import NodeExists
from outcry.cli.option_groups import App
from outcry.cli.options import endpoints, passphrase
from outcry.cli.output import print_json, progress
from outcry.node.creation import API_DEFAULT as API_DEFAULT
from outcry.node.creation import (
    CONFIG_NAME,
    GENESIS_NAME,
    IPFS_DEFAULT,
    KEYSTORE_NAME,
    Settings,
    create_keystore,
    write_config,
)
from outcry.node.creation import EVM_DEFAULT as EVM_DEFAULT
from outcry.node.creation import LIGHT_SCRYPT_N as LIGHT_SCRYPT_N
from outcry.node.creation import P2P_DEFAULT as P2P_DEFAULT
from outcry.primitives.runtime.hosts import ip_of, is_public, transport_of

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.exchange.types.network import NetworkGenesis

NAME_PATTERN = re.compile(r"[a-z0-9][a-z0-9-]{0,31}")
LISTEN_PATTERN = re.compile(r"[0-9A-Za-z.:\[\]-]+:[0-9]{1,5}")
IPFS_PATTERN = re.compile(r"embedded|https?://[0-9A-Za-z.:\[\]-]+/?")
ADDRESS_PATTERN = re.compile(r"/[0-9a-z]+/[0-9A-Za-z.:-]+/tcp/[0-9]{1,5}(/p2p/[0-9A-Za-z]+)?")
BOOTSTRAP_ITEMS_MAX = 16  # addresses of other nodes in a new configuration
POWER_DEFAULT = 100

# Shared with the other commands that make keys or a node's files.
NameOption = Annotated[
    str, typer.Option("--name", help="Name of the node: 1 to 32 characters of a-z, 0-9 and -.")
]
DirectoryOption = Annotated[
    Path, typer.Option("--dir", metavar="DIR", help="Directory for the new files.")
]
P2pOption = Annotated[
    str, typer.Option("--p2p", metavar="HOST:PORT", help="Address to listen on for other nodes.")
]
ListenOption = Annotated[
    str, typer.Option("--api", metavar="HOST:PORT", help="Address to listen on for API clients.")
]
DomainOption = Annotated[
    list[str] | None,
    typer.Option(
        "--domain",
        metavar="HOST",
        help="Public name under which traders can sign in; may be given several times.",
    ),
]
EvmOption = Annotated[
    str,
    typer.Option(
        "--evm", envvar="OUTCRY_EVM", metavar="URL[,URL]", help="JSON-RPC of the EVM chain."
    ),
]
LightOption = Annotated[
    bool,
    typer.Option("--light", help="Encrypt the keys faster, but less safely. For development only."),
]

app = App()


@app.command("init", epilog="Example: outcry init --name alice --dir alice")
def init(
    name: NameOption,
    directory: DirectoryOption = Path(),
    role: Annotated[
        Literal["validator", "gateway"],
        typer.Option("--role", help="A validator votes, a gateway does not."),
    ] = "validator",
    p2p_listen: P2pOption = P2P_DEFAULT,
    api_listen: ListenOption = API_DEFAULT,
    evm: EvmOption = EVM_DEFAULT,
    ipfs: Annotated[
        str,
        typer.Option(
            "--ipfs",
            metavar="embedded|URL",
            help="RPC of an IPFS daemon that keeps a copy of all blocks; embedded: none.",
        ),
    ] = IPFS_DEFAULT,
    power: Annotated[
        int,
        typer.Option(
            "--power", min=1, max=2**32, help="Voting power in a genesis without staking."
        ),
    ] = POWER_DEFAULT,
    network: Annotated[
        str,
        typer.Option(
            "--network",
            metavar="URL[,URL]",
            help="Take genesis and peers from these nodes of an existing network.",
        ),
    ] = "",
    light: LightOption = False,
    domains: DomainOption = None,
) -> None:
    """Create a node's keys and configuration, and print its record for a genesis as JSON.

    Existing files are never overwritten. To found a network, send the record to the person who
    writes the genesis, and put the finished genesis.json beside node.toml. Then start the node
    with: outcry node run
    """
    genesis, peers = fetch_network(network) if network else (None, [])
    plan = Plan(
        name, role, p2p_listen, api_listen, evm, power, tuple(peers), ipfs, tuple(domains or ())
    )
    make_node(plan, directory, light=light, genesis=genesis)
    missing = [] if genesis else [f"put the network's {GENESIS_NAME} beside it"]
    missing += [] if peers else ["add the address of another node to [p2p] bootstrap"]
    config = quote(str(directory / CONFIG_NAME))
    following = ", then: ".join([*missing, f"outcry doctor --config {config}"])
    typer.echo(f"next: {following}", err=True)


def fetch_network(url: str) -> "tuple[NetworkGenesis, list[str]]":
    """The genesis of a network, and the addresses of the asked nodes and of validators.

    The node dials `bootstrap` without further checks. So of the addresses that others state, only
    public ones are taken beside those of the nodes that the operator has named in `url`.
    """

    async def work(viewer: "Viewer") -> "tuple[NetworkGenesis, list[str]]":
        from outcry.client import Status

        asked, found = [], []
        answers = await viewer._nodes.get_each("/v1/status", Status)
        if not answers:  # that waits only briefly
            answers[viewer._nodes.endpoints[0]] = await viewer.status()
        for endpoint, status in answers.items():
            if (own := status.p2p) is not None:
                host = urlsplit(endpoint).hostname or ""
                asked.append(f"{transport_of(host, own.port)}/p2p/{own.peer_id}")
                found += own.addresses
            found += [
                f"{peer.address.partition('/p2p/')[0]}/p2p/{peer.peer_id}"
                for peer in status.peers
                if peer.validator is not None and peer.connected and not peer.relay
            ]
        if viewer.genesis.exchange.staking is not None:
            found += [item.keys.address for item in (await viewer.validators()).in_force]
        valid = filter(_is_valid, dict.fromkeys([*asked, *found]))
        return viewer.genesis, [item for item in valid if item in asked or _is_public(item)]

    with progress("fetching the genesis"):
        return as_viewer(",".join(endpoints(url)), work)


def _is_valid(address: str) -> bool:
    from outcry.p2p.addresses import parse_address
    from outcry.p2p.faults import AddressMalformed

    try:
        parse_address(address)
    except AddressMalformed:
        return False
    return ADDRESS_PATTERN.fullmatch(address) is not None


def _is_public(address: str) -> bool:
    return (host := ip_of(address)) is not None and is_public(host)


@dataclass(frozen=True)
class Plan:
    """The configuration of a new node; `bootstrap` are addresses of other nodes."""

    name: str
    role: str
    p2p_listen: str
    api_listen: str
    evm: str
    power: int = POWER_DEFAULT
    bootstrap: tuple[str, ...] = ()
    ipfs: str = IPFS_DEFAULT
    domains: tuple[str, ...] = ()

    def settings(self) -> Settings:
        """The settings that follow from the command's options."""
        return {
            "node.name": self.name,
            "node.role": self.role,
            "p2p.listen": self.p2p_listen,
            "p2p.bootstrap": self.bootstrap[:BOOTSTRAP_ITEMS_MAX],
            "api.listen": self.api_listen,
            **({"api.domains": self.domains} if self.domains else {}),
            "evm.endpoints": endpoints(self.evm),
            "storage.ipfs": self.ipfs,
        }


def make_node(
    plan: Plan, directory: Path, *, light: bool, genesis: "NetworkGenesis | None"
) -> None:
    """Write a node's files, with the genesis if there is one, and print its record as JSON.

    Errors: BadParameter, `NodeExists`; then nothing has been written.
    """
    check_plan(plan)
    config, keystore = directory / CONFIG_NAME, directory / KEYSTORE_NAME
    wanted = config, keystore, *([directory / GENESIS_NAME] if genesis else [])
    if existing := [path for path in wanted if path.exists()]:
        leftovers = [path.name for path in existing] if existing[0] == keystore else []
        raise NodeExists(existing[0], leftovers=leftovers)
    given = passphrase(confirm=True)

    from outcry.primitives.text import document

    with progress("encrypting the keys"):
        keys = create_keystore(directory, given, light=light)
    write_settings(plan, directory, genesis)
    print_json(document.render(keys.public(plan.name, plan.power)))
    typer.echo(f"wrote {config} and {keystore}", err=True)


def write_settings(plan: Plan, directory: Path, genesis: "NetworkGenesis | None") -> None:
    """Write the genesis if there is one, and then the configuration."""
    from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
    from outcry.node.genesis.document import save_genesis

    if genesis is not None:
        save_genesis(directory / GENESIS_NAME, genesis)
    settings = dict(plan.settings())
    if genesis is not None and genesis.exchange.chain_id in DEVELOPMENT_CHAINS:
        settings["evm.confirmations"] = 0  # it mines on demand, so nothing would become final
    write_config(directory / CONFIG_NAME, settings)


def check_plan(plan: Plan) -> None:
    """Raise BadParameter if an option for the new node is invalid."""
    from outcry.node.config import EVM_ENDPOINTS_MAX, HOST_PATTERN, split_listen

    if not NAME_PATTERN.fullmatch(plan.name):
        raise typer.BadParameter("--name: use 1 to 32 lower-case letters, digits and dashes")
    listens = plan.p2p_listen, plan.api_listen
    for listen in listens:
        if not LISTEN_PATTERN.fullmatch(listen):
            raise typer.BadParameter(f"{listen!r} is not HOST:PORT, such as 0.0.0.0:4001")
    (p2p_host, p2p_port), (api_host, api_port) = map(split_listen, listens)
    hosts = {p2p_host, api_host}
    if p2p_port == api_port != 0 and (len(hosts) == 1 or hosts & {"0.0.0.0", "::"}):
        raise typer.BadParameter("give --p2p and --api different ports")
    if not all(re.fullmatch(HOST_PATTERN, domain) for domain in plan.domains):
        raise typer.BadParameter("--domain: give only the host's name, such as node.example.org")
    if '"' in plan.evm or "\\" in plan.evm or len(endpoints(plan.evm)) > EVM_ENDPOINTS_MAX:
        raise typer.BadParameter(f"--evm: give 1 to {EVM_ENDPOINTS_MAX} addresses, without quotes")
    if not IPFS_PATTERN.fullmatch(plan.ipfs):
        raise typer.BadParameter(
            "--ipfs: give embedded, or an address such as http://127.0.0.1:5001"
        )
    if any(not ADDRESS_PATTERN.fullmatch(address) for address in plan.bootstrap):
        raise typer.BadParameter("--bootstrap: give an address such as /ip4/HOST/tcp/PORT/p2p/ID")
