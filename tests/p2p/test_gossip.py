import hashlib
import itertools

import pytest
import trio
import trio.testing
from libp2p.pubsub.pb import rpc_pb2
from libp2p.pubsub.validators import PUBSUB_SIGNING_PREFIX
from libp2p.utils.varint import encode_varint_prefixed

from outcry.p2p import GOSSIP_BYTES_MAX, Limits, _budget, _gossip, open_network, parse_address
from outcry.p2p.faults import MessageTooLarge, NameTaken
from outcry.primitives.codec import Malformed
from tests.p2p.hearing import hear
from tests.sizes import sized
from tests.waiting import until

TOPIC = "chat/BTC"
FULL_TOPIC = "/outcry/6e657421/chat/BTC"
MESHSUB = "/meshsub/1.2.0"


@pytest.fixture
def subscribe_all():
    async def subscribe(networks, **options):
        channels = [hear(network, TOPIC, **options) for network in networks]
        await until(
            lambda: all(
                network.statistics().gossip.mesh.get(FULL_TOPIC) == len(networks) - 1
                for network in networks
            )
        )
        return channels

    return subscribe


def message(host, payload=b"payload", number=1, **changes):
    """A message that `host` signed, with fields changed afterwards."""
    made = rpc_pb2.Message(
        data=payload,
        topicIDs=[FULL_TOPIC],
        from_id=host.get_id().to_bytes(),
        seqno=number.to_bytes(8, "big"),
    )
    made.signature = host.get_private_key().sign(
        PUBSUB_SIGNING_PREFIX.encode() + made.SerializeToString()
    )
    made.key = host.get_public_key().serialize()
    for field, value in changes.items():
        if isinstance(value, list):
            del getattr(made, field)[:]
            getattr(made, field).extend(value)
        else:
            setattr(made, field, value)
    return made


@pytest.mark.long
async def test_a_payload_published_twice_and_by_two_is_delivered_once(
    open_mesh, subscribe_all, drain
):
    async with open_mesh(5, validators=3) as networks:
        channels = await subscribe_all(networks)
        await networks[0].publish(TOPIC, b"once")
        await networks[0].publish(TOPIC, b"once")
        for channel in channels[1:]:
            with trio.fail_after(60):
                assert (await channel.receive()).payload == b"once"
        await networks[4].publish(TOPIC, b"once")
        await networks[4].publish(TOPIC, b"more")
        for channel in channels[:4]:
            with trio.fail_after(60):
                assert (await channel.receive()).payload == b"more"
        assert [drain(channel) for channel in channels] == [[]] * 5
        assert networks[0].statistics().gossip.published == 1


@pytest.mark.long
async def test_many_payloads_reach_everybody(open_mesh, subscribe_all):
    async with open_mesh(4) as networks:
        channels = await subscribe_all(networks)
        payloads = {b"payload %d" % number for number in range(sized(100, 300))}
        for payload in sorted(payloads):
            await networks[3].publish(TOPIC, payload)
            await trio.sleep(0.001)
        for channel in channels[:3]:
            with trio.fail_after(60):
                assert {(await channel.receive()).payload for _ in payloads} == payloads


async def test_what_the_check_refuses_is_neither_delivered_nor_forwarded(
    open_mesh, make_config, drain
):
    async with open_mesh(1) as (middle,):
        config = make_config(1, validators=1, bootstrap=[middle.address])
        other = make_config(2, validators=1, bootstrap=[middle.address])
        async with open_network(config) as sender, open_network(other) as receiver:
            from_middle = hear(middle, TOPIC, lambda payload: payload != b"bad")
            from_receiver = hear(receiver, TOPIC)
            hear(sender, TOPIC)
            await until(lambda: middle.statistics().gossip.mesh.get(FULL_TOPIC) == 2)
            await until(lambda: sender.statistics().gossip.mesh.get(FULL_TOPIC) == 1)
            await sender.publish(TOPIC, b"bad")
            await sender.publish(TOPIC, b"good")
            for channel in (from_middle, from_receiver):
                with trio.fail_after(60):
                    assert (await channel.receive()).payload == b"good"
                assert drain(channel) == []
            assert middle.statistics().gossip.useless == 1
            assert middle.statistics().refused == {}


