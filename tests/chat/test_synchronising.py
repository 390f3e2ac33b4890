"""How nodes come to the same rooms, whatever each of them has missed."""

import pytest

from outcry import chat
from outcry.chat import _rates as rates
from outcry.chat import _retention as retention
from outcry.chat._retention import MESSAGE_BOUNDS
from outcry.chat.faults import MalformedSync
from outcry.chat.synchronisation import (
    OVERVIEW_ROOMS_MAX,
    Cursor,
    Differing,
    Overview,
    Range,
    RoomDigest,
    SyncRequest,
    SyncResponse,
)
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of
from tests.chat.conftest import talk

NETWORK = b"n" * 32
ROOM = "OUT-USD"
NOW_MS = 1_800_000_000_000
LATER_MS = NOW_MS + 900_000
CID = cid_of(b"x")


def test_a_node_that_joins_later_learns_everything(make_node, authors):
    old, new = make_node(), make_node()
    talk(old, authors(4), 60)
    gained = new.pull(old)
    assert gained == old.texts() == new.texts()
    assert new.pull(old) == []
    new.restart()
    assert new.texts() == old.texts()


def test_two_halves_of_a_cut_network_agree_after_it_heals(make_node, authors):
    one, other = make_node(), make_node()
    people = authors(6)
    for wire in talk(one, people, 20, prefix="common "):
        other.post(wire, NOW_MS + 30_000)
    talk(one, people[:3], 15, seed=1, prefix="left ")
    talk(other, people[3:], 15, seed=2, prefix="right ")
    assert one.texts() != other.texts()
    one.pull(other)
    other.pull(one)
    assert one.texts() == other.texts()
    assert len(one.texts()) == 50
    assert one.chat.heads(ROOM) == other.chat.heads(ROOM)


def test_synchronising_takes_pages_and_ends(make_node, authors, monkeypatch):
    monkeypatch.setattr(chat.synchronisation, "SYNC_MESSAGES_MAX", 7)
    old, new = make_node(), make_node()
    talk(old, authors(4), 60)
    pages = 0
    request = new.chat.sync_request(ROOM, LATER_MS)
    while request:
        absorbed = new.chat.absorb(old.chat.answer(request), LATER_MS, LATER_MS)
        assert len(absorbed.kept) <= 7
        request = absorbed.next_request
        pages += 1
    assert pages == 9
    assert new.texts() == old.texts()


def test_an_answer_on_an_earlier_page_waits_for_its_question(make_node, authors, monkeypatch):
    monkeypatch.setattr(chat.synchronisation, "SYNC_MESSAGES_MAX", 1)
    old, new = make_node(), make_node()
    asking, slow_clock = authors(2)
    question = old.post(asking.wire("question"), NOW_MS)
    old.post(slow_clock.wire("answer", NOW_MS - 9_000, (question.cid,)), NOW_MS)
    request = new.chat.sync_request(ROOM, LATER_MS)
    first = new.chat.absorb(old.chat.answer(request), LATER_MS, NOW_MS)
    assert (len(first.kept), first.shown) == (1, ())
    assert first.next_request
    second = new.chat.absorb(old.chat.answer(first.next_request), LATER_MS, NOW_MS)
    assert [kept.message.body.text for kept in second.shown] == ["question", "answer"]
    assert second.next_request is None


def test_nodes_that_agree_send_nothing(make_node, authors):
    one, other = make_node(), make_node()
    talk(one, authors(3), 30)
    other.pull(one)
    response = one.chat.answer(other.chat.sync_request(ROOM, LATER_MS))
    assert (
        codec.decode(SyncResponse, response, bytes_max=chat.SYNC_RESPONSE_BYTES_MAX).messages == []
    )


def test_a_few_new_messages_do_not_bring_all_the_old_ones(make_node, authors):
    one, other = make_node(), make_node()
    people = authors(5)
    talk(one, people, 120)
    other.pull(one, NOW_MS + 400_000)
    one.post(people[0].wire("new", NOW_MS + 500_000), NOW_MS + 500_000)
    response = one.chat.answer(other.chat.sync_request(ROOM, LATER_MS))
    sent = codec.decode(SyncResponse, response, bytes_max=chat.SYNC_RESPONSE_BYTES_MAX).messages
    assert len(sent) <= 3


