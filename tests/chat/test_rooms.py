"""What enters a node, what it keeps, and how nodes come to the same history."""

from contextlib import ExitStack

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.chat import (
    CLOCK_SKEW_MS_MAX,
    Ban,
    ChatFault,
    ChatService,
    Edit,
    Pin,
    Retract,
    RoomRules,
    Typing,
    UnknownRoom,
    admit_message,
    faults,
)
from outcry.chat import _retention as retention
from outcry.chat._retention import MESSAGE_BOUNDS
from outcry.chat.message import ROOM_CHARS_MAX
from outcry.chat.room import PARENT_WAIT_MS_MAX
from outcry.chat.rooms import ROOMS_ITEMS_MAX
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import ChatRow, DiskFull, Index, _database
from outcry.storage.faults import QueriesBusy
from outcry.storage.view import BLOCK_READERS
from tests.chat.conftest import Chain, talk

NETWORK = b"n" * 32
ROOM = "OUT-USD"
NOW_MS = 1_800_000_000_000
SHARED: dict[str, ChatService] = {}


def test_an_accepted_message_is_in_the_history_and_is_a_block(node, author):
    accepted = node.post(author.wire("hello"), NOW_MS)
    assert accepted.is_new
    assert [kept.message.body.text for kept in accepted.shown] == ["hello"]
    assert node.texts() == ["hello"]
    assert node.texts("BTC-USD") == []
    assert node.chat.heads(ROOM) == [accepted.cid]
    assert cid_of(node.index.blocks.get(accepted.cid)) == accepted.cid


def test_a_message_that_comes_again_changes_nothing(node, author):
    wire = author.wire()
    node.post(wire, NOW_MS)
    again = node.post(wire, NOW_MS + 10 * CLOCK_SKEW_MS_MAX)
    assert not again.is_new
    assert again.shown == ()
    assert node.texts() == ["hello"]


def test_a_message_that_waited_is_shown_when_its_question_comes(node, authors):
    asking, answering = authors(2)
    question = asking.wire("question")
    answer = answering.wire("answer", heads=(admit_message(question, NETWORK).cid,))
    assert node.post(answer, NOW_MS).shown == ()
    assert node.chat.missing(ROOM) == [admit_message(question, NETWORK).cid]
    shown = node.post(question, NOW_MS).shown
    assert [kept.message.body.text for kept in shown] == ["question", "answer"]
    node.restart()
    assert node.texts() == ["question", "answer"]


def test_what_waits_survives_a_restart_and_is_shown_in_the_end(node, author):
    node.post(author.wire("waits", heads=(cid_of(b"never comes"),)), NOW_MS)
    assert node.texts() == []
    assert node.chat.tick(NOW_MS) == ()
    node.restart()
    assert node.texts() == []
    shown = node.chat.tick(NOW_MS + PARENT_WAIT_MS_MAX)
    assert [kept.message.body.text for kept in shown] == ["waits"]
    node.restart()
    assert node.texts() == ["waits"]


def test_an_unknown_room_is_refused(node, author):
    with pytest.raises(UnknownRoom):
        node.post(author.wire(room="XYZ-USD"), NOW_MS)
    for ask in (node.chat.heads, node.chat.missing):
        with pytest.raises(UnknownRoom):
            ask("XYZ-USD")
    with pytest.raises(UnknownRoom):
        node.chat.sync_request("XYZ-USD", NOW_MS)


@pytest.mark.parametrize("offset", [CLOCK_SKEW_MS_MAX + 1, -CLOCK_SKEW_MS_MAX - 1])
def test_a_post_far_from_the_clock_is_refused(node, author, offset):
    with pytest.raises(faults.ClockSkew):
        node.post(author.wire(time_ms=NOW_MS + offset), NOW_MS)


def test_a_key_without_authority_is_refused(make_node, author):
    node = make_node()
    node.chain.may_speak = lambda account, key, _time: (
        (account, key) != (author.account, author.key.public)
    )
    with pytest.raises(faults.KeyNotAuthorized):
        node.post(author.wire(), NOW_MS)
    assert node.texts() == []


def test_a_message_older_than_a_full_room_is_refused(make_node, author, monkeypatch):
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(in_room=2))
    node = make_node()
    for time_ms in (NOW_MS, NOW_MS + 1):
        node.post(author.wire(time_ms=time_ms), NOW_MS)
    with pytest.raises(faults.TooOld):
        node.post(author.wire(time_ms=NOW_MS - 1), NOW_MS)


