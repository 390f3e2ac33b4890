"""The operator against the contracts: restarts, reverts, reorganisations and other operators."""

import pytest
from msgspec.structs import replace

from outcry.exchange.types.actions import Side
from outcry.features.states.api import StateCancellation
from outcry.features.states.lib.faults import BlockUnprovable
from outcry.features.states.operator import calls, faults, operator, store
from outcry.features.states.settlement import upkeep
from outcry.features.states.settlement.messages import pull_digest
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.errors import StateNumberUsed
from outcry.features.states.types.slots import Slot, Target
from outcry.settlement.faults import TransactionReverted
from outcry.storage import DiskFull
from tests.features.states.operator.rig import MARKET, STEPS, TERMS
from tests.features.states.world import BOND, HOUR, SCALES, USD, XOM

pytestmark = pytest.mark.long
BUY, SELL = Side.BUY, Side.SELL


class Killed(BaseException):
    pass


def trade(rig, **fields):
    """Bob's order with one of three lots left, and Alice's filled one."""
    return rig.place(rig.world.bob, SELL, 3), rig.place(rig.world.alice, BUY, 2, **fields)


def assert_void(rig, maker, taker):
    assert (rig.view(taker).state, rig.view(maker).reason) == ("void", "rebuilt")
    account = rig.account(rig.world.alice)
    assert [one.order for one in account.void] == [taker]
    assert account.balances[XOM].free == 0
    assert rig.operator.desk.book(MARKET.symbol).asks == []


def test_a_restart_after_each_step_loses_and_repeats_nothing(world, rig):
    before, states = world.units(world.alice.address, XOM), []
    maker, taker = trade(rig, target=Target.WALLET)
    later = rig.place(world.bob, SELL, 1)
    for step in "build", "commit", "prove", "claim":
        rig.restart()
        rig.take(step)
        rig.restart()
        rig.take(step)
        rig.send(world.alice, taker)
        states.append(rig.view(taker).state)
    assert states == ["matched", "committed", "final", "final"]
    assert (world.state.last(), world.chain.sender.sent) == (1, 3)
    assert world.units(world.alice.address, XOM) == before + 1_996
    rig.place(world.alice, BUY, 1)
    rig.take("build")
    assert [rig.view(one).state for one in (maker, later)] == ["matched", "open"]


def test_a_commit_that_was_signed_before_a_kill_is_not_signed_again(world, rig, monkeypatch):
    def kill(*_):
        raise Killed

    with monkeypatch.context() as patch:
        patch.setattr("outcry.settlement.sender.Sender._broadcast", kill)
        with pytest.raises(Killed):
            rig.take("build", "commit")
    rig.restart()
    rig.take("commit", "commit")
    assert (world.state.last(), world.chain.sender.sent) == (1, 0)


def test_an_order_that_was_not_stored_has_not_traded(world, rig, monkeypatch):
    def fail(*_):
        raise DiskFull(rig.folder)

    rig.place(world.bob, SELL, 3)
    with monkeypatch.context() as patch:
        patch.setattr(rig.operator.store, "save", fail)
        with pytest.raises(DiskFull):
            rig.place(world.alice, BUY, 2)
    rig.take("follow")
    assert rig.operator.desk.book(MARKET.symbol).asks == [(20, 3)]


def test_the_contract_takes_authored_pulled_and_forced_slots(world, rig):
    alice, bob, author = world.alice, world.bob, world.open(world.operator)
    pulled = world.order(bob, *MARKET.amounts(SELL, 20, 150))
    bob.chain.allow(world.address, *world.state.amount(XOM, pulled.most))
    world.send(world.state.pull(pulled, bob.wallet.sign(pull_digest(world.state, pulled))))
    rig.take("follow")
    rig.place(alice, BUY, 2, other=author)
    rig.send(alice, world.order(alice, USD, USD, 15, 10, target=Target.PAYEE, other=bob.account))
    bob.send(bob.state.force_withdrawal(bob.account, USD))
    before = world.units(bob.address, USD)
    rig.take("follow", "build", "commit")
    with pytest.raises(TransactionReverted, match="other parent"):  # with the author's next nonce
        rig.take("commit")
    rig.take(*STEPS)
    assert world.units(bob.address, USD) == before + 3_996 + 10
    rig.restart()
    assert (world.state.author_nonce(author), rig.view(pulled).lots) == (1, 148)


def test_a_revert_voids_trades_and_no_second_bond_is_posted_unasked(world, rig):
    orders = trade(rig)
    rig.take("build", "commit")
    world.advance(HOUR + 1)
    rig.take("follow", "revert")
    assert rig.operator.status().unproved == [1]
    world.carol.send(world.carol.state.revert_blocks())
    rig.take("follow")
    assert_void(rig, *orders)
    assert "no bond" in rig.operator.paused()
    rig.restart()
    rig.take(*STEPS)
    assert rig.account(world.alice).balances[USD].final == 100_000


