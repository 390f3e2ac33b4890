"""What nodes tell of messages, beside their signed bytes."""

from typing import get_args

from msgspec import to_builtins

from outcry.chat import (
    Ban,
    Body,
    Edit,
    Hide,
    Message,
    Pin,
    React,
    Retract,
    Say,
    Seen,
    Share,
    Typing,
)
from outcry.node.api.routes.chat import message_view
from outcry.primitives.ipfs.cid import cid_of, to_text
from tests.node.api.api_world import MARKET


def test_whatever_a_message_says_is_shown_in_json():
    target, account = cid_of(b"a message"), b"a" * 20
    expected = {
        Say("words", target): {"type": "say", "text": "words", "answers": to_text(target)},
        Edit(target, "other"): {"type": "edit", "text": "other", "target": to_text(target)},
        Retract(target): {"type": "retract", "target": to_text(target)},
        React(target, "+"): {"type": "react", "target": to_text(target), "sign": "+"},
        Share(b"t" * 32, ""): {"type": "share", "transaction": "0x" + "74" * 32},
        Pin(target, False): {"type": "pin", "target": to_text(target), "pinned": False},
        Hide(target, True, "spam"): {
            "type": "hide",
            "target": to_text(target),
            "hidden": True,
            "reason": "spam",
        },
        Ban(account, 9, ""): {"type": "ban", "banned": "0x" + "61" * 20, "banned_until_ms": 9},
        Typing(): {"type": "typing"},
        Seen(target): {"type": "seen", "target": to_text(target)},
    }
    assert {type(body) for body in expected} == set(get_args(Body))
    for body, told in expected.items():
        message = Message(b"n" * 32, MARKET, account, b"k" * 32, 1, 0, [], body, bytes(64))
        shown = to_builtins(message_view(target, message))
        for name in ("cid", "room", "account", "time_ms", "signed"):
            del shown[name]
        assert shown == told
