"""A trader's wallet against an operator that lies, and across interruptions."""

import shutil
from contextlib import closing

import pytest
from msgspec.structs import replace

from outcry.client.faults import AmountOffGrid, RefusedByNode
from outcry.features.states.api import SignedStateOrder
from outcry.features.states.holder import faults
from outcry.features.states.holder.exits import StateExit
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.holder.holder import OrderTerms, StateHolder
from outcry.features.states.holder.link import OperatorLink
from outcry.features.states.holder.tokens import StateTokens
from outcry.features.states.lib import keys
from outcry.features.states.lib.faults import StateKeyUnusable
from outcry.features.states.settlement.faults import StateCallUnfunded, StateLogsIncomplete
from outcry.features.states.types.slots import Target
from tests.features.states.operator.rig import MARKET, STEPS, TERMS, Rig
from tests.features.states.world import DAY, ETH, FUNDS, HOUR, USD, XOM

pytestmark = pytest.mark.long
BUY = "XOM-USD", "buy", "1", "2"


class Liar:
    """A link to the rig that notes what is `signed`. It can refuse that, and take it anyway."""

    def __init__(self, rig):
        self.rig, self.status, self.order = rig, rig.operator.status, rig.view
        self.signed, self.offer, self.lies = set(), TERMS, {}
        self.takes, self.refuses = True, False

    def terms(self):
        return self.offer

    def account(self, number):
        self.rig.take("follow")
        operator = self.rig.operator
        return replace(operator.desk.account(number, operator.history.ledger, 2), **self.lies)

    def send(self, request: SignedStateOrder):
        self.signed.add(request.order)
        view = self.rig.operator.desk.submit(request) if self.takes else None
        if self.refuses:
            raise RefusedByNode("E853", "sign it again")
        return view


def holder_of(party, folder, link=None, account=None):
    holder = StateHolder(party.state, party.wallet, StateFolder(folder), account=account)
    holder.operator = link or holder.operator
    return holder


@pytest.fixture(scope="module")
def deposited(world_template, tmp_path_factory):
    folder = tmp_path_factory.mktemp("deposited")
    with world_template.copy(folder / "world") as world:
        holder_of(world.alice, folder).deposit("USD", "100")
    return world_template._replace(folder=folder / "world")


@pytest.fixture
def world(deposited, tmp_path):
    with deposited.copy(tmp_path / "world") as world:
        yield world


@pytest.fixture
def liar(world, tmp_path):
    with closing(Rig(world, tmp_path)) as rig:
        rig.restart()
        yield Liar(rig)


@pytest.fixture
def alice(world, liar, tmp_path):
    """A wallet with only its secret: the deposit was made from another folder."""
    return holder_of(world.alice, tmp_path / "alice", liar)


def test_a_refused_payment_is_not_signed_again(world, alice, liar):
    liar.refuses = True
    for fee in 5, 6:
        liar.offer = replace(TERMS, fee_units=(fee,))
        with pytest.raises(RefusedByNode):
            holder_of(world.alice, alice.folder.path, liar).transfer("0", "USD", "10")
    with pytest.raises(faults.StatePaymentRepeated, match="can still"):
        alice.transfer("0", "USD", "9")
    liar.rig.take(*STEPS)
    world.advance(DAY)
    with pytest.raises(faults.StatePaymentRepeated, match="final"):
        alice.transfer("0", "USD", "10")
    assert len(liar.signed) == 1
    liar.refuses = False
    assert alice.transfer("0", "USD", "10", label="second").order.number == 2


def test_a_payment_is_signed_anew_only_when_no_block_can_have_it(world, alice, liar):
    liar.takes = False
    alice.withdraw("USD", "10")
    world.advance(HOUR)
    assert alice.withdraw("USD", "10").is_repeated
    world.advance(HOUR)
    assert not alice.withdraw("USD", "10").is_repeated


def test_an_operator_burns_neither_numbers_nor_fence(alice, liar):
    for number, lie in enumerate([{"next_number": 2**32 - 1}, {"fence": 2**24 - 1}], 1):
        liar.lies = lie
        order = alice.order(*BUY).order
        assert (order.fence, order.number) == (0, number)
    liar.refuses = True
    for send in [lambda: alice.order(*BUY)] * 2 + [lambda: alice.fence("USD", "1")] * 2:
        with pytest.raises(RefusedByNode):
            send()
    assert sorted(order.fence for order in liar.signed) == [0, 0, 0, 1]


