"""Followers that need no old blocks resume from a snapshot, and lose nothing without one."""

import errno
from unittest.mock import patch

import pytest

from outcry.features.proven.service.duties.views import LedgerPosition
from outcry.features.proven.service.duties.worker import MirrorSetup, StateMirror
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.settlement import follower as following
from outcry.features.states.settlement import snapshot
from outcry.features.states.settlement.faults import StateLogsIncomplete
from outcry.features.states.types import tree
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import Slot, Source, Target
from outcry.settlement.faults import ChainContradiction
from tests.features.states.chain.test_following import change_logs
from tests.features.states.world import HOUR, PADDING, USD, forged_proof, unestimated

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]


@pytest.fixture(autouse=True)
def _early_snapshots(monkeypatch):
    monkeypatch.setattr(following, "SNAPSHOT_DEPTH_BLOCKS", 0)
    monkeypatch.setattr(following, "SNAPSHOT_LOG_BYTES", 1)


def new_follower(world, folder, confirmations=0):
    return following.StateFollower(world.state, folder / "logs", confirmations, folder / "snapshot")


def take_snapshot(world, folder):
    follower = new_follower(world, folder)
    follower.prune(follower.sync().final)
    return follower


def settle(world, slots=(PADDING,)):
    """Make a block final without running the circuit."""
    built = world.commit(slots)
    proofs = [forged_proof(world.keys.small, claim) for claim in built.block.claims()]
    world.send(unestimated(world.state.prove(built.number, built.block, proofs)))
    return built.block


@pytest.mark.parametrize("count", [3, tree.REHASHED_LEAVES_MAX + 1])
def test_a_copy_of_a_ledger_gives_the_same_paths_and_is_independent(count):
    ledger, twin = StateLedger(), StateLedger()
    for one in ledger, twin:
        for at in range(count):
            one.apply(Slot(Source.KEY, account=1, number=at, fence=2, sold=5, buys=at, got=9))
            one.apply(Slot(Source.INBOX, Target.REKEY, account=at), 2**250)
    copy, root, slot = ledger.copy(), twin.root, Slot(Source.KEY, account=1, number=700, sold=1)
    assert copy.trace(slot) == twin.trace(slot)
    assert (copy.root, ledger.root, ledger.account(1).fence) == (twin.root, root, 2)


def test_a_snapshot_keeps_all_that_is_not_over(world, tmp_path):
    world.open(world.alice, USD, 70)
    lasting = world.order(world.alice, USD, USD, 9, 9, target=Target.WALLET)
    for order in lasting, lasting._replace(number=9, until=world.now() + 100):
        world.alice.send(world.alice.state.register_order(order))
    settle(world, [*world.inbox(), world.alice.fill(lasting, 9, 9)])
    settle(world)
    world.advance(2 * HOUR)
    world.deposit(world.alice, USD, 1)
    world.commit(world.inbox())
    take_snapshot(world, tmp_path)
    follower, whole = new_follower(world, tmp_path), world.history()
    history = follower.sync()
    assert (history.pending, history.inbox[2:]) == (whole.pending, whole.inbox[2:])
    assert (history.payouts, [*history.orders.values()]) == (
        {1: whole.blocks[0].payouts},
        [lasting],
    )
    with pytest.raises(LookupError, match="dropped"):
        list(history.blocks)
    world.advance(HOUR + 1)
    world.send(world.state.revert_blocks())
    assert (len(follower.sync().blocks), len(follower.base.blocks)) == (2, 3)


def test_a_full_disk_a_kill_and_a_damaged_snapshot_lose_nothing(world, tmp_path):
    def restarted():
        follower = new_follower(world, tmp_path)
        assert follower.sync().ledger.account(1).balances[USD] == 70
        return follower

    world.open(world.alice, USD, 70)
    settle(world, world.inbox())
    cache, file = tmp_path / "logs", tmp_path / "snapshot"
    follower, logs = restarted(), cache.read_bytes()
    with patch.object(snapshot, "replacing", side_effect=OSError(errno.ENOSPC, "full")):
        follower.prune(1)
    assert cache.read_bytes() == logs
    restarted().prune(1)
    cache.write_bytes(logs)  # as after a kill between the two files
    assert restarted().base.final == 1
    cache.write_bytes(b"")
    file.write_bytes(file.read_bytes().replace(b'"0":70}', b'"0":71}'))
    assert restarted().base.final == 0


@pytest.mark.parametrize(("depth", "is_kept"), [(1, True), (0, False)])
def test_only_a_fork_below_the_snapshot_discards_it(
    world, world_template, tmp_path, monkeypatch, depth, is_kept
):
    monkeypatch.setattr(following, "SNAPSHOT_DEPTH_BLOCKS", depth)
    take_snapshot(world, tmp_path)
    world.open(world.alice)
    follower = take_snapshot(world, tmp_path)
    with world_template.copy(tmp_path / "fork") as fork:
        fork.open(fork.bob)
        provider = fork.chain.web3.provider
        monkeypatch.setattr(world.chain.web3.provider, "make_request", provider.make_request)
        assert follower.sync().owners[1:] == [world.bob.address]
    assert (tmp_path / "snapshot").exists() == is_kept


def test_a_lagging_endpoint_and_omitted_logs_leave_the_snapshot(world, tmp_path, monkeypatch):
    follower = take_snapshot(world, tmp_path)
    with pytest.raises(ChainContradiction, match="lacks block"):
        new_follower(world, tmp_path, confirmations=1).sync()
    world.open(world.alice)
    change_logs(monkeypatch, world, lambda _question, answer: answer | {"result": []})
    for _ in range(following.FAILED_CHECKS_MAX + 1):
        with pytest.raises(StateLogsIncomplete):
            follower.sync()
    assert new_follower(world, tmp_path).base.owners
    monkeypatch.undo()
    assert follower.sync().owners[1:] == [world.alice.address]


def test_a_restarted_validator_builds_the_same_blocks_wherever_its_exchange_is(world, tmp_path):
    def standing(final):
        cut = {number: draft for number, draft in drafts.items() if number > final}
        with patch(
            "outcry.features.proven.service.duties.worker.StatesChain", lambda *_: world.chain
        ):
            mirror = StateMirror(MirrorSetup([], world.deployment, 1, 0, *files))
        view = mirror.look(LedgerPosition(final, len(drafts), tuple(cut)), cut)
        return view.standing, new_follower(world, tmp_path).base.final

    drafts, files = {}, (tmp_path / "logs", tmp_path / "snapshot")
    for number, party in enumerate([world.alice, world.bob, world.carol], 1):
        world.open(party)
        slots = world.inbox()
        drafts[number] = BlockDraft(number, settle(world, slots).time_s, slots)
        assert standing(number - 1) == (1, number - 1)
    assert standing(2) == (1, 2)
    assert standing(1)[0] == 2  # as after restoring a backup
