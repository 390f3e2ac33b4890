"""A whole network of one validator on the embedded chain, in this process or in one of its own.

with local_network(folder) as network:
    network.bank.fund(wallet, 10**9)
    Trader.connect(network.url, wallet, evm=network.bank.url)
"""

import shutil
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path

import httpx
import msgspec
import pytest

from outcry.client import Wallet
from outcry.devnet import processes
from outcry.devnet.processes import reserve_port
from outcry.devnet.steering import steer_file
from outcry.exchange.types.genesis import (
    ExchangeGenesis,
    Market,
    MarketRules,
    OperatorGenesis,
    StakingGenesis,
    Token,
)
from outcry.exchange.types.network import NetworkGenesis, TokenContract
from outcry.features.perpetuals.service.oracle.steering import FILE_NAME, read_steering
from outcry.node.config import load_config
from outcry.node.genesis.document import save_genesis
from outcry.node.keys import create_keys, save_keys
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.text.intervals import HOUR_MS
from outcry.settlement import Deployer, Deployment, TokenDeployment, TokenPlan, dev_key
from outcry.settlement.evm import local_chain
from outcry.testing import LocalNode
from tests.genesis import deploy_vault, live_genesis

ROOT = Path(__file__).parents[2]
CHAIN_ID = 31_337
START_MS_MAX = 60_000
GAS_WEI = 10**18
PLANS = [TokenPlan("USD", "Test dollar", 6, 100), TokenPlan("BTC", "Test coin", 18, 10**12)]
VOID_BOND = 100  # units of either token
PAYOUT_FEE = 10_000  # a dollar; whoever withdraws a bitcoin claims it
EXCHANGE = ExchangeGenesis(
    chain_id=CHAIN_ID,
    tokens=[Token("USD", 4, VOID_BOND, PAYOUT_FEE), Token("BTC", 6, VOID_BOND)],
    markets=[
        Market("BTC-USD", 1, 0, 100, 1, 0, 500),
        Market(
            "BTC-CALL", 1, 0, 100, 1, 0, 500, MarketRules(4_000, reveal_ms=2_000, bond_units=10)
        ),
    ],
    fee_account=bytes(19) + b"\x01",
    powers=[100],
    rollup_interval_ms=500,
    vault_version=GUARDED_VERSION,
)
STAKING = StakingGenesis(
    token=1,
    stake_min=10**6,
    operators=[OperatorGenesis(b"\x0c" * 20, 2 * 10**6)],
    inflation_ppm=20_000,
    fee_share_ppm=700_000,
    unbonding_epochs=2,
)
CONFIG = """
[node]
name = "alice"
[p2p]
listen = "127.0.0.1:0"
[api]
listen = "127.0.0.1:{port}"
[evm]
endpoints = ["{evm}"]
confirmations = 0
poll_ms = 100
"""


@dataclass(frozen=True)
class Bank:
    """A chain's endpoint and a vault on it."""

    url: str
    deployment: Deployment
    genesis: NetworkGenesis

    def fund(self, wallet: Wallet, units: int) -> None:
        """Give a wallet gas money and `units` of both tokens."""
        with Deployer(self.url, dev_key(0)) as deployer:
            deployer.send_gas([wallet.account], GAS_WEI)
            for token in range(len(self.deployment.tokens)):
                deployer.mint(self.deployment, token, wallet.account, units)


@dataclass(frozen=True)
class SingleNode:
    """The validator's API, its files, and the bank behind it; `local` if it is in this process."""

    url: str
    config: Path
    bank: Bank
    local: LocalNode | None = None

    def steer(self, asset: str, price: int) -> None:
        """Have the validator report exactly this price from now on."""
        steer_file(self.config.with_name(FILE_NAME), {asset: Fraction(price)})

    @contextmanager
    def without_prices(self) -> Iterator[None]:
        """In here the validator reports none, so a market that has halted stays so."""
        path = self.config.with_name(FILE_NAME)
        before = read_steering(path)
        replace_file(path, before.failed("alice", "silent", 0).encode())
        try:
            yield
        finally:
            replace_file(path, before.encode())


@contextmanager
def local_network(
    folder: Path, epoch_ms: int = HOUR_MS, *, realtime: bool = True, **options: object
) -> Iterator[SingleNode]:
    """A chain with a vault and its validator in this process; its clock runs if `realtime`.

    `options` are those of `_found`.
    """
    with (
        local_chain(folder / "evm") as evm,
        local_validator(folder, evm, epoch_ms, realtime=realtime, **options) as network,
    ):
        yield network


@contextmanager
def local_validator(
    folder: Path, evm: str, epoch_ms: int = HOUR_MS, *, realtime: bool = True, **options: object
) -> Iterator[SingleNode]:
    """A `local_network` on the chain at `evm`."""
    config, bank = _found(folder, evm, epoch_ms, **options)
    with LocalNode(config, "secret", realtime=realtime) as node:
        node.advance(0)  # the first block opens the perpetual markets
        yield SingleNode(node.url, config, bank, node)


