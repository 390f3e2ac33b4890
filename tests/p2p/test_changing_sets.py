import contextlib
import random

import pytest
import trio
import trio.testing

from outcry.p2p import Limits, _links, open_network, peer_id_of_seed
from outcry.p2p.transport.dialler import BackOff
from outcry.p2p.validators import VALIDATORS_MAX
from tests.p2p.topology import LOOPBACK
from tests.sizes import sized
from tests.waiting import until

NEVER_S = 600.0


def named(networks, places):
    """`places` by number of the network, as a set of validators by peer id."""
    return {networks[number].peer_id: place for number, place in places.items()}


def enforce(networks, places):
    for network in networks:
        network.set_validators(named(networks, places))


def linked_to(network):
    return {each.peer_id for each in network.peers() if each.linked}


def links_are_those_of(networks, places):
    members = {networks[number].peer_id for number in places}
    return all(
        linked_to(network) == (members - {network.peer_id} if network.peer_id in members else set())
        for network in networks
    )


async def settled_tasks():
    """How many tasks live once libp2p has started all of its own."""
    counts = [0]
    while counts[-10:] != [counts[-1]] * 10:
        await trio.sleep(0.1)
        counts.append(trio.lowlevel.current_statistics().tasks_living)
    return counts[-1]


def connected_since(network):
    return {each.peer_id: each.since_ms for each in network.peers() if each.connected}


async def assert_everybody_hears_the_set(networks, places, token):
    """Each member hears each other member, under its place, and nobody else."""
    for network in networks:
        network.broadcast(9, token + network.peer_id.encode())
    for number, place in places.items():
        heard = set()
        with trio.fail_after(60):
            while len(heard) < len(places) - 1:
                frame = await networks[number].frames.receive()
                for kind, payload in frame.messages:
                    if kind == 9 and payload.startswith(token):
                        heard.add((frame.validator, payload[len(token) :].decode()))
        assert heard == {
            (other, networks[each].peer_id) for each, other in places.items() if other != place
        }


@pytest.fixture
def no_second_try(monkeypatch):
    """From its call on only a reason to hurry makes anything try again after a failure."""
    return lambda: monkeypatch.setattr(BackOff, "next_s", lambda _self: NEVER_S)


@pytest.mark.long
async def test_peers_that_join_the_set_get_links_and_events(open_mesh):
    async with open_mesh(4, validators=2) as networks:
        assert networks[2].validator is None
        places = {0: 0, 1: 1, 2: 2, 3: 7}
        enforce(networks, places)
        assert [network.validator for network in networks] == [0, 1, 2, 7]
        await until(lambda: links_are_those_of(networks, places))
        announced = set()
        with trio.fail_after(60):
            while announced != {2, 7}:
                announced.add((await networks[0].links.receive()).validator)
        await assert_everybody_hears_the_set(networks, places, b"joined")


async def test_a_leaver_loses_its_streams_and_what_waits_but_not_its_connection(open_mesh):
    async with open_mesh(3) as networks:
        first, _, third = networks
        since = connected_since(first)
        for number in range(5):
            assert first.send(2, 1, b"%d" % number)
        enforce(networks, {0: 0, 1: 1})
        assert first.statistics().dropped == {"not_validator": 5}
        assert not first.send(2, 1, b"nobody has this place")
        assert third.validator is None
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))
        await assert_everybody_hears_the_set(networks, {0: 0, 1: 1}, b"left")
        assert connected_since(first) == since
        status = next(each for each in first.peers() if each.peer_id == third.peer_id)
        assert (status.validator, status.connected, status.linked) == (None, True, False)
        assert first.statistics().contained == third.statistics().contained == 0


async def test_a_leaver_that_knows_nothing_is_refused_and_can_come_back(open_mesh):
    async with open_mesh(2) as networks:
        first, second = networks
        first.set_validators(named(networks, {0: 0}))
        await until(lambda: first.statistics().refused.get("E504", 0) >= 1)
        assert second.validator == 1
        assert first.statistics().peers_connected == 1
        first.set_validators(named(networks, {0: 0, 1: 1}))
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))
        await assert_everybody_hears_the_set(networks, {0: 0, 1: 1}, b"back")


async def test_who_leaves_and_comes_back_in_one_breath_has_one_stream(open_mesh, drain):
    async with open_mesh(2) as networks:
        first, second = networks
        for _ in range(3):
            first.set_validators(named(networks, {0: 0}))
            first.set_validators(named(networks, {0: 0, 1: 5}))
        assert linked_to(first) == set()
        second.set_validators(named(networks, {0: 0, 1: 5}))
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 5}))
        await until(lambda: {each.validator for each in drain(first.links)} == {5})
        await assert_everybody_hears_the_set(networks, {0: 0, 1: 5}, b"again")


