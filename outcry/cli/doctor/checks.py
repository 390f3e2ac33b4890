"""The checks of `outcry doctor`: each gives findings that are ok, warn or fail, with advice.

A check raises nothing because of what it finds: the finding is its result.
"""

import socket
import time
from collections.abc import Iterator
from email.utils import parsedate_to_datetime
from ipaddress import ip_address
from typing import Any
from urllib.parse import urlsplit

import httpx
import msgspec
import trio

from outcry.answers.node import Status
from outcry.cli.doctor.diagnosis import check_clock as diagnosed_clock
from outcry.cli.doctor.diagnosis import diagnose, gas_findings, idle_stake_text
from outcry.cli.doctor.findings import Finding, blamed, fail, ok, warn
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import EMBEDDED, ApiSection, Config, split_listen
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import NodeKeys, load_keys
from outcry.node.opening import JOURNAL_BYTES_MAX, JOURNAL_NAME
from outcry.node.settlement.gas_account import rollups_paid
from outcry.node.signing.opening import paid_by, signer_of
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import shown, without_secrets
from outcry.primitives.evm.gas import PROBE_GAS_PRAGUE, probe
from outcry.primitives.faults import LocalFault
from outcry.primitives.ipfs.cid import RAW, cid_of
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.signer import SignerAway
from outcry.settlement import ChainFault, Web3Signer
from outcry.storage import JournalExported, inspect_journal
from outcry.storage.faults import DaemonRefused, DaemonUnusable, JournalInUse
from outcry.storage.ipfs.daemon import IpfsDaemon

CLOCK_SKEW_S_WARN = 2.0  # HTTP dates have a resolution of one second
CLOCK_SKEW_S_FAIL = 10.0  # other nodes reject messages and reports of such a node
RPC_TIMEOUT_S = 5.0

_LOOPBACK = {"0.0.0.0": "127.0.0.1", "::": "::1"}  # where a node that listens everywhere answers


def check_genesis(config: Config) -> tuple[NetworkGenesis | None, Finding]:
    """Whether the genesis document exists and is consistent."""
    path = config.path(config.node.genesis)
    try:
        genesis = load_genesis(path)
    except LocalFault as fault:
        return None, blamed("genesis", fault)
    identity = genesis.network_id().hex()
    return genesis, ok("genesis", f"{genesis.name}, network 0x{identity[:16]}...")


def check_keystore(
    config: Config, genesis: NetworkGenesis | None, passphrase: str
) -> tuple[NodeKeys | None, Finding]:
    """Whether the keystore opens, and belongs to the validator that the configuration names."""
    path = config.path(config.node.keystore)
    try:
        keys = paid_by(config, load_keys(path, passphrase))
    except LocalFault as fault:
        return None, blamed("keystore", fault)
    if path.stat().st_mode & 0o077:
        return keys, warn("keystore", f"other users can read {path}", f"chmod 600 {path}")
    if config.node.role == "validator" and genesis is not None:
        public = keys.signing().public
        named = [item.consensus for item in genesis.validators if item.name == config.node.name]
        if named != [public] and genesis.exchange.staking is not None:
            what = "opens; its consensus key is not in the genesis: right for one that joins later"
            return keys, ok("keystore", f"{what} (see outcry validator status)")
        if named != [public]:
            what = f"the genesis has no validator {config.node.name} with this consensus key"
            return keys, fail(
                "keystore", what, 'check name and keystore in [node], or set role = "gateway"'
            )
    return keys, ok("keystore", f"opens; consensus key 0x{keys.signing().public.hex()[:16]}...")


def check_signer(config: Config, keys: NodeKeys | None) -> Iterator[Finding]:
    """Whether the signer that has the consensus key answers; nothing if the keystore has it."""
    if keys is None or (keys.consensus and not config.signer.address):
        return
    try:
        signer = signer_of(config, keys)
        if signer is not None:
            signer.connect()
            signer.close()
    except (LocalFault, SignerAway) as fault:
        yield blamed("signer", fault)
        return
    yield ok("signer", f"answers at {config.signer.address}, for this key and network")


