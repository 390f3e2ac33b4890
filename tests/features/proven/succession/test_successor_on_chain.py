"""A running validator closes a diverged state, pays its owners, and operates the successor."""

import json
import shutil
from pathlib import Path

import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.devnet.membership import operator_wallet
from outcry.features.proven.client.faults import ProvenStateReplaced, ProvenStepLate
from outcry.features.proven.types.errors import ProvenMarketsWait
from outcry.features.states.lib.keys import load_key
from outcry.features.states.lib.statements import piece_statement
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import AuthorizedSlot, build_block
from outcry.features.states.types.slots import Slot
from outcry.primitives.bls import AnchorKey
from outcry.privacy.groth16.prover import Prover
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.proven.duties.test_duties_on_chain import KEY, XOM, operate  # noqa: F401
from tests.waiting import wait_until

pytestmark = [pytest.mark.process, pytest.mark.usefixtures("_verified_once")]

USD, DUST = 1, 1_000


def prove_foreign_block(own):
    """With the validator's anchor key, commit two blocks that change nothing, and prove one."""
    chain, state, quorum = own.chain, own.state, own.quorum
    history, time_s = StateFollower(state).sync(), chain.head().time_s
    slots = [AuthorizedSlot(Slot())]
    block, (piece,) = build_block(history.ledger.copy(), state.domain, time_s, slots, 1)
    prover = Prover(load_key(chain.plan.keys.pieces[1]))
    proof = prover.prove(piece_statement(1), block.claims()[0], piece)
    chain.send(state.post_bond())
    for _ in range(2):
        digest = quorum.statement(quorum.commits(), block.hash()).digest()
        chain.send(quorum.commit(block, 0, AnchorKey(own.keys.anchor).sign(digest)))
    chain.send(state.prove(history.final + 1, block, [proof]))


def interrupt(*_):
    raise ProvenStepLate("interrupted")


def test_proven_markets_outlive_a_proved_foreign_block(operate, outcry, monkeypatch):  # noqa: F811
    def run(*words):
        done = outcry(*map(str, words), "--json")
        assert done.code == 0, done.err
        return json.loads(done.out)

    monkeypatch.setattr("outcry.features.proven.service.retirement.schedule.RETRY_S", 1)
    own = operate(realtime=True)
    node, chain, old = own.node, own.chain, own.state
    file, passphrase = Path("trader.json").absolute(), node.layout.passphrase.read_text()
    operator = operator_wallet(Cluster(node.layout.root), "v0")
    operator.save(Path("outcry-wallet.json"), passphrase, light=True)
    for name, value in {"NODE": node.url, "EVM": node.evm, "PASSPHRASE": passphrase}.items():
        monkeypatch.setenv(f"OUTCRY_{name}", value)
    contract, config = f"0x{chain.states.address.hex()}", node.layout.node("v0") / "config.toml"
    run("proven", "deploy", contract, "--bond", 7, "--successor", "--yes")
    run("proven", "bond", "--config", config, "--terms", "proven.toml", "--post")

    node.wallet(USD=100).save(file, passphrase, light=True)
    wallet = Wallet.load(file, passphrase)
    node.mint(wallet.address, USD=50)
    with Trader.connect(node.url, wallet, evm=node.evm) as trader:
        trader.confirm(trader.authorize())
        with monkeypatch.context() as patch, pytest.raises(ProvenStepLate):  # noqa: PT012
            patch.setattr("outcry.features.proven.client.money._Waiting.until", interrupt)
            trader.proven.deposit("USD", 40)
        wait_until(lambda: trader.proven.status().entries == 2)
        node.wait_for_proofs()
        first = trader.proven.wait(trader.proven.buy("XOM-USD", 1, 1), "open")

        prove_foreign_block(own)
        wait_until(lambda: old.standing().entries == 3)
        with pytest.raises(ProvenMarketsWait, match="diverged"):
            trader.proven.deposit("USD", 1)
        chain.send(old.open(KEY, XOM, 10**8))
        chain.send(old.deposit(1, wallet.account, XOM, DUST))
        wait_s = Slot.of(old.entry(2)).number + 2 - node.time_ms // 1_000
        node.advance(wait_s, step=wait_s)
        wait_until(lambda: trader.proven.status().condition == "closed")

        run("proven", "vote", "proven.toml", "--yes")
        assert [one["state"] for one in run("proven", "status")["earlier"]] == [old.number]
        wait_until(lambda: any(node.layout.node("v0").rglob("proven.exited")))
        assert (old.held(USD), old.held(XOM)) == (0, DUST)

        with pytest.raises(ProvenStateReplaced):
            trader.proven.deposit("USD", 40)
        trader.proven.deposit("USD", 40, another=True)
        node.wait_for_proofs()
        second = trader.proven.wait(trader.proven.buy("XOM-USD", 2, 1), "open")
    assert (second.order, second.state_account, second.size) == (first.order, 1, 2 * first.size)
    assert StateContract(chain, 2).final()
    assert own.trouble() == ""

    run(
        "exit-kit",
        "--evm",
        node.evm,
        "--vault",
        f"0x{node.genesis.vault.hex()}",
        "--wallet",
        file,
        "--dir",
        "kit",
    )
    shutil.rmtree(wallet.store("states").path())
    done = outcry("exit", "--evm", node.evm, "--kit", "kit", "--wallet", str(file))
    assert (old.held(XOM), StateContract(chain, 2).held(USD)) == (0, 40 * 10**6), done.err
