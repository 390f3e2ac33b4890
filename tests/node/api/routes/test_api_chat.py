"""What nodes tell of messages, beside their signed bytes."""

from typing import get_args

from msgspec import to_builtins

from outcry import chat
from outcry.node.api.routes.chat import message_view
from outcry.primitives.ipfs.cid import cid_of, to_text
from tests.node.api.api_world import MARKET


def test_whatever_a_message_says_is_shown_in_json():
    target, account = cid_of(b"a message"), b"a" * 20
    expected = {
        chat.Say("words", target): {"type": "say", "text": "words", "answers": to_text(target)},
        chat.Edit(target, "other"): {"type": "edit", "text": "other", "target": to_text(target)},
        chat.Retract(target): {"type": "retract", "target": to_text(target)},
        chat.React(target, "+"): {"type": "react", "target": to_text(target), "sign": "+"},
        chat.Share(b"t" * 32, ""): {"type": "share", "transaction": "0x" + "74" * 32},
        chat.Pin(target, False): {"type": "pin", "target": to_text(target), "pinned": False},
        chat.Hide(target, True, "spam"): {
            "type": "hide",
            "target": to_text(target),
            "hidden": True,
            "reason": "spam",
        },
        chat.Ban(account, 9, ""): {"type": "ban", "banned": "0x" + "61" * 20, "banned_until_ms": 9},
        chat.Typing(): {"type": "typing"},
        chat.Seen(target): {"type": "seen", "target": to_text(target)},
    }
    assert {type(body) for body in expected} == set(get_args(chat.Body))
    for body, told in expected.items():
        message = chat.Message(b"n" * 32, MARKET, account, b"k" * 32, 1, 0, [], body, bytes(64))
        shown = to_builtins(message_view(target, message))
        for name in ("cid", "room", "account", "time_ms", "signed"):
            del shown[name]
        assert shown == told
