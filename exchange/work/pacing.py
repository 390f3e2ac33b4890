"""Bounds the large envelopes that are under way on credit.

Work is charged only when it is done. Until then, a thousand owners with unused allowances would
all pass admission, and everybody else would wait behind their batches.
"""

from typing import Final

from outcry.exchange.envelope import Admitted, SealedEnvelope
from outcry.exchange.types.faults import Overdrawn
from outcry.primitives.sealing import PADDED_BYTES

SMALL_ACTIONS_MAX: Final = 2  # an envelope with so few is small, whatever they weigh
SMALL_UNITS_MAX: Final = 16  # and so is one whose actions weigh no more than this
LARGE_ITEMS_MAX: Final = 50  # with so many under way, nodes take no more on credit: E117
RETRY_MS: Final = 1_000


def is_large(item: Admitted) -> bool:
    """Whether an envelope asks for much work, as far as a node can tell before it is opened."""
    if isinstance(item.transaction, SealedEnvelope):
        return len(item.transaction.sealed.cipher) >= PADDED_BYTES[1]
    actions = item.actions
    return len(actions) > SMALL_ACTIONS_MAX and sum(one.weight for one in actions) > SMALL_UNITS_MAX


def check_pace(large_under_way: int) -> None:
    """Raise `Overdrawn` unless a node may take one more large envelope on credit."""
    if large_under_way >= LARGE_ITEMS_MAX:
        raise Overdrawn("too slow a refill for a large batch while many others wait", RETRY_MS)