async def test_a_stream_survives_a_swap_of_places_and_carries_the_new_ones(open_mesh, drain):
    async with open_mesh(3) as networks:
        first, second, third = networks
        assert second.send(0, 1, b"taken after the swap")
        await until(lambda: first.statistics().frames_waiting == 1)
        enforce(networks, {0: 0, 1: 2, 2: 1})
        assert (await first.frames.receive()).validator == 2
        assert links_are_those_of(networks, {0: 0, 1: 2, 2: 1})
        assert first.send(2, 9, b"to the second")
        with trio.fail_after(60):
            assert (await second.frames.receive()).messages == [(9, b"to the second")]
        await assert_everybody_hears_the_set(networks, {0: 0, 1: 2, 2: 1}, b"swapped")
        assert [drain(network.links) for network in networks] == [[], [], []]
        assert third.statistics().dropped == {}


async def test_what_a_leaver_sent_and_nobody_took_is_discarded_and_counted(open_mesh):
    async with open_mesh(3) as networks:
        first, second, third = networks
        assert second.send(0, 1, b"too late")
        await until(lambda: first.statistics().frames_waiting == 1)
        assert third.send(0, 1, b"still good")
        await until(lambda: first.statistics().frames_waiting == 2)
        # Its place goes to another peer: nothing of the leaver may appear under it.
        first.set_validators(named(networks, {0: 0, 2: 1}))
        with trio.fail_after(60):
            frame = await first.frames.receive()
        assert (frame.validator, frame.messages) == (1, [(1, b"still good")])
        assert first.statistics().frames_discarded == 1


async def test_a_node_opens_and_takes_streams_only_while_it_is_in_the_set(open_mesh):
    async with open_mesh(3) as networks:
        first, second, _ = networks
        first.send(1, 1, b"waits")
        first.set_validators(named(networks, {1: 1, 2: 2}))
        assert first.validator is None
        assert linked_to(first) == set()
        assert first.statistics().dropped == {"not_validator": 1}
        await until(lambda: first.statistics().refused.get("E504", 0) >= 2)
        first.set_validators(named(networks, {0: 0, 1: 1, 2: 2}))
        assert first.validator == 0
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1, 2: 2}))
        await assert_everybody_hears_the_set(networks, {0: 0, 1: 1, 2: 2}, b"promoted")
        assert second.statistics().refused.get("E504", 0) == 0


async def test_a_stream_that_comes_too_early_is_refused_and_stands_once_both_know(
    open_mesh, no_second_try
):
    async with open_mesh(3, validators=2) as networks:
        no_second_try()
        early = networks[2]
        places = {0: 0, 1: 1, 2: 2}
        early.set_validators(named(networks, places))
        late = networks[:2]
        await until(lambda: all(each.statistics().refused.get("E504") == 1 for each in late))
        await until(lambda: all(link._retry for link in early._links.by_place.values()))
        for network in late:
            network.set_validators(named(networks, places))
        await until(lambda: links_are_those_of(networks, places))
        await assert_everybody_hears_the_set(networks, places, b"in time")
        assert [each.statistics().refused for each in late] == [{"E504": 1}, {"E504": 1}]
        assert early.statistics().dials_failed == 0


@pytest.mark.long
async def test_refused_streams_never_cost_a_newcomer_its_connection(open_mesh, monkeypatch):
    monkeypatch.setattr(BackOff, "next_s", lambda _self: 0.005)
    async with open_mesh(2, validators=1) as networks:
        since = connected_since(networks[0])
        networks[1].set_validators(named(networks, {0: 0, 1: 1}))
        await until(lambda: networks[0].statistics().refused.get("E504", 0) >= 50)
        enforce(networks, {0: 0, 1: 1})
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))
        assert connected_since(networks[0]) == since
        assert set(networks[0].statistics().refused) == {"E504"}


