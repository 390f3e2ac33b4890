"""One history for one set of messages."""

import random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.chat import PAGE_MESSAGES_MAX, Entry, Room
from outcry.chat import room as room_module
from outcry.chat._causality import CausalOrder
from outcry.chat._retention import DECISIONS, MESSAGE_BOUNDS, Bounds
from outcry.chat.entry import Kind
from outcry.chat.faults import PageInvalid, UnknownCursor
from outcry.chat.room import PARENT_WAIT_MS_MAX
from outcry.primitives.ipfs.cid import cid_of

NOW_MS = 10_000_000
LATE_MS = NOW_MS + PARENT_WAIT_MS_MAX


def message(
    text: str,
    time_ms: int = 0,
    heads: tuple[Entry, ...] = (),
    author: int = 0,
    *,
    until_ms: int = 0,
    kind: Kind = Kind.PLAIN,
    target: Entry | None = None,
) -> Entry:
    """A message as the room sees it; its text is where others have their key."""
    about = b"" if target is None else target.cid
    fields = text, time_ms, author, [head.cid for head in heads], until_ms, kind, about
    return Entry(
        cid_of(repr(fields).encode()),
        author.to_bytes(20, "big"),
        text.encode(),
        time_ms,
        until_ms,
        sorted(head.cid for head in heads),
        kind,
        about,
    )


def fill(messages, *, now_ms: int = NOW_MS, talk: Bounds = MESSAGE_BOUNDS) -> Room:
    room = Room("OUT-USD", talk)
    for item in messages:
        room.add(item, now_ms)
    return room


def texts(room: Room) -> list[str]:
    return [room.entry(cid).key.decode() for cid in room.history()]


def by_cid(item: Entry) -> bytes:
    return item.cid


@st.composite
def conversations(draw, size: int = 14) -> list[Entry]:
    """Messages that follow random earlier ones, with clocks that are wrong at random."""
    made: list[Entry] = []
    for number in range(draw(st.integers(1, size))):
        followed = (
            draw(st.lists(st.sampled_from(made), max_size=3, unique_by=by_cid)) if made else []
        )
        time_ms = draw(st.integers(0, 200_000))
        made.append(message(str(number), time_ms, tuple(followed), draw(st.integers(0, 2))))
    return made


@given(conversations(), st.data())
def test_any_order_and_repetition_of_delivery_gives_the_same_history(messages, data):
    shuffled = data.draw(st.permutations(messages + data.draw(st.lists(st.sampled_from(messages)))))
    room = fill(shuffled)
    assert room.history() == fill(messages).history()
    assert len(room.history()) == len(messages)
    assert room.heads() == fill(messages).heads()
    assert room.missing() == []


@given(conversations(), st.randoms(use_true_random=False))
def test_everything_comes_after_what_it_follows(messages, random):
    random.shuffle(messages)
    room = fill(messages)
    position = {cid: at for at, cid in enumerate(room.history())}
    for item in messages:
        assert all(position[head] < position[item.cid] for head in item.heads)


@given(conversations(size=25), st.randoms(use_true_random=False), st.data())
def test_full_rooms_keep_the_same_whatever_the_order(messages, random, data):
    bounds = Bounds(
        data.draw(st.integers(1, 4)), data.draw(st.integers(1, 6)), data.draw(st.integers(1, 12))
    )
    first = fill(messages, talk=bounds)
    shuffled = messages * 2
    random.shuffle(shuffled)
    second = fill(shuffled, talk=bounds)
    for room in (first, second):
        room.tick(LATE_MS)
    assert first.shown_keys() == second.shown_keys()
    assert first.history() == second.history()
    assert first.heads() == second.heads()
    assert len(first) <= bounds.in_room


@given(conversations(), conversations(), st.randoms(use_true_random=False))
def test_two_halves_that_exchange_what_they_have_agree(left, right, random):
    one, other = fill(left), fill(right)
    for item in random.sample(right, len(right)):
        one.add(item, NOW_MS)
    for item in random.sample(left, len(left)):
        other.add(item, NOW_MS)
    assert one.history() == other.history()


