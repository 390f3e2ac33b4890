"""What anybody may gossip as orders, and what a look at it costs."""

import pytest

from outcry.exchange.envelope import envelope_id
from outcry.exchange.types.actions import CancelAll
from outcry.exchange.types.faults import BadSignature, MalformedEnvelope, WrongNetwork
from outcry.node.sync.wire import PACKED_ITEMS_MAX
from outcry.p2p import GossipMessage
from outcry.primitives import codec, ed25519
from outcry.primitives.codec import Malformed
from tests.node.api.api_world import STAKE_MIN, STAKE_TOKEN, Trader, open_world

EVE, NOBODY = Trader(41), Trader(42)


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        made.deposit(EVE, STAKE_TOKEN, STAKE_MIN)
        await made.block()
        await made.submit(made.authorization(EVE))
        await made.block()
        yield made


@pytest.fixture
def signatures(monkeypatch):
    """Every signature that is looked at."""
    seen = []
    verify = ed25519.verify

    def counted(*arguments):
        seen.append(arguments)
        return verify(*arguments)

    monkeypatch.setattr(ed25519, "verify", counted)
    return seen


def orders(world, by, count):
    return [by.sign(world.network, CancelAll(None)) for _ in range(count)]


def forged(wire):
    return wire[:-1] + bytes([wire[-1] ^ 1])


async def gossip(world, wires):
    return await world.node.intake.on_gossip(GossipMessage("a peer", codec.encode(wires)))


def held(world, wires):
    return [envelope_id(wire, world.network) in world.node.mempool for wire in wires]


async def test_orders_of_nobody_go_no_further_and_no_signature_is_looked_at(world, signatures):
    assert await gossip(world, orders(world, NOBODY, PACKED_ITEMS_MAX)) == 0
    assert signatures == []


async def test_orders_that_were_executed_are_not_looked_at_again(world, signatures, monkeypatch):
    """Everybody can read them in the chain, with their signatures."""
    wires = orders(world, EVE, 5)
    for wire in wires:
        await world.submit(wire)
    await world.block()
    monkeypatch.setattr(type(world.node.mempool), "__contains__", lambda *_: False)
    signatures.clear()
    assert await gossip(world, wires) == 0
    assert signatures == []


async def test_a_forged_order_is_wrong_wherever_it_is_and_ends_its_pack(world, signatures):
    wires = orders(world, EVE, 20)
    with pytest.raises(BadSignature):
        await gossip(world, [forged(wires[0]), *wires[1:]])
    assert len(signatures) == 1
    assert not any(held(world, wires))


async def test_what_is_no_order_of_this_network_is_wrong(world):
    with pytest.raises(Malformed):
        await world.node.intake.on_gossip(GossipMessage("a peer", b"no pack"))
    with pytest.raises(MalformedEnvelope):
        await gossip(world, [b""] * PACKED_ITEMS_MAX)
    with pytest.raises(WrongNetwork):
        await gossip(world, [EVE.sign(bytes(32), CancelAll(None))])


async def test_of_a_pack_that_is_right_in_part_this_node_hands_on_the_right_part(world):
    """To forward all of it would be held against this node by others that know more."""
    good, hopeless = orders(world, EVE, 1), orders(world, NOBODY, 3)
    assert await gossip(world, [*good, *hopeless]) == 1 / 4
    assert held(world, [*good, *hopeless]) == [True, False, False, False]
    assert world.node.intake.forwarder._waiting[-1:] == good


async def test_a_pack_in_which_all_is_new_and_right_is_forwarded_as_it_is(world):
    wires = orders(world, EVE, 3)
    before = len(world.node.intake.forwarder._waiting)
    assert await gossip(world, wires) == 1
    assert all(held(world, wires))
    assert len(world.node.intake.forwarder._waiting) == before
    assert await gossip(world, wires) == 0, "nothing is new any more"