def test_what_leaves_a_full_room_leaves_the_disk_too(make_node, author, monkeypatch):
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(in_room=2))
    node = make_node()
    first = node.post(author.wire("0"), NOW_MS)
    for number in (1, 2, 3):
        node.post(author.wire(str(number), NOW_MS + number), NOW_MS)
    assert node.texts() == ["2", "3"]
    assert node.index.blocks.get(first.cid) is None
    assert len(node.index.chat(ROOM)) == 2
    node.restart()
    assert node.texts() == ["2", "3"]


def test_what_leaves_comes_again_and_leaves_at_once_is_not_on_the_disk(
    make_node, author, monkeypatch
):
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(in_room=2))
    node = make_node()
    first, second, third, last = (author.message(str(at), NOW_MS + at) for at in (1, 2, 3, 5))
    node.chat.accept([first, second], NOW_MS)
    taken_back = author.message(Retract(third.entry.cid), NOW_MS + 4)
    node.chat.accept([third, taken_back, first, last], NOW_MS)
    kept = [row.cid for row in node.index.chat(ROOM)]
    assert kept == [taken_back.entry.cid, last.entry.cid]


def test_lower_bounds_apply_to_what_is_loaded(node, author, monkeypatch):
    for number in range(4):
        node.post(author.wire(str(number), NOW_MS + number), NOW_MS)
    monkeypatch.setattr(retention, "MESSAGE_BOUNDS", MESSAGE_BOUNDS._replace(in_room=3))
    node.restart()
    assert node.texts() == ["1", "2", "3"]
    assert len(node.index.chat(ROOM)) == 3


def test_a_restart_gives_the_same_history(node, authors):
    talk(node, authors(3), 40)
    before = node.chat.history(ROOM, 100)
    heads = node.chat.heads(ROOM)
    node.restart()
    assert node.chat.history(ROOM, 100) == before
    assert node.chat.heads(ROOM) == heads
    assert len(before) == 40


def test_pages_of_history_join(node, authors):
    talk(node, authors(3), 25)
    newest = node.chat.history(ROOM, 10)
    older = node.chat.history(ROOM, 100, before=newest[0].cid)
    assert older + newest == node.chat.history(ROOM, 100)


def test_messages_of_a_key_that_had_no_authority_are_dropped_by_a_recheck(make_node, authors):
    revoked_from = [2**62]
    first, second = authors(2)
    node = make_node()
    node.chain.may_speak = lambda account, _key, time_ms: (
        account[-1] == 2 or time_ms < revoked_from[0]
    )
    for offset in (0, 10, 20):
        node.post(first.wire(f"a{offset}", NOW_MS + offset), NOW_MS)
    node.post(second.wire("b", NOW_MS + 30), NOW_MS)
    revoked_from[0] = NOW_MS + 10
    assert len(node.chat.recheck(first.account, first.key.public, NOW_MS + 10)) == 2
    assert node.texts() == ["a0", "b"]
    node.restart()
    assert node.texts() == ["a0", "b"]


def test_a_recheck_asks_for_nothing_that_was_said_before_the_block(node, author):
    for offset in range(5):
        node.post(author.wire("x", NOW_MS + offset))
    asked = []
    node.chain.may_speak = lambda *question: asked.append(question) or True
    assert node.chat.recheck(author.account, author.key.public, NOW_MS + 4) == []
    assert len(asked) == 1


def test_decisions_of_who_was_no_moderator_any_more_are_dropped_by_a_recheck(node, author):
    removed_from = [2**62]
    node.chain.may_decide = lambda _room, _account, time_ms: time_ms < removed_from[0]
    said = node.post(author.wire("said"))
    kept = node.post(author.wire(Pin(said.cid, True), NOW_MS + 9))
    late = node.post(author.wire(Ban(b"b" * 20, 0, ""), NOW_MS + 10))
    removed_from[0] = NOW_MS + 10
    assert node.chat.recheck_room(ROOM, NOW_MS + 10) == [late.cid]
    assert [item.cid for item in node.chat.history(ROOM, 9)] == [said.cid, kept.cid]


def test_a_room_that_is_closed_and_opened_in_one_block_begins_anew(node, author):
    said = node.post(author.wire("to the old owner"))
    node.chain.rooms[ROOM] = RoomRules(opened_ms=NOW_MS + 10)
    node.post(author.wire("to the new one", NOW_MS + 10))
    assert node.chat.recheck_room(ROOM, NOW_MS + 10) == [said.cid]
    assert node.texts() == ["to the new one"]
    assert node.index.blocks.get(said.cid) is None


