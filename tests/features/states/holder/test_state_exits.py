"""Neither a state's age nor what others have put into an account keeps its owner from leaving."""

from contextlib import closing

import pytest

from outcry.features.states.holder import exits
from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.exits import StateExit
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.lib.faults import StateKeyUnusable
from outcry.features.states.settlement import follower
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.history import StateHistory
from outcry.settlement.faults import TransactionRefused
from tests.features.states.world import ETH, FUNDS, USD, XOM, Party, forged_proof, unestimated
from tests.providers import provider
from tests.settlement.manners import Forgetful

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]

WHOLE = 10**6  # units of a token
KEPT_STATES = 12
OLD_BLOCKS = KEPT_STATES + 2


@pytest.fixture
def alice(world, tmp_path):
    return StateOwner(world.alice.state, world.alice.wallet, StateFolder(tmp_path / "alice"))


def leave(owner, **options):
    return list(StateExit(owner, owner.wallet.address, **options).steps())


def kinds(steps):
    return [step.kind for step in steps]


def plant(world, token, units):
    world.advance(2)  # in the same second as the opening, it would count as a part of that
    world.send(world.state.deposit(world.alice.account, world.alice.address, token, units))


def add_empty_blocks(world, count):
    first, block, _ = world.build()
    proofs = [forged_proof(world.keys.small, claim) for claim in block.claims()]
    for number in range(first, first + count):
        world.send(unestimated(world.state.commit(block)))
        world.send(unestimated(world.state.prove(number, block, proofs)))


class FullNode(Forgetful):
    """Its chain makes a block for each call of a contract."""

    def answer(self, chain, method, params):
        if method == "eth_call":
            chain("evm_mine")
        return super().answer(chain, method, params)


def test_an_old_state_is_left_through_an_endpoint_without_old_states(world, tmp_path, monkeypatch):
    def apply_slowly(history, log, apply=StateHistory.apply):
        world.advance()
        apply(history, log)

    world.open(world.alice, USD, WHOLE)
    world.settle(world.inbox())
    add_empty_blocks(world, OLD_BLOCKS)
    world.send(world.state.close())
    monkeypatch.setattr(follower, "BLOCKS_PER_HEAD", 2)
    monkeypatch.setattr(follower, "monotonic", lambda: world.chain.head().number)
    monkeypatch.setattr(StateHistory, "apply", apply_slowly)
    with provider(world.url, FullNode(KEPT_STATES)) as url:
        party = Party(url, world.deployment, 1)
        with closing(party.chain):
            steps = leave(StateOwner(party.state, party.wallet, StateFolder(tmp_path)))
    assert kinds(steps) == ["exited"]
    assert world.units(party.address, USD) == FUNDS


def test_dust_is_left_unless_its_token_is_named(world, alice):
    world.open(world.alice)
    plant(world, XOM, 1)
    assert kinds(leave(alice)) == ["skipped"]
    plant(world, USD, WHOLE)
    assert kinds(leave(alice)) == ["forced", "skipped", "waiting"]
    world.send(world.state.close())
    assert kinds(leave(alice, tokens=["xom"])) == ["refunded", "skipped"]
    assert [one.deposited for one in alice.balances()] == [WHOLE, 0, 0]


def test_planted_tokens_cost_little_and_displace_no_deposit(world, alice, monkeypatch):
    monkeypatch.setattr(exits, "UNCHOSEN_ITEMS_MAX", 1)
    world.open(world.alice)
    for token in USD, XOM:
        plant(world, token, WHOLE)
    alice.deposit("coin", "1")
    assert kinds(leave(alice)) == ["forced", "forced", "deferred", "waiting"]
    assert alice.forced_until(alice.account, ETH)
    plant(world, USD, WHOLE)
    assert kinds(leave(alice)) == ["deferred", "deferred", "waiting"]
    world.send(world.state.close())
    assert [kinds(leave(alice)).count("refunded") for _ in range(4)] == [2, 1, 1, 0]


def test_a_contract_that_only_pretends_to_close_its_state_stops_no_exit(world, alice, monkeypatch):
    monkeypatch.setattr(exits, "closing_after_stop", lambda _: StateCall(world.bob.address, b""))
    world.open(world.alice, USD, WHOLE)
    assert kinds(leave(alice)) == ["forced", "waiting"]


def test_only_a_token_that_was_chosen_may_take_much_gas(world, alice, monkeypatch):
    world.open(world.alice, XOM, WHOLE)
    plant(world, USD, WHOLE)
    world.send(world.state.close())
    monkeypatch.setattr(exits, "STRANGER_GAS_MAX", 21_000)
    assert kinds(leave(alice)) == ["refunded", "failed"]
    assert kinds(leave(alice, tokens=["USD"])) == ["refunded"]


def test_a_payment_that_the_wallet_cannot_afford_holds_up_no_other(world, alice, monkeypatch):
    def refuse_once(_call):
        monkeypatch.undo()
        raise TransactionRefused("insufficient funds")

    world.open(world.alice, XOM, WHOLE)
    plant(world, USD, WHOLE)
    world.send(world.state.close())
    monkeypatch.setattr(world.alice.chain, "send", refuse_once)
    assert kinds(leave(alice)) == ["failed", "refunded"]
    assert world.units(world.alice.address, USD) == FUNDS + WHOLE


@pytest.mark.parametrize("world", [1], indirect=True)
def test_a_refund_needs_no_proving_key(world, alice, tmp_path):
    world.open(world.alice, USD, 2 * WHOLE)
    world.settle(world.inbox())
    world.deposit(world.alice, USD, WHOLE)
    world.send(world.state.close())
    with pytest.raises(StateKeyUnusable):
        leave(alice, key=tmp_path / "lost.key")
    assert alice.balances()[USD] == (2 * WHOLE, 0, 0)
