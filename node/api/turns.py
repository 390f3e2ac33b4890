"""Round-robin scheduling of the node's processor time among clients.

    nursery.start_soon(turns.run)
    await turns.wait(client)      # then look at what the client sent

Everything in a node shares one loop, which runs all tasks that can go on before it looks for news:
if a thousand connections have sent something, all else waits for a thousand answers. So in each
round of the loop one piece of what clients sent is processed, of one client after the other,
however many connections each has.
"""

from collections import deque
from itertools import islice

import trio


class Turns:
    """A round-robin queue of waiting clients; the client at the front is next."""

    def __init__(self, per_round: int = 1) -> None:
        self._per_round = per_round  # different clients
        self._waiting: dict[str, deque[trio.Event]] = {}
        self._some = trio.Event()
        self._is_free = False

    async def wait(self, client: str) -> None:
        """Return when it is this client's turn."""
        if self._is_free:
            self._is_free = False
            self._some.set()
            return
        turn = trio.Event()
        self._waiting.setdefault(client, deque()).append(turn)
        self._some.set()
        await turn.wait()

    async def run(self) -> None:
        """Give a turn in each round of the loop, until cancelled."""
        while True:
            while not self._waiting:
                self._some = trio.Event()
                self._is_free = True  # the next one need not wait, and has this round
                await self._some.wait()
            for client in list(islice(self._waiting, self._per_round)):
                turns = self._waiting.pop(client)
                turns.popleft().set()
                if turns:
                    self._waiting[client] = turns  # behind the others
            await trio.lowlevel.checkpoint()
