"""Keys of validators: what proves them, who may have them, and how they are replaced."""

import msgspec
import pytest

from outcry.exchange import Refused, admit, judge
from outcry.exchange.envelope import sign_envelope
from outcry.exchange.types.faults import BadKeys, MalformedEnvelope
from outcry.exchange.types.network import ADDRESS_CHARS_MAX, NODE_RECORD_BYTES_MAX, NodeRecord
from outcry.exchange.types.registration import check_keys
from outcry.features.staking.rules.registry import KEYS_RESERVED_EPOCHS
from outcry.features.staking.types.actions import Join, Leave, RotateKeys
from outcry.features.staking.types.events import KeysRotated
from outcry.primitives import codec
from tests.exchange.staking.staking_world import (
    VALIDATORS,
    StakingWorld,
    anchor,
    consensus_key,
    make_keys,
    node_record,
    proved,
)
from tests.exchange.world import DOMAIN, NETWORK, Trader, codes

UNIQUE = ("name", "peer_id")


@pytest.fixture
def world() -> StakingWorld:
    return StakingWorld()


def wire(trader: Trader, *actions) -> bytes:
    return sign_envelope(trader.key, NETWORK, trader.address, 9, 100, list(actions))


def rotate(world: StakingWorld, trader: Trader, seed: int, **changes):
    record = {"evm": world.registration(trader).node.evm} | changes
    return world.ask(trader, RotateKeys(make_keys(seed, trader, **record)))


# ---- proofs -----------------------------------------------------------------------------------


@pytest.mark.parametrize("kind", [Join, RotateKeys])
def test_a_registration_copied_to_another_account_is_e221(world, kind):
    mine, thief = world.outsiders[:2]
    keys = make_keys(50, mine)
    rest = (5_000,) if kind is Join else ()
    assert admit(wire(mine, kind(keys, *rest)), DOMAIN).actions
    with pytest.raises(BadKeys, match="did not sign"):
        admit(wire(thief, kind(keys, *rest)), DOMAIN)
    refused = judge(wire(thief, kind(keys, *rest)), DOMAIN)
    assert isinstance(refused, Refused)
    assert refused.code == "E221"


@pytest.mark.parametrize(
    "changes",
    [
        {"name": "other"},
        {"consensus": consensus_key(51).public},
        {"peer_id": "other"},
        {"address": "/ip4/10.0.0.1/tcp/1"},
        {"sealing": b"o" * 32},
        {"anchor": anchor(51)[0], "anchor_proof": anchor(51)[1]},
        {"anchor_proof": anchor(51)[1]},
        {"evm": b"o" * 20},
        {"proof": bytes(64)},
    ],
)
def test_a_registration_that_was_changed_is_e221(world, changes):
    trader = world.outsiders[0]
    keys = msgspec.structs.replace(make_keys(50, trader), **changes)
    with pytest.raises(BadKeys):
        check_keys(keys, trader.address, NETWORK)
    with pytest.raises(BadKeys):
        admit(wire(trader, Join(keys, 5_000)), DOMAIN)


def test_a_registration_of_another_network_is_e221(world):
    trader = world.outsiders[0]
    with pytest.raises(BadKeys):
        check_keys(make_keys(50, trader), trader.address, b"x" * 32)


def test_somebody_elses_anchor_key_cannot_be_registered(world):
    trader = world.outsiders[0]
    record = node_record(50, anchor=anchor(51)[0])
    keys = proved(50, trader, record)
    with pytest.raises(BadKeys, match="possession"):
        check_keys(keys, trader.address, NETWORK)


def test_a_record_that_would_not_fit_into_a_set_is_e221(world):
    trader = world.outsiders[0]
    long = {"name": "n" * 32, "address": "a" * ADDRESS_CHARS_MAX}
    fitting = make_keys(50, trader, **long)
    assert len(codec.encode(fitting.node_record())) <= NODE_RECORD_BYTES_MAX
    check_keys(fitting, trader.address, NETWORK)
    with pytest.raises(BadKeys, match="shorter address"):
        check_keys(make_keys(50, trader, peer_id="p" * 128, **long), trader.address, NETWORK)


