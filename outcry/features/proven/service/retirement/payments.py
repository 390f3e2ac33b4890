"""Which payments out of a closed state validators send, and in which order. No I/O.

A token's fee for payments stands for the price of gas in that token. All validators derive the same
list from the last final root, so its limit holds for all of them together, and across restarts.
"""

from collections.abc import Iterator, Sequence
from heapq import nlargest
from random import Random
from typing import Final, NamedTuple

from outcry.features.states.settlement.history import StateHistory

PAYMENT_FEES_MIN: Final = 10  # an amount below so many of its token's fees is left to its owner
PAYMENTS_ITEMS_MAX: Final = 20_000  # of one state; the smaller ones are left to their owners


class LastPayment(NamedTuple):
    """A final balance; or with an `entry` of the inbox, a deposit that is in no final block."""

    account: int
    token: int
    units: int
    entry: int | None = None


class LastPayments(NamedTuple):
    """The `exits`, the largest first, and the `payouts` of the newest final blocks, by number."""

    exits: list[LastPayment]
    payouts: dict[int, list[int]]


def last_payments(history: StateHistory, fees: Sequence[int]) -> LastPayments | None:
    """What is worth its gas, by the `fees` of the terms' tokens. None until exits are possible."""
    if not history.is_closed or history.pending:
        return None

    def in_fees(payment: LastPayment) -> int:
        return payment.units // fees[payment.token] if payment.token < len(fees) else 0

    wanted = (one for one in _owed(history) if in_fees(one) >= PAYMENT_FEES_MIN)
    return LastPayments(nlargest(PAYMENTS_ITEMS_MAX, wanted, key=in_fees), history.payouts)


def shares_in_turn(
    payments: Sequence[LastPayment], senders: Sequence[bytes], own: bytes
) -> Iterator[Sequence[LastPayment]]:
    """The share of `own`, and then those of the others, in case they are absent.

    Each validator takes those in an order of its own, or all would compete for each payment.
    """
    ring, order = sorted({own, *senders}), Random(own)
    for turn in range(len(ring)):
        share = payments[(ring.index(own) + turn) % len(ring) :: len(ring)]
        yield order.sample(share, len(share)) if turn else share


def _owed(history: StateHistory) -> Iterator[LastPayment]:
    for account in sorted(history.ledger.accounts):
        for token, units in sorted(history.ledger.account(account).balances.leaves.items()):
            yield LastPayment(account, token, units)
    first = history.finally_consumed
    for index, (slot, _) in enumerate(history.inbox[first:], first):
        yield LastPayment(slot.account, slot.buys, slot.got, index)
