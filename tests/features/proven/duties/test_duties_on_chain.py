"""One validator in this process does its duties on the embedded chain, with real proofs."""

import re
import time
from contextlib import ExitStack
from hashlib import sha256

import httpx
import msgspec
import pytest
import trio
from msgspec.structs import replace

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from outcry.devnet.outside.chain import DevChain
from outcry.devnet.proven.opening import open_proven
from outcry.devnet.states import DevnetStates
from outcry.features.proven.service.duties import jobs, operation, sending, sharing, worker
from outcry.features.proven.service.duties.faults import (
    ExitKeyNotServed,
    FinalBlockMissing,
    GasReserved,
)
from outcry.features.proven.service.duties.sending import JobRunner
from outcry.features.proven.service.duties.views import LedgerPosition
from outcry.features.proven.types.actions import OperateState
from outcry.features.states.holder.follower import WalletFollower
from outcry.features.states.settlement import follower
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import BoundContract
from outcry.features.states.settlement.faults import QuorumTermsUnfit
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import PROVING_S
from outcry.node.config import load_config
from outcry.node.keys import load_keys
from outcry.settlement import evm
from outcry.settlement.embedded.chain import EmbeddedChain
from outcry.settlement.tables import fetching
from outcry.testing import _node
from tests.devnet.test_operations import OF_PROVEN_MARKETS, queries
from tests.features.crosschain.failures.mishaps import rewind
from tests.features.proven.nodes import proven_copy
from tests.waiting import WAIT_S, wait_until

pytestmark = [pytest.mark.process, pytest.mark.usefixtures("_verified_once")]

XOM, UNITS, KEY = 0, 1_000, 7
SCRAPE_S = 0.2
METRICS = re.compile(rf"{OF_PROVEN_MARKETS}\w+")


class Operated:
    """A node whose clock usually stands, and a stranger's connection to its state."""

    def __init__(self, node, stack):
        self.node, location, layout = node, node.terms.location, node.layout
        self.http = stack.enter_context(
            httpx.Client(base_url=node.url, trust_env=False, timeout=WAIT_S)
        )
        chain = StatesChain.connect([node.evm], location.contract, DevnetStates(layout).secret)
        self.chain, self.state = stack.enter_context(chain), StateContract(chain, location.state)
        operators = self.state.standing().terms.operators
        self.quorum = QuorumContract(self.state, operators, node.genesis.vault)
        self.keys = load_keys(layout.node("v0") / "keys.json", layout.passphrase.read_text())

    def metric(self, name):
        lines = dict(line.rsplit(" ", 1) for line in self.http.get("/metrics").text.splitlines())
        return float(lines.get(f"outcry_proven_{name}", "nan"))

    def reach(self, name, value):
        wait_until(lambda: time.sleep(SCRAPE_S) or self.metric(name) == value)

    def trouble(self):
        return self.http.get("/v1/status").json()["proven_trouble"]

    def cut_opening(self):
        """Open an account; the time of the block with its slot."""
        self.chain.send(self.state.open(KEY))
        self.reach("backlog_slots", 1)
        time_s = self.node.time_ms // 1_000
        self.node.advance(1)
        return time_s


@pytest.fixture
def operate(proven_template, tmp_path):
    def start(settings="", *, realtime=False, **options):
        settings = f"[proven]\nturn_ms = 1\n{settings}"
        copy = proven_copy(
            proven_template, tmp_path, realtime=realtime, settings=settings, **options
        )
        return Operated(stack.enter_context(copy), stack)

    with ExitStack() as stack:
        yield start


def check_a_withdrawal_waits_for_bond_and_gas(own, monkeypatch):
    with (
        StatesChain([own.node.evm], own.chain.deployment, own.keys.evm) as chain,
        monkeypatch.context() as patch,
    ):
        state = StateContract(chain, own.state.number)
        chain.send(state.withdraw_bond())
        own.chain.send(own.state.force_withdrawal(1, XOM))
        own.reach("backlog_slots", 3)
        own.node.advance(1)
        own.reach("signed_total", 1)
        assert "without a bond" in own.trouble()
        assert (state.last(), own.metric("provers")) == (0, 0)

        patch.setattr(sending, "RESERVED_ROLLUPS_MIN", 10**30)
        chain.send(state.post_bond())
        wait_until(lambda: GasReserved.code in own.trouble())
        assert state.last() == 0


def check_a_committed_block_is_proved_under_unfit_terms(own, monkeypatch):
    wallet, final = operator_wallet(Cluster(own.node.layout.root), "v0"), own.state.final()
    terms = replace(own.node.terms, block_slots=752, backlog_slots=12_000)
    with monkeypatch.context() as patch:
        patch.setattr(jobs, "proofs_due", lambda *_: ())
        own.cut_opening()
        wait_until(lambda: own.state.last() > final)
        with Trader.connect(own.node.url, wallet) as voter:
            voter.confirm(voter.batch([OperateState(terms)]))
        wait_until(lambda: QuorumTermsUnfit.code in own.trouble())
    wait_until(lambda: own.state.final() > final)