@pytest.fixture(scope="module", name="network")
def _network(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SingleNode]:
    """A `local_network` for the tests of one file."""
    with local_network(tmp_path_factory.mktemp("network")) as network:
        yield network


@contextmanager
def running_network(
    folder: Path,
    epoch_ms: int = 60_000,
    configured: str = "",
    adjust: Callable[[str], str] = str,
    prepare: Callable[[Path], None] | None = None,
) -> Iterator[SingleNode]:
    """A chain with a vault in this process, and its validator in another one.

    `configured` adds to the node's TOML, `adjust` changes all of it, and `prepare` gets the file
    before the node starts.
    """
    with (
        local_chain(folder / "evm") as evm,
        running_validator(folder, evm, epoch_ms, configured, adjust, prepare) as network,
    ):
        yield network


@contextmanager
def running_validator(
    folder: Path,
    evm: str,
    epoch_ms: int = 60_000,
    configured: str = "",
    adjust: Callable[[str], str] = str,
    prepare: Callable[[Path], None] | None = None,
    **options: object,
) -> Iterator[SingleNode]:
    """A `running_network` on the chain at `evm`; `options` are those of `_found`."""
    config, bank = _found(folder, evm, epoch_ms, **options)
    config.write_text(adjust(config.read_text() + configured))
    if prepare is not None:
        prepare(config)
    with _running_node(config) as url:
        yield SingleNode(url, config, bank)


def _found(
    folder: Path,
    evm: str,
    epoch_ms: int,
    *,
    tokens: Sequence[TokenPlan | TokenDeployment] = PLANS,
    vault: int = GUARDED_VERSION,
    age_ms: int = 0,
    **rules: object,
) -> tuple[Path, Bank]:
    """A validator's files, and a vault for these tokens, with other `rules` than `EXCHANGE`."""
    keys = create_keys()
    validator = keys.public("alice", 100)
    rules = {"staking": STAKING, "vault_version": vault} | rules
    exchange = msgspec.structs.replace(EXCHANGE, **rules)
    with Deployer(evm, dev_key(0)) as deployer:
        deployment = deploy_vault(deployer, exchange, [validator], tokens)
        deployer.send_gas([validator.evm], GAS_WEI)
    contracts = [TokenContract(item.address_bytes, item.scale) for item in deployment.tokens]
    genesis = live_genesis(
        name="test",
        time_ms=time.time_ns() // 1_000_000 - age_ms,
        exchange=exchange,
        validators=[validator],
        vault=deployment.vault_bytes,
        vault_block=deployment.block,
        contracts=contracts,
        epoch_ms=epoch_ms,
    )
    save_genesis(folder / "genesis.json", genesis)
    save_keys(folder / "keys.json", keys, "secret", scrypt_n=1 << 4)
    config = folder / "node.toml"
    config.write_text(CONFIG.format(port=reserve_port(), evm=evm))
    return config, Bank(evm, deployment, genesis)


@contextmanager
def running_gateway(network: SingleNode, folder: Path) -> Iterator[str]:
    """Another node of the network, without a vote, that knows the validator; its API."""
    log = network.config.with_name("node.log").read_text().splitlines()
    (address,) = [msgspec.json.decode(line)["p2p"] for line in log if '"listening"' in line]
    save_keys(folder / "keys.json", create_keys(), "secret", scrypt_n=1 << 4)
    shutil.copy(network.config.with_name("genesis.json"), folder)
    config = CONFIG.format(port=reserve_port(), evm=network.bank.url)
    config = config.replace('"alice"', '"gate"\nrole = "gateway"')
    config = config.replace("[api]", f'bootstrap = ["{address}"]\n[api]')
    (folder / "node.toml").write_text(config)
    with _running_node(folder / "node.toml") as url:
        yield url


@contextmanager
def _running_node(config: Path) -> Iterator[str]:
    """The process of a node, once it answers; its API."""
    url, log = f"http://{load_config(config).api.listen}", config.with_name("node.log")
    command = [sys.executable, "-m", "outcry.node", str(config)]
    pid = processes.start(command, log, {"OUTCRY_PASSPHRASE": "secret"})
    try:
        processes.wait_until(
            lambda: _is_healthy(url),
            lambda: processes.find(pid, str(config)) is not None,
            "the node",
            log,
            START_MS_MAX,
        )
        yield url
    finally:
        if (process := processes.find(pid, str(config))) is not None:
            processes.stop(process)


def _is_healthy(url: str) -> bool:
    try:
        return httpx.get(f"{url}/v1/health", trust_env=False, verify=False).is_success
    except httpx.HTTPError:
        return False
