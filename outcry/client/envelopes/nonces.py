"""Allocates the nonces of one trading key, for all programs that sign with it.

    nonces = Nonces(wallet, name)
    nonces.learn(account.next)      # what the exchange says
    nonce = await nonces.take()

The exchange keeps a window per key, so envelopes may arrive in any order. Programs that share a
wallet's file draw from one locked counter beside it, so they never take the same number.

A copy of the wallet on another machine has a counter of its own. So that a command there does not
disturb a bot here, the first few envelopes of each program take *brief* numbers, each the last of
sixteen, which a program that goes on leaves out. Two bots that share no file need a key each.

Numbers that were handed out are not used again, even when an envelope was refused: the gap is
harmless.
"""

from functools import partial
from typing import Final

from outcry.client.faults import AlreadyRunning, RecordUnusable
from outcry.client.wallet import Wallet
from outcry.exchange.money.nonces import NONCES_AHEAD_MAX

BRIEF_ITEMS_MAX: Final = 4  # a program's first envelopes; later ones count on
BRIEF_EVERY: Final = 16  # the last of every N numbers is brief
FENCE_NONCES: Final = 10_000  # a fence stands so far ahead of what other machines may have signed
COUNT_NONCES_MAX: Final = 1 << 62  # a node's higher count is not believed


class Nonces:
    """One program's access to the nonce counter with this `name` in a wallet's records."""

    def __init__(self, wallet: Wallet, name: str) -> None:
        self._wallet, self._name = wallet, f"{name}.nonce"
        self._counted = 0
        self._next = 0
        self._brief_left = BRIEF_ITEMS_MAX
        self._is_in_doubt = True  # whether a false count may have moved the counter
        self._has_rival = False
        self.collisions = 0
        self.proven: int | None = None
        """The exchange's count in a signed state, below which no node's word counts."""

    @property
    def is_brief(self) -> bool:
        """Whether the next number is a brief one, for which the exchange's count has to be new."""
        return self._brief_left > 0

    @property
    def is_shared(self) -> bool:
        """Whether a program with another counter may use this key, as only the exchange tells."""
        return self._has_rival or self._wallet.path is None

    def learn(self, counted: int) -> None:
        """The exchange has used no nonce from `counted` on."""
        self._counted = min(counted, COUNT_NONCES_MAX)

    async def take(self, ahead: int = 0) -> int:
        """A nonce that no program with this counter has taken, after leaving out `ahead`."""
        following = partial(self._following, ahead)
        try:
            return await self._wallet.store("networks").advance(self._name, following) - 1
        except (RecordUnusable, AlreadyRunning):  # a wallet in a read-only folder can still trade
            return following(0) - 1

    async def fence(self) -> int:
        """The nonce for a fence: above all that were taken here, or may have been elsewhere."""
        return await self.take(FENCE_NONCES)

    def is_fenced(self, nonce: int) -> bool:
        """Whether a fence of any program has overtaken this nonce."""
        return max(self._next, self._counted) - nonce > FENCE_NONCES // 2

    def collided(self, counted: int) -> None:
        """A node says that a nonce was taken, and that the exchange counts from `counted`."""
        self.collisions += 1
        self._has_rival = self._is_in_doubt = True
        self.learn(counted)

    def _following(self, ahead: int, stored: int) -> int:
        """Take a number, given the stored counter, and return the counter's next value."""
        lowest = max(stored, self._next)
        if self._is_in_doubt and lowest > self._counted + NONCES_AHEAD_MAX:
            lowest = self._counted  # the exchange would refuse all numbers from here on
        self._has_rival |= 0 < self._next <= lowest < self._counted
        nonce, self._is_in_doubt = max(lowest, self._counted, self.proven or 0) + ahead, False
        to_brief = (BRIEF_EVERY - 1 - nonce) % BRIEF_EVERY
        if self.is_brief:
            self._brief_left -= 1
            nonce += to_brief
        elif not to_brief:
            nonce += 1
        self._next = nonce + 1
        return self._next