async def test_what_is_wrong_is_looked_at_once_and_held_against_whoever_brings_it(open_star, drain):
    looked_at = []

    async def take(message):
        looked_at.append(message.payload)
        raise Malformed("no orders in there")

    async with open_star(take) as (middle, first, second, heard):
        await first.publish(TOPIC, b"wrong")
        await until(lambda: middle.statistics().refused == {"E524": 1})
        await second.publish(TOPIC, b"wrong")
        await until(lambda: [each.refused for each in middle.peers()] == [{"E524": 1}] * 2)
        assert looked_at == [b"wrong"]
        assert [drain(channel) for channel in heard] == [[], []]


@pytest.mark.long
async def test_messages_of_use_cost_their_peer_nothing_and_others_make_it_wait(
    open_star, monkeypatch
):
    """So a gateway may bring the orders of as many traders as it has."""
    monkeypatch.setattr(_gossip, "MESSAGE_MS", 1e9)

    async def take(message):
        return 0 if message.payload == b"useless" else 1

    async with open_star(take) as (middle, gateway, other, _):
        for number in range(300):
            await gateway.publish(TOPIC, b"order %d" % number)
            await trio.sleep(0.001)
        await until(lambda: middle.statistics().gossip.delivered == 300)
        await other.publish(TOPIC, b"useless")
        await other.publish(TOPIC, b"waits")
        await until(lambda: middle.statistics().gossip.useless == 1)
        await trio.testing.wait_all_tasks_blocked()
        assert middle.statistics().gossip.delivered == 300


async def test_a_topic_whose_taker_fails_forwards_nothing_and_blames_nobody(open_mesh):
    async def take(message):
        return 1 / len(message.payload)

    async with open_mesh(2) as (first, second):
        hear(first, TOPIC)
        second.subscribe(TOPIC, take)
        await until(lambda: first.statistics().gossip.mesh.get(FULL_TOPIC) == 1)
        await first.publish(TOPIC, b"")
        await until(lambda: second.statistics().contained == 1)
        await first.publish(TOPIC, b"1")
        await until(lambda: second.statistics().gossip.delivered == 1)
        assert second.statistics().refused == {}


async def test_of_one_peer_the_next_message_waits_while_the_last_is_looked_at(open_star):
    """So it is the peer that keeps what waits, not this node."""
    looked_at, go_on = [], trio.Event()

    async def take(message):
        looked_at.append(message.payload)
        await go_on.wait()
        return 1

    async with open_star(take) as (_, first, second, _):
        for number in range(5):
            await first.publish(TOPIC, b"first %d" % number)
        await until(lambda: looked_at == [b"first 0"])
        await second.publish(TOPIC, b"second")
        await until(lambda: looked_at == [b"first 0", b"second"])
        go_on.set()
        await until(lambda: len(looked_at) == 6)


@pytest.mark.long
async def test_of_a_linked_topic_a_validator_gossips_to_others_only(
    open_mesh, subscribe_all, drain
):
    async with open_mesh(4, validators=3) as networks:
        *validators, other = await subscribe_all(networks, linked=True)
        await networks[0].publish(TOPIC, b"from a validator")
        with trio.fail_after(60):
            assert (await other.receive()).payload == b"from a validator"
        await networks[3].publish(TOPIC, b"from another")
        for channel in validators:
            with trio.fail_after(60):
                assert (await channel.receive()).payload == b"from another"
        assert [drain(channel) for channel in validators] == [[]] * 3


async def test_a_validator_that_comes_later_is_not_repeated_what_validators_tell_each_other(
    make_config, drain
):
    async with open_network(make_config(0, validators=2)) as first:
        bootstrap = [first.address]
        async with open_network(make_config(2, validators=2, bootstrap=bootstrap)) as gateway:
            heard = [hear(network, TOPIC, linked=True) for network in (first, gateway)]
            await until(lambda: _meshed(first) and _meshed(gateway))
            await first.publish(TOPIC, b"from a validator")
            await gateway.publish(TOPIC, b"from a gateway")
            assert [(await channel.receive()).payload[:6] for channel in heard] == [b"from a"] * 2
            bootstrap = [first.address, gateway.address]
            async with open_network(make_config(1, validators=2, bootstrap=bootstrap)) as later:
                channel = hear(later, TOPIC, linked=True)
                with trio.fail_after(60):
                    assert (await channel.receive()).payload == b"from a gateway"
                await until(lambda: later.statistics().gossip.mesh.get(FULL_TOPIC) == 2)
                assert drain(channel) == []


