"""A node's configuration: one TOML file, checked before anything starts.

The docstrings of the sections and their fields make docs/reference/settings.md.

Features add sections: the `settings` of their declarations pair names with frozen structs.
"""

import ipaddress
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Literal, TypeVar

import msgspec

from outcry.consensus import Timing
from outcry.features.parts.data import DataPart
from outcry.node.faults import ConfigInvalid
from outcry.primitives.runtime.hosts import IpNetwork
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text

if TYPE_CHECKING:
    from outcry.storage.history.postgresql.url import DatabaseUrl

CONFIG_BYTES_MAX = 65_536  # larger files are refused with E430
_PORT_MAX = 65_535
STRANGERS_MAX = 200  # connections, of all that a node may have; the rest is for validators
ANNOUNCED_ITEMS_MAX = 3  # addresses or sentries; a file with more is refused with E430
API_WORKERS_MAX = 16  # a file with more is refused with E430
EVM_ENDPOINTS_MAX = 8  # a file with more is refused with E430
OWN_CHAIN_POLL_MS = 500
EMBEDDED = "embedded"  # [storage] ipfs of a node without an IPFS daemon beside it
_USUAL = Timing()

# An address with a password would end up in logs.
IPFS_PATTERN = r"^(embedded|https?://[0-9A-Za-z.:\[\]-]+/?)$"

Listen = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^[0-9A-Za-z.:\[\]-]+:[0-9]{1,5}$",
        description='host and port, such as "127.0.0.1:4001"',
    ),
]
LOCAL_HOSTS = frozenset({"localhost", "127.0.0.1", "::1", "0.0.0.0", "::"})  # name every machine
_LABEL = r"(?!-)[0-9A-Za-z_-]{1,63}(?<!-)"  # a part of a host's name between dots
HOST_PATTERN = rf"^({_LABEL}(\.{_LABEL})*\.?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$"
Host = Annotated[
    str,
    msgspec.Meta(
        pattern=HOST_PATTERN,
        description='a name or an IP address without a port, such as "node.example.org"',
    ),
]
NodeAddress = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^/(ip4|ip6|dns|dns4|dns6)/[^/]+/tcp/[0-9]{1,5}(/p2p/[0-9A-Za-z]+)?$",
        description='the address of a node, "/ip4/HOST/tcp/PORT/p2p/PEER-ID"',
    ),
]
OwnAddress = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^/(ip4|ip6|dns|dns4|dns6)/[0-9A-Za-z.:_-]{1,200}/tcp/[0-9]{1,5}$",
        description='an address without a peer id, such as "/ip4/203.0.113.7/tcp/4001"',
    ),
]
Milliseconds = Annotated[int, msgspec.Meta(ge=1, le=600_000)]
Section = TypeVar("Section", bound=msgspec.Struct)


def parse_networks(setting: str, texts: list[str]) -> list[IpNetwork]:
    """The IP networks that a setting lists. Raises ValueError for any other text."""
    networks = []
    for text in texts:
        try:
            networks.append(ipaddress.ip_network(text, strict=False))
        except ValueError:
            raise ValueError(
                f'{setting}: {text!r} is not an address; write "127.0.0.1", or "10.0.0.0/8" for '
                "all in a network"
            ) from None
    return networks


class NodeSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The node itself: its name, role, files and processes."""

    name: str
    """The validator's name in the network; any name for a gateway."""
    role: Literal["validator", "gateway"] = "validator"
    """`"gateway"` follows the network and serves traders, without a vote."""
    genesis: str = "genesis.json"
    """The network's genesis."""
    keystore: str = "keys.json"
    """The node's keys."""
    data: str = "data"
    """The folder for journal, index and snapshots."""
    api_workers: Annotated[int, msgspec.Meta(ge=0, le=API_WORKERS_MAX)] = 0
    """Processes that check the signatures and seals of envelopes on other cores. With four cores,
    set 2. Each takes some 40 MiB, and gets the sealing key but no other. If one ends or hangs, the
    node does its work until a new one runs."""
    processes: Annotated[int, msgspec.Meta(ge=1, le=2)] = 2
    """With 2, a validator's agreement has a process of its own, and votes while the exchange or the
    API is busy. Set 1 if the node has a single core. A gateway always has one."""


