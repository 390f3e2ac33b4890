"""Limits in docs/trading/private-rooms.md."""

from outcry.chat._retention import LANE
from outcry.chat.private import _group, _letters, _speaking, _tending, _voices, shapes
from outcry.chat.sealed import PAYLOAD_SIZES
from outcry.cli.chat.terminal.rooms import _SOON_S
from outcry.cli.chat.terminal.session import MARKED_MEMBERS_MAX
from outcry.cli.wallet import commands
from tests.manual.figures.trading.page import constant

_NUMBERS = {2: "two", 4: "four", 5: "five", 6: "six"}
_SPANS = {1 / 24: "an hour", 1: "a day", 7: "week"}
_DAY_MS = 86_400_000
_asks = [_voices.ASK_MS_MIN * 16**times // 60_000 for times in range(_voices.ASKS_ITEMS_MAX)]
_calls = [
    _SPANS[_group.CALL_MS_MIN * 24**times / _DAY_MS] for times in range(_group.CALLS_ITEMS_MAX - 1)
]

FIGURES = [
    f"with up to {_NUMBERS[constant('src/calls/roster.ts', 'PEOPLE_MAX')]} people",
    f"| {_NUMBERS[constant('src/calls/roster.ts', 'FREE_PEOPLE_MAX')]} | nothing |",
    f"a heartbeat every {constant('src/calls/roster.ts', 'HEARTBEAT_MS') // 1_000} s",
    f"with up to {_NUMBERS[MARKED_MEMBERS_MAX]} members, what you have read",
    f"after {commands.DAYS_DEFAULT:.0f} days by default",
    f"reminds you in the last {_SPANS[_SOON_S * 1_000 / _DAY_MS]}",
    f"{_tending.MEMBERS_ITEMS_MAX} at a time, {shapes.ACCOUNTS_ITEMS_MAX} in its lifetime, with "
    f"{_letters.DEVICES_PER_ACCOUNT_MAX} devices each",
    f"after {_voices.SESSION_MESSAGES_MAX} messages, "
    f"after {_SPANS[_voices.SESSION_MS_MAX / _DAY_MS]}",
    f"its newest {_voices.SESSIONS_PER_DEVICE_MAX} keys",
    f"are replaced {_SPANS[_letters.FALLBACK_MS_MAX / _DAY_MS]} after their use",
    f"the newest {LANE.per_author:,} messages of a room, keys included, and at most "
    f"{LANE.per_minute} for each minute",
    f"are repeated after {' and after '.join(_calls)}, and end after "
    f"{_speaking.INVITATION_MS_MAX // _DAY_MS} days",
    f"get keys in advance | {_speaking.AHEAD_ITEMS_MAX};",
    f"after {_asks[0]}, {_asks[1]} and {_asks[2]} minutes",
    f"one of {_NUMBERS[len(PAYLOAD_SIZES)]} sizes",
]
EXPLAINED = {"up to 26 messages instead of one": "as many letters as 253 devices take"}