def test_what_gossip_refused_for_its_rate_comes_by_synchronisation(make_node, author):
    one, other = make_node(), make_node()
    count = rates.POSTS_BURST_MAX + 5
    wires = [author.wire(str(n), NOW_MS + 2_500 * n) for n in range(count)]
    for number, wire in enumerate(wires):
        one.post(wire, NOW_MS + 2_500 * number)
    refused = 0
    for wire in wires:  # all at once, after a pause of the network
        try:
            other.post(wire, NOW_MS + 40_000)
        except chat.RateLimited:
            refused += 1
    assert refused == 5
    other.pull(one, NOW_MS + 41_000)
    assert other.texts() == one.texts()


def test_old_messages_come_by_synchronisation_and_future_ones_in_their_time(make_node, author):
    ahead, behind = make_node(), make_node()
    later = NOW_MS + 10 * chat.CLOCK_SKEW_MS_MAX
    ahead.post(author.wire("old", NOW_MS), NOW_MS)
    ahead.post(author.wire("future", later), later)
    assert behind.pull(ahead, now_ms=NOW_MS + 5 * chat.CLOCK_SKEW_MS_MAX) == ["old"]
    assert behind.chat.statistics().refused == {"E809": 1}
    assert behind.pull(ahead, now_ms=later) == ["future"]
    assert behind.texts() == ahead.texts()


def test_a_message_without_a_past_that_left_is_shown_to_joiners_at_once(
    make_node, author, monkeypatch
):
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(in_room=5))
    old, new = make_node(), make_node()
    for number in range(12):
        now = NOW_MS + number * 3_000
        old.post(author.wire(str(number), now, tuple(old.chat.heads(ROOM))), now)
    assert new.pull(old, NOW_MS + 60_000) == ["7", "8", "9", "10", "11"]
    assert new.texts() == old.texts()


def test_a_page_with_forged_messages_brings_the_good_ones(make_node, authors):
    source, node = make_node(), make_node()
    node.chain.may_speak = lambda account, *_: account[-1] != 3
    good, bad, barred = authors(3)
    wires = [good.wire("good"), bad.wire("forged")[:-1] + b"\x00", barred.wire("barred")]
    wires += [good.wire("elsewhere", room="BTC-USD"), b"garbage"]
    response = codec.encode(SyncResponse(NETWORK, ROOM, wires, None))
    absorbed = node.chat.absorb(response, LATER_MS, NOW_MS)
    assert [kept.message.body.text for kept in absorbed.shown] == ["good"]
    assert absorbed.refused == {"E805": 1, "E807": 1, "E812": 1, "E801": 1}
    assert source.texts() == []


def test_a_peer_cannot_bring_a_message_past_the_requirement_of_a_room(make_node, author):
    node = make_node()
    node.chain.missing_claim = lambda _room, _account, time_ms: "a claim" * (time_ms >= NOW_MS)
    wires = [author.wire("in time", NOW_MS - 1), author.wire("late", NOW_MS)]
    node.chat.absorb(codec.encode(SyncResponse(NETWORK, ROOM, wires, None)), LATER_MS, NOW_MS)
    assert node.texts() == ["in time"]


def test_a_hostile_page_cannot_fill_the_room_for_one_account(make_node, author, monkeypatch):
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(per_minute=4))
    node = make_node()
    wires = [author.wire(str(n), NOW_MS) for n in range(100)]
    node.chat.absorb(codec.encode(SyncResponse(NETWORK, ROOM, wires, None)), LATER_MS, NOW_MS)
    assert len(node.texts()) == 4
    assert node.index.statistics().blocks.blocks == 4