def check_web3signer(config: Config) -> Iterator[Finding]:
    """Whether the Web3Signer that pays at the vault has the key; nothing if there is none."""
    if not config.evm.signer:
        return
    try:
        Web3Signer(config.evm.signer, config.evm.account).check()
    except ChainFault as fault:
        advice = "start it with: web3signer eth1, and check that it has a key file for this address"
        yield fail("evm key", fault.sentence, advice)
        return
    yield ok("evm key", f"{config.evm.signer} has the key of {config.evm.address}")


def check_journal(
    config: Config, genesis: NetworkGenesis | None, keys: NodeKeys | None
) -> tuple[bool, Finding]:
    """Whether the vote journal is this key's and lets it sign; also: whether a node runs on it."""
    path = config.path(config.node.data) / JOURNAL_NAME
    if config.node.role == "gateway":
        return False, ok("journal", "a gateway signs no votes and needs none")
    if genesis is None or keys is None:
        return False, warn("journal", "not checked", "repair genesis and keystore first")
    if not path.exists():
        advice = "start the node: it signs when that is safe. Never restore a journal from a backup"
        return False, warn("journal", "does not exist yet", advice)
    try:
        found = inspect_journal(
            path, keys.signing().public, genesis.network_id(), bytes_max=JOURNAL_BYTES_MAX
        )
    except JournalInUse as fault:
        return True, ok("journal", fault.sentence.partition(";")[0])
    except LocalFault as fault:
        return False, blamed("journal", fault)
    if found.sealed:
        return False, blamed("journal", JournalExported(path))
    if found.watch:
        what = "belongs to this keystore; the validator signs nothing until the next epoch begins"
        return False, warn(
            "journal", what, "start the node and leave it running: it then signs again by itself"
        )
    return False, ok("journal", "opens, belongs to this keystore, and may sign")


def own_url(config: Config) -> str | None:
    """Where this node's API answers; None if it takes another port at each start."""
    host, port = split_listen(config.api.listen)
    if port == 0:
        return None
    host = _LOOPBACK.get(host, host)
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"


def ask_running(config: Config) -> Status | None:
    """The status of the node that answers at this one's API address; None if none answers."""
    if (url := own_url(config)) is None:
        return None
    try:
        with httpx.Client(timeout=RPC_TIMEOUT_S, trust_env=False) as http:
            return msgspec.json.decode(http.get(f"{url}/v1/status").content, type=Status)
    except (httpx.HTTPError, httpx.InvalidURL, *UNDECODABLE):
        return None


def is_of(status: Status, config: Config, genesis: NetworkGenesis) -> bool:
    """Whether the node that said this has this configuration and genesis."""
    wanted = (genesis.network_id().hex(), config.node.role, config.node.name)
    return (status.network, status.role, status.name) == wanted


def check_running(
    config: Config, genesis: NetworkGenesis | None
) -> tuple[Status | None, list[Finding]]:
    """The status of this very node, if it runs, and the problems that its status shows."""
    status = ask_running(config)
    if status is None or genesis is None:
        return None, []
    if not is_of(status, config, genesis):
        what = f"another node answers at {config.api.listen}: {status.role} {status.name}"
        advice = "change [api] listen, or check that node with its own configuration"
        return None, [warn("node", what, advice)]
    what = f"runs as process {status.pid}, at height {status.height}"
    others = {"clock", "gas"}  # `check_clock` and `check_chain` look at these, running or not
    found = [item for item in diagnose(status) if item.check not in others]
    if status.idle_stake_ppm is not None:
        found.append(ok("stake", idle_stake_text(status.idle_stake_ppm)))
    return status, [ok("node", what), *found]