@pytest.mark.long
async def test_a_change_under_traffic_reorders_nothing_and_cuts_no_connection(open_mesh):
    async with open_mesh(3) as networks:
        since = [connected_since(network) for network in networks]
        heard = [{} for _ in networks]  # by receiver: sender to its last number
        arrived = [0] * len(networks)
        places = {0: 0, 1: 1, 2: 2}

        async def send(number):
            network = networks[number]
            for count in range(1_000_000):
                network.broadcast(number, count.to_bytes(4, "big") * 2_000)
                await trio.sleep(0.002)

        async def take(number):
            network = networks[number]
            async for frame in network.frames:
                for sender, payload in frame.messages:
                    count = int.from_bytes(payload[:4], "big")
                    assert count > heard[number].get(sender, -1)
                    assert frame.validator == places[sender]
                    heard[number][sender] = count
                    arrived[number] += 1

        async with trio.open_nursery() as nursery:
            for number in range(3):
                nursery.start_soon(send, number)
                nursery.start_soon(take, number)
            shuffle = random.Random(4)
            for _ in range(25):
                numbers = shuffle.sample(range(3), shuffle.choice([2, 3, 3]))
                drawn = shuffle.sample(range(VALIDATORS_MAX), len(numbers))
                places = dict(zip(numbers, drawn, strict=True))
                enforce(networks, places)
                await trio.sleep(0.05)
            places = {0: 0, 1: 1, 2: 2}
            enforce(networks, places)
            await until(lambda: links_are_those_of(networks, places))
            before = list(arrived)
            await until(
                lambda: all(now > then + 50 for now, then in zip(arrived, before, strict=True))
            )
            nursery.cancel_scope.cancel()
        assert [connected_since(network) for network in networks] == since
        for network in networks:
            found = network.statistics()
            assert found.contained == 0
            assert set(found.refused) <= {"E504", "E509"}


@pytest.mark.parametrize("first_to_know", [0, 1])
async def test_a_writer_without_credit_is_let_go_and_the_connection_stays(
    open_mesh, monkeypatch, first_to_know
):
    monkeypatch.setattr(_links, "FRAMES_QUEUE_MAX", 1)
    async with open_mesh(2) as networks:
        sender, _ = networks
        link, since = sender._links.by_place[1], [connected_since(each) for each in networks]
        # The receiver takes nothing, so the windows fill up and then the outbox does.
        with trio.fail_after(60):
            while sender.peers()[0].queue_messages < 10:
                assert sender.send(1, 1, bytes(500_000))
                await trio.sleep(0.002)
        networks[first_to_know].set_validators(named(networks, {first_to_know: 0}))
        reason = ("not_validator", "link_lost")[first_to_know]
        await until(lambda: sender.statistics().dropped.get(reason, 0) >= 10)
        await until(lambda: link._writing is None)  # a write that stalled has been refused by now
        enforce(networks, {0: 0})
        await until(lambda: links_are_those_of(networks, {0: 0}))
        assert [connected_since(network) for network in networks] == since
        assert "E510" not in sender.statistics().refused


async def test_a_new_link_waits_for_the_end_of_the_one_before(open_mesh, monkeypatch, drain):
    async with open_mesh(2) as networks:
        first, second = networks
        enforce(networks, {1: 1})
        await until(lambda: links_are_those_of(networks, {}))
        gate, opened = trio.Event(), []
        open_stream = _links.open_stream

        async def open_slowly(*arguments):
            opened.append(arguments)
            await gate.wait()
            return await open_stream(*arguments)

        monkeypatch.setattr(_links, "open_stream", open_slowly)
        for _ in range(3):
            first.set_validators(named(networks, {0: 0, 1: 1}))
            await until(lambda: opened)
            await trio.testing.wait_all_tasks_blocked()
            first.set_validators(named(networks, {0: 0}))
        first.set_validators(named(networks, {0: 0, 1: 1}))
        await trio.testing.wait_all_tasks_blocked()
        assert len(opened) == 1
        gate.set()
        second.set_validators(named(networks, {0: 0, 1: 1}))
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))
        await assert_everybody_hears_the_set(networks, {0: 0, 1: 1}, b"one at a time")
        assert [each.validator for each in drain(first.links)] == [1]


@pytest.mark.parametrize(
    "garbage",
    [
        {"": 1},
        {"garbage": 1},
        {"QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N": 1},
        {peer_id_of_seed(bytes(32)) + "0": 1},
        {peer_id_of_seed(bytes(32)): 0},
        {peer_id_of_seed(bytes(32)): -1},
        {peer_id_of_seed(bytes([each]) * 32): each for each in range(100, 101 + VALIDATORS_MAX)},
    ],
)
async def test_a_set_that_cannot_be_is_refused_whole(make_config, garbage):
    async with open_network(make_config(0, validators=2)) as network:
        own = {network.peer_id: 0}
        with pytest.raises(ValueError):
            network.set_validators(own | garbage)
        assert [each.validator for each in network.peers()] == [1]
        assert network.validator == 0
        assert not network.send(1, 1, b"")
        assert network.statistics().dropped == {"not_linked": 1}


