"""Typing indicators and read receipts. Nodes do not store them.

presence = Presence(own_account)
presence.hear(message, now_s)
presence.line(now_s, who)                  # "alice is writing", "read by bob", or nothing
sign = presence.due(typed, now_s)          # a sign to send to others, now and then
"""

from typing import TYPE_CHECKING, Final

from outcry.chat import Say, Seen, Share, Typing
from outcry.chat.bodies import Attach, Passing
from outcry.primitives.ipfs.cid import from_text

if TYPE_CHECKING:
    from collections.abc import Callable

    from outcry.client import ChatView

WRITING_S: Final = 15.0  # after its last sign, an account no longer counts as writing
SIGN_PAUSE_S: Final = 10.0  # between two signs of one kind
PRESENT_S: Final = 60.0  # after the last key press, the user still counts as reading
READ_ITEMS_MAX: Final = 1_000  # after the user's own message; marks on later ones do not count
NAMES_ITEMS_MAX: Final = 3  # more: "and 5 others"


class Presence:
    """The typing indicators and read receipts of the other accounts in one room, and the user's.

    With `marks`, others see what the user has read. That is only for small groups: nodes cannot
    tell such a mark from a message, and limit the messages of a private room.
    """

    def __init__(self, own: str) -> None:
        self.marks = False
        self._own = own
        self._writing: dict[str, float] = {}  # account -> the time when its sign ends
        self._since: set[bytes] = set()  # the user's last message, and all after it
        self._readers: dict[str, None] = {}  # accounts that have read one of these
        self._unread = b""
        self._typed = ""
        self._active_s = float("-inf")
        self._sent_s: dict[type, float] = {}

    def hear(self, message: "ChatView", now_s: float) -> None:
        """Take a message or a sign from the room."""
        cid, account, body = from_text(message.cid), message.account, message.body
        if isinstance(body, Typing):
            self._writing[account] = now_s + WRITING_S
        elif isinstance(body, Seen):
            if body.target in self._since and account != self._own:
                self._readers[account] = None
        elif isinstance(body, Say | Share | Attach):
            self._writing.pop(account, None)
            if account == self._own:
                self._since, self._readers, self._unread = {cid}, {}, b""
            else:
                self._unread = cid
                if self._since and len(self._since) < READ_ITEMS_MAX:
                    self._since.add(cid)

    def line(self, now_s: float, who: "Callable[[str], str]") -> str:
        """A line about the other accounts, or nothing."""
        # The terminal calls this from another thread, so nothing is changed here.
        known = list(self._writing.items())
        writing = [one for one, until_s in known if now_s < until_s and one != self._own]
        if writing:
            return f"{_listed(writing, who)} {'is' if len(writing) == 1 else 'are'} writing"
        readers = list(self._readers)
        return f"read by {_listed(readers, who)}" if readers else ""

    def enter(self, now_s: float) -> None:
        """The user has joined, and reads the newest messages."""
        self._active_s = now_s

    def due(self, typed: str, now_s: float) -> Passing | None:
        """The sign to send now, if any; call it about once a second with the line of input.
        A command gives no sign."""
        if typed != self._typed:
            self._typed, self._active_s = typed, now_s
            if typed and not typed.startswith("/") and self._is_time(Typing, now_s):
                return Typing()
        is_here = now_s < self._active_s + PRESENT_S
        if self.marks and self._unread and is_here and self._is_time(Seen, now_s):
            read, self._unread = self._unread, b""
            return Seen(read)
        return None

    def _is_time(self, sign: type, now_s: float) -> bool:
        """Whether a sign of this kind may be sent again; if so, its time is noted."""
        if now_s < self._sent_s.get(sign, float("-inf")) + SIGN_PAUSE_S:
            return False
        self._sent_s[sign] = now_s
        return True


def _listed(accounts: list[str], who: "Callable[[str], str]") -> str:
    """The first accounts by name, and the number of others."""
    named = [who(one) for one in accounts[:NAMES_ITEMS_MAX]]
    more = len(accounts) - len(named)
    return ", ".join(named) + (f" and {more} more" if more else "")
