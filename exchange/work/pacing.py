"""Bounds the large envelopes that are under way on credit.

Work is charged only when it is done. Until then, a thousand owners with unused allowances would
all pass admission, and everybody else would wait behind their batches.
"""

from collections import Counter
from typing import Final, NamedTuple

from outcry.exchange.admission import are_exits
from outcry.exchange.envelope import Admitted, SealedEnvelope
from outcry.exchange.types.faults import Overdrawn
from outcry.primitives.sealing import PADDED_BYTES

SMALL_ACTIONS_MAX: Final = 2  # an envelope with so few is small, whatever they weigh
SMALL_UNITS_MAX: Final = 16  # and so is one whose actions weigh no more than this
PLACE_WORK: Final = 300  # one large envelope may be under way for so many units left for bursts
PLACES_ITEMS_MIN: Final = 50  # but so many always may; nodes take no more on credit: E117
ACCOUNT_ITEMS_MAX: Final = 10  # an account's further envelopes take no places from others
RETRY_MS: Final = 1_000


def is_large(item: Admitted) -> bool:
    """Whether an envelope asks for much work, as far as a node can tell before it is opened."""
    if isinstance(item.transaction, SealedEnvelope):
        return len(item.transaction.sealed.cipher) >= PADDED_BYTES[1]
    actions = item.actions
    return len(actions) > SMALL_ACTIONS_MAX and sum(one.weight for one in actions) > SMALL_UNITS_MAX


class Pace(NamedTuple):
    """What the state allows an account.

    covered         how many large envelopes its owner can have under way without credit
    places          how many of all owners may be under way before no credit is given
    open_orders     so many it can cancel in one envelope at any time
    """

    covered: int
    places: int
    open_orders: int


class LargeEnvelopes:
    """Counts large envelopes `by_account`, and the `places` that they take."""

    def __init__(self) -> None:
        self.by_account: Counter[bytes] = Counter()
        self.places = 0

    def count(self, account: bytes, change: int) -> None:
        """Note that an envelope begins to wait (1), or waits no longer (-1)."""
        before = self.by_account.pop(account, 0)
        if after := before + change:
            self.by_account[account] = after
        self.places += min(after, ACCOUNT_ITEMS_MAX) - min(before, ACCOUNT_ITEMS_MAX)


def check_pace(item: Admitted, pace: Pace | None, *under_way: LargeEnvelopes) -> None:
    """Raise `Overdrawn` unless a node may take one more large envelope."""
    own = sum(one.by_account[item.transaction.account] for one in under_way)
    if pace is None or own < pace.covered:
        return
    if 0 < len(item.actions) <= pace.open_orders and are_exits(item.actions):
        return
    if max(own, sum(one.places for one in under_way)) >= pace.places:
        raise Overdrawn("too slow a refill for a large batch while many others wait", RETRY_MS)
