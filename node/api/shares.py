"""Per-client quotas of shared resources: connections, streams and buffered bytes.

    streams = Shares("streams", 512)
    with streams.hold(client) as held:
        if not held.more():
            raise streams.refusal(client)

A client may hold as much as would still be free: one alone up to half of the room, five together up
to five sixths, and the next client finds some. So no limit for each client has to be guessed,
and a busy one is not held back while nobody else needs the room. Switches share their buffers by
this rule: Choudhury and Hahne, "Dynamic queue length thresholds for shared-memory packet switches",
1998.
"""

from collections import Counter
from dataclasses import dataclass
from types import TracebackType
from typing import Self

from outcry.node.api.faults import ShareUsed
from outcry.node.faults import NotReady, RequestFault


@dataclass(frozen=True)
class SharesStatistics:
    """Something of which each client may use a share.

    held       in use by all clients
    most       the most that all clients together may use
    clients    clients that use some of it
    refused    times since start that a client was refused more
    """

    held: int
    most: int
    clients: int
    refused: int


class Shares:
    """A resource with a total limit, `most`, and a limit per client, `each`.

    `what` names it, in the plural.
    """

    def __init__(self, what: str, most: int, each: int | None = None) -> None:
        self._what = what
        self._most = most
        self._each = most if each is None else each
        self._by_client: Counter[str] = Counter()
        self._total = 0
        self._refused = 0

    def hold(self, client: str) -> "Held":
        """Nothing yet; what it grows to is given back when its block ends."""
        return Held(self, client)

    def take(self, client: str, amount: int) -> bool:
        """Whether `client` may hold so much more. It then does, until `give_back`."""
        wanted = self._by_client[client] + amount
        if wanted > min(self._each, self._most - self._total):
            self._refused += 1
            return False
        self._by_client[client] = wanted
        self._total += amount
        return True

    def give_back(self, client: str, amount: int) -> None:
        """End what `take` has begun, or a part of it."""
        self._total -= amount
        self._by_client[client] -= amount
        if not self._by_client[client]:
            del self._by_client[client]

    def of(self, client: str) -> int:
        """What `client` holds."""
        return self._by_client[client]

    def refusal(self, client: str) -> RequestFault:
        """Why `client` gets no more: it has its share, or others have everything."""
        if self.of(client):
            return ShareUsed(self._what)
        return NotReady(f"this node has no room for more {self._what}; use another one")

    def statistics(self) -> SharesStatistics:
        return SharesStatistics(self._total, self._most, len(self._by_client), self._refused)


class Held:
    """The part of a client's quota that one connection, request or stream holds."""

    __slots__ = ("_amount", "_client", "_shares")

    def __init__(self, shares: Shares, client: str) -> None:
        self._shares = shares
        self._client = client
        self._amount = 0

    def more(self, amount: int = 1) -> bool:
        """Whether there is room for so much more, which is held then."""
        if not self._shares.take(self._client, amount):
            return False
        self._amount += amount
        return True

    def less(self, amount: int) -> None:
        """Give a part back."""
        self._amount -= amount
        self._shares.give_back(self._client, amount)

    def release(self) -> None:
        """Give everything back."""
        if self._amount:
            self.less(self._amount)

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        _kind: type[BaseException] | None,
        _error: BaseException | None,
        _trace: TracebackType | None,
    ) -> None:
        self.release()