async def test_of_a_linked_topic_validators_among_themselves_sign_nothing(open_mesh, subscribe_all):
    async with open_mesh(2) as networks:
        await subscribe_all(networks, linked=True)
        await networks[0].publish(TOPIC, b"payload")
        assert networks[0].statistics().gossip.published == 0


@pytest.mark.usefixtures("no_stalls")
async def test_more_than_the_rate_is_dropped_and_counted(open_mesh, subscribe_all):
    async with open_mesh(2, limits=Limits(gossip_per_second=2)) as (first, second):
        await subscribe_all([first, second])
        for number in range(20):
            await first.publish(TOPIC, b"%d" % number)
        await until(lambda: second.statistics().refused.get("E523", 0) >= 10)
        assert second.statistics().gossip.delivered <= 10


async def test_what_is_too_large_or_taken_is_refused_at_home(make_config):
    async with open_network(make_config(0, validators=1)) as network:
        with pytest.raises(MessageTooLarge):
            await network.publish(TOPIC, bytes(GOSSIP_BYTES_MAX + 1))
        hear(network, TOPIC)
        with pytest.raises(NameTaken):
            hear(network, TOPIC)


@pytest.mark.long
async def test_a_subscription_while_a_peer_joins_is_heard_of(make_config):
    for pause_ms in range(0, 60, sized(12, 4)):
        first = make_config(0, validators=1)
        async with open_network(first) as stays:
            second = make_config(1, validators=1, bootstrap=[stays.address])
            async with open_network(second) as joins:
                await trio.sleep(pause_ms / 1_000)
                for network in (stays, joins):
                    hear(network, TOPIC)
                await until(lambda: _meshed(stays) and _meshed(joins))


def _meshed(network):
    return network.statistics().gossip.mesh.get(FULL_TOPIC) == 1


async def test_a_restarted_publisher_is_heard_at_once(open_mesh, make_config):
    async with open_mesh(1) as (stays,):
        channel = hear(stays, TOPIC)
        for life in range(2):
            config = make_config(1, validators=1, bootstrap=[stays.address])
            async with open_network(config) as again:
                hear(again, TOPIC)
                await until(lambda: bool(again.statistics().gossip.mesh.get(FULL_TOPIC)))
                await again.publish(TOPIC, b"life %d" % life)
                with trio.fail_after(60):
                    assert (await channel.receive()).payload == b"life %d" % life
            await until(lambda: stays.statistics().peers_connected == 0)


async def test_what_a_peer_wants_again_is_sent_once_however_often_it_is_named(
    make_config, stock_host, make_seed
):
    """One request of a few bytes each would be answered with hundreds of megabytes."""
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        hear(network, TOPIC)
        said = message(peer, payload=bytes(200_000))
        stream = await peer.new_stream(parse_address(network.address).peer, [MESHSUB])
        await stream.write(encode_varint_prefixed(rpc_pb2.RPC(publish=[said]).SerializeToString()))
        await until(lambda: network.statistics().gossip.delivered == 1)
        control = rpc_pb2.ControlMessage()
        name = said.from_id + said.seqno
        control.iwant.add(messageIDs=[name, name.hex().encode(), b"none"] * 300)
        network._gossip._limit_wanted(control, peer.get_id())
        assert [list(entry.messageIDs) for entry in control.iwant] == [[name]]


HOSTILE_RPCS = {
    "no protobuf": (b"\x05\xff\xff\xff\xff\xff", "E521"),
    "an endless varint": (b"\xff" * 12, "E521"),
    "an RPC above the limit": (b"\xff\xff\xff\x7f", "E521"),
    "the stream ends inside an RPC": (b"\x10abc", "E509"),
    "the stream ends inside a length": (b"\x80", "E509"),
}


