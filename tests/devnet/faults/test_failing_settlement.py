"""Real validators report each failure of settlement with a next step."""

import shutil
from contextlib import contextmanager

import httpx
import msgspec
import pytest

from outcry.answers.node import Status
from outcry.cli.doctor.diagnosis import diagnose
from outcry.devnet import creation, processes
from outcry.devnet.plan import Plan
from outcry.features.states.settlement.connection import COIN, EvmConnection, StateCall
from outcry.node.genesis.document import deployment_of, load_genesis
from outcry.settlement import Deployer, TokenDeployment, dev_key
from tests.devnet.conftest import new_cluster
from tests.features.tokens.journey import operators
from tests.node.settlement.issuer import Issuer
from tests.waiting import WAIT_S, wait_until

pytestmark = pytest.mark.cluster
DAY_S = 40  # stands for the day after which anybody can stop the vault
USD = creation.DOLLAR_TOKEN


@pytest.fixture
def cluster(tmp_path_factory, monkeypatch):
    """Two validators that have not started, and whose dollar has an `issuer`."""
    deploy = creation._deploy

    def deploy_with_issuer(evm, *rest):
        cluster.issuer, plans = Issuer(evm), list(creation.PLANS)
        plans[USD] = TokenDeployment("USD", cluster.issuer.address, 6, 1)
        monkeypatch.setattr(creation, "PLANS", plans)
        return deploy(evm, *rest)

    monkeypatch.setattr(creation, "_deploy", deploy_with_issuer)
    with new_cluster(tmp_path_factory) as cluster:
        cluster.prepare(Plan(validators=2, traders=0, epoch_ms=10_000, silence_s=DAY_S))
        yield cluster


def ask(cluster, path):
    nodes = cluster.state.nodes
    return [httpx.get(node.api + path, trust_env=False, timeout=WAIT_S) for node in nodes]


def statuses(cluster):
    return [msgspec.json.decode(one.content, type=Status) for one in ask(cluster, "/v1/status")]


def wait_for_report(cluster, what, advice):
    def is_reported(status):
        return any(what in one.what and advice in one.advice for one in diagnose(status))

    wait_until(lambda: all(map(is_reported, statuses(cluster))))


def wait_for_code(cluster, path, code):
    wait_until(lambda: all(one.status_code == code for one in ask(cluster, path)))


@contextmanager
def chain_stopped(cluster):
    processes.stop(processes.find(cluster.state.evm_pid, cluster._evm_marker()))
    yield
    cluster._start_evm(httpx.URL(cluster.state.evm).port)
    cluster.layout.save(cluster.state)


def test_a_day_without_gas_a_frozen_token_and_a_reorganisation_are_reported(cluster, tmp_path):
    evm, genesis = cluster.state.evm, load_genesis(cluster.layout.genesis)
    validators = operators(cluster.layout.root)
    for wallet in validators:
        with EvmConnection([evm], wallet.evm.secret) as gas:
            gas.send(StateCall(b"\x55" * 20, b"", gas.balance(COIN, wallet.account) - 10**14))
    cluster.issuer.freeze(genesis.vault)
    cluster.start_nodes()
    wait_for_report(cluster, "USD refuses payments from the vault", "ask its issuer")
    wait_for_report(cluster, "rollup block 1 is overdue", "send coins for gas")
    wait_for_code(cluster, "/v1/health", 503)
    wait_for_code(cluster, "/readyz", 200)
    for metrics in ask(cluster, "/metrics"):
        assert "\noutcry_settlement_failing 1" in metrics.text
        assert "\noutcry_settlement_unpayable_tokens 1" in metrics.text

    with Deployer(evm, dev_key(0)) as deployer:
        deployer.send_gas([wallet.account for wallet in validators], 10**18)
    wait_for_code(cluster, "/v1/health", 200)

    def deposit(account):
        with Deployer(evm, dev_key(0)) as deployer:
            deployer.fund(deployment_of(genesis), USD, [(account, 10**6)])

    with chain_stopped(cluster):
        shutil.copytree(cluster.layout.evm, tmp_path / "fork")
    deposit(b"\x0a" * 20)
    wait_for_code(cluster, "/v1/accounts/0x" + "0a" * 20, 200)
    with EvmConnection([evm]) as chain:
        height = chain.head().number
    with chain_stopped(cluster):
        shutil.rmtree(cluster.layout.evm)
        shutil.move(tmp_path / "fork", cluster.layout.evm)
    deposit(b"\x0b" * 20)
    with EvmConnection([evm]) as chain:
        while chain.head().number < height + 10:
            chain.web3.provider.make_request("evm_mine", [])
    wait_for_report(cluster, "a reorganisation", "outcry exit")
    wait_for_code(cluster, "/v1/health", 503)