def test_wrong_terms_and_requests_get_no_signature(world, alice, liar):
    with pytest.raises(faults.StateRequestInvalid, match="itself"):
        alice.transfer("1", "USD", "1")
    with pytest.raises(faults.OperatorFeeHigh):
        alice.withdraw("USD", "1", "0.00")
    for lie, fault in [
        ({"base": 2}, faults.StateRequestInvalid),
        ({"taker_ppm": 10_001}, faults.OperatorFeeHigh),
        ({"tick_units": 1_500}, AmountOffGrid),
    ]:
        liar.offer = replace(TERMS, markets=(replace(MARKET, **lie),), fee_units=(10_001,))
        with pytest.raises(fault):
            alice.order(*BUY)
    with pytest.raises(faults.OperatorFeeHigh):
        alice.withdraw("USD", "1")
    for payee in "2", "0x" + world.bob.address.hex():
        with pytest.raises(faults.StateAccountMissing):
            alice.transfer(payee, "USD", "10")
    with pytest.raises(faults.StateRequestInvalid, match="several"):
        StateTokens(alice.tokens.listed * 2).find("usd")
    with pytest.raises(faults.OperatorUnavailable):
        OperatorLink(alice.state, world.url).status()
    alice.folder.journal.write_text("damaged" * 100)
    with pytest.raises(faults.StateFolderUnusable):
        alice.withdraw("USD", "10")
    assert not liar.signed


def test_a_binding_cancellation_ends_one_order_once_it_is_final(alice, liar):
    alice.order(*BUY)
    shutil.rmtree(alice.folder.path)  # as on another device
    restored = holder_of(liar.rig.world.alice, alice.folder.path, liar)
    restored.order(*BUY)
    first, second = (held.order for held in restored.orders())
    restored.revoke(first.number, "USD", "1")
    assert not restored.has_ended(first)
    liar.rig.take(*STEPS)
    restored.sync()
    assert (restored.has_ended(first), restored.has_ended(second)) == (True, False)


def test_an_operator_cannot_make_an_order_look_ended(alice, liar):
    order, said, _ = alice.order(*BUY)
    liar.lies = {"orders": [replace(said, terms=hex(order._replace(until=1).terms))]}
    assert [held.order for held in alice.orders()] == [order]
    liar.lies = {"orders": [replace(said, head=hex(order._replace(number=9_999).head))]}
    with pytest.raises(faults.StateRequestInvalid):
        alice.revoke(9_999, "USD", "1")


def test_only_the_newest_key_signs_and_a_brokers_only_trades(world, alice, liar, tmp_path):
    broker = holder_of(world.bob, tmp_path / "bob", liar, account=1)
    alice.appoint(broker.broker_key.public)
    assert broker.order(*BUY).said.state == "open"
    for holder in alice, broker:
        with pytest.raises(faults.StateKeyForeign):
            holder.withdraw("USD", "1")
    alice.remove_key()
    alice.new_key()
    assert len(set(alice.account_keys())) == 4
    assert alice.withdraw("USD", "1").said.state == "matched"


def test_an_owner_goes_on_in_a_new_account_after_the_last_fence(world, alice, liar):
    last = alice.withdraw("USD", "1").order._replace(fence=2**24 - 1, number=2**32 - 1)
    stolen = alice.signing_key()
    liar.send(SignedStateOrder.of(last, stolen, world.state.domain, "gtc"))
    liar.rig.take(*STEPS)
    with pytest.raises(faults.StateRequestInvalid, match="--new-account"):
        alice.order(*BUY)
    alice.open_account("USD", "5")
    assert alice.signing_key().public != stolen.public
    order, said, _ = alice.order(*BUY)
    assert (order.account, order.fence, said.state) == (2, 0, "open")


def test_a_deposit_above_the_wallets_balance_is_refused_in_tokens(world, tmp_path):
    assert StateTokens(world.state.tokens()).find("coin") == ETH
    bob = holder_of(world.bob, tmp_path)
    for token in "USD", "2":
        with pytest.raises(StateCallUnfunded, match="this takes 9000000000 "):
            bob.deposit(token, "9000000000")