def test_messages_that_are_still_on_their_way_are_not_compared(make_node, authors):
    one, other = make_node(), make_node()
    first, second = authors(2)
    one.post(first.wire("old", NOW_MS), NOW_MS)
    one.post(second.wire("young", NOW_MS + 10), NOW_MS + 10)
    assert other.pull(one, before_ms=NOW_MS + 10) == ["old"]
    assert other.pull(one, before_ms=NOW_MS + 10) == []
    assert other.pull(one, before_ms=NOW_MS + 11) == ["young"]


def range_from(*start) -> Range:
    return Range(Cursor(*start) if start else None, bytes(32))


@pytest.mark.parametrize(
    "request_",
    [
        SyncRequest(b"x" * 32, ROOM, 9, [range_from()], None),
        SyncRequest(NETWORK, ROOM, 9, [], None),
        SyncRequest(NETWORK, ROOM, 9, [range_from(1, CID)], None),
        SyncRequest(NETWORK, ROOM, 9, [range_from(), range_from()], None),
        SyncRequest(NETWORK, ROOM, 9, [range_from(), range_from(2, CID), range_from(1, CID)], None),
        SyncRequest(NETWORK, ROOM, 9, [range_from(), range_from(1, CID), range_from(1, CID)], None),
        SyncRequest(NETWORK, ROOM, 9, [range_from()] * 65, None),
        SyncRequest(NETWORK, ROOM, 9, [range_from()], Cursor(1, b"short")),
    ],
)
def test_a_request_out_of_shape_is_refused(node, request_):
    with pytest.raises(MalformedSync):
        node.chat.answer(codec.encode(request_))


@pytest.mark.parametrize(
    "overview",
    [
        Overview(b"x" * 32, 9, []),
        Overview(NETWORK, 9, [RoomDigest(ROOM, b"short")]),
        Overview(NETWORK, 9, [RoomDigest(ROOM, bytes(32))] * (OVERVIEW_ROOMS_MAX + 1)),
    ],
)
def test_an_overview_out_of_shape_is_refused(node, overview):
    with pytest.raises(MalformedSync):
        node.chat.answer(codec.encode(overview))


def test_rooms_that_one_of_two_does_not_have_are_not_compared(node):
    asked = Overview(NETWORK, 9, [RoomDigest("#pit", bytes(32)), RoomDigest(ROOM, bytes(32))])
    told = codec.decode(Differing, node.chat.answer(codec.encode(asked)), bytes_max=999)
    assert told.rooms == [ROOM]
    assert node.chat.differing(codec.encode(Differing(NETWORK, ["#pit", ROOM]))) == [ROOM]


@pytest.mark.parametrize(
    "response",
    [
        SyncResponse(b"x" * 32, ROOM, [], None),
        SyncResponse(NETWORK, ROOM, [], Cursor(1, CID)),
        SyncResponse(NETWORK, ROOM, [b""] * 257, None),
    ],
)
def test_a_response_out_of_shape_is_refused(node, response):
    with pytest.raises(MalformedSync):
        node.chat.absorb(codec.encode(response), LATER_MS, NOW_MS)


def test_oversized_synchronisation_is_refused(node):
    with pytest.raises(MalformedSync):
        node.chat.answer(bytes(chat.SYNC_REQUEST_BYTES_MAX + 1))
    with pytest.raises(MalformedSync):
        node.chat.absorb(bytes(chat.SYNC_RESPONSE_BYTES_MAX + 1), LATER_MS, NOW_MS)


def test_the_largest_request_and_response_fit_their_bounds(node, authors):
    ranges = [range_from(), *(range_from(2**62 + number, CID) for number in range(63))]
    largest = SyncRequest(NETWORK, "X" * 25, 2**62, ranges, Cursor(2**62, CID))
    assert len(codec.encode(largest)) <= chat.SYNC_REQUEST_BYTES_MAX
    heads = tuple(cid_of(bytes([number])) for number in range(8))
    wire = authors(1)[0].wire("x" * 2_048, heads=heads)
    response = SyncResponse(NETWORK, "X" * 25, [wire] * 256, Cursor(2**62, CID))
    assert len(codec.encode(response)) <= chat.SYNC_RESPONSE_BYTES_MAX
    with pytest.raises(chat.UnknownRoom):
        node.chat.answer(codec.encode(largest))
