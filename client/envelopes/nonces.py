"""Allocates nonces when many envelopes of one key are in flight at once.

    nonces = Nonces()
    nonces.learn(account.next)      # what the exchange says; never goes back
    nonce = nonces.take()

The exchange keeps a window per key, so envelopes may arrive in any order. Several programs may sign
with one wallet, and know nothing of each other. They share the numbers by a rule:

- The first few envelopes of a program take *brief* numbers, each the last of sixteen. A program
  that goes on leaves those out, so a command takes no number away from the bot beside it.
- Then a program counts on, one by one.
- If a number turns out to be taken, another program counts on as well. From then on each takes
  every fourth number, beginning by chance.

Numbers that were handed out are not used again, even when an envelope was refused: the gap is
harmless.
"""

import secrets

BRIEF_ITEMS_MAX = 4  # a program's first envelopes; later ones count on
BRIEF_EVERY = 16  # the last of every N numbers is brief
BRIEF_CHOICES = 4  # one of the next N brief numbers, by chance; twice as many per collision
DOUBLINGS_ITEMS_MAX = 3  # so the exchange's window has room for what others have under way
LANES = 4  # programs that can count on side by side; more sign again now and then
FENCE_NONCES = 10_000  # a fence stands so far ahead: a program that is gone may have signed as many


class Nonces:
    """The nonce counter of one trading key in this process."""

    def __init__(self) -> None:
        self._next: int | None = None
        self._next_brief = 0
        self._briefly = 0
        self._lane: int | None = None
        self._collisions = 0
        self._fence = 0

    @property
    def is_known(self) -> bool:
        """Whether the exchange's count was learned."""
        return self._next is not None

    @property
    def is_shared(self) -> bool:
        """Whether another program counts on with this key; what it uses has to be learned."""
        return self._lane is not None

    @property
    def collisions(self) -> int:
        """How often a nonce turned out to be taken."""
        return self._collisions

    def learn(self, lowest: int) -> None:
        """The exchange has used everything it counts below `lowest`."""
        self._next = lowest if self._next is None else max(self._next, lowest)

    def take(self) -> int:
        """A nonce that this process never used. `learn` must have been called."""
        if self._next is None:
            raise RuntimeError("the exchange's count is not known yet")
        if self._briefly < BRIEF_ITEMS_MAX:
            self._briefly += 1
            return self._take_brief(self._next)
        nonce = self._next
        while _is_brief(nonce) or self._lane not in (None, nonce % LANES):
            nonce += 1
        self._next = nonce + 1
        return nonce

    def fence(self) -> int:
        """The nonce for a fence: above all that this process took, and what others may have."""
        self._fence = max(self.take(), self._next_brief) + FENCE_NONCES
        self.learn(self._fence + 1)
        return self._fence

    def is_fenced(self, nonce: int) -> bool:
        """Whether an envelope with this nonce is older than a fence, and must not come back."""
        return nonce < self._fence

    def collided(self, nonce: int, lowest: int) -> None:
        """`nonce` was taken by another program; the exchange now counts from `lowest`."""
        self._collisions += 1
        self.learn(lowest)
        if _is_brief(nonce):
            self._briefly = max(0, self._briefly - 1)
        else:
            self._lane = secrets.randbelow(LANES)

    def _take_brief(self, lowest: int) -> int:
        ahead = BRIEF_CHOICES << min(self._collisions, DOUBLINGS_ITEMS_MAX)
        group = max(lowest, self._next_brief) // BRIEF_EVERY + secrets.randbelow(ahead)
        self._next_brief = (group + 1) * BRIEF_EVERY
        return self._next_brief - 1


def _is_brief(nonce: int) -> bool:
    return nonce % BRIEF_EVERY == BRIEF_EVERY - 1
