"""A message means one thing, and only its author can have made it."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry import chat
from outcry.chat.faults import (
    BadSignature,
    MalformedMessage,
    MessageTooLong,
    TextRefused,
    WrongNetwork,
)
from outcry.chat.message import message_of
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import DAG_PB, RAW, cid_of

NETWORK = b"n" * 32
KEY = SigningKey(b"k" * 32)
ACCOUNT = b"a" * 20
BLOCK_BYTES = 4_608
HEADS = sorted(cid_of(bytes([number])) for number in range(chat.HEADS_ITEMS_MAX))


def sign(body="hello", heads=(), time_ms=5, network=NETWORK, until_ms=0) -> bytes:
    said = chat.Say(body) if isinstance(body, str) else body
    return chat.sign_message(
        KEY, network, "OUT-USD", ACCOUNT, time_ms, heads, said, until_ms=until_ms
    )


def forged(**changes: object) -> bytes:
    """A message whose fields were changed after it was signed."""
    message = codec.decode(chat.Message, sign(heads=HEADS[:2]), bytes_max=chat.WIRE_BYTES_MAX)
    fields = {name: getattr(message, name) for name in message.__struct_fields__}
    return codec.encode(chat.Message(**{**fields, **changes}))


def test_a_signed_message_is_admitted_as_it_was_written():
    wire = sign("hello\nworld — ✓", HEADS)
    admitted = chat.admit_message(wire, NETWORK)
    assert admitted.message.body.text == "hello\nworld — ✓"
    assert admitted.message.heads == HEADS
    assert admitted.message.account == ACCOUNT
    assert chat.wire_of(admitted.message) == wire


def test_the_id_is_the_cid_of_a_block_that_links_to_its_heads():
    admitted = chat.admit_message(sign(heads=HEADS[:3]), NETWORK)
    assert admitted.cid == cid_of(admitted.block)
    value = dagcbor.decode(admitted.block, bytes_max=BLOCK_BYTES)
    assert value[0] == "outcry/chat/2"
    assert dagcbor.links(value) == HEADS[:3]
    assert message_of(admitted.block) == admitted.message


def test_heads_are_signed_in_one_order():
    assert sign(heads=HEADS) == sign(heads=[*reversed(HEADS), HEADS[0]])


@pytest.mark.parametrize(
    "changes",
    [
        {"body": chat.Say("other")},
        {"room": "BTC-USD"},
        {"account": b"b" * 20},
        {"key": SigningKey(b"x" * 32).public},
        {"until_ms": 9},
        {"time_ms": 6},
        {"heads": HEADS[:1]},
        {"heads": []},
        {"signature": bytes(64)},
    ],
)
def test_a_changed_field_breaks_the_signature(changes):
    with pytest.raises(BadSignature):
        chat.admit_message(forged(**changes), NETWORK)


def test_a_message_of_another_network_is_refused():
    with pytest.raises(WrongNetwork):
        chat.admit_message(sign(network=b"m" * 32), NETWORK)
    with pytest.raises(BadSignature):
        chat.admit_message(forged(network=b"m" * 32), b"m" * 32)


def test_the_longest_text_passes_and_one_byte_more_does_not():
    longest = "é" * (chat.TEXT_BYTES_MAX // 2)
    assert len(sign(longest, HEADS)) < chat.WIRE_BYTES_MAX
    assert chat.admit_message(sign(longest, HEADS), NETWORK).message.body.text == longest
    with pytest.raises(MessageTooLong):
        sign(longest + "x")
    with pytest.raises(MessageTooLong):
        chat.admit_message(forged(body=chat.Say(longest + "x")), NETWORK)
    with pytest.raises(MessageTooLong):
        chat.admit_message(bytes(chat.WIRE_BYTES_MAX + 1), NETWORK)


@pytest.mark.parametrize(
    "text", ["", " \n", "a\x00", "a\tb", "\x1b[2J", "a\x7f", "a\x85", "\ud800"]
)
def test_texts_that_could_harm_a_terminal_or_say_nothing_are_refused(text):
    with pytest.raises(TextRefused):
        sign(text)
    if text != "\ud800":
        with pytest.raises(TextRefused):
            chat.admit_message(forged(body=chat.Say(text)), NETWORK)


@pytest.mark.parametrize(
    "heads",
    [
        [HEADS[1], HEADS[0]],
        [HEADS[0], HEADS[0]],
        [cid_of(b"x", RAW)],
        [cid_of(b"x", DAG_PB)],
        [bytes(36)],
        [b"short"],
        [*HEADS, cid_of(b"one more")],
    ],
)
def test_heads_out_of_order_or_of_another_kind_are_refused(heads):
    with pytest.raises(MalformedMessage):
        chat.admit_message(forged(heads=heads), NETWORK)


def test_too_many_heads_cannot_be_signed():
    with pytest.raises(MalformedMessage):
        sign(heads=[*HEADS, cid_of(b"one more")])


TARGET = cid_of(b"a message")
BODIES = [
    chat.Say("an answer", TARGET),
    chat.Edit(TARGET, "other words"),
    chat.Retract(TARGET),
    chat.React(TARGET, "👍🏽"),
    chat.Share(b"t" * 32, ""),
    chat.Share(b"t" * 32, "look at this"),
    chat.Pin(TARGET, True),
    chat.Hide(TARGET, True, ""),
    chat.Ban(b"b" * 20, 9, "spam"),
    chat.Typing(),
    chat.Seen(TARGET),
]


@pytest.mark.parametrize("body", BODIES, ids=lambda body: type(body).__name__)
def test_whatever_a_message_says_comes_back_from_the_wire_and_from_its_block(body):
    admitted = chat.admit_message(sign(body), NETWORK)
    assert admitted.message.body == body
    assert message_of(admitted.block) == admitted.message


@pytest.mark.parametrize(
    ("body", "fault"),
    [
        (chat.Say("x", cid_of(b"a file", RAW)), MalformedMessage),
        (chat.Edit(bytes(36), "x"), MalformedMessage),
        (chat.Edit(TARGET, ""), TextRefused),
        (chat.React(TARGET, ""), TextRefused),
        (chat.React(TARGET, "two words"), TextRefused),
        (chat.React(TARGET, "x" * 33), MessageTooLong),
        (chat.Share(b"t" * 32, "\x1b[2J"), TextRefused),
        (chat.Hide(TARGET, True, "x" * 201), MessageTooLong),
        (chat.Ban(b"b" * 20, 9, "\x00"), TextRefused),
        (chat.Retract(b"short"), MalformedMessage),
    ],
)
def test_bodies_that_say_nothing_proper_are_refused(body, fault):
    with pytest.raises(fault):
        sign(body)
    with pytest.raises(fault):
        chat.admit_message(forged(body=body), NETWORK)


def test_a_message_cannot_end_before_it_begins():
    assert chat.admit_message(sign(time_ms=5, until_ms=6), NETWORK).message.until_ms == 6
    with pytest.raises(MalformedMessage):
        sign(time_ms=5, until_ms=5)


@given(st.binary(max_size=300))
def test_arbitrary_bytes_raise_nothing_but_chat_faults(data):
    with pytest.raises(chat.ChatFault):
        chat.admit_message(data, NETWORK)
    with pytest.raises(chat.ChatFault):
        message_of(data)


plain = st.recursive(
    st.none() | st.booleans() | st.integers(-(2**64), 2**64 - 1) | st.binary(max_size=40)
    | st.text(max_size=8) | st.just(dagcbor.Link(HEADS[0])),
    lambda inner: st.lists(inner, max_size=3),
    max_leaves=4,
)  # fmt: skip


@given(st.integers(0, 2), plain)
def test_a_block_with_any_value_in_any_field_raises_nothing_but_chat_faults(position, value):
    block = chat.admit_message(sign(heads=HEADS[:1]), NETWORK).block
    fields = dagcbor.decode(block, bytes_max=BLOCK_BYTES)
    if fields[position] == value and type(fields[position]) is type(value):
        return
    fields[position] = value
    with pytest.raises(chat.ChatFault):
        message_of(dagcbor.encode(fields))


@given(st.data())
def test_a_truncated_or_changed_message_is_never_admitted(data):
    wire = bytearray(sign(heads=HEADS[:2]))
    if data.draw(st.booleans()):
        wire = wire[: data.draw(st.integers(0, len(wire) - 1))]
    else:
        wire[data.draw(st.integers(0, len(wire) - 1))] ^= data.draw(st.integers(1, 255))
    with pytest.raises(chat.ChatFault):
        chat.admit_message(bytes(wire), NETWORK)
