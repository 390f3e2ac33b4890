"""A wallet begins from a stranger's snapshot, which saves work and cannot mislead it."""

from contextlib import closing, contextmanager
from unittest.mock import patch

import pytest
import trio

from outcry.features.states.holder.faults import StatePaymentRepeated
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.holder.holder import StateHolder
from outcry.features.states.holder.payments import tokens_chosen_by
from outcry.features.states.operator.server import OperatorApi
from outcry.features.states.settlement import follower
from outcry.features.states.settlement.faults import StateSnapshotInvalid
from outcry.features.states.settlement.snapshot import StateSnapshot
from outcry.features.states.types.slots import Slot, Target
from outcry.node.api.proxies import Proxies
from outcry.node.api.server import open_port
from outcry.settlement.tables import fetching
from tests.features.states.chain.test_state_snapshots import settle
from tests.features.states.holder.test_holder import Liar
from tests.features.states.operator.rig import STEPS, Rig
from tests.features.states.world import DAY, HOUR, USD
from tests.waiting import WAIT_S

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]

WHOLE = 10**6  # units of a token


@pytest.fixture(autouse=True)
def _early_snapshots(monkeypatch):
    monkeypatch.setattr(follower, "SNAPSHOT_DEPTH_BLOCKS", 0)
    monkeypatch.setattr(follower, "SNAPSHOT_LOG_BYTES", 1)


def wallet(party, folder):
    return StateHolder(party.state, party.wallet, StateFolder(folder))


def snapshot_of(holder):
    holder.sync()
    return holder.follower.export()


def offer(holder, content):
    holder.follower.sources.append(lambda: content)


def withdraw(world, party):
    """Make a withdrawal final, and leave it unclaimed."""
    order = world.order(party, USD, USD, WHOLE, WHOLE, target=Target.WALLET)
    settle(world, [*world.inbox(), party.fill(order, WHOLE, WHOLE)])
    return order


@contextmanager
def requests_of(party):
    """The methods of the requests that read blocks, logs and contracts."""
    provider, methods = party.chain.web3.provider, []
    with patch.object(provider, "make_request", wraps=provider.make_request) as requests:
        yield methods
    reads = "eth_call", "eth_getLogs", "eth_getBlockByNumber"
    methods += [call.args[0] for call in requests.call_args_list if call.args[0] in reads]


def set_balance(history, token, units):
    """Change a leaf, and keep the hashes above it."""
    account = history.ledger.accounts[1] = history.ledger.account(1)
    account.balances.leaves[token] = units


LIES = [
    ("balances", lambda history: set_balance(history, USD, 1)),
    ("out of range", lambda history: set_balance(history, 256, 1)),
    ("out of range", lambda history: set_balance(history, USD, -1)),
    ("owners", lambda history: history.owners.reverse()),
    ("does not fit", lambda history: history.owners.pop()),
    ("does not fit", lambda history: history.token_ids.reverse()),
    ("does not fit", lambda history: history.inbox.kept[1].pop()),
    ("does not fit", lambda history: history.blocks.kept[1].pop()),
    ("unclaimed payouts", lambda history: history.old_payouts.clear()),
    ("unclaimed payouts", lambda history: history.blocks[1].payouts.clear()),
    ("'s payouts", lambda history: history.old_payouts[1].append(1)),
    ("out of range", lambda history: history.old_payouts[1].append(-1)),
    ("pending blocks", lambda history: history.pending[0].block.words.append(0)),
    ("'s blocks", lambda history: setattr(history, "final", 3)),
    ("another state", lambda history: setattr(history, "domain", 1)),
]


def test_a_false_snapshot_is_refused_and_leaves_nothing_behind(world, tmp_path):
    world.open(world.alice, USD, 9 * WHOLE)
    orders = [withdraw(world, world.alice) for _ in range(2)]
    world.commit()
    world.deposit(world.alice, USD, 7)
    content = snapshot_of(wallet(world.bob, tmp_path / "bob"))
    alice = wallet(world.alice, tmp_path / "alice")
    unregistered = "registered orders", lambda history: history.orders.update(enumerate(orders))
    for reason, lie in [*LIES, unregistered]:
        snapshot = StateSnapshot.decode(content, world.state.domain)
        lie(snapshot.history)
        with pytest.raises(StateSnapshotInvalid, match=reason):
            alice.follower.begin_from(snapshot.encode())
    assert not (alice.folder.path / "snapshot").exists()
    offer(alice, content[:-1])
    offer(alice, content)
    assert alice.balances()[USD] == (7 * WHOLE, 7, 2 * WHOLE)
    assert (alice.history.is_copied, len(alice.follower.refused)) == (True, 1)
    assert alice.sold_unseen(1, orders[0].rank, 0) == WHOLE