def test_a_full_disk_leaves_memory_and_disk_the_same(tmp_path, author):
    Index.open(path := tmp_path / "small.db", NETWORK).close()
    index = Index.open(path, NETWORK, bytes_max=path.stat().st_size + 80_000)
    chat = ChatService(index, NETWORK, Chain())
    chat.set_rooms([ROOM])
    posted = []

    def post_for_ever():
        while True:
            text = f"{len(posted)} " + "x" * 2_000
            now = NOW_MS + len(posted) * 3_000
            chat.accept([chat.admit(author.wire(text, now))], now)
            posted.append(text)

    with pytest.raises(DiskFull):
        post_for_ever()
    assert [kept.message.body.text for kept in chat.history(ROOM, 200)] == posted
    assert len(posted) > 5
    index.close()


def test_messages_are_taken_while_blocks_cannot_be_read(node, author, monkeypatch):
    monkeypatch.setattr(_database, "READER_WAIT_MS_MAX", 1)
    question = author.wire("question")
    node.post(author.wire("answer", heads=(admit_message(question, NETWORK).cid,)))
    with ExitStack() as taken:
        for _ in range(BLOCK_READERS):
            taken.enter_context(node.index._block_readers.reading())
        told = node.post(question)
        assert [kept.message.body.text for kept in told.shown] == ["question"]
    assert node.texts() == ["question", "answer"]


def test_a_page_is_taken_as_far_as_the_index_answers(make_node, author):
    old, new = make_node(), make_node()
    for number in range(4):
        old.post(author.wire(str(number), NOW_MS + number))

    def answer_twice(*_):
        asked.append(1)
        if len(asked) > 2:
            raise QueriesBusy(2_000)
        return True

    asked = []
    new.chain.may_speak = answer_twice
    assert new.pull(old) == ["0", "1"]
    new.restart()
    assert new.texts() == ["0", "1"]
    new.chain.may_speak = lambda *_: True
    assert new.pull(old) == ["2", "3"]


def test_a_history_that_cannot_be_read_is_said_to_be_damaged(node, author):
    other = cid_of(b"not a message")
    entry = codec.encode(msgspec.structs.replace(author.message().entry, cid=other))
    node.index.record_chat([ChatRow(ROOM, other, 1, entry)], [(other, b"not a message")])
    node.restart()
    with pytest.raises(faults.HistoryDamaged):
        node.chat.history(ROOM, 9)
    node.index.record_chat([ChatRow(ROOM, cid_of(b""), 1, b"not an entry")], [(cid_of(b""), b"")])
    with pytest.raises(faults.HistoryDamaged):
        ChatService(node.index, NETWORK, node.chain).set_rooms([ROOM])


def test_what_is_taken_back_is_gone_from_every_disk(make_node, authors):
    one, other = make_node(), make_node()
    author, stranger = authors(2)
    said = one.post(author.wire("a secret"))
    one.post(author.wire(Edit(said.cid, "a milder secret"), NOW_MS + 1))
    other.pull(one)
    assert other.index.blocks.get(said.cid) is not None
    one.post(stranger.wire(Retract(said.cid), NOW_MS + 2))
    assert said.cid in [kept.cid for kept in one.chat.history(ROOM, 9)]
    one.post(author.wire(Retract(said.cid), NOW_MS + 3))
    other.pull(one)
    for node in (one, other):
        node.restart()
        stored = b"".join(node.index.blocks.get(cid) for cid in node.index.blocks.iterate())
        assert b"secret" not in stored
        assert len(node.chat.history(ROOM, 9)) == 2
    with pytest.raises(faults.MessageGone):
        one.post(author.wire("a secret"))


def test_a_message_that_was_to_last_until_now_is_gone_from_every_disk(make_node, author):
    one, other = make_node(), make_node()
    due_ms = NOW_MS + 5_000
    said = one.post(author.wire("for a moment", until_ms=due_ms))
    assert other.pull(one, NOW_MS + 1_000) == ["for a moment"]
    for node in (one, other):
        node.chat.tick(due_ms - 1)
        assert node.index.blocks.get(said.cid) is not None
        node.chat.tick(due_ms)
        assert node.index.blocks.get(said.cid) is None
        assert node.chat.history(ROOM, 9) == []
    with pytest.raises(faults.MessageGone):
        one.post(author.wire("for a moment", until_ms=due_ms), due_ms)


