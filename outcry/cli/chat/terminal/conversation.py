"""The messages of a room as a terminal shows them, with numbers that the user can type.

    conversation = Conversation(own_account)
    print(conversation.hear(message))
    line = conversation.find("12")

Each message with a text gets the next number. Others are shown as events about such a message: an
edit, a reaction, a decision of a moderator.
"""

import re
import time
from datetime import datetime
from typing import TYPE_CHECKING, Final

from outcry.chat import Ban, Edit, Hide, Pin, React, Retract, Say, Share, Typing
from outcry.chat.bodies import Attach
from outcry.chat.timeline import Heard, Line, Timeline
from outcry.primitives.ipfs.cid import from_text, to_text
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from collections.abc import Iterable

    from outcry.client import ChatView

Text = list[tuple[str, str]]
"""Pieces as (style, text): "dim", "name", "own", "notice", "card", empty, or colours."""

NUMBERED_ITEMS_MAX: Final = 10_000  # older messages lose their numbers
NUMBER_DIGITS_MAX: Final = 18  # no message and no order has a longer one
QUOTE_CHARS_MAX: Final = 40  # of the message that an answer quotes
ADDRESS_CHARS: Final = 6  # 0x and four digits, beside a name
_INDENT: Final = " " * 12  # of the further lines of a text
_SHARED: Final = re.compile(r"/ipfs/(b[a-z2-7]{58}|Qm[1-9A-HJ-NP-Za-km-z]{44})\b")  # a file
_REST_S_MIN: Final = 0.1
_PICTURE: Final = re.compile(r"\.(png|jpe?g|gif|webp)\b", re.IGNORECASE)