def test_a_block_that_waits_pauses_orders_and_is_void_after_an_hour(world, rig):
    orders, spare = trade(rig), rig.place(world.bob, SELL, 1)
    world.advance(operator.WAITING_S_MAX + 1)
    rig.take("follow")
    with pytest.raises(faults.OperatorPaused):
        trade(rig)
    cancellation = StateCancellation.of(spare, world.bob.key, world.state.domain)
    assert rig.operator.desk.cancel(cancellation).reason == "cancelled"
    world.advance(HOUR)
    rig.take("follow")
    assert_void(rig, *orders)
    assert not rig.operator.paused()


def test_after_closing_committed_blocks_are_proved_and_the_others_void(world, rig):
    rig.take("build", "commit")
    orders = trade(rig)
    world.send(world.state.close())
    rig.take(*STEPS)
    assert_void(rig, *orders)
    assert (world.state.final(), rig.operator.paused()) == (1, "the state is closed")


def test_it_reverts_or_follows_the_blocks_of_another_operator(world, rig):
    carol, orders = world.carol, trade(rig)
    world.send(world.state.set_operator(carol.address, is_listed=True))
    before = world.units(world.operator.address, XOM)
    for is_proved in False, True:
        carol.send(carol.state.post_bond())
        built = world.build(world.inbox()[:2])
        carol.send(carol.state.commit(built.block))
        rig.take("follow", "revert")
        assert "another operator" in rig.operator.paused()
        world.prove(built) if is_proved else world.advance(HOUR + 1)
        rig.take("follow", "revert")
    assert_void(rig, *orders)
    assert world.units(world.operator.address, XOM) == before + BOND // 10 // SCALES[XOM]
    _, taker = trade(rig)
    rig.take(*STEPS)
    assert rig.view(taker).state == "final"


def test_it_needs_a_seat_and_hands_over_only_if_others_have_one(world, tmp_path):
    state = StateContract(world.chain, 0)
    own = calls.OperatorCalls(state, world.operator.wallet, tmp_path)
    own.post_bond()
    assert "turn" in own.obstacle()
    world.send(state.set_seats(1))
    assert (own.obstacle(), own.is_turn_ending(127)) == ("", False)
    world.bob.send(StateContract(world.bob.chain, 0).set_seats(1))
    assert [own.is_turn_ending(height) for height in (127, 128)] == [True, False]


@pytest.mark.parametrize("loses_deposit", [False, True])
def test_a_reorganisation_voids_only_what_cannot_be_committed_again(
    world, rig, funded_template, tmp_path, loses_deposit
):
    if loses_deposit:
        world.deposit(world.alice, USD, 1)
        rig.take("follow")
    maker, taker = trade(rig)
    rig.take("build", "commit", "follow")
    with funded_template.copy(tmp_path / "fork") as rig.world:
        rig.world.alice.account = 1
        rig.world.advance(60)
        rig.restart()
        if loses_deposit:
            assert_void(rig, maker, taker)
            rig.world = world  # and back again, where the bond is at stake
            rig.restart()
        rig.take(*STEPS)
        assert rig.view(taker).state == "final"


@pytest.mark.parametrize(
    ("slot", "fault"),
    [(Slot(account=1, sold=1), BlockUnprovable), (Slot(got=99), TransactionReverted)],
)
def test_a_wrong_block_is_void_and_not_committed(world, rig, slot, fault):
    orders = trade(rig)
    with rig.operator.desk.changing() as sequencer:
        sequencer.netting.append(AuthorizedSlot(slot))
    with pytest.raises(fault):
        rig.take("build", "commit")
    rig.take("follow")
    assert_void(rig, *orders)
    assert world.chain.sender.sent == 0


def test_old_orders_and_blocks_are_forgotten_but_not_taken_again(world, rig, monkeypatch):
    bob = world.bob
    orders = [rig.send(bob, world.order(bob, XOM, XOM, 5, 0, number=n << 10)) for n in range(3)]
    monkeypatch.setattr(upkeep, "PAYOUT_GAS_MAX", 0)
    rig.take(*STEPS)
    assert world.chain.sender.sent == 2, "payouts that are too dear are left"
    world.advance(store.FILLS_KEPT_S + 60)
    rig.restart()
    assert rig.operator.store.blocks("final") == []
    with pytest.raises(faults.UnknownToOperator):
        rig.view(orders[0])
    with pytest.raises(StateNumberUsed):
        rig.place(bob, SELL, 1, number=0)


def test_other_markets_cancel_orders_and_another_wallet_is_refused(world, rig):
    maker, taker = trade(rig)
    rig.restart(replace(TERMS, markets=(replace(MARKET, maker_ppm=9_000),)))
    assert (rig.view(maker).reason, rig.view(taker).state) == ("new markets", "matched")
    world.operator = world.carol
    with pytest.raises(faults.OperatorDataUnusable):
        rig.restart()