def test_a_bonded_validator_makes_entries_final_and_sends_payouts_and_fees(operate, monkeypatch):
    own = operate()
    chain, state = own.chain, own.state
    token, amount = state.amount(XOM, UNITS)
    chain.send(chain.erc20(token).call("transfer", own.quorum.address, amount))
    chain.send(state.open(KEY, XOM, UNITS))
    check_a_withdrawal_waits_for_bond_and_gas(own, monkeypatch)

    own.node.wait_for_proofs()
    wait_until(lambda: state.held(XOM) == 0 == own.quorum.fees(XOM))
    (block,) = StateFollower(state).sync().blocks
    assert block.committer == block.prover == own.keys.evm_address()
    wait_until(lambda: not own.trouble())
    watched = {name for _, query in queries() for name in METRICS.findall(query)}
    assert set() < watched <= set(METRICS.findall(own.http.get("/metrics").text))
    assert sha256(own.http.get("/v1/proven/exit-key").content).digest() == chain.plan.keys.exit.file

    check_a_committed_block_is_proved_under_unfit_terms(own, monkeypatch)


def test_a_wallet_begins_from_the_snapshot_that_a_node_has_pinned(operate, monkeypatch):
    monkeypatch.setattr(sharing, "FIRST_PIN_S", 0)
    monkeypatch.setattr(sharing, "PIN_INTERVAL_S", 1)
    monkeypatch.setattr(fetching, "SILENCE_S_MAX", WAIT_S)
    monkeypatch.setattr(follower, "SNAPSHOT_DEPTH_BLOCKS", 0)
    monkeypatch.setattr(follower, "SNAPSHOT_LOG_BYTES", 1)
    own = operate("provers = 0")
    data = own.node.layout.node("v0") / "data"  # the node's worker would wait for more logs
    setup = [own.node.evm], own.chain.deployment, own.state.number, 0
    monkeypatch.setattr(worker, "StatesChain", lambda *_: own.chain)
    files = data / "other.logs", data / "proven.snapshot"
    worker.StateMirror(worker.MirrorSetup(*setup, *files)).update_snapshot()
    wait_until(lambda: time.sleep(SCRAPE_S) or own.http.get("/v1/proven").json()["snapshot"])
    wallet = WalletFollower(own.state, None)
    wallet.add_servers([own.node.url])
    assert wallet.sync().is_copied


def test_nothing_is_reported_or_served_under_terms_that_the_chain_contradicts(operate):
    own = operate(is_resolved=False)
    terms, layout = own.node.terms, own.node.layout
    swapped = replace(terms, tokens=terms.tokens[::-1])
    (layout.proven / "terms.json").write_bytes(msgspec.json.encode(swapped))
    own.chain.send(own.state.open(KEY))
    trio.run(open_proven, layout, [own.node.url])
    assert QuorumTermsUnfit.code in wait_until(own.trouble)
    assert own.metric("backlog_slots") == 0
    assert ExitKeyNotServed.code in own.http.get("/v1/proven/exit-key").text


@pytest.mark.long
def test_a_validator_without_keys_commits_nothing(operate, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    own = operate('keys = "nowhere"')
    own.cut_opening()
    assert "E773" in wait_until(own.trouble)
    assert own.state.last() == 0
    assert "E773" in own.http.get("/v1/proven/exit-key").text


@pytest.mark.endpoint(empty_block_s=None)
def test_a_proved_block_is_sent_again_after_a_fork_and_final_once_confirmed(operate, monkeypatch):
    chains, proved, make_proofs = [], [], JobRunner._make_proofs

    def kept_chain(*arguments):
        chains.append(EmbeddedChain(*arguments))
        return chains[-1]

    def counted(runner, job, chain_time_s):
        proved.append(job.block.number)
        return make_proofs(runner, job, chain_time_s)

    def patient(path):
        config = load_config(path)
        return replace(config, evm=replace(config.evm, confirmations=10))

    def confirm():
        with DevChain(own.node.evm) as chain:
            for _ in range(10):
                chain.rpc("evm_mine")

    monkeypatch.setattr(_node, "load_config", patient)
    monkeypatch.setattr(evm, "EmbeddedChain", kept_chain)
    monkeypatch.setattr(JobRunner, "_make_proofs", counted)
    own = operate()
    own.chain.send(own.state.open(KEY))
    confirm()
    own.reach("backlog_slots", 1)
    before = chains[0]._head
    own.node.advance(1)
    own.reach('sent_total{call="prove"}', 1)
    wait_until(lambda: int(own.http.get("/v1/proven").json()["operated"]["proved_slots"]) == 1)
    rewind(chains[0], before)
    own.reach('sent_total{call="prove"}', 2)
    assert proved == [1]
    own.reach("deadline_seconds", PROVING_S)
    assert (own.state.final(), own.metric("final_blocks")) == (1, 0)
    confirm()
    own.reach("final_blocks", 1)


@pytest.mark.long
def test_a_validator_reports_a_missing_block_and_closes_the_state_of_a_stopped_vault(
    operate, monkeypatch
):
    own, true = operate("provers = 0"), LedgerPosition.of
    with monkeypatch.context() as patch:
        patch.setattr(operation, "MISSING_S_MAX", 0)
        patch.setattr(LedgerPosition, "of", lambda ledger: true(ledger)._replace(final=1))
        wait_until(lambda: FinalBlockMissing.code in own.trouble())
    wait_until(lambda: not own.trouble())

    with DevChain(own.node.evm) as chain:
        chain.keep_ahead(365 * 86_400)
    own.chain.send(own.state.open(KEY))
    own.reach("backlog_slots", 1)
    own.chain.send(BoundContract(own.chain.web3, "Vault", own.node.genesis.vault).call("stop", 0))
    own.reach("closed", 1)
    own.reach("backlog_slots", 0)