def test_a_refused_snapshot_saves_the_next_one_no_check(world, tmp_path):
    world.open(world.alice, USD, 9 * WHOLE)
    withdraw(world, world.alice)
    order = world.order(world.alice, USD, USD, WHOLE, WHOLE, target=Target.WALLET)
    pending = world.commit([world.alice.fill(order, WHOLE, WHOLE)])
    content = snapshot_of(wallet(world.bob, tmp_path / "bob"))
    world.prove(pending)
    first, second = (StateSnapshot.decode(content, world.state.domain) for _ in range(2))
    first.history.blocks[0].payouts.clear()
    payouts = second.history.pending[0].payouts
    payouts[0] = Slot.of(payouts[0])._replace(account=0).word
    alice = wallet(world.alice, tmp_path / "alice")
    for false in first, second:
        offer(alice, false.encode())
    assert alice.balances()[USD].unclaimed == 2 * WHOLE


def test_a_snapshot_holds_after_a_revert_and_the_exits_of_others(world, tmp_path):
    world.open(world.alice, USD, 9 * WHOLE)
    world.open(world.bob, USD, WHOLE)
    withdraw(world, world.alice)
    world.deposit(world.bob, USD, 7)
    world.commit(world.inbox())
    content = snapshot_of(wallet(world.bob, tmp_path / "bob"))
    world.advance(HOUR + 1)
    for call in world.state.close(), world.state.revert_blocks(), world.state.refund(4):
        world.send(call)
    world.exit(world.bob.account, USD)  # as much as the payout, so that it could make up for it
    alice, false = wallet(world.alice, tmp_path), StateSnapshot.decode(content, world.state.domain)
    false.history.blocks[0].payouts.clear()
    with pytest.raises(StateSnapshotInvalid, match="unclaimed payouts"):
        alice.follower.begin_from(false.encode())
    assert alice.follower.begin_from(content)
    assert alice.balances()[USD] == (8 * WHOLE, 0, WHOLE)


def test_a_payment_before_the_operators_snapshot_is_not_made_again(world, tmp_path, monkeypatch):
    async def come_back():
        api = OperatorApi(rig.operator, b"", proxies := Proxies([]))
        async with open_port("127.0.0.1", 0) as port, trio.open_nursery() as nursery:
            nursery.start_soon(port.serve_other, api, proxies)
            alice.follower.add_servers([port.url])
            await trio.to_thread.run_sync(alice.sync)
            nursery.cancel_scope.cancel()

    monkeypatch.setattr(fetching, "SILENCE_S_MAX", WAIT_S)
    alice = wallet(world.alice, tmp_path / "alice")
    alice.deposit("USD", "100")
    with closing(Rig(world, tmp_path)) as rig:
        rig.restart()
        alice.operator = Liar(rig)
        alice.withdraw("USD", "10")
        rig.take(*STEPS, "follow")
        world.advance(DAY)
        trio.run(come_back)
        assert (alice.history.is_copied, alice.slots()) == (True, {})
        with pytest.raises(StatePaymentRepeated, match="may have been made"):
            alice.withdraw("USD", "10")


def test_no_key_from_before_a_snapshot_is_used_again(world, tmp_path):
    first, second = (wallet(world.alice, tmp_path / name) for name in "ab")
    first.deposit("USD", "1")
    first.new_key()
    settle(world, world.inbox())
    assert second.follower.begin_from(snapshot_of(first))
    second.sync()
    assert second.signing_key().public == first.signing_key().public
    second.new_key()
    assert len(set(second.account_keys())) == 3


def test_a_wallets_snapshot_keeps_its_own_fills_and_drops_claimed_payouts(world, tmp_path):
    world.open(world.alice, USD, 9 * WHOLE)
    orders = [withdraw(world, world.alice) for _ in range(2)]
    world.claim(2)
    for kept in [1, 2], [1]:
        settle(world)
        assert [*wallet(world.alice, tmp_path).sync().old_payouts] == kept
    alice = wallet(world.alice, tmp_path)
    assert tokens_chosen_by(world.alice.address, alice.sync()) == {USD}
    assert [*alice.slots()] == [order.head for order in orders]


def test_the_snapshot_of_an_earlier_devnet_is_discarded(world, world_template, tmp_path):
    world.open(world.alice, USD, WHOLE)
    content = snapshot_of(wallet(world.alice, tmp_path))
    with world_template.copy(tmp_path / "new") as new:
        offer(alice := wallet(new.alice, tmp_path), content)
        assert alice.sync().owners[1:] == []


def test_quiet_blocks_are_skipped_only_after_the_last_log(world, tmp_path, monkeypatch):
    def pages_after(blocks):
        world.advance(blocks=blocks)
        with requests_of(world.alice) as asked:
            assert wallet(world.alice, tmp_path / str(blocks)).balances()[USD].deposited == 7
        return asked.count("eth_getLogs") - (world.chain.head().number // 10).bit_length()

    monkeypatch.setattr(follower, "QUIET_PAGES", 2)
    world.advance(blocks=40)
    world.open(world.alice, USD, 7)
    young = pages_after(30)
    assert pages_after(300) <= young  # not counting the halvings that find the endpoint's limit