@pytest.mark.parametrize(
    "changes",
    [
        {"name": "Upper"},
        {"name": ""},
        {"name": "node-1\n"},
        {"peer_id": "peer1\n"},
        {"address": "/ip4\n"},
        {"peer_id": ""},
        {"peer_id": "p" * 129},
        {"peer_id": "two words"},
        {"address": "a" * 257},
        {"address": "new\nline"},
        {"sealing": bytes(31)},
    ],
)
def test_keys_of_another_shape_are_e101(world, changes):
    trader = world.outsiders[0]
    keys = msgspec.structs.replace(make_keys(50, trader), **changes)
    with pytest.raises(MalformedEnvelope):
        admit(wire(trader, Join(keys, 5_000)), DOMAIN)


def test_an_envelope_carries_one_registration_at_most(world):
    trader = world.outsiders[0]
    keys = make_keys(50, trader)
    with pytest.raises(MalformedEnvelope, match="one Join or RotateKeys"):
        admit(wire(trader, Join(keys, 5_000), RotateKeys(keys)), DOMAIN)
    assert admit(wire(trader, Join(keys, 5_000), Leave()), DOMAIN).actions


# ---- names and keys are unique ----------------------------------------------------------------


@pytest.mark.parametrize("field", UNIQUE)
def test_a_name_or_key_of_another_is_e224(world, field):
    first, second = world.outsiders[:2]
    world.ask(first, Join(make_keys(50, first), 5_000))
    for seed in (50, 1):
        record = node_record(51, **{field: getattr(node_record(seed), field)})
        keys = proved(51, second, record, peer=seed if field == "peer_id" else 51)
        assert codes(world.ask(second, Join(keys, 5_000))) == ["E224"]
    assert codes(world.ask(second, Join(make_keys(51, second), 5_000))) == []


def test_the_consensus_key_of_another_is_e224_even_with_its_signature(world):
    first, second = world.outsiders[:2]
    world.ask(first, Join(make_keys(50, first), 5_000))
    keys = proved(50, second, node_record(51), peer=51, anchored=51)
    assert codes(world.ask(second, Join(keys, 5_000))) == ["E224"]


# ---- rotation ---------------------------------------------------------------------------------


def test_rotated_keys_show_in_the_roster_at_once(world):
    trader = world.operators[0]
    result = rotate(world, trader, 60, address="/ip4/127.0.0.1/tcp/4001")
    (event,) = result.events
    assert isinstance(event, KeysRotated)
    (listed,) = [item for item in world.exchange.roster() if item.operator == trader.address]
    assert listed.consensus == consensus_key(60).public == event.consensus
    record = codec.decode(NodeRecord, listed.node, bytes_max=NODE_RECORD_BYTES_MAX)
    assert record == event.node
    assert record.address == "/ip4/127.0.0.1/tcp/4001"
    assert world.stake(trader)[1] == 10_000


def test_keys_are_replaced_once_an_epoch_or_it_is_e230(world):
    trader = world.operators[0]
    rotate(world, trader, 60)
    assert codes(rotate(world, trader, 61)) == ["E230"]
    world.begin()
    assert codes(rotate(world, trader, 61)) == []


def test_a_peer_id_that_nobody_can_dial_is_e221(world):
    """The node that was told to talk with it stopped, and so did every other."""
    trader = world.outsiders[0]
    for wrong in ("not-a-peer-id", node_record(50).peer_id[:-1], node_record(50).peer_id + "1"):
        with pytest.raises(BadKeys, match="libp2p"):
            check_keys(make_keys(50, trader, peer_id=wrong), trader.address, NETWORK)