class P2pSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Connections to other nodes."""

    listen: Listen = "127.0.0.1:0"
    """Where other nodes connect. Port 0 is another free port at each start. `outcry init` writes
    `"0.0.0.0:4001"`."""
    bootstrap: list[NodeAddress] = []
    """Addresses of the first nodes to ask for others, such as
    `"/ip4/203.0.113.7/tcp/4001/p2p/12D3KooW..."`. One is enough, and the peer id can be left out.
    See docs/operations/networking.md."""
    strangers: Annotated[int, msgspec.Meta(ge=0, le=STRANGERS_MAX)] = 160
    """Connections of peers that are neither validators nor in `bootstrap`. With 0, only those and
    the relays of validators connect, and `"auto"` announces no address."""
    announce: (
        Annotated[list[OwnAddress], msgspec.Meta(max_length=ANNOUNCED_ITEMS_MAX)] | Literal["auto"]
    ) = "auto"
    """Up to 3 addresses at which others dial the node, such as
    `["/dns4/node.example.org/tcp/4001"]`. `"auto"` is the address at which peers see it, with the
    port of `listen`. `[]` announces none."""
    private_networks: list[str] = []
    """Networks such as `"10.0.0.0/8"`, in which the node dials learned addresses although they are
    not public. See docs/operations/networking.md."""
    sentries: Annotated[list[NodeAddress], msgspec.Meta(max_length=ANNOUNCED_ITEMS_MAX)] = []
    """Up to 3 addresses of your gateways. If there are any, the node dials no others, not even
    those in `bootstrap`. See docs/operations/networking.md."""
    relay: bool = True
    """Whether the node relays between validators that cannot dial each other. See
    docs/operations/networking.md."""

    def __post_init__(self) -> None:
        parse_networks("private_networks", self.private_networks)


class ApiSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The HTTP and WebSocket API, and its limits."""

    listen: Listen = "127.0.0.1:0"
    """Where traders, `outcry` and Prometheus connect. `outcry init` writes `"127.0.0.1:8001"`."""
    requests_per_second: Annotated[int, msgspec.Meta(ge=1)] = 2_000
    """HTTP requests of one client (rate limits). See docs/programming/api.md."""
    envelopes_per_second: Annotated[int, msgspec.Meta(ge=1)] = 5_000
    """Envelopes of one client."""
    messages_per_second: Annotated[int, msgspec.Meta(ge=1)] = 500
    """Chat messages of one client."""
    proxies: list[str] = []
    """Addresses, or networks such as `"10.0.0.0/8"`, of proxies that report their clients. See
    docs/operations/node.md."""
    streams: Annotated[int, msgspec.Meta(ge=0)] = 10_000
    """WebSocket streams of all clients."""
    stream_workers: Annotated[int, msgspec.Meta(ge=0, le=API_WORKERS_MAX)] = 2
    """The most stream workers that run at once. With 0, the main process serves all streams. See
    docs/operations/limits.md."""
    domains: list[Host] = []
    """The names under which traders reach this node, such as `"node.example.org"`. They can sign in
    only under these, the host of `listen`, and, from the node's own machine, loopback. See
    docs/programming/sign-in.md."""
    sign_in_cents: Annotated[int, msgspec.Meta(ge=1, le=10**15)] = 10_000
    """The money that an owner needs in the exchange to sign in."""
    graphql: bool = True
    """Whether the node serves GraphQL, which can keep one more core busy. See
    docs/programming/graphql.md."""

    def __post_init__(self) -> None:
        parse_networks("proxies", self.proxies)

    def sign_in_hosts(self) -> set[str]:
        """Return the names under which traders on other machines can sign in."""
        listening = {split_listen(self.listen)[0].lower()} - LOCAL_HOSTS
        return listening | {host.lower() for host in self.domains}


class EvmSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The chain that holds the money."""

    endpoints: Annotated[list[str], msgspec.Meta(min_length=1, max_length=EVM_ENDPOINTS_MAX)]
    """Up to 8 JSON-RPC endpoints of the chain that holds the money, as in
    `["https://one.example/KEY"]`. If one is busy, fails or falls behind, the node asks the next.
    See docs/operations/own-network.md."""
    confirmations: Annotated[int, msgspec.Meta(ge=0, le=1_000)] | Literal["finalized"] = "finalized"
    """Blocks that have to follow before an event on the chain counts. `"finalized"` waits until the
    chain calls the event's block final. `outcry init` writes 0 if it knows that the chain is for
    development. With a number, a deeper reorganisation can end the network, so `outcry doctor`
    warns on a public chain. See docs/operations/monitoring.md."""
    poll_ms: Milliseconds | Literal["auto"] = "auto"
    """How often the node looks at the chain. `"auto"` keeps within free plans. See
    docs/operations/own-network.md."""
    turn_ms: Milliseconds = 60_000
    """How long each validator has to send a rollup block to the vault before the next one sends it
    too."""
    balance_table: Literal["publish", "serve", "off"] = "publish"
    """`"serve"`: the node keeps a table for exits, and serves it. `"publish"`: a validator also
    takes its turns at putting it on the chain. `"off"`: it updates neither the table nor the proven
    state's snapshot that it serves."""
    signer: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^(https?://[0-9A-Za-z.:\[\]-]+/?)?$",
            description='where a Web3Signer is, such as "http://127.0.0.1:9000"',
        ),
    ] = ""
    """A Web3Signer that has the EVM key, such as `"http://127.0.0.1:9000"`. If empty, the keystore
    has it. See docs/operations/remote-signer.md."""
    address: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^(0x[0-9a-fA-F]{40})?$",
            description="an address of 40 hex digits after 0x",
        ),
    ] = ""
    """The address of that key. Set both or neither."""

    def __post_init__(self) -> None:
        if bool(self.signer) != bool(self.address):
            raise ValueError("signer and address go together: whose key the Web3Signer is to use")

    @property
    def account(self) -> bytes:
        """`address` in 20 bytes; none if the keystore has the key."""
        return bytes.fromhex(self.address[2:])

    @property
    def fixed_poll_ms(self) -> int | None:
        """How often to look at the chain; None: as `settlement` finds it worth."""
        if self.poll_ms != "auto":
            return self.poll_ms
        return OWN_CHAIN_POLL_MS if self.confirmations == 0 else None


class TimingSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """This node's pace in consensus.

    Change these only if you measure the effect. Validators with different timing still agree.
    """

    block_interval_ms: Milliseconds = _USUAL.block_interval_ms
    """The least time between two blocks. The default or less is an average, and blocks come in
    pairs. Less shortens the lifetime of envelopes. Much more than the others have costs a validator
    its turns. A busy node waits longer."""
    idle_interval_ms: Milliseconds = _USUAL.idle_interval_ms
    """How long a leader waits if there is nothing to order."""
    report_interval_ms: Milliseconds = _USUAL.report_interval_ms
    """The least time between two parts of this validator's report that do not leave with a vote or
    a block."""
    report_idle_ms: Milliseconds = _USUAL.report_idle_ms
    """The longest time between two parts. Above 1,500 the node warns, because its prices would
    often be too old. See docs/operations/oracle.md."""
    round_timeout_ms: Milliseconds = _USUAL.round_timeout_ms
    """How long a leader has for its block. It grows by half with each round that fails, up to 30
    seconds. A leader with work has less, but at least a sixth of this."""
    rest_ms: Annotated[int, msgspec.Meta(ge=0, le=_USUAL.rest_ms)] = _USUAL.rest_ms
    """The longest rest, in which no blocks and no parts of reports are made; 0 to 20,000. The
    shortest one of all validators counts. With 0, or less than twice `idle_interval_ms`, the
    network never rests."""

    def timing(self) -> Timing:
        return Timing(**msgspec.structs.asdict(self))


class LogSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The node's log."""

    level: Literal["debug", "info", "warning", "error"] = "info"
    """`"debug"`, `"info"`, `"warning"` or `"error"`."""
    format: Literal["json", "console"] = "json"
    """`"console"` is easier to read in a terminal."""


Source = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^(https?://[0-9A-Za-z.:\[\]-]+(/[^\s?#]*)?|[^:\x00]+)$",
        description='a folder, or a URL without login or query, such as "https://example.org/chain"',
    ),
]


class StorageSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """How much history and how many files the node keeps.

    docs/operations/storage.md says what is kept in any case.
    """

    keep: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^(auto|all|[1-9][0-9]{0,8} (GB|days|heights))$",
            description='"100 GB", "30 days", "500000 heights" or such, "auto" or "all"',
        ),
    ] = "auto"
    """How much history the node keeps: what fits on the disk with `"auto"`, or at most `"100 GB"`,
    `"30 days"` or `"500000 heights"`. Only `"all"` can fill the disk. See
    docs/operations/storage.md."""
    pinned_gb: Annotated[int, msgspec.Meta(ge=1, le=1_000_000)] = 64
    """Space for pins, files and blocks from outside."""
    ipfs: Annotated[
        str,
        msgspec.Meta(
            pattern=IPFS_PATTERN,
            description=f'"{EMBEDDED}", or where a daemon is, such as "http://127.0.0.1:5001"',
        ),
    ] = EMBEDDED
    """The RPC of an IPFS daemon that gets a copy, such as `"http://127.0.0.1:5001"`. See
    docs/operations/storage.md."""
    file_gb_per_account: Annotated[int, msgspec.Meta(ge=0, le=100)] = 1
    """Space for the files of each account. With 0, the node takes no files. See
    docs/trading/files.md."""
    deny_list: str = "operator.deny"
    """The deny list. If the file does not exist, nothing is denied. See
    docs/operations/moderation.md."""
    history: str = ""
    """The URL of a PostgreSQL database for the history. If it is empty, the history is an SQLite
    file. See docs/operations/postgresql.md."""
    sources: list[Source] = []
    """Folders and URLs with a copy of the chain, for blocks that peers have pruned. See
    docs/operations/archives.md."""

    @property
    def pinned_bytes(self) -> int:
        """`pinned_gb` in bytes."""
        return self.pinned_gb * 10**9

    @property
    def file_bytes_per_account(self) -> int:
        """`file_gb_per_account` in bytes."""
        return self.file_gb_per_account * 10**9


class SignerSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A consensus key on another machine; see docs/operations/remote-signer.md."""

    address: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^([0-9A-Za-z.:\[\]-]+:[0-9]{1,5})?$",
            description='host and port, such as "10.0.0.2:9100"',
        ),
    ] = ""
    """Where `outcry signer run` listens, such as `"10.0.0.2:9100"`. If empty, the keystore has the
    key."""
    secret: str = "signer.secret"
    """The file that signer and node share."""


class _CoreSections(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    node: NodeSection
    evm: EvmSection
    p2p: P2pSection = P2pSection()
    api: ApiSection = ApiSection()
    timing: TimingSection = TimingSection()
    log: LogSection = LogSection()
    storage: StorageSection = StorageSection()
    signer: SignerSection = SignerSection()


def _feature_sections() -> Iterator[tuple[str, type, object]]:
    """The name, type and default of each section that a feature declares."""
    for name, kind in DataPart.gather(lambda part: part.settings):
        if not kind.__struct_config__.forbid_unknown_fields:
            raise TypeError(f"give {kind.__name__} forbid_unknown_fields=True, to refuse typos")
        yield name, kind, kind()


if TYPE_CHECKING:
    _Sections = _CoreSections
else:
    _Sections = msgspec.defstruct("_Sections", [*_feature_sections()], bases=(_CoreSections,))


class Config(_Sections, frozen=True):
    """A node's configuration file; `directory` is where it lies, and is not part of it."""

    directory: str = ""

    def section(self, kind: type[Section]) -> Section:
        """A feature's section."""
        sections = msgspec.structs.astuple(self)
        return next(item for item in sections if isinstance(item, kind))

    def path(self, name: str) -> Path:
        """A path from the file, relative to the file."""
        return Path(self.directory, name)

    @property
    def index_path(self) -> Path:
        """The database with all that is kept of the chain and for others."""
        return self.path(self.node.data) / "index.db"

    @property
    def history_url(self) -> "DatabaseUrl | None":
        """The PostgreSQL database of the history, or None. Errors: `ConfigInvalid`."""
        if not self.storage.history:
            return None
        from outcry.storage.history.postgresql.url import DatabaseUrl

        try:
            return DatabaseUrl.parse(self.storage.history, Path(self.directory))
        except ValueError as error:
            raise ConfigInvalid(f"history under [storage] {error}") from None


def load_config(path: Path) -> Config:
    """The configuration in the TOML file at `path`. Errors: `ConfigInvalid`."""
    try:
        text = read_text(path, bytes_max=CONFIG_BYTES_MAX)
        table = parse_toml(text)
        if "directory" in table:
            raise ConfigInvalid(f"{path}: unknown field `directory`")
        config = msgspec.convert({**table, "directory": str(path.parent.resolve())}, Config)
    except OSError as error:
        raise ConfigInvalid(
            f"cannot read {path}: {error.strerror}; "
            "give the path of a node.toml (outcry init makes one for a new node)"
        ) from None
    except msgspec.ValidationError as error:
        found = mismatch(error, Config)
        raise ConfigInvalid(f"{path}: {found.at(text)}{found.sentence}") from None
    except TextUnreadable as error:
        raise ConfigInvalid(f"{path}: {error}") from None
    for listen in filter(None, (config.p2p.listen, config.api.listen, config.signer.address)):
        if int(listen.rpartition(":")[2]) > _PORT_MAX:
            raise ConfigInvalid(f"{path}: {listen} has no valid port")
    _ = config.history_url  # a mistake in it shows now
    return config


def split_listen(listen: str) -> tuple[str, int]:
    """Host and port of `host:port`."""
    host, _, port = listen.rpartition(":")
    return host.strip("[]"), int(port)