@pytest.mark.parametrize("seed", sized([1], [1, 2, 3]))
@pytest.mark.long
async def test_after_any_walk_of_sets_exactly_the_wanted_links_stand(open_mesh, seed):
    draw = random.Random(seed)

    def drawn_set():
        numbers = draw.sample(range(4), draw.randint(1, 4))
        return dict(zip(numbers, draw.sample(range(6), len(numbers)), strict=True))

    walk = [drawn_set() for _ in range(10)]

    async def follow(networks, network, delays):
        for places, delay_s in zip(walk, delays, strict=True):
            await trio.sleep(delay_s)
            network.set_validators(named(networks, places))

    async with open_mesh(4) as networks:
        since = [connected_since(network) for network in networks]
        async with trio.open_nursery() as nursery:
            for network in networks:
                delays = [draw.choice([0, 0.002, 0.03, 0.1]) for _ in walk]
                nursery.start_soon(follow, networks, network, delays)
        last = walk[-1]
        assert [each.validator for each in networks] == [last.get(each) for each in range(4)]
        await until(lambda: links_are_those_of(networks, last))
        await assert_everybody_hears_the_set(networks, last, b"walked")
        assert links_are_those_of(networks, last)
        assert [connected_since(network) for network in networks] == since


@pytest.mark.long
async def test_many_changes_leave_nothing_behind(open_mesh):
    async with open_mesh(3) as networks:
        start = {0: 0, 1: 1, 2: 2}
        known = [network.statistics().peers_known for network in networks]
        tasks = await settled_tasks()
        for change in range(200):
            unheard = peer_id_of_seed(change.to_bytes(32, "big"))
            some = {number: place for number, place in start.items() if change % 4 != number}
            for network in networks:
                network.set_validators(named(networks, some) | {unheard: 9})
                network.broadcast(1, b"to whoever is there")
            if change % 10 == 0:
                await trio.sleep(0.01)
        dropped = networks[0].statistics().dropped
        enforce(networks, start)
        assert networks[0].statistics().dropped["not_linked"] == dropped["not_linked"] >= 150
        await until(lambda: links_are_those_of(networks, start))
        assert [network.statistics().peers_known for network in networks] == known
        await until(lambda: trio.lowlevel.current_statistics().tasks_living <= tasks)
        await assert_everybody_hears_the_set(networks, start, b"as before")


async def test_counts_stay_when_their_peer_is_forgotten(make_config):
    async with open_network(make_config(0, validators=2)) as network:
        network.broadcast(1, b"lost")
        network.set_validators({network.peer_id: 0})
        assert network.statistics().peers_known == 1
        assert network.statistics().dropped == {"not_linked": 1}
        network.set_validators({})
        assert network.statistics().peers_known == 0
        assert network.statistics().dropped == {"not_linked": 1}


async def test_a_leaver_is_a_stranger_only_from_its_next_connection_on(open_mesh):
    async with open_mesh(2, limits=Limits(strangers_max=0)) as (first, second):
        since = connected_since(first)
        first.set_validators({first.peer_id: 0})
        await until(lambda: first.statistics().refused.get("E504", 0) >= 1)
        assert connected_since(first) == since
        assert "E508" not in first.statistics().refused
        await second.disconnect(first.peer_id)
        await until(lambda: first.statistics().refused.get("E508", 0) >= 1)


async def test_a_newcomer_for_whom_there_was_no_room_is_let_in_by_the_set(open_mesh, make_config):
    async with (
        open_mesh(1, limits=Limits(strangers_max=0)) as (first,),
        open_network(make_config(1, validators=1, bootstrap=[first.address])) as newcomer,
    ):
        await until(lambda: first.statistics().refused.get("E508", 0) >= 1)
        networks = [first, newcomer]
        enforce(networks, {0: 0, 1: 1})
        await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))


async def test_a_new_member_is_dialled_soon_however_long_it_was_away(make_config, no_second_try):
    async with open_network(make_config(0, validators=1, private_networks=LOOPBACK)) as first:
        async with open_network(make_config(1, validators=1)) as second:
            address = second.address
        no_second_try()
        first.learn(address)
        await until(lambda: first.statistics().dials_failed >= 1)
        port = int(address.split("/")[4])
        async with open_network(make_config(1, validators=1, listen_port=port)) as second:
            networks = [first, second]
            enforce(networks, {0: 0, 1: 1})
            await until(lambda: links_are_those_of(networks, {0: 0, 1: 1}))


async def test_a_set_may_change_while_the_network_stops(make_config):
    with contextlib.ExitStack() as after:
        async with open_network(make_config(0, validators=2)) as network:
            after.callback(network.set_validators, {network.peer_id: 0})
            after.callback(
                network.set_validators, {network.peer_id: 0, peer_id_of_seed(bytes(32)): 1}
            )
    assert network.validator == 0
