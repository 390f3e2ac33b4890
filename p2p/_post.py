"""Schedules messages to validators: sent at once, or a little later in a batch.

    post = Post({VOTE: MessageKind("vote"), CHECKPOINT: MessageKind("checkpoint", wait_ms=30)})
    post.send(CHECKPOINT, payload, links)    # waits 30 ms at most,
    post.send(VOTE, payload, links)          # and leaves in one frame with this one,
    post.flush()                             # now; without this call, in the next turn

All links send in one turn; a link that cannot send at once has a task of its own.
"""

import math
from collections import Counter
from collections.abc import Iterable, Mapping

import trio

from outcry.p2p._link import Link
from outcry.p2p.configuration import MessageKind


class Post:
    """Tracks which links have messages to send and when, and counts what was sent by kind."""

    def __init__(self, kinds: Mapping[int, MessageKind]) -> None:
        self._kinds = kinds
        self._due_s: dict[Link, float] = {}
        self._next_s = math.inf
        self._timer = trio.CancelScope()  # unlike an event, a deadline can be taken back
        self._messages: Counter[int] = Counter()
        self._bytes: Counter[int] = Counter()

    def send(self, kind: int, payload: bytes, links: Iterable[Link]) -> bool:
        """Queue one message for each of `links`; False when none takes it."""
        taking = [link for link in links if link.send(kind, payload)]
        if not taking:
            return False
        self._messages[kind] += len(taking)
        self._bytes[kind] += len(taking) * len(payload)
        plan = self._kinds.get(kind)
        wait_ms = 0 if plan is None else plan.wait_ms
        due_s = trio.current_time() + wait_ms / 1_000 if wait_ms else -math.inf
        for link in taking:
            self._due_s[link] = min(due_s, self._due_s.get(link, math.inf))
        if due_s < self._next_s:
            self._timer.deadline = self._next_s = due_s
        return True

    def flush(self) -> None:
        """Have links send what is due."""
        if not self._due_s:
            return
        now_s = trio.current_time()
        if now_s < self._next_s:
            return
        for link in [link for link, due_s in self._due_s.items() if due_s <= now_s]:
            del self._due_s[link]
            link.flush()
        self._timer.deadline = self._next_s = min(self._due_s.values(), default=math.inf)

    async def run(self) -> None:
        """Flush what falls due and nobody else has flushed, for ever."""
        while True:
            with trio.CancelScope(deadline=self._next_s) as self._timer:
                await trio.sleep_forever()
            self.flush()

    def messages(self) -> dict[str, int]:
        """How many were sent, by the kind's name."""
        return {self._name(kind): count for kind, count in self._messages.items()}

    def bytes(self) -> dict[str, int]:
        """Bytes of them, by the kind's name."""
        return {self._name(kind): count for kind, count in self._bytes.items()}

    def _name(self, kind: int) -> str:
        plan = self._kinds.get(kind)
        return str(kind) if plan is None else plan.name
