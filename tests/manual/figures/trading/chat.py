"""Limits in docs/trading/chat.md, every command of a room, and the fields of every message."""

import re

from outcry.chat import CLOCK_SKEW_MS_MAX, bodies
from outcry.chat._rates import POSTS_BURST_MAX
from outcry.chat._retention import DECISIONS, MESSAGE_BOUNDS
from outcry.chat.discussions import DISCUSSION_BOUNDS
from outcry.cli.chat.terminal.pictures import FORMATS, PICTURE_BYTES_MAX
from outcry.features.names.rules import NAMES_PER_OWNER_ITEMS_MAX, REST_MS
from outcry.features.names.types import PersonName
from outcry.features.rooms.rules import BOND_RATIO, ROOMS_ITEMS_MAX
from outcry.features.rooms.types import ABOUT_CHARS_MAX, MODERATORS_ITEMS_MAX, SLOW_MS_MAX, RoomName
from outcry.node.chat.speakers import POSTS_PER_MINUTE, POSTS_PER_MINUTE_KNOWN
from outcry.node.risk.assessment import DAYS_MAX

_WORDS = {2: "two"}
_SPANS = {60_000: "a minute", 3_600_000: "an hour"}
_PARTS = {10: "a tenth"}
_NAME = re.compile("[a-z][a-z0-9_]{2,19}")
assert _NAME.pattern in str(PersonName.__metadata__[0].pattern)
assert _NAME.pattern.replace("_", "-") in str(RoomName.__metadata__[0].pattern)
assert DAYS_MAX == 365
assert MESSAGE_BOUNDS.per_minute == POSTS_PER_MINUTE_KNOWN


def _row(body: type) -> str:
    """The type of a message and its fields, as the table on the page begins."""
    fields = [f"`{bodies._NAMES.get(name, name)}`" for name in body.__struct_fields__]
    return f"| `{body.__name__.lower()}` | {', '.join(fields)}{' ' * bool(fields)}|"


FIGURES = [
    f"keep {DISCUSSION_BOUNDS.in_room:,} messages, and at most "
    f"{DISCUSSION_BOUNDS.per_author} of one account",
    *(_row(body) for body in bodies.Body.__args__),
    f"a text of up to {bodies.TEXT_BYTES_MAX:,} bytes",
    f"a reaction of up to {bodies.SIGN_BYTES_MAX} bytes",
    "A name has 3 to 20 characters: small letters, digits and `_`, with a letter first",
    f"stays reserved for you for {REST_MS // 86_400_000} days",
    f"You can have {_WORDS[NAMES_PER_OWNER_ITEMS_MAX]} names, reserved ones included",
    f"describes the room in up to {ABOUT_CHARS_MAX} characters",
    f"two messages of one account, up to {_SPANS[SLOW_MS_MAX]}",
    f"change the moderators, up to {MODERATORS_ITEMS_MAX}. ",
    f"It is {_PARTS[BOND_RATIO]} of a validator's minimum stake",
    f"There can be {ROOMS_ITEMS_MAX} rooms",
    f"{POSTS_PER_MINUTE_KNOWN} a minute if the owner has traded or has a stake, "
    f"otherwise {POSTS_PER_MINUTE}; up to {POSTS_BURST_MAX} at once",
    f"the newest {MESSAGE_BOUNDS.in_room:,}, "
    f"and up to {MESSAGE_BOUNDS.per_author:,} of one account",
    f"the newest {DECISIONS.in_room:,}, and up to {DECISIONS.per_author} of one account",
    f"{', '.join(FORMATS[:-1])} and {FORMATS[-1]}, up to {PICTURE_BYTES_MAX // 10**6} MB",
    f"within {_SPANS[CLOCK_SKEW_MS_MAX]} of their own clock",
]