@given(conversations(), st.randoms(use_true_random=False))
def test_incremental_order_equals_the_order_computed_anew(messages, random):
    random.shuffle(messages)
    room = Room("OUT-USD")
    for item in messages:
        room.add(item, NOW_MS)
        room.history()  # settles every intermediate order
    gone = random.sample(messages, len(messages) // 3)
    room.drop([item.cid for item in gone])
    room.tick(LATE_MS)
    fresh = fill([item for item in messages if item not in gone])
    fresh.tick(LATE_MS)
    assert room.history() == fresh.history()
    assert room.heads() == fresh.heads()


@given(conversations(), st.randoms(use_true_random=False))
def test_a_reloaded_room_shows_the_same(messages, random):
    random.shuffle(messages)
    room = fill(messages[: len(messages) // 2 + 1])
    kept = [(item, room.is_shown(item.cid)) for item in messages if item.cid in room]
    again = Room("OUT-USD")
    assert again.load(kept).dropped == ()
    assert again.history() == room.history()
    assert again.heads() == room.heads()
    assert again.missing() == room.missing()
    for item in messages:
        room.add(item, NOW_MS)
        again.add(item, NOW_MS)
    assert again.history() == room.history()


def test_a_wrong_clock_does_not_put_an_answer_before_its_question():
    question = message("question", 5_000)
    answer = message("answer", 1_000, (question,))
    earlier = message("earlier", 4_000)
    assert texts(fill([answer, question, earlier])) == ["earlier", "question", "answer"]


def test_what_comes_before_its_past_does_not_move_the_whole_room():
    class Counted(dict):
        looks = 0

        def __getitem__(self, name):
            self.looks += 1
            return super().__getitem__(name)

    late = message("late", NOW_MS + 2_000)
    said = [message("x", NOW_MS + number) for number in range(1_000)]
    said.append(message("early", NOW_MS + 1_000, (late,)))
    known = Counted({item.cid: item for item in (late, *said)})
    order = CausalOrder(known, {late.cid: {said[-1].cid}})
    for item in said:
        order.show(item.cid)
    known.looks = 0
    order.show(late.cid)
    assert order.cids()[-2:] == [late.cid, said[-1].cid]
    assert known.looks < 10


def test_equal_times_are_ordered_by_cid():
    items = [message(str(number), 7) for number in range(6)]
    assert fill(items).history() == sorted(item.cid for item in items)


def test_a_message_waits_for_what_it_follows():
    first = message("first")
    second = message("second", 1, (first,))
    third = message("third", 2, (second,))
    room = Room("OUT-USD")
    assert room.add(third, NOW_MS).shown == ()
    assert room.add(second, NOW_MS).shown == ()
    assert room.history() == []
    assert room.missing() == [first.cid]
    change = room.add(first, NOW_MS)
    assert change.kept == (first.cid,)
    assert change.shown == (first.cid, second.cid, third.cid)
    assert room.missing() == []


def test_a_message_waits_for_all_that_it_follows():
    one, two = message("one"), message("two")
    both = message("both", 1, (one, two))
    room = fill([both, one])
    assert texts(room) == ["one"]
    assert room.missing() == [two.cid]
    room.add(two, NOW_MS)
    assert texts(room)[-1] == "both"


def test_what_never_comes_is_not_waited_for_longer_than_the_bound():
    lost = message("lost")
    room = fill([message("child", 1, (lost,))])
    assert room.tick(LATE_MS - 1).shown == ()
    assert len(room.tick(LATE_MS).shown) == 1
    assert texts(room) == ["child"]
    assert room.add(lost, LATE_MS).shown == (lost.cid,)
    assert texts(room) == ["lost", "child"]


def test_what_a_peer_shows_without_its_past_is_shown_here_too():
    child = message("child", 1, (message("gone"),))
    room = fill([child, message("other", 1, (message("coming"),))])
    room.offer(child.cid)
    assert room.settle().shown == (child.cid,)
    assert texts(room) == ["child"]


def test_a_full_waiting_room_shows_who_waited_longest(monkeypatch):
    monkeypatch.setattr(room_module, "WAITING_ITEMS_MAX", 2)
    lost = message("lost")
    waiting = [message(str(number), number, (lost,)) for number in range(4)]
    assert texts(fill(waiting)) == ["0", "1"]


def test_missing_messages_are_named_up_to_the_bound(monkeypatch):
    monkeypatch.setattr(room_module, "MISSING_ITEMS_MAX", 3)
    room = fill([message(f"c{n}", 1, (message(f"p{n}"),)) for n in range(5)])
    assert len(room.missing()) == 3


def test_the_oldest_leaves_a_full_room():
    items = [message(str(number), number) for number in range(5)]
    room = fill(items[:3], talk=MESSAGE_BOUNDS._replace(in_room=3))
    assert room.add(items[3], NOW_MS).dropped == (items[0].cid,)
    assert texts(room) == ["1", "2", "3"]
    assert room.add(items[0], NOW_MS).kept == ()
    assert items[0].cid not in room


def test_one_account_cannot_fill_the_room():
    others = [message("theirs", 0, author=1)]
    many = [message(str(number), number, author=2) for number in range(1, 9)]
    room = fill(others + many, talk=MESSAGE_BOUNDS._replace(per_author=2))
    assert texts(room) == ["theirs", "7", "8"]


def test_pages_go_back_through_the_whole_history():
    items = [message(str(number), number) for number in range(10)]
    room = fill(items)
    page = room.page(4)
    assert [room.entry(cid).key for cid in page] == [b"6", b"7", b"8", b"9"]
    assert room.page(4, before=page[0]) == [item.cid for item in items[2:6]]
    assert room.page(4, before=items[1].cid) == [items[0].cid]
    assert room.page(4, before=items[0].cid) == []


def test_a_page_that_cannot_be_is_refused():
    room = fill([message("one")])
    for limit in (0, PAGE_MESSAGES_MAX + 1):
        with pytest.raises(PageInvalid):
            room.page(limit)
    with pytest.raises(UnknownCursor):
        room.page(1, before=cid_of(b"unknown"))


def test_statistics_tell_what_waits():
    room = fill([message("shown"), message("waits", 1, (message("lost"),))])
    statistics = room.statistics()
    assert (statistics.shown, statistics.waiting, statistics.missing) == (1, 1, 1)
    assert statistics.heads == 1


def test_what_its_author_takes_back_goes_with_its_edits_and_does_not_return():
    said = message("said", 1)
    edit = message("edited", 2, kind=Kind.EDIT, target=said)
    late_edit = message("edited again", 2, kind=Kind.EDIT, target=said)
    retract = message("retract", 3, kind=Kind.RETRACT, target=said)
    room = fill([said, edit, message("other", 2)])
    assert set(room.add(retract, NOW_MS).dropped) == {said.cid, edit.cid}
    assert texts(room) == ["other", "retract"]
    for item in (said, edit, late_edit):
        assert room.is_gone(item, NOW_MS)
        assert room.add(item, NOW_MS).kept == ()


def test_nobody_waits_for_what_left():
    said, brief = message("said", 1), message("brief", 1, until_ms=NOW_MS + 1)
    retract = message("retract", 3, (said,), kind=Kind.RETRACT, target=said)
    room = fill([said, brief])
    assert room.add(retract, NOW_MS).shown == (retract.cid,)
    room.tick(NOW_MS + 1)
    late = message("late", 4, (said, brief, retract))
    assert room.add(late, NOW_MS + 1).shown == (late.cid,)


def test_nobody_takes_back_what_another_one_said_or_what_he_says_later():
    said = message("said", 5, author=1)
    retracts = [
        message("stranger", 9, author=2, kind=Kind.RETRACT, target=said),
        message("too early", 4, author=1, kind=Kind.RETRACT, target=said),
    ]
    assert "said" in texts(fill([said, *retracts]))
    assert "said" in texts(fill([*retracts, said]))


def test_decisions_and_retractions_cannot_be_taken_back():
    said = message("said", 1)
    retract = message("retract", 2, kind=Kind.RETRACT, target=said)
    decision = message("decision", 2, kind=Kind.DECISION)
    again = [
        message(f"again{number}", 3, kind=Kind.RETRACT, target=target)
        for number, target in enumerate((retract, decision))
    ]
    room = fill([said, retract, decision, *again])
    assert set(texts(room)) == {"retract", "decision", "again0", "again1"}


def test_what_was_to_last_until_now_goes_and_is_not_taken_again():
    secret = message("secret", 1, until_ms=NOW_MS + 10)
    edit = message("edited secret", 2, kind=Kind.EDIT, target=secret)
    room = fill([secret, edit, message("stays", 2)])
    assert room.tick(NOW_MS + 9).dropped == ()
    assert set(room.tick(NOW_MS + 10).dropped) == {secret.cid, edit.cid}
    assert texts(room) == ["stays"]
    assert room.add(secret, NOW_MS + 10).kept == ()


def test_what_is_older_than_a_room_keeps_goes_but_for_decisions():
    old, young = message("old", 1_000), message("young", 1_001)
    decision = message("decision", 1, kind=Kind.DECISION)
    room = fill([old, young, decision])
    room.keep_ms = NOW_MS - 1_000
    assert room.tick(NOW_MS).dropped == (old.cid,)
    assert room.add(old, NOW_MS).kept == ()
    assert texts(room) == ["decision", "young"]


def test_talk_cannot_push_out_what_moderators_decided():
    decision = message("decision", 0, kind=Kind.DECISION)
    talk = [message(str(number), number + 1, author=number) for number in range(9)]
    room = fill([decision, *talk], talk=MESSAGE_BOUNDS._replace(in_room=2))
    assert texts(room) == ["decision", "7", "8"]
    assert DECISIONS.in_room < MESSAGE_BOUNDS.in_room


@st.composite
def quarrels(draw, size: int = 16) -> list[Entry]:
    """Messages, edits, retractions and some that end, of three authors."""
    made: list[Entry] = []
    for number in range(draw(st.integers(1, size))):
        kind = draw(st.sampled_from([Kind.PLAIN, Kind.PLAIN, Kind.EDIT, Kind.RETRACT]))
        target = draw(st.sampled_from(made)) if made and kind is not Kind.PLAIN else None
        made.append(
            message(
                str(number),
                draw(st.integers(0, 200_000)),
                author=draw(st.integers(0, 2)),
                until_ms=draw(st.sampled_from([0, 0, NOW_MS + 1, 2 * NOW_MS])),
                kind=Kind.PLAIN if target is None else kind,
                target=target,
            )
        )
    return made


@given(quarrels(), st.integers(0, 2**32), st.booleans(), st.sampled_from([0, NOW_MS - 100_000]))
def test_rooms_that_compare_what_they_have_agree_whatever_was_taken_back(
    said, seed, is_small, keep_ms
):
    """Also where a room is full, and what goes makes way for older messages of another node."""
    chance = random.Random(seed)
    bounds = Bounds(3, 5, 7) if is_small else MESSAGE_BOUNDS
    rooms = []
    for _ in range(3):
        heard = chance.sample(said, chance.randint(0, len(said)))
        rooms.append(fill(heard, talk=bounds))
        rooms[-1].keep_ms = keep_ms
    known = {item.cid: item for item in said}
    now_ms = NOW_MS + 1
    for _ in range(2 * len(said) + 2):
        for room in rooms:
            room.tick(now_ms)
        before = [room.shown_keys() for room in rooms]
        for asking in rooms:
            for other in rooms:
                for _, cid in other.shown_keys():
                    asking.add(known[cid], now_ms)
        if before == [room.shown_keys() for room in rooms]:
            break
    assert rooms[0].history() == rooms[1].history() == rooms[2].history()
    kept = [known[cid] for cid in rooms[0].history()]
    assert not any(one.takes_back(other) for one in kept for other in kept)
    assert all(item.until_ms != NOW_MS + 1 for item in kept)
    assert all(not keep_ms or now_ms - item.time_ms < keep_ms for item in kept)
