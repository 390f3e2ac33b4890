"""What Python makes of fixed inputs in public rooms, for tests of `@outcry/protocol/chat`."""

import random

import msgspec

from outcry import chat
from outcry.chat.bodies import Attach, check_body, described
from outcry.chat.faults import ChatFault
from outcry.chat.message import decode_message
from outcry.chat.timeline import Heard, Timeline
from outcry.exchange.types.file_request import KeepFile, sign_file_request
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import RAW, cid_of, to_text
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1, UNIXFS_V1_2025, Cutter, Profile
from outcry.primitives.text.human_text import pasted

NETWORK, ACCOUNT, SEED = b"n" * 32, b"a" * 20, b"s" * 32
KEY = SigningKey(SEED)
ROOM, TIME_MS = "#lounge", 1_800_000_000_000
CIDS = [cid_of(bytes([number])) for number in range(8)]
BODIES = [
    chat.Say("a"),
    chat.Say("\ufeffברכה \u202e👨‍👩‍👧\nsecond line", CIDS[0]),
    chat.Edit(CIDS[1], "other words"),
    chat.Retract(CIDS[2]),
    chat.React(CIDS[3], "👍"),
    chat.Share(b"t" * 32, ""),
    chat.Pin(CIDS[4], True),
    chat.Hide(CIDS[5], False, "a mistake"),
    chat.Say("🙂" * 512),
    chat.Ban(b"b" * 20, TIME_MS + 1, ""),
    chat.Typing(),
    chat.Seen(CIDS[6]),
]
WORDS = [
    "",
    " \n",
    "\u3000",
    "\ufeff",
    "\u200b",
    "a\tb",
    "a\x7f",
    "\x85",
    "a b",
    "é" * 16,
    "é" * 17,
]
PASTED = ["a\tb\n🙂\t\tc\t", "a\r\nb\rc\x0bd\x85e\u2028f", "\x00a\x1b\tb\x9f", "12345678\t9"]
NARROW = [Profile(version, chunk_bytes=4, width=3) for version in (0, 1)]  # trees of many levels
FILES = [
    *((profile, size) for profile in NARROW for size in (0, 4, 5, 12, 13, 37, 109)),
    *((profile, 1_100_000) for profile in (UNIXFS_V1, UNIXFS_V0, UNIXFS_V1_2025)),
]


def hexed(data):
    return "0x" + data.hex()


def body_of(body):
    """As TypeScript has it."""
    names = {"banned": "account", "banned_until_ms": "untilMs"}
    return {names.get(name, name): value for name, value in described(body).items()}


def code_of(check, *arguments):
    try:
        check(*arguments)
    except ChatFault as fault:
        return fault.code
    return None


def messages():
    for number, body in enumerate(BODIES):
        heads, until_ms = CIDS[: number % 9], number % 2 * (TIME_MS + 1)
        wire = chat.sign_message(
            KEY, NETWORK, ROOM, ACCOUNT, TIME_MS, heads, body, until_ms=until_ms
        )
        said = {"heads": [to_text(head) for head in heads], "body": body_of(body)}
        yield {
            "said": {"room": ROOM, "timeMs": TIME_MS, "untilMs": until_ms, **said},
            "wire": hexed(wire),
            "cid": to_text(chat.admit_message(wire, NETWORK).cid),
        }


def refused():
    wire = chat.sign_message(KEY, NETWORK, ROOM, ACCOUNT, TIME_MS, CIDS[:2], chat.Say("a"))
    message = decode_message(wire)
    changes = [
        {"room": "#other"},
        {"account": b"b" * 20},
        {"network": b"m" * 32},
        {"key": b"k" * 31},
        {"heads": message.heads[::-1]},
        {"heads": [cid_of(b"", RAW)]},
        {"until_ms": TIME_MS},
        {"body": chat.Say("b")},
        {"body": chat.Say("\x1b")},
        {"body": chat.Say("a" * 2_049)},
        {"body": Attach(CIDS[0], b"k" * 32, 1, "a")},
    ]
    changed = [codec.encode(msgspec.structs.replace(message, **change)) for change in changes]
    for other in (*changed, wire[:-1], wire + b"\x00", b"", b"\x01"):
        yield {"wire": hexed(other), "code": code_of(chat.admit_message, other, NETWORK)}


def talk(seed):
    """Three accounts say anything about anything, often at the same time."""
    draw = random.Random(seed)
    accounts = [bytes([number]) * 20 for number in range(3)]
    heard = []
    for number in range(60):
        about = draw.choice(heard) if heard else Heard(CIDS[0], accounts[0], 0, chat.Typing())
        target, time_ms = about.cid, number // 4 + draw.randrange(3)
        bodies = {
            chat.Say(f"say {number}"): 3,
            chat.Say(f"answer {number}", target): 3,
            chat.Share(b"t" * 32, ""): 1,
            chat.Edit(target, f"edit {number}"): 5,
            chat.Retract(target): 2,
            chat.React(target, draw.choice("ab")): 5,
            chat.Pin(target, draw.random() < 0.7): 2,
            chat.Hide(target, draw.random() < 0.5, draw.choice(["", "rude"])): 1,
            chat.Ban(about.account, draw.choice([0, time_ms + 3]), ""): 1,
        }
        [body] = draw.choices(list(bodies), list(bodies.values()))
        account = draw.choice([about.account, *accounts])
        heard.append(Heard(cid_of(f"{seed} {number}".encode()), account, time_ms, body))
    return heard


def timeline_of(heard):
    timeline = Timeline()
    for one in heard:
        timeline.add(one)
    lines = [line for one in heard if (line := timeline.line(one.cid))]
    return {
        "heard": [
            [to_text(one.cid), hexed(one.account), one.time_ms, body_of(one.body)] for one in heard
        ],
        "lines": [
            [
                line.text,
                line.is_edited,
                line.is_pinned,
                line.hidden,
                [[sign, [hexed(one) for one in who]] for sign, who in line.reactions.items()],
                [each.text for each in timeline.thread(line.cid)],
            ]
            for line in lines
        ],
        "pinned": [to_text(line.cid) for line in timeline.pinned()],
    }


def file_of(profile, size):
    """Byte `n` of the file is `n` modulo 251."""
    cutter = Cutter(profile)
    *_, (root, _) = *cutter.add(bytes(at % 251 for at in range(size))), *cutter.finish()
    cut = {"version": profile.version, "chunkBytes": profile.chunk_bytes, "width": profile.width}
    return {"profile": cut, "size": size, "cid": to_text(root)}


def vectors():
    worded = [body for text in WORDS for body in (chat.Say(text), chat.React(CIDS[0], text))]
    worded += [chat.Hide(CIDS[0], True, "a" * size) for size in (200, 201)]
    keep = KeepFile(ACCOUNT, KEY.public, cid_of(b"", RAW), "é.pdf", 70_000, TIME_MS)
    return {
        "signer": {"network": hexed(NETWORK), "account": hexed(ACCOUNT), "secret": hexed(SEED)},
        "messages": list(messages()),
        "refused": list(refused()),
        "words": [{"body": body_of(body), "code": code_of(check_body, body)} for body in worded],
        "pasted": [[text, pasted(text)] for text in PASTED],
        "timelines": [timeline_of(talk(seed)) for seed in range(4)],
        "files": [file_of(*one) for one in FILES],
        "keep": {
            "file": {"cid": to_text(keep.cid), "name": keep.name, "size": keep.size},
            "timeMs": TIME_MS,
            "wire": hexed(sign_file_request(keep, KEY, NETWORK)),
        },
    }
