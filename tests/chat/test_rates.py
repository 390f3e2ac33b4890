"""How much one can say, and what a node does not look at for it."""

import pytest

from outcry.chat import Ban, Edit, RateLimited, RoomRules, Typing
from outcry.chat import _rates as rates
from outcry.chat import _retention as retention
from outcry.chat._retention import DECISIONS, MESSAGE_BOUNDS
from outcry.chat.faults import KeyNotAuthorized

ROOM = "OUT-USD"
NOW_MS = 1_800_000_000_000


def test_a_fast_account_is_slowed_and_others_are_not(node, authors):
    fast, slow = authors(2)
    posted = 0

    def post_for_ever():
        nonlocal posted
        while True:
            node.post(fast.wire(str(posted)), NOW_MS)
            posted += 1

    with pytest.raises(RateLimited) as caught:
        post_for_ever()
    assert posted == rates.POSTS_BURST_MAX
    node.post(slow.wire(), NOW_MS)
    with pytest.raises(RateLimited):
        node.post(fast.wire("too soon"), NOW_MS + caught.value.retry_ms - 1)
    node.post(fast.wire("in time"), NOW_MS + caught.value.retry_ms)


def test_a_minute_takes_no_more_of_an_account_than_every_node_would_keep(
    make_node, author, monkeypatch
):
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(per_minute=3))
    node = make_node()
    for number in range(3):
        node.post(author.wire(str(number)), NOW_MS)
    with pytest.raises(RateLimited):
        node.post(author.wire("one more"), NOW_MS)
    assert len(node.texts()) == 3


def test_no_decision_of_a_moderator_pushes_out_another_of_that_minute(node, author):
    node.chain.moderators.add(author.account)

    def ban(number):
        now_ms = NOW_MS + number * 1_500
        return node.post(author.wire(Ban(bytes([number]) * 20, 2**40, ""), now_ms), now_ms).cid

    bans = [ban(number) for number in range(DECISIONS.per_minute)]
    with pytest.raises(RateLimited):
        ban(DECISIONS.per_minute)
    assert [kept.cid for kept in node.chat.history(ROOM, 99)] == bans


def test_who_has_said_enough_is_refused_before_his_signature_is_looked_at(node, author):
    wires = [author.wire(str(number)) for number in range(rates.POSTS_BURST_MAX + 1)]
    assert node.chat.screen(wires[-1], NOW_MS)
    for wire in wires[:-1]:
        node.post(wire, NOW_MS)
    forged = wires[-1][:-1] + bytes([wires[-1][-1] ^ 1])
    with pytest.raises(RateLimited):
        node.chat.screen(forged, NOW_MS)
    assert node.chat.screen(forged, NOW_MS + 60_000)


def test_who_has_several_accounts_says_no_more_for_that(node, authors):
    one, other = authors(2)
    node.chain.owners[other.account] = one.account
    for number in range(rates.POSTS_BURST_MAX):
        node.post((one, other)[number % 2].wire(str(number)))
    for author in (one, other):
        with pytest.raises(RateLimited):
            node.post(author.wire("more"))


def test_who_types_says_no_less_for_that(node, author):
    for number in range(rates.POSTS_BURST_MAX):
        node.post(author.wire(Typing(), NOW_MS + number))
    with pytest.raises(RateLimited):
        node.post(author.wire(Typing(), NOW_MS + 999))
    with pytest.raises(RateLimited):
        node.chat.screen(author.wire(Typing(), NOW_MS + 1_000), NOW_MS)
    node.post(author.wire("said"))


def test_what_is_here_is_not_looked_at_again(node, author):
    wire = author.wire()
    node.post(wire)
    passing = author.wire(Typing())
    node.post(passing)
    assert not node.chat.screen(wire, NOW_MS)
    assert not node.chat.screen(passing, NOW_MS)


def test_who_has_no_account_is_refused_before_his_signature_is_looked_at(node, author):
    node.chain.per_minute = 0
    with pytest.raises(KeyNotAuthorized):
        node.chat.screen(author.wire(), NOW_MS)


def test_buckets_are_forgotten_at_their_bound(monkeypatch):
    monkeypatch.setattr(rates, "ACCOUNTS_ITEMS_MAX", 3)
    table = rates.PostRates()
    for number in range(9):
        assert table.take(bytes([number]), 30, NOW_MS) == 0
    assert len(table) == 3


def test_a_room_can_have_a_pause_between_messages(node, authors):
    author, other = authors(2)
    node.chain.rooms[ROOM] = RoomRules(pause_ms=4_000)
    said = node.post(author.wire("one"))
    with pytest.raises(RateLimited) as caught:
        node.post(author.wire("two", NOW_MS + 1_000), NOW_MS + 1_000)
    assert caught.value.retry_ms == 3_000
    node.post(other.wire("other"))
    node.post(author.wire(Edit(said.cid, "won"), NOW_MS + 1_000), NOW_MS + 1_000)
    node.post(author.wire("three", NOW_MS + 5_000), NOW_MS + 5_000)


def test_who_may_say_little_waits_longer(node, author):
    node.chain.per_minute = 1
    for number in range(rates.POSTS_BURST_MAX):
        node.post(author.wire(str(number)))
    with pytest.raises(RateLimited) as caught:
        node.post(author.wire("more"))
    assert caught.value.retry_ms == 60_000
