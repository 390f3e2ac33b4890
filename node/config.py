"""A node's configuration: one TOML file, checked before anything starts.

[node]
name = "alice"              # must be a validator's name in the genesis, or any for a gateway
role = "validator"          # or "gateway"
genesis = "genesis.json"    # paths are relative to this file
keystore = "keys.json"
data = "data"
processes = 2               # a validator's agreement has one of its own; or 1
api_workers = 2             # processes that check signatures on other cores; usually 0

[p2p]
listen = "127.0.0.1:4001"
bootstrap = ["/ip4/127.0.0.1/tcp/4002/p2p/12D3KooW..."]
strangers = 160             # connections of others than validators and those; 0: only these get in
announce = ["/dns4/node.example.org/tcp/4001"]    # usually "auto": where peers see the node
private_networks = ["10.0.0.0/8"]       # learned addresses in these are dialled, too; usually []
sentries = []               # gateways; if there are any, the node dials no other node
relay = true                # whether it connects validators that cannot dial each other

[api]
listen = "127.0.0.1:8001"
proxies = ["127.0.0.1", "10.0.0.0/8"]   # whose X-Forwarded-For says who the client is; usually []

[evm]
endpoints = ["http://127.0.0.1:8545"]
confirmations = 0
signer = "http://127.0.0.1:9000"    # only if a Web3Signer has the EVM key
address = "0x..."                   # whose key that is

[storage]
keep = "auto"               # history; or "100 GB", "30 days", "500000 heights", "all"
pinned_gb = 64              # what pins may hold, and blocks that nobody keeps
ipfs = "embedded"           # or the RPC of an IPFS daemon that keeps a copy: "http://127.0.0.1:5001"
file_gb_per_account = 1     # of that, what each account may keep in files; 0: no files are taken
deny_list = "operator.deny" # files, sellers and words that the node neither stores nor serves
history = ""                # SQLite; or "postgresql://outcry@db.example.org/outcry"
sources = []                # copies of blocks that peers have pruned: folders or URLs

[signer]                    # only if the consensus key is on another machine
address = "10.0.0.2:9100"   # where `outcry signer run` listens
secret = "signer.secret"    # the file that both have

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
    name: str
    role: Literal["validator", "gateway"] = "validator"
    genesis: str = "genesis.json"
    keystore: str = "keys.json"
    data: str = "data"
    api_workers: Annotated[int, msgspec.Meta(ge=0, le=API_WORKERS_MAX)] = 0
    processes: Annotated[int, msgspec.Meta(ge=1, le=2)] = 2


class P2pSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    listen: Listen = "127.0.0.1:0"
    bootstrap: list[NodeAddress] = []
    strangers: Annotated[int, msgspec.Meta(ge=0, le=STRANGERS_MAX)] = 160
    announce: (
        Annotated[list[OwnAddress], msgspec.Meta(max_length=ANNOUNCED_ITEMS_MAX)] | Literal["auto"]
    ) = "auto"
    private_networks: list[str] = []
    sentries: Annotated[list[NodeAddress], msgspec.Meta(max_length=ANNOUNCED_ITEMS_MAX)] = []
    relay: bool = True

    def __post_init__(self) -> None:
        parse_networks("private_networks", self.private_networks)


class ApiSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    listen: Listen = "127.0.0.1:0"
    requests_per_second: Annotated[int, msgspec.Meta(ge=1)] = 2_000
    envelopes_per_second: Annotated[int, msgspec.Meta(ge=1)] = 5_000
    messages_per_second: Annotated[int, msgspec.Meta(ge=1)] = 500
    proxies: list[str] = []
    streams: Annotated[int, msgspec.Meta(ge=0)] = 10_000
    stream_workers: Annotated[int, msgspec.Meta(ge=0, le=API_WORKERS_MAX)] = 2
    domains: list[Host] = []
    sign_in_cents: Annotated[int, msgspec.Meta(ge=1, le=10**15)] = 10_000
    graphql: bool = True

    def __post_init__(self) -> None:
        parse_networks("proxies", self.proxies)

    def sign_in_hosts(self) -> set[str]:
        """Return the names under which traders on other machines can sign in."""
        listening = {split_listen(self.listen)[0].lower()} - LOCAL_HOSTS
        return listening | {host.lower() for host in self.domains}


class EvmSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section [evm]: the chain that holds the money.

    Validators take turns at bringing it a rollup block. `turn_ms` is how long each has before the
    next one does it, too: some blocks of the chain, or several pay for the same. What somebody does
    there counts when the given number of `confirmations` follow, or "finalized" as soon as the
    chain says that it stays. `poll_ms` is how often to look at it; "auto" asks few questions while
    nothing happens, as endpoints of others want it, unless a chain without confirmations shows that
    it is one's own.

    `balance_table` says whether the node serves a table for exits, and also publishes it there.

    If a Web3Signer has the key that pays for it, `signer` is where, and `address` whose key it is.
    """

    endpoints: Annotated[list[str], msgspec.Meta(min_length=1, max_length=EVM_ENDPOINTS_MAX)]
    confirmations: Annotated[int, msgspec.Meta(ge=0, le=1_000)] | Literal["finalized"] = "finalized"
    poll_ms: Milliseconds | Literal["auto"] = "auto"
    turn_ms: Milliseconds = 60_000
    balance_table: Literal["publish", "serve", "off"] = "publish"
    signer: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^(https?://[0-9A-Za-z.:\[\]-]+/?)?$",
            description='where a Web3Signer is, such as "http://127.0.0.1:9000"',
        ),
    ] = ""
    address: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^(0x[0-9a-fA-F]{40})?$",
            description="an address of 40 hex digits after 0x",
        ),
    ] = ""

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
    """The section [timing]: this node's own choice of the values in `consensus.timing`."""

    block_interval_ms: Milliseconds = _USUAL.block_interval_ms
    idle_interval_ms: Milliseconds = _USUAL.idle_interval_ms
    report_interval_ms: Milliseconds = _USUAL.report_interval_ms
    report_idle_ms: Milliseconds = _USUAL.report_idle_ms
    round_timeout_ms: Milliseconds = _USUAL.round_timeout_ms
    rest_ms: Annotated[int, msgspec.Meta(ge=0, le=_USUAL.rest_ms)] = _USUAL.rest_ms

    def timing(self) -> Timing:
        return Timing(**msgspec.structs.asdict(self))


class LogSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    level: Literal["debug", "info", "warning", "error"] = "info"
    format: Literal["json", "console"] = "json"


Source = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^(https?://[0-9A-Za-z.:\[\]-]+(/[^\s?#]*)?|[^:\x00]+)$",
        description='a folder, or a URL without login or query, such as "https://example.org/chain"',
    ),
]


class StorageSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section [storage]: how much history and how many files the node keeps.

    See `node.files.pruning`; docs/operations/storage.md says what is kept in any case.
    """

    keep: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^(auto|all|[1-9][0-9]{0,8} (GB|days|heights))$",
            description='"100 GB", "30 days", "500000 heights" or such, "auto" or "all"',
        ),
    ] = "auto"
    pinned_gb: Annotated[int, msgspec.Meta(ge=1, le=1_000_000)] = 64
    ipfs: Annotated[
        str,
        msgspec.Meta(
            pattern=IPFS_PATTERN,
            description=f'"{EMBEDDED}", or where a daemon is, such as "http://127.0.0.1:5001"',
        ),
    ] = EMBEDDED
    file_gb_per_account: Annotated[int, msgspec.Meta(ge=0, le=100)] = 1
    deny_list: str = "operator.deny"
    history: str = ""  # the URL of a PostgreSQL database; SQLite if empty
    sources: list[Source] = []

    @property
    def pinned_bytes(self) -> int:
        """`pinned_gb` in bytes."""
        return self.pinned_gb * 10**9

    @property
    def file_bytes_per_account(self) -> int:
        """`file_gb_per_account` in bytes."""
        return self.file_gb_per_account * 10**9


class SignerSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section [signer]: a remote signer for a consensus key that the keystore lacks.

    See `node.signing`.
    """

    address: Annotated[
        str,
        msgspec.Meta(
            pattern=r"^([0-9A-Za-z.:\[\]-]+:[0-9]{1,5})?$",
            description='host and port, such as "10.0.0.2:9100"',
        ),
    ] = ""
    secret: str = "signer.secret"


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