def check_ports(config: Config, *, is_running: bool) -> Iterator[Finding]:
    """Whether the two ports are free, or in use by the running node."""
    for name, listen in (("p2p port", config.p2p.listen), ("api port", config.api.listen)):
        host, port = split_listen(listen)
        if port == 0:
            yield warn(name, f"{listen}: another port at each start", "set a port in `listen`")
            continue
        free = _is_free(host, port)
        if free and is_running:
            yield warn(name, f"a node runs, but not on {listen}", "restart it to use this port")
        elif free:
            yield ok(name, f"{listen} is free")
        elif is_running:
            yield ok(name, f"{listen} is in use by the running node")
        else:
            yield fail(
                name, f"{listen} is not free", "stop the program that uses it, or change `listen`"
            )


def check_sign_in(api: ApiSection) -> Finding:
    """Whether traders on other machines can sign in, if they can reach the API."""
    has_unknown_names = api.proxies or split_listen(api.listen)[0] in _LOOPBACK
    if has_unknown_names and not api.domains:
        what = "the node does not know its public name, so traders cannot sign in under it"
        return warn("sign-in", what, "list that name or IP address in [api] domains")
    hosts = ", ".join(sorted(api.sign_in_hosts()))
    return ok("sign-in", f"works under {hosts}" if hosts else "works only from this machine")


def _is_free(host: str, port: int) -> bool:
    try:
        found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        family, kind, protocol, _, address = found[0]
        with socket.socket(family, kind, protocol) as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            probe.bind(address)
    except OSError:
        return False
    return True


def check_chain(
    config: Config, genesis: NetworkGenesis | None, keys: NodeKeys | None
) -> Iterator[Finding]:
    """Whether each EVM endpoint answers, serves the right chain with the vault, and whether the
    validator can pay for gas there."""
    for endpoint in config.evm.endpoints:
        with httpx.Client(timeout=RPC_TIMEOUT_S, trust_env=False) as http:
            try:
                yield from _check_endpoint(http, endpoint, genesis, keys, config.node.role)
            except (httpx.HTTPError, httpx.InvalidURL, ValueError, KeyError, TypeError) as error:
                reason = without_secrets(f"{type(error).__name__}: {error}", [endpoint])
                what = f"{shown(endpoint)} does not answer ({reason})"
                yield fail("evm", what, "check that the endpoint runs, or correct [evm] endpoints")


def _check_endpoint(
    http: httpx.Client,
    endpoint: str,
    genesis: NetworkGenesis | None,
    keys: NodeKeys | None,
    role: str,
) -> Iterator[Finding]:
    chain_id = int(call_rpc(http, endpoint, "eth_chainId"), 16)
    head = call_rpc(http, endpoint, "eth_getBlockByNumber", "latest", False)
    ahead_s = int(head["timestamp"], 16) - time.time()
    if ahead_s > CLOCK_SKEW_S_FAIL:
        # A busy development chain counts a second per block, so this alone proves nothing.
        what = f"the newest EVM block is {ahead_s:.0f} s ahead of this machine's clock"
        yield warn("evm time", what, "set the clock (NTP), unless it is a development chain")
    if genesis is None:
        yield warn("evm", f"{shown(endpoint)} serves chain {chain_id}", "repair the genesis first")
        return
    wanted = genesis.exchange.chain_id
    if chain_id != wanted:
        what = f"{shown(endpoint)} serves chain {chain_id}, the genesis names chain {wanted}"
        yield fail("evm", what, f"use an endpoint of chain {wanted} in [evm] endpoints")
        return
    vault = checksum_address(genesis.vault)
    if call_rpc(http, endpoint, "eth_getCode", vault, "latest") in ("0x", None):
        what = f"there is no vault at {vault} on chain {chain_id}"
        yield fail("evm", what, "check the genesis, and that the endpoint is in sync")
        return
    found = f"chain {chain_id}, block {int(head['number'], 16)}, vault found"
    yield ok("evm", f"{shown(endpoint)}: {found}")
    if keys is not None and role == "validator":
        address = checksum_address(keys.evm_address())
        balance = int(call_rpc(http, endpoint, "eth_getBalance", address, "latest"), 16)
        price = int(call_rpc(http, endpoint, "eth_gasPrice"), 16)
        yield from gas_findings(address, rollups_paid(balance, price, _probe_gas(http, endpoint)))