@pytest.mark.long
def test_all_is_deposited_once_and_paid_without_a_rest(world, liar, tmp_path, monkeypatch):
    def send_and_stop(call, once=None):
        world.bob.send(call, once)
        if call.takes:
            raise KeyboardInterrupt

    bob = holder_of(world.bob, tmp_path / "bob", liar)
    with monkeypatch.context() as patch:
        patch.setattr(world.bob.chain, "send", send_and_stop)
        with pytest.raises(KeyboardInterrupt):
            bob.deposit("USD", "all")
    bob.deposit("USD", "all")
    assert bob.withdraw("USD", "all").order.most == FUNDS
    with pytest.raises(StateCallUnfunded, match="has no USD"):
        bob.deposit("USD", "all")


def test_an_interrupted_deposit_or_pull_takes_the_money_once(world, liar, tmp_path, monkeypatch):
    def send_and_stop(call, once=None):
        world.bob.send(call, once)
        if call.takes:
            raise KeyboardInterrupt

    bob = holder_of(world.bob, tmp_path / "bob", liar)
    terms = OrderTerms(to_wallet=True)
    for command in (
        lambda: bob.deposit("XOM", "1"),
        lambda: bob.open_account("XOM", "1"),
        lambda: bob.register(*BUY, terms, pull=True),
    ):
        with monkeypatch.context() as patch:
            patch.setattr(world.bob.chain, "send", send_and_stop)
            with pytest.raises(KeyboardInterrupt):
                command()
        command()
    assert world.units(world.bob.address, XOM) == FUNDS - 2_000_000
    assert [one.deposited for one in bob.balances()] == [2_000_000, 1_000_000, 0]
    assert [(one.order.target, one.said.state) for one in bob.orders()] == [(Target.WALLET, "open")]


def test_nothing_is_deposited_without_the_exits_key(first_world, tmp_path, monkeypatch):
    world = first_world
    keys.load_key(world.keys.exit)
    content, bob = keys.key_path(world.keys.exit).read_bytes(), holder_of(world.bob, tmp_path)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(keys, "development_circuits", dict)
    bob.operator.exit_key = lambda: content[:-1]
    with pytest.raises(faults.ExitKeyMissing):
        bob.deposit("XOM", "1")
    with pytest.raises(StateKeyUnusable):
        bob.folder.exit_key(world.keys.exit, bob.operator, bob.folder.logs)
    assert world.units(world.bob.address, XOM) == FUNDS
    bob.operator.exit_key = lambda: content
    bob.deposit("XOM", "1")
    assert (tmp_path / "exit.key").read_bytes() == content


def test_a_stranger_completes_an_exit_that_stops_after_each_step(world, alice, liar, tmp_path):
    def step():
        stranger = holder_of(world.carol, tmp_path / "carol")
        return next((one.kind for one in StateExit(stranger, world.alice.address).steps()), None)

    alice.withdraw("USD", "10")
    liar.rig.take(*STEPS[:-1])
    world.alice.account = 1
    world.deposit(world.alice, USD, 7)
    world.commit(world.inbox())
    assert alice.balances()[USD] == (89_999_995, 7, 10_000_000)
    assert [step(), step()] == ["claimed", "waiting"]
    world.advance(DAY + 60)
    assert [step() for _ in range(6)] == [
        "closed",
        "reverted",
        "claimed",
        "exited",
        "refunded",
        None,
    ]
    assert alice.balances()[USD] == (0, 0, 0)
    assert world.units(world.alice.address, USD) == FUNDS - 5


def test_false_logs_of_an_earlier_endpoint_redirect_no_transfer(world, alice, liar):
    world.open(world.carol)
    alice.sync()
    logs, bob = alice.folder.logs, world.bob.address.hex()
    logs.write_text(logs.read_text().replace(world.carol.address.hex(), bob))
    for fault in StateLogsIncomplete, faults.StateAccountMissing:
        with pytest.raises(fault):
            holder_of(world.alice, alice.folder.path, liar).transfer("0x" + bob, "USD", "10")
    assert not liar.signed


@pytest.mark.long
def test_an_unusable_record_stops_a_signed_payment(alice, liar):
    alice.folder.journal.mkdir(parents=True)
    with pytest.raises(faults.StateFolderUnusable):
        alice.transfer("0", "USD", "10")
    assert not liar.signed