@pytest.mark.parametrize(("wire", "code"), HOSTILE_RPCS.values(), ids=HOSTILE_RPCS)
async def test_broken_rpcs_end_their_stream_only(make_config, stock_host, make_seed, wire, code):
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        channel = hear(network, TOPIC)
        target = parse_address(network.address).peer
        stream = await peer.new_stream(target, [MESHSUB])
        await stream.write(wire)
        if code == "E509":
            await stream.close()
        await until(lambda: network.statistics().refused == {code: 1})
        stream = await peer.new_stream(target, [MESHSUB])
        rpc = rpc_pb2.RPC(publish=[message(peer)])
        await stream.write(encode_varint_prefixed(rpc.SerializeToString()))
        with trio.fail_after(60):
            received = await channel.receive()
        assert (received.peer, received.payload) == (str(peer.get_id()), b"payload")


HOSTILE_MESSAGES = {
    "a malformed author": ({"from_id": b"\x00\x01"}, "E522"),
    "an author that is no key": ({"from_id": b"\x00\x24" + b"\x07" * 36}, "E522"),
    "a hashed author and a malformed key": (
        {"from_id": b"\x12\x20" + hashlib.sha256(b"x").digest(), "key": b"\xff\xff"},
        "E522",
    ),
    "no author": ({"from_id": b""}, "E521"),
    "no signature": ({"signature": b""}, "E522"),
    "another payload than was signed": ({"data": b"forged"}, "E522"),
    "a long author": ({"from_id": bytes(4_000)}, "E521"),
    "a short number": ({"seqno": b"1"}, "E521"),
    "two topics": ({"topicIDs": [FULL_TOPIC, "another"]}, "E521"),
    "no topic": ({"topicIDs": []}, "E521"),
    "a foreign topic": ({"topicIDs": ["another"]}, "E521"),
    "a payload above the limit": ({"data": bytes(GOSSIP_BYTES_MAX + 1)}, "E521"),
}


@pytest.mark.parametrize(("changes", "code"), HOSTILE_MESSAGES.values(), ids=HOSTILE_MESSAGES)
@pytest.mark.exhaustive
async def test_hostile_messages_are_dropped_and_the_stream_goes_on(
    make_config, stock_host, make_seed, drain, changes, code
):
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        channel = hear(network, TOPIC)
        stream = await peer.new_stream(parse_address(network.address).peer, [MESHSUB])
        rpc = rpc_pb2.RPC(publish=[message(peer, **changes), message(peer, b"right", number=2)])
        await stream.write(encode_varint_prefixed(rpc.SerializeToString()))
        with trio.fail_after(60):
            assert (await channel.receive()).payload == b"right"
        assert drain(channel) == []
        assert network.statistics().refused == {code: 1}
        assert network.statistics().contained == 0


async def test_control_entries_for_foreign_topics_leave_no_trace(
    make_config, stock_host, make_seed
):
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        channel = hear(network, TOPIC)
        rpc = rpc_pb2.RPC(publish=[message(peer)])
        for number in range(200):
            name = f"foreign/{number}"
            rpc.subscriptions.append(rpc_pb2.RPC.SubOpts(subscribe=True, topicid=name))
            rpc.control.graft.append(rpc_pb2.ControlGraft(topicID=name))
            rpc.control.prune.append(rpc_pb2.ControlPrune(topicID=name, backoff=1 << 40))
            rpc.control.ihave.append(rpc_pb2.ControlIHave(topicID=name, messageIDs=[b"x"]))
        flood = rpc_pb2.PeerInfo(peerID=b"\x00\x01", signedPeerRecord=b"\xff")
        rpc.control.prune.append(rpc_pb2.ControlPrune(topicID=FULL_TOPIC, peers=[flood] * 3))
        stream = await peer.new_stream(parse_address(network.address).peer, [MESHSUB])
        await stream.write(encode_varint_prefixed(rpc.SerializeToString()))
        with trio.fail_after(60):
            await channel.receive()
        gossip = network._gossip
        await until(lambda: FULL_TOPIC in gossip.mesh.back_off)
        assert set(gossip.mesh.back_off) == {FULL_TOPIC}
        assert gossip.wire.peer_topics == {}
        assert network.statistics().contained == 0


