"""Readers who have heard the same see the same."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.chat import Ban, Edit, Hide, Pin, React, Retract, Say, Seen, Share, Typing
from outcry.chat.timeline import BANNED, Heard, Timeline
from outcry.primitives.ipfs.cid import cid_of

ANN, BOB, EVE = (bytes([number]) * 20 for number in range(3))


def cid(name: str) -> bytes:
    return cid_of(name.encode())


def hear(*said) -> Timeline:
    """Each is (name, account, body); the time is the place."""
    timeline = Timeline()
    for time_ms, (name, account, body) in enumerate(said, start=1):
        timeline.add(Heard(cid(name), account, time_ms, body))
    return timeline


def test_the_newest_edit_by_the_author_counts():
    timeline = hear(
        ("a", ANN, Say("helo")),
        ("b", ANN, Edit(cid("a"), "hello")),
        ("c", EVE, Edit(cid("a"), "buy my coin")),
        ("d", ANN, Edit(cid("a"), "hello!")),
    )
    line = timeline.line(cid("a"))
    assert (line.text, line.is_edited) == ("hello!", True)


def test_reactions_count_each_account_once_and_can_be_taken_back():
    timeline = hear(
        ("a", ANN, Say("up")),
        ("b", BOB, React(cid("a"), "🚀")),
        ("c", BOB, React(cid("a"), "🚀")),
        ("d", EVE, React(cid("a"), "🚀")),
        ("e", EVE, React(cid("a"), "👎")),
        ("f", EVE, Retract(cid("d"))),
    )
    assert timeline.line(cid("a")).reactions == {"🚀": (BOB,), "👎": (EVE,)}


def test_what_is_taken_back_is_gone_and_only_for_its_author():
    timeline = hear(
        ("a", ANN, Say("one")),
        ("b", BOB, Say("two")),
        ("c", EVE, Retract(cid("a"))),
        ("d", BOB, Retract(cid("b"))),
    )
    assert timeline.line(cid("a")).text == "one"
    assert timeline.line(cid("b")) is None


def test_the_last_decision_about_a_message_counts():
    timeline = hear(
        ("a", ANN, Say("scam")),
        ("b", BOB, Hide(cid("a"), True, "advertising")),
        ("c", BOB, Pin(cid("a"), True)),
    )
    assert timeline.line(cid("a")).hidden == "advertising"
    assert [line.cid for line in timeline.pinned()] == [cid("a")]
    timeline.add(Heard(cid("d"), BOB, 9, Hide(cid("a"), False, "")))
    timeline.add(Heard(cid("e"), BOB, 9, Pin(cid("a"), False)))
    assert timeline.line(cid("a")).hidden is None
    assert timeline.pinned() == []


def test_a_ban_hides_what_is_said_while_it_lasts():
    timeline = hear(
        ("before", EVE, Say("x")),
        ("ban", ANN, Ban(EVE, 5, "")),
        ("during", EVE, Say("x")),
        ("others", BOB, Say("x")),
        ("after", EVE, Say("x")),
        ("again", ANN, Ban(EVE, 99, "")),
        ("longer", EVE, Say("x")),
        ("lifted", ANN, Ban(EVE, 0, "")),
        ("at last", EVE, Say("x")),
    )
    said = ("before", "during", "others", "after", "longer", "at last")
    assert {name for name in said if timeline.line(cid(name)).hidden == BANNED} == {
        "during",
        "longer",
    }


def test_who_is_banned_cannot_speak_through_what_he_said_before():
    timeline = hear(
        ("a", EVE, Say("hello")),
        ("b", EVE, Edit(cid("a"), "hello all")),
        ("ban", ANN, Ban(EVE, 99, "")),
        ("c", EVE, Edit(cid("a"), "buy my coin")),
        ("d", EVE, React(cid("a"), "buy")),
    )
    line = timeline.line(cid("a"))
    assert (line.text, line.reactions, line.hidden) == ("hello all", {}, None)


def test_other_words_can_be_taken_back_alone():
    timeline = hear(
        ("a", ANN, Say("one")), ("b", ANN, Edit(cid("a"), "two")), ("c", ANN, Retract(cid("b")))
    )
    line = timeline.line(cid("a"))
    assert (line.text, line.is_edited) == ("one", False)


def test_a_thread_is_what_answers_its_first_words():
    timeline = hear(
        ("a", ANN, Say("question")),
        ("b", BOB, Say("other")),
        ("c", EVE, Say("answer", cid("a"))),
        ("d", ANN, Say("thanks", cid("c"))),
        ("e", ANN, Say("elsewhere", cid("unknown"))),
    )
    for name in ("a", "c", "d"):
        assert [line.text for line in timeline.thread(cid(name))] == [
            "question",
            "answer",
            "thanks",
        ]
    assert [line.text for line in timeline.thread(cid("e"))] == ["elsewhere"]


def test_an_order_that_is_shown_names_its_transaction():
    line = hear(("a", ANN, Share(b"t" * 32, "mine"))).line(cid("a"))
    assert (line.transaction, line.text) == (b"t" * 32, "mine")


@pytest.mark.parametrize("body", [Typing(), Seen(cid("a")), React(cid("a"), "x")])
def test_only_words_have_a_line(body):
    timeline = hear(("a", ANN, Say("x")), ("b", BOB, body))
    assert timeline.line(cid("b")) is None


NAMES = [str(number) for number in range(8)]
TARGETS = st.sampled_from(NAMES).map(cid)
BODIES = st.one_of(
    st.builds(Say, st.sampled_from(["x", "y"]), st.none() | TARGETS),
    st.builds(Edit, TARGETS, st.sampled_from(["p", "q"])),
    st.builds(Retract, TARGETS),
    st.builds(React, TARGETS, st.sampled_from(["+", "-"])),
    st.builds(Pin, TARGETS, st.booleans()),
    st.builds(Hide, TARGETS, st.booleans(), st.just("why")),
    st.builds(Ban, st.sampled_from([ANN, BOB]), st.integers(0, 9), st.just("")),
)


@given(
    st.lists(
        st.tuples(st.sampled_from([ANN, BOB]), st.integers(0, 6), BODIES), min_size=1, max_size=8
    ),
    st.data(),
)
def test_the_order_in_which_messages_are_heard_does_not_matter(said, data):
    heard = [
        Heard(cid(name), account, time_ms, body)
        for name, (account, time_ms, body) in zip(NAMES, said, strict=False)
    ]
    one, other = Timeline(), Timeline()
    for item in heard:
        one.add(item)
    for item in data.draw(st.permutations(heard + data.draw(st.lists(st.sampled_from(heard))))):
        other.add(item)
    assert [one.line(cid(name)) for name in NAMES] == [other.line(cid(name)) for name in NAMES]
    assert one.pinned() == other.pinned()
