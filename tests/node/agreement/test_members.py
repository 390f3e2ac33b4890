"""Who a node talks with, and what it promises, follow the set of validators."""

import pytest
import trio
from msgspec import structs

from outcry.consensus import ValidatorSet
from outcry.exchange import Exchange
from outcry.exchange.envelope import Scope, sign_authorization
from outcry.exchange.types.genesis import OperatorGenesis, StakingGenesis
from outcry.exchange.types.network import decode_node_record
from outcry.node.agreement.members import Members
from outcry.node.genesis.document import agreement, check_genesis
from outcry.node.keys import create_keys
from outcry.node.orders.admission.intake import Intake
from outcry.node.orders.admission_state import LocalState
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.sync.wire import TOPIC_ENVELOPES, NodeKind
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from tests.genesis import make_genesis
from tests.node.crowd import Crowd
from tests.waiting import until

STAKE = 10**12


def staked_genesis(keys):
    plain = make_genesis(keys=keys)
    operators = [OperatorGenesis(item.evm, STAKE) for item in plain.validators]
    staking = StakingGenesis(0, STAKE // 10, operators, 20_000, 700_000, 2)
    exchange = structs.replace(plain.exchange, staking=staking)
    return structs.replace(plain, exchange=exchange)


def test_the_genesis_says_who_decides_first():
    keys = [create_keys() for _ in range(4)]
    genesis = staked_genesis(keys)
    check_genesis(genesis)
    found = genesis.first_set()
    committee = agreement(genesis).committee
    assert committee.set == found
    assert [item.operator for item in found.members] == [key.evm_key().address for key in keys]
    assert committee.keys == tuple(key.signing().public for key in keys)
    assert decode_node_record(found.members[2].node).peer_id == keys[2].peer_id()


def test_members_follow_the_set():
    keys = [create_keys() for _ in range(4)]
    genesis = staked_genesis(keys)
    own = keys[1].signing().public
    members = Members(genesis, own)
    assert members.place == 1
    assert members.names == ["v0", "v1", "v2", "v3"]
    first = genesis.first_set()
    without = ValidatorSet(2, [item for item in first.members if item.place not in (1, 2)])
    members.install(without)
    assert not members.is_member
    assert members.names == ["v0", "", "", "v3"]
    assert members.peer_id(1) == ""
    assert members.peers() == {keys[0].peer_id(): 0, keys[3].peer_id(): 3}
    moved = structs.replace(first.members[1], place=2)
    members.install(ValidatorSet(3, [first.members[0], moved]))
    assert members.place == 2
    assert len(members) == 2


def test_without_stakes_the_set_is_that_of_the_genesis_for_ever():
    keys = [create_keys() for _ in range(4)]
    genesis = make_genesis(keys=keys)
    assert genesis.first_set() is None
    members = Members(genesis, keys[3].signing().public)
    assert (members.place, len(members)) == (3, 4)
    assert agreement(genesis).committee.set is None


class Wires:
    """What would leave the node, in order."""

    def __init__(self):
        self.left = []

    def broadcast(self, kind, payload):
        self.left.append((kind, payload))

    async def publish(self, topic, payload):
        self.left.append((topic, payload))


class Journal:
    """Says what is durable, and lets nothing be so before it is told to."""

    def __init__(self):
        self.arrived = []
        self.shut, self.later = set(), set()
        self.posted = []
        self.flushed = trio.Event()

    def envelopes_arrived(self, arrived, shut=(), later=()):
        self.arrived += arrived
        self.shut |= set(shut)
        self.later |= set(later)

    def post(self, event):
        self.posted.append(event)

    async def durable(self):
        await self.flushed.wait()

    def now_ms(self):
        return 1_000


@pytest.mark.parametrize("is_member", [True, False])
async def test_what_a_validator_accepts_is_journaled_before_its_receipt_in_the_set_or_not(
    is_member,
):
    """A node that changes its keys, or is jailed, is out of the set for a while; the orders that
    it took then were lost with its process."""
    keys = [create_keys() for _ in range(4)]
    genesis = staked_genesis(keys)
    members = Members(genesis, keys[0].signing().public)
    if not is_member:
        first = genesis.first_set()
        members.install(ValidatorSet(2, list(first.members[1:])))
    exchange = Exchange(genesis.exchange, genesis.network_id(), genesis.validators)
    wires, journal = Wires(), Journal()
    intake = Intake(
        genesis.domain(),
        LocalState(exchange),
        Mempool(),
        wires,
        keys[0].signing(),
        members=members,
        keeps=True,
        unsealing=Crowd(keys),
        epoch_ends_ms=lambda: 2**62,
        height=lambda: 0,
        closed=lambda: None,
    )
    intake.driver = journal
    wire = authorization(genesis, keys[1], exchange)
    receipts = []

    async def submit():
        receipts.extend(await intake.submit([wire], exchange))

    async with trio.open_nursery() as nursery:
        nursery.start_soon(intake.forwarder.run)
        nursery.start_soon(submit)
        await until(lambda: journal.arrived and wires.left)
        assert receipts == [], "no receipt before it is durable"
        journal.flushed.set()
        await until(lambda: receipts)
        intake.forwarder.repeat_to_all()
        await until(lambda: len(wires.left) > 1)
        nursery.cancel_scope.cancel()
    assert receipts[0].envelope == journal.arrived[0][0]
    where = NodeKind.ENVELOPES if is_member else TOPIC_ENVELOPES
    assert wires.left == 2 * [(where, codec.encode([wire]))], "handed on, and again when asked"


def authorization(genesis, keys, exchange):
    """What the owner of an account that exists may submit."""
    exchange.accounts.open(keys.evm_key().address)
    trading = SigningKey(bytes([7]) * 32)
    return sign_authorization(
        keys.evm_key(), genesis.domain(), trading.public, Scope.TRADE, 10**12, 0
    )
