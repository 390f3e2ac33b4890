"""The payments of an exit, and the tokens that come first. No I/O.

Anybody can put tokens into an account, and the chain knows no prices. So an exit goes by what only
the owner can cause: it has *chosen* the tokens that it has traded or deposited itself.
"""

from collections.abc import Callable
from itertools import pairwise
from typing import Literal, NamedTuple

from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.types.slots import Source, Target


class ExitPayment(NamedTuple):
    """Units for the owner of `account`, or with None for the burner.

    Its `call` is made only when it is needed, because that can take a proof.
    """

    kind: Literal["claimed", "forced", "exited", "refunded"]
    account: int | None
    token: int
    units: int
    call: Callable[[], StateCall]


def tokens_chosen_by(owner: bytes, history: StateHistory) -> set[int]:
    """Return the tokens of an owner's final orders, and of the deposits that opened its accounts.

    The logs do not say who has paid for a later deposit, and pending blocks may be false. Another's
    snapshot cannot prove who has chosen what, so only the blocks after it count.
    """
    accounts, chosen = set(history.accounts_of(owner)), set[int]()
    entries = []
    for slot in history.final_slots(accounts):
        if slot.is_order:
            chosen |= {slot.sells, slot.buys}
        elif slot.source == Source.INBOX:
            entries.append(slot)
    waiting = history.inbox[history.finally_consumed :]
    entries += [slot for slot, _ in waiting if slot.account in accounts]
    for before, slot in pairwise(entries):
        came_together = slot.number == before.number + 1  # each entry adds a second to the deadline
        if came_together and (before.target, slot.target) == (Target.REKEY, Target.OWN):
            chosen.add(slot.buys)
    return chosen
