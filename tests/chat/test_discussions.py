"""Discussions: many small rooms in one lane."""

from random import Random

import pytest

from outcry.chat import discussions, faults
from outcry.chat._retention import Bounds
from outcry.chat.bodies import Hide, Retract
from outcry.chat.discussions import DISCUSSIONS_LANE, DiscussionEntry, DiscussionLane
from tests.chat.conftest import NOW_MS


@pytest.fixture
def host(make_node):
    """A function that makes a node with the open discussions "mug" and "lamp"."""

    def make():
        node = make_node()
        node.chain.discussions = {"mug": "open", "lamp": "open"}
        node.rooms.append(DISCUSSIONS_LANE)
        node.chat.set_rooms(node.rooms)
        return node

    return make


def test_each_discussion_has_its_own_history_after_a_restart_and_on_other_nodes(host, author):
    first, second = host(), host()
    cids = [
        first.post(author.wire(str(number), NOW_MS + number, room=room)).cid
        for number, room in enumerate(["mug", "lamp", "mug", "mug"])
    ]
    first.restart()
    second.pull(first)
    for node in (first, second):
        assert (node.texts("mug"), node.texts("lamp")) == (["0", "2", "3"], ["1"])
        assert [kept.cid for kept in node.chat.history("mug", 1, cids[3])] == [cids[2]]


def test_reading_an_empty_discussion_stores_nothing(host):
    node = host()
    assert node.texts("mug") == node.chat.heads("mug") == node.chat.decisions("mug") == []
    assert "mug" not in node.chat.rooms
    assert node.index.chat_rooms() == []


def test_a_node_without_discussions_synchronises_with_one_that_has_them(host, node, author):
    other = host()
    other.post(author.wire(room="mug"))
    assert node.pull(other) == other.pull(node) == []


@pytest.mark.parametrize("room", ["vase", DISCUSSIONS_LANE])
def test_only_open_discussions_take_messages(host, author, room):
    with pytest.raises(faults.UnknownRoom):
        host().post(author.wire(room=room))


def test_only_its_author_removes_a_message(host, authors):
    node, (critic, seller) = host(), authors(2)
    cid = node.post(critic.wire("it leaks", room="mug")).cid
    with pytest.raises(faults.NotModerator):
        node.post(seller.wire(Hide(cid, True, ""), room="mug"))
    node.post(seller.wire(Retract(cid), room="mug"))
    assert cid in [kept.cid for kept in node.chat.history("mug", 10)]
    node.post(critic.wire(Retract(cid), room="mug"))
    assert cid not in [kept.cid for kept in node.chat.history("mug", 10)]


def test_an_ended_discussion_is_deleted_for_good_but_no_unknown_one(host, author, monkeypatch):
    monkeypatch.setattr(discussions, "SWEEP_ROOMS_MAX", 1)
    node, behind = host(), host()
    kept = node.post(author.wire(room="lamp")).cid
    node.post(author.wire(room="mug"))
    behind.pull(node)
    node.chain.discussions = {"mug": "ended"}
    for _ in range(2):
        node.chat.tick(NOW_MS)
    node.pull(behind)
    assert [row.cid for row in node.index.chat(DISCUSSIONS_LANE)] == [kept]


def test_a_flood_by_several_accounts_spares_those_who_wrote_less(host, authors, monkeypatch):
    monkeypatch.setattr(discussions, "DISCUSSION_BOUNDS", Bounds(30, 3, 6))
    node, (critic, *flooders) = host(), authors(4)
    node.post(critic.wire("it leaks", NOW_MS - 1, room="mug"))
    for number, author in enumerate(flooders * 3):
        node.post(author.wire(str(number), NOW_MS + number, room="mug"))
    assert node.texts("mug") == ["it leaks", "4", "5", "6", "7", "8"]


def test_the_lane_keeps_the_same_messages_in_any_order_of_arrival(monkeypatch):
    monkeypatch.setattr(discussions, "DISCUSSION_BOUNDS", Bounds(2, 4, 9))
    for rng in map(Random, range(20)):
        written = [(bytes([rng.randrange(5)]), b"", rng.randrange(200_000)) for _ in range(30)]
        entries = [DiscussionEntry(bytes([at]), *one, 0, []) for at, one in enumerate(written)]
        lanes = DiscussionLane(), DiscussionLane()
        for lane, times in zip(lanes, (1, 2), strict=True):
            for entry in rng.sample(entries * times, len(entries) * times):
                lane.add(entry, 0)
        assert lanes[0].shown_keys() == lanes[1].shown_keys()