def test_the_libp2p_id_of_a_node_that_somebody_else_runs_is_e221(world):
    """Whoever registered it first would keep that node out, and stop its rotation for ever."""
    trader = world.outsiders[0]
    squatted = node_record(51, peer_id=node_record(50).peer_id)
    with pytest.raises(BadKeys, match="network key"):
        check_keys(proved(51, trader, squatted), trader.address, NETWORK)


def test_others_sealing_and_anchor_keys_block_nobody(world):
    first, second = world.outsiders[:2]
    world.ask(first, Join(make_keys(50, first), 5_000))
    record = node_record(51, sealing=node_record(50).sealing, anchor=anchor(50)[0])
    keys = proved(51, second, record, anchored=50)
    assert codes(world.ask(second, Join(keys, 5_000))) == []


@pytest.mark.long
def test_replaced_keys_stay_reserved_for_many_epochs(world):
    trader, other = world.operators[0], world.outsiders[0]
    rotate(world, trader, 60)
    keys = [
        proved(70, other, node_record(70, **{field: getattr(node_record(1), field)}), peer=peer)
        for field, peer in (("name", 70), ("peer_id", 1))
    ]
    for _ in range(KEYS_RESERVED_EPOCHS):
        for item in keys:
            assert codes(world.ask(other, Join(item, 5_000))) == ["E224"]
        world.begin()
    for item in keys:
        assert codes(world.ask(other, Join(item, 5_000), Leave())) == []
        world.begin()


def test_keys_replaced_before_an_election_saw_them_are_free_at_once(world):
    trader, other = world.outsiders[:2]
    world.ask(trader, Join(make_keys(50, trader), 5_000))
    rotate(world, trader, 60)
    assert codes(world.ask(other, Join(make_keys(50, other), 5_000))) == []


def test_keys_that_an_elected_validator_has_replaced_are_free_when_it_leaves(world):
    trader, other = world.outsiders[:2]
    world.ask(trader, Join(make_keys(50, trader), 5_000))
    world.begin()
    rotate(world, trader, 60)
    keys = make_keys(50, other)
    assert codes(world.ask(other, Join(keys, 5_000))) == ["E224"]
    world.ask(trader, Leave())
    world.begin()
    assert codes(world.ask(other, Join(keys, 5_000))) == []


def test_an_operator_may_go_back_to_its_own_keys(world):
    trader = world.operators[0]
    rotate(world, trader, 60)
    world.begin()
    assert codes(rotate(world, trader, 1)) == []
    world.begin()
    world.begin()
    assert world.registration(trader).consensus == consensus_key(1).public
    other = world.outsiders[0]
    taken = proved(1, other, node_record(70), peer=70, anchored=70)
    assert codes(world.ask(other, Join(taken, 5_000))) == ["E224"]


def test_rotation_to_the_keys_of_another_is_e224(world):
    trader = world.operators[0]
    assert codes(rotate(world, trader, 60, name="node-2")) == ["E224"]


def test_who_leaves_or_is_not_registered_cannot_rotate(world):
    trader, other = world.operators[0], world.outsiders[0]
    world.ask(trader, Leave())
    assert codes(rotate(world, trader, 60)) == ["E227"]
    assert codes(world.ask(other, RotateKeys(make_keys(61, other)))) == ["E226"]


def test_keys_are_free_once_the_stake_is(world):
    trader, other = world.operators[0], world.outsiders[0]
    rest = [b"", *(item.address for item in world.operators[1:])]
    world.ask(trader, Leave())
    keys = proved(1, other, node_record(70), peer=70, anchored=70)
    for _ in range(3):
        assert codes(world.ask(other, Join(keys, 5_000))) == ["E224"]
        world.begin(holders=rest)
    assert codes(world.ask(other, Join(keys, 5_000))) == []


def test_a_genesis_validator_says_what_a_registration_would():
    record = VALIDATORS[0].node_record()
    assert record == node_record(1)
    assert len(codec.encode(record)) <= NODE_RECORD_BYTES_MAX