async def test_an_rpc_with_too_many_entries_is_refused(make_config, stock_host, make_seed):
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        rpc = rpc_pb2.RPC()
        rpc.control.iwant.append(rpc_pb2.ControlIWant(messageIDs=[b"x"] * 2_000))
        stream = await peer.new_stream(parse_address(network.address).peer, [MESHSUB])
        await stream.write(encode_varint_prefixed(rpc.SerializeToString()))
        await until(lambda: network.statistics().refused == {"E521": 1})


async def test_a_peer_may_have_more_messages_than_it_can_name(make_config, stock_host, make_seed):
    """A busy gateway names all of the last seconds: that is no fault, and its stream goes on."""
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        channel = hear(network, TOPIC)
        rpc, then = rpc_pb2.RPC(), rpc_pb2.RPC(publish=[message(peer)])
        names = [number.to_bytes(46, "big").hex().encode() for number in range(3_000)]
        rpc.control.ihave.append(rpc_pb2.ControlIHave(topicID=FULL_TOPIC, messageIDs=names))
        stream = await peer.new_stream(parse_address(network.address).peer, [MESHSUB])
        for each in (rpc, then):
            await stream.write(encode_varint_prefixed(each.SerializeToString()))
        with trio.fail_after(60):
            assert (await channel.receive()).payload == b"payload"
        assert network.statistics().refused == {}


async def test_a_stranger_may_repeat_many_messages_at_once(make_config, stock_host, make_seed):
    """What a peer wants sent again comes in one RPC, and may be a mebibyte without its frame."""
    async with (
        open_network(make_config(0, validators=1)) as network,
        stock_host(make_seed(9), [network.address]) as peer,
    ):
        channel = hear(network, TOPIC)
        payloads = [number.to_bytes(2, "big") * 4_096 for number in range(128)]
        again = [message(peer, payload, number) for number, payload in enumerate(payloads)]
        stream = await peer.new_stream(parse_address(network.address).peer, [MESHSUB])
        await stream.write(encode_varint_prefixed(rpc_pb2.RPC(publish=again).SerializeToString()))
        with trio.fail_after(60):
            assert [(await channel.receive()).payload for _ in payloads] == payloads
        assert network.statistics().refused == {}


async def test_a_peer_whose_message_found_no_room_is_heard_again(make_config, monkeypatch):
    monkeypatch.setattr(_budget, "HELD_BYTES_MAX", 4_000)
    async with open_network(make_config(0, validators=1)) as network:
        known = make_config(1, validators=1, bootstrap=[network.address])
        async with open_network(known) as peer:
            channel = hear(network, TOPIC)
            hear(peer, TOPIC)
            await until(lambda: peer.statistics().gossip.mesh.get(FULL_TOPIC) == 1)
            await peer.publish(TOPIC, bytes(GOSSIP_BYTES_MAX))
            await until(lambda: "E509" in network.statistics().refused)
            with trio.fail_after(60):
                for number in itertools.count():  # its end notices later that the stream is gone
                    await peer.publish(TOPIC, b"short %d" % number)
                    with trio.move_on_after(0.2):
                        assert (await channel.receive()).payload.startswith(b"short")
                        break


async def test_no_more_messages_are_named_than_released_nodes_take(open_mesh, subscribe_all):
    async with open_mesh(2) as networks:
        await subscribe_all(networks)
        mesh, other = networks[0]._gossip.mesh, parse_address(networks[1].address).peer
        mesh.mesh[FULL_TOPIC].discard(other)
        mesh.degree = 0  # nobody is taken into the mesh, so that all are told names
        for number in range(2_000):
            mesh.mcache.put(rpc_pb2.Message(seqno=number.to_bytes(8), topicIDs=[FULL_TOPIC]))
        named = mesh.gossip_heartbeat()[other][FULL_TOPIC]
        assert 0 < len(named) < 1_024 / 2
