"""Who is writing, and who has read what."""

import pytest

from outcry.chat import Say, Seen, Typing
from outcry.cli.chat.terminal.presence import PRESENT_S, SIGN_PAUSE_S, WRITING_S, Presence
from outcry.client import ChatView
from outcry.primitives.ipfs.cid import cid_of, to_text

ANN, BOB, EVE, IAN, UMA = ("0x" + digit * 40 for digit in "abeid")


def message(name, body, account=BOB):
    return ChatView(to_text(cid_of(name.encode())), "+friends", account, 1, 0, [], body)


def cid(name):
    return cid_of(name.encode())


@pytest.fixture
def presence():
    made = Presence(ANN)
    made.marks = True
    return made


def line(presence, now_s=0.0):
    return presence.line(now_s, lambda account: account[2])


def test_who_types_is_writing_until_he_has_said_it_or_stopped(presence):
    presence.hear(message("1", Typing()), 0)
    assert line(presence) == "b is writing"
    presence.hear(message("2", Typing(), EVE), 5)
    assert line(presence, 5) == "b, e are writing"
    presence.hear(message("3", Say("hi")), 6)
    assert line(presence, 6) == "e is writing"
    assert line(presence, 5 + WRITING_S) == ""


def test_nobody_is_told_that_he_himself_writes(presence):
    presence.hear(message("1", Typing(), ANN), 0)
    assert line(presence) == ""


def test_who_has_read_the_readers_last_words_or_later_ones_is_named(presence):
    presence.hear(message("old", Say("old"), ANN), 0)
    presence.hear(message("new", Say("new"), ANN), 0)
    presence.hear(message("m1", Seen(cid("old"))), 0)
    assert line(presence) == ""
    presence.hear(message("answer", Say("answer"), EVE), 0)
    presence.hear(message("m2", Seen(cid("answer"))), 0)
    assert line(presence) == "read by b"
    for number, who in enumerate((EVE, IAN, UMA)):
        presence.hear(message(f"s{number}", Seen(cid("new")), who), 0)
    assert line(presence) == "read by b, e, i and 1 more"
    presence.hear(message("newest", Say("newest"), ANN), 0)
    assert line(presence) == ""


def test_others_hear_now_and_then_that_somebody_types_but_not_of_commands(presence):
    assert presence.due("", 0) is None
    assert presence.due("/sell 5", 1) is None
    assert presence.due("h", 2) == Typing()
    assert presence.due("he", 3) is None
    assert presence.due("hel", 2 + SIGN_PAUSE_S) == Typing()
    assert presence.due("hel", 2 + 3 * SIGN_PAUSE_S) is None


def test_what_somebody_has_read_is_told_while_he_is_there(presence):
    presence.enter(0)
    presence.hear(message("1", Say("hi")), 0)
    assert presence.due("", 1) == Seen(cid("1"))
    assert presence.due("", 2 + SIGN_PAUSE_S) is None
    presence.hear(message("2", Say("still there?")), 2 * PRESENT_S)
    assert presence.due("", 2 * PRESENT_S) is None
    assert presence.due("yes", 3 * PRESENT_S) == Typing()
    assert presence.due("yes", 3 * PRESENT_S + 1) == Seen(cid("2"))


def test_in_public_nobody_learns_what_somebody_reads():
    public = Presence(ANN)
    public.enter(0)
    public.hear(message("1", Say("hi")), 0)
    assert public.due("", 1) is None