def test_what_a_room_keeps_no_longer_is_gone_from_every_disk(make_node, author):
    one, other = make_node(), make_node()
    said = one.post(author.wire("old"))
    assert other.pull(one, NOW_MS + 1_000) == ["old"]
    for node in (one, other):
        node.chain.rooms[ROOM] = RoomRules(keep_ms=60_000)
        node.chat.recheck_room(ROOM, NOW_MS)
        node.chat.tick(NOW_MS + 59_999)
        assert node.index.blocks.get(said.cid) is not None
        node.restart()
        node.chat.tick(NOW_MS + 60_000)
        assert node.index.blocks.get(said.cid) is None
        assert node.chat.history(ROOM, 9) == []


def test_only_moderators_decide(node, author):
    said = node.post(author.wire("said"))
    for decision in (Pin(said.cid, True), Ban(b"b" * 20, 0, "")):
        with pytest.raises(faults.NotModerator):
            node.post(author.wire(decision))
    node.chain.moderators.add(author.account)
    assert node.post(author.wire(Pin(said.cid, True))).is_new


def test_that_somebody_writes_is_told_once_and_kept_nowhere(node, author):
    wire = author.wire(Typing())
    told = node.post(wire)
    assert [kept.message.body for kept in told.shown] == [Typing()]
    assert not node.post(wire).is_new
    assert node.chat.history(ROOM, 9) == []
    assert node.index.blocks.get(told.cid) is None


def test_rooms_open_and_close_while_a_node_runs(make_node, authors):
    node, other = make_node(), make_node()
    author = authors(1)[0]
    with pytest.raises(UnknownRoom):
        node.post(author.wire("hello", room="#pit"))
    for each in (node, other):
        each.chat.set_rooms([ROOM, "#pit"])
        each.chat.set_rooms([ROOM, "#pit"])
    said = node.post(author.wire("hello", room="#pit"))
    assert other.pull(node) == ["hello"]
    node.chat.set_rooms([ROOM])
    assert node.chat.rooms == (ROOM,)
    assert node.index.blocks.get(said.cid) is None
    other.restart()  # into a network where the room was closed meanwhile
    assert other.index.blocks.get(said.cid) is None


def test_a_room_does_not_inherit_what_was_said_under_its_name(make_node, author):
    node, other = make_node(), make_node()
    node.post(author.wire("before", NOW_MS))
    other.pull(node)
    for each in (node, other):
        each.chain.rooms[ROOM] = RoomRules(opened_ms=NOW_MS + 1)
    node.restart()
    assert node.texts() == []
    assert node.pull(other) == []
    with pytest.raises(faults.TooOld):
        node.post(author.wire("late", NOW_MS))


def test_nodes_compare_the_most_rooms_with_the_longest_names(node):
    node.chat.set_rooms([f"{number:0{ROOM_CHARS_MAX}}" for number in range(ROOMS_ITEMS_MAX)])
    assert node.chat.differing(node.chat.answer(node.chat.overview(codec.AMOUNT_MAX))) == []


@given(data=st.binary(max_size=200))
def test_arbitrary_bytes_raise_nothing_but_chat_faults(tmp_path_factory, data):
    chat = SHARED.get("chat")
    if chat is None:
        index = Index.open(tmp_path_factory.mktemp("fuzz") / "i.db", NETWORK)
        chat = SHARED["chat"] = ChatService(index, NETWORK, Chain())
        chat.set_rooms([ROOM])
    for ask in (
        lambda: chat.admit(data),
        lambda: chat.answer(data),
        lambda: chat.absorb(data, NOW_MS, NOW_MS),
    ):
        with pytest.raises(ChatFault):
            ask()


def test_refusals_are_counted_by_code(node, author):
    for wire, fault in [
        (b"x", faults.MalformedMessage),
        (author.wire()[:-1] + b"\x00", faults.BadSignature),
    ]:
        with pytest.raises(fault):
            node.post(wire, NOW_MS)
    node.post(author.wire(), NOW_MS)
    statistics = node.chat.statistics()
    assert statistics.refused == {"E801": 1, "E805": 1}
    assert statistics.accepted == 1
    assert statistics.rooms[ROOM].shown == 1
    assert statistics.accounts == 1
    assert node.chat.rooms == (ROOM, "BTC-USD")
