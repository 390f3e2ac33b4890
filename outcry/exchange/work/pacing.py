"""Bounds the large envelopes that are under way on credit.

Work is charged only when it is done. Until then, a thousand owners with unused allowances would
all pass admission, and everybody else would wait behind their batches. This bound follows from the
state; that of `node.orders.backpressure.credit` follows from how fast the network is at present.
"""

from collections import Counter
from collections.abc import Callable
from typing import Final, NamedTuple

from outcry.exchange.admission import are_exits
from outcry.exchange.envelope import Admitted, SealedEnvelope
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX
from outcry.exchange.types.faults import Overdrawn
from outcry.primitives.sealing import PADDED_BYTES

SMALL_ACTIONS_MAX: Final = 2  # an envelope with so few is small, whatever they weigh
SMALL_UNITS_MAX: Final = 16  # and so is one whose actions weigh no more than this
PLACE_WORK: Final = 300  # one large envelope may be under way for so many units left for bursts
PLACES_ITEMS_MIN: Final = 50  # but so many always may; nodes take no more on credit: E117
OWNER_ITEMS_MAX: Final = 10  # an owner's further envelopes take no places from others
SHORT_SEAL_ACTIONS: Final = 16  # are expected of the shortest seal, which also has to be opened
RETRY_MS: Final = 1_000


def is_large(item: Admitted) -> bool:
    """Whether an envelope asks for much work, as far as a node can tell before it is opened."""
    if isinstance(item.transaction, SealedEnvelope):
        return len(item.transaction.sealed.cipher) >= PADDED_BYTES[1]
    actions = item.actions
    return len(actions) > SMALL_ACTIONS_MAX and sum(one.weight for one in actions) > SMALL_UNITS_MAX


def is_paced(item: Admitted) -> bool:
    """Whether an envelope may ask for much work. Even the shortest seal can hide many actions."""
    return isinstance(item.transaction, SealedEnvelope) or is_large(item)


def expected_actions(item: Admitted) -> int:
    """Return for how many actions a paced envelope counts before it is opened."""
    return len(item.actions) or (ACTIONS_ITEMS_MAX if is_large(item) else SHORT_SEAL_ACTIONS)


class Pace(NamedTuple):
    """What the state allows an account.

    covered         how many large envelopes its owner can have under way without credit;
                    negative if it has spent more than its fees and its recent refill
    paid            how many of those its saved fees cover by themselves
    places          how many of all owners may be under way before no credit is given
    open_orders     so many it can cancel in one envelope at any time
    reveals         so many of its short seals may be reveals, whose delay would cost their bonds
    """

    covered: int
    paid: int
    places: int
    open_orders: int
    reveals: int

    def spares(self, item: Admitted) -> bool:
        """Whether an envelope has only unsealed exits, and no more than there are open orders."""
        return 0 < len(item.actions) <= self.open_orders and are_exits(item.actions)


class LargeEnvelopes:
    """Counts large envelopes by owner, and the `places` that they take."""

    def __init__(self, owner_of: Callable[[bytes], bytes]) -> None:
        self.owner_of = owner_of
        self.places = 0
        self._by_owner: Counter[bytes] = Counter()
        self._owners: dict[bytes, bytes] = {}  # by envelope, which may arrive before its account

    def count(self, account: bytes) -> int:
        """Return the number of waiting envelopes from all accounts of this account's owner."""
        return self._by_owner[self.owner_of(account)]

    def add(self, envelope: bytes, account: bytes) -> None:
        """Count an envelope that begins to wait."""
        owner = self._owners[envelope] = self.owner_of(account)
        self.places += self._by_owner[owner] < OWNER_ITEMS_MAX
        self._by_owner[owner] += 1

    def discard(self, envelope: bytes) -> None:
        """Stop counting an envelope, if it was counted."""
        if (owner := self._owners.pop(envelope, None)) is None:
            return
        if left := self._by_owner.pop(owner) - 1:
            self._by_owner[owner] = left
        self.places -= left < OWNER_ITEMS_MAX


def check_pace(item: Admitted, pace: Pace, *under_way: LargeEnvelopes) -> bool:
    """Return whether a paced envelope would be on credit.

    Errors: `Overdrawn` if it is large, and there is no place for it.
    """
    if not is_large(item):
        return pace.covered <= 0 and not pace.reveals
    own = sum(one.count(item.transaction.account) for one in under_way)
    if own < pace.covered or pace.spares(item):
        return False
    if max(own, sum(one.places for one in under_way)) >= pace.places:
        raise Overdrawn("too slow a refill for a large batch while many others wait", RETRY_MS)
    return True