class Conversation:
    """The messages of a room and their numbers. `own` is the user's account."""

    def __init__(self, own: str = "", *, is_numbered: bool = True) -> None:
        self.timeline = Timeline()
        self.blocked: set[str] = set()
        """Accounts whose messages the user does not want to see."""
        self._own = own
        self._is_numbered = is_numbered
        self._names: dict[str, str] = {}
        self._numbers: dict[bytes, int] = {}
        self._cids: dict[int, bytes] = {}
        self._keys: dict[str, bytes] = {}  # of encrypted files, by their CID
        self._until_ms: dict[bytes, int] = {}  # of messages that are deleted at a time

    def strangers(self, messages: "Iterable[ChatView]") -> list[str]:
        """Accounts whose names are not known yet."""
        return list(dict.fromkeys(m.account for m in messages if m.account not in self._names))

    def call(self, accounts: "Iterable[str]", names: dict[str, str]) -> None:
        """Take the names of accounts; one without a name is shown by its address."""
        for account in accounts:
            self._names[account] = names.get(account, "")

    def who(self, account: str) -> str:
        """How an account is shown."""
        name = self._names.get(account, "")
        return f"{name} ({account[:ADDRESS_CHARS]})" if name else account[:10]

    def find(self, number: str) -> Line | None:
        """The message with a number that the user typed, if there is one."""
        cid = self._cids.get(typed_number(number.strip("[]")))
        return None if cid is None else self.timeline.line(cid)

    def rest_s(self, line: Line) -> float:
        """Seconds until a message is deleted, which its edits must not outlast; 0: never."""
        until_ms = self._until_ms.get(line.cid, 0)
        return max(_REST_S_MIN, until_ms / 1_000 - time.time()) if until_ms else 0

    def shared(self, line: Line) -> tuple[str, bytes] | None:
        """CID and key of the file that a message shares, if any. A public file has an empty key."""
        found = _SHARED.search(line.text)
        if found is None:
            return None
        try:
            from_text(found[1])
        except ValueError:  # not a real CID
            return None
        return found[1], self._keys.get(found[1], b"")

    def hear(self, message: "ChatView") -> Text:
        """The text to show for a new message; empty for some."""
        cid, account = from_text(message.cid), bytes.fromhex(message.account[2:])
        before, body = self._referenced(message), message.body
        if isinstance(body, Attach):
            file = to_text(body.cid)
            self._keys[file] = body.key
            body = Say(f"{body.name}: /ipfs/{file}")
        heard = Heard(cid, account, message.time_ms, body)
        self.timeline.add(heard)
        if message.until_ms:
            self._until_ms[cid] = message.until_ms
        if message.account in self.blocked:
            return []
        if isinstance(body, Say | Share):
            number = self._numbers.setdefault(cid, len(self._numbers) + 1)
            self._cids[number] = cid
            self._cids.pop(number - NUMBERED_ITEMS_MAX, None)
            line = self.timeline.line(cid)
            return [] if line is None or line.hidden is not None else self.shown(line)
        is_hidden = before is not None and before.hidden is not None
        if isinstance(body, Edit | React) and (is_hidden or self.timeline.is_banned(heard)):
            return []
        text = self._describe(message, before)
        return [("dim", f"{_clock(message.time_ms)} {text}")] if text else []

    def shown(self, line: Line) -> Text:
        """A message in its present state."""
        account = "0x" + line.account.hex()
        style = "own" if account == self._own else "name"
        text: Text = [
            ("dim", f"{_clock(line.time_ms)} {self._number(line.cid)}"),
            (style, self.who(account)),
            ("", ": "),
        ]
        if line.answers is not None and (answered := self.timeline.line(line.answers)) is not None:
            text.append(("dim", f"{self._number(line.answers)}{self._quote(answered)} "))
        text.append(("notice" if self._is_called(line.text) else "", inset(line.text)))
        if line.transaction is not None:
            text.append(("card", f" (order 0x{line.transaction[:4].hex()}…)"))
        marks = [f"{harmless(sign)} {len(who)}" for sign, who in line.reactions.items()]
        marks += ["edited"] * line.is_edited + ["pinned"] * line.is_pinned
        if marks:
            text.append(("dim", f"  ({', '.join(marks)})"))
        if (shared := self.shared(line)) is not None:
            cid, key = shared
            opened = f" --key 0x{key.hex()}" if key else ""
            text.append(("dim", f"\n{_INDENT}to download it: outcry file get {cid}{opened}"))
            if self._is_numbered and _PICTURE.search(line.text):
                number = self._numbers.get(line.cid, 0)
                text.append(("dim", f"\n{_INDENT}to see it here: /look {number}"))
        return text

    def quoted(self, message: "ChatView") -> Text:
        """A message that may be old, without a number."""
        return [
            ("dim", f"{_clock(message.time_ms)} "),
            ("name", self.who(message.account)),
            ("", f": {inset(message.text)}"),
        ]

    def _is_called(self, words: str) -> bool:
        """Whether the text mentions the user, as in @alice."""
        name = self._names.get(self._own, "")
        return bool(name) and re.search(rf"@{name}\b", words) is not None

    def _number(self, cid: bytes) -> str:
        """The number that the user can type for a message."""
        return f"[{self._numbers.get(cid, 0)}] " if self._is_numbered else ""

    def _quote(self, line: Line) -> str:
        """The beginning of a message, as a quotation."""
        words = harmless(line.text).replace("\n", " ")
        return f"“{words[:QUOTE_CHARS_MAX]}{'…' * (len(words) > QUOTE_CHARS_MAX)}”"

    def _referenced(self, message: "ChatView") -> Line | None:
        """The message to which another one refers, as it was before."""
        target = getattr(message.body, "target", None)
        return None if target is None else self.timeline.line(target)

    def _describe(self, message: "ChatView", about: Line | None) -> str:
        who = self.who(message.account)
        what = "" if about is None else self._number(about.cid).strip() or self._quote(about)
        match message.body:
            case Edit(_, text) if about and about.account.hex() == message.account[2:]:
                return f"{who} edited {what}: {inset(text)}"
            case React(_, sign) if about:
                return f"{who} {harmless(sign)} {what}"
            case Retract() if about and about.account.hex() == message.account[2:]:
                return f"{who} deleted {what}"
            case Pin(_, pinned) if about:
                return f"{who} {'pinned' if pinned else 'unpinned'} {what}"
            case Hide(_, hidden, reason) if about:
                why = f": {inset(reason)}" if reason else ""
                return f"{who} {'hid' if hidden else 'showed'} {what}{why}"
            case Ban(account, until_ms, reason):
                banned = self.who("0x" + account.hex())
                why = f": {inset(reason)}" if reason else ""
                until = f"banned {banned} until {_clock(until_ms)}" if until_ms else f"let {banned}"
                return f"{who} {until}{why}" if until_ms else f"{who} {until} speak again{why}"
            case Typing():
                return ""
        return ""


def typed_number(text: str) -> int:
    """The number that the user typed; -1 for anything else."""
    is_one = text.isascii() and text.isdigit() and len(text) <= NUMBER_DIGITS_MAX
    return int(text) if is_one else -1


def inset(text: str) -> str:
    """A stranger's text, indented so that its further lines cannot look like other messages."""
    return harmless(text).replace("\n", f"\n{_INDENT}")


def plain(text: Text) -> str:
    """The text without its styles."""
    return "".join(piece for _, piece in text)


def _clock(time_ms: int) -> str:
    """A time in this machine's time zone, with the date unless it is today."""
    try:
        moment = datetime.fromtimestamp(time_ms / 1_000).astimezone()
    except (OverflowError, ValueError, OSError):
        return "the end of time"  # a message can contain a time beyond the calendar
    is_today = moment.date() == datetime.now().astimezone().date()
    return moment.strftime("%H:%M" if is_today else "%Y-%m-%d %H:%M")