def _probe_gas(http: httpx.Client, endpoint: str) -> int:
    try:
        return int(call_rpc(http, endpoint, "eth_estimateGas", {"data": "0x" + probe().hex()}), 16)
    except KeyError:  # refused: on some chains not everybody may create contracts
        return PROBE_GAS_PRAGUE


def call_rpc(http: httpx.Client, endpoint: str, method: str, *params: Any) -> Any:
    """One JSON-RPC result. Errors: httpx's, and ValueError, KeyError for other answers."""
    body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": list(params)}
    answer = http.post(endpoint, json=body).json()
    if not isinstance(answer, dict):
        raise TypeError("not JSON-RPC")
    return answer["result"]


def _is_here(url: str) -> bool:
    """Whether a server is on this machine."""
    host = urlsplit(url).hostname or ""
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def check_ipfs(config: Config) -> Iterator[Finding]:
    """Whether the IPFS daemon stores, pins and unpins a block, if the node uses one."""
    if config.storage.ipfs == EMBEDDED:
        return
    try:
        agent = trio.run(_try_ipfs, config.storage.ipfs)
    except (DaemonUnusable, DaemonRefused) as fault:
        what, _, advice = fault.sentence.rpartition("; ")
        yield warn("ipfs", f"{fault.code}: {what}", f"{advice}; the node works without it")
    else:
        yield ok("ipfs", f"{config.storage.ipfs}: {agent} stores and pins blocks")


async def _try_ipfs(url: str) -> str:
    """The daemon's name for itself. Errors: `DaemonUnusable`, `DaemonRefused`."""
    data = b"outcry doctor"
    cid = cid_of(data, RAW)
    async with IpfsDaemon(url, pin_name="outcry-doctor") as daemon:
        identity = await daemon.identify()
        await daemon.keep([(cid, data)])
        await daemon.release([cid])
    return identity.agent_version or "an unnamed daemon"


def check_clock(config: Config, nodes: list[str], running: Status | None) -> Iterator[Finding]:
    """How far this machine's clock is from the other validators' clocks, if the node is `running`
    and has heard them; otherwise from those of EVM endpoints and other nodes.

    Servers on this machine share its clock, and are not asked.
    """
    if running is not None and running.clock_ahead_ms is not None:
        wrong = list(diagnosed_clock(running.clock_ahead_ms))
        yield from wrong or [ok("clock", "agrees with the validators' clocks")]
        return
    if running is not None and running.validators == 1:
        yield ok("clock", "the network has no other validator, and follows this clock")
        return
    skews = []
    urls = [*config.evm.endpoints, *(f"{node.rstrip('/')}/v1/status" for node in nodes)]
    for url in (url for url in urls if not _is_here(url)):
        try:
            begun = time.time()
            with httpx.Client(timeout=RPC_TIMEOUT_S, trust_env=False) as http:
                given = http.head(url).headers.get("Date", "")
            middle = (begun + time.time()) / 2
            # An HTTP date is cut to the second, so the truth lies half a second later on average.
            skews.append(middle - parsedate_to_datetime(given).timestamp() - 0.5)
        except (httpx.HTTPError, httpx.InvalidURL, ValueError, TypeError):
            continue
    if not skews:
        yield warn(
            "clock",
            "no other clock to compare with",
            "start the node, or give --peer URL; keep NTP running",
        )
        return
    worst = max(skews, key=abs)
    what = f"{worst:+.1f} s from {len(skews)} other clock(s)"
    if abs(worst) > CLOCK_SKEW_S_FAIL:
        yield fail(
            "clock", what, "set the clock (NTP): other nodes would reject this node's messages"
        )
    elif abs(worst) > CLOCK_SKEW_S_WARN:
        yield warn("clock", what, "keep NTP running")
    else:
        yield ok("clock", what)
