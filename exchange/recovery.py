"""Finds the least pauses with which a block executes that has failed.

    pauses = find_pauses(exchange, block, executes)      # `exchange` is as before the block
    exchange.apply(replace(block, pauses=pauses))

All that could be paused stands in one list, the least harmful first. A binary search finds the
shortest beginning of the list with which the block executes; its last pause is needed. This is
repeated with the pauses before that one, until the needed ones are enough.

The search asks only whether a trial executes, and never where or how it fails. So it also finds the
cause of what shows at the end of a block, such as a negative balance, and all nodes come to the
same pauses whether they run compiled modules or sources. Ordinary blocks pay nothing for it.

The list and the search are rules of the protocol under every version: a node that catches up has to
find what the others found.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final, get_args

from outcry.exchange.envelope import Admitted, Transaction, Void
from outcry.exchange.exchange import Exchange
from outcry.exchange.feature import Feature
from outcry.exchange.hooks import SCHEDULED, has_hook
from outcry.exchange.matching.halts import Halts
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.pauses import feature_pause, market_pause
from outcry.exchange.protocol import FEATURE_OF, VERSIONS
from outcry.exchange.types import actions
from outcry.exchange.types.block import BlockInput
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.pauses import EPOCHS, FILLS, REQUEST, Pause

OWNER_PAUSES_MAX: Final = 4  # in force at once; if more were needed, all owners are paused

# Traders need these to get out. They are paused for everybody only if nothing else helps.
_ESSENTIAL: Final = (
    actions.Place,
    actions.Reduce,
    actions.Cancel,
    actions.CancelClient,
    actions.CancelAll,
    actions.Fence,
    actions.CloseAccount,
    actions.Withdraw,
)
_BY_OWNER: Final = {
    *_ESSENTIAL,
    *(action for feature in FEATURE_OF.values() for action in feature.paused_by_owner),
}

Executes = Callable[[BlockInput], bool]
"""Tries a block on a copy of the exchange; whether it has executed."""


def find_pauses(exchange: Exchange, block: BlockInput, executes: Executes) -> tuple[Pause, ...]:
    """The pauses with which `block` executes; none if it does so as it is.

    Errors: `StateCorrupt` if no pause helps, as when the accounting itself fails.
    """

    def is_enough(pauses: Sequence[Pause]) -> bool:
        return executes(replace(block, pauses=tuple(pauses)))

    candidates = list(dict.fromkeys(possible_pauses(exchange, block)))
    room = OWNER_PAUSES_MAX - sum(item.pause.owner is not None for item in exchange.pauses.in_force)
    found: list[Pause] = []
    for pause in _needed(candidates, is_enough):
        found.append(pause)
        if sum(one.owner is not None for one in found) > room:
            return tuple(_needed([one for one in candidates if one.owner is None], is_enough))
    return tuple(found)


def _needed(
    candidates: Sequence[Pause], is_enough: Callable[[Sequence[Pause]], bool]
) -> Iterator[Pause]:
    """The search of the module, which yields the most harmful pause first."""
    needed: list[Pause] = []
    end = len(candidates) + 1
    while not is_enough(needed):
        count = bisect_left(
            range(end), True, 1, key=lambda first: is_enough([*needed, *islice(candidates, first)])
        )
        if count >= end:
            raise StateCorrupt("a block fails whatever is paused")
        needed.append(candidates[count - 1])
        end = count
        yield needed[-1]


def possible_pauses(exchange: Exchange, block: BlockInput) -> Iterator[Pause]:
    """All that can be paused for this block, the least harmful first."""
    features = [
        kind
        for rules in VERSIONS[: block.version]
        for kind in rules.features
        if kind.is_in(exchange.genesis)
    ]
    for kind in reversed(features):
        for action in kind.actions:
            if action not in (*_ESSENTIAL, *kind.coupled):
                yield Pause("action", action.__name__)
    # The newest first: a feature may fail by what an older one does, not the other way round.
    yield from (feature_pause(kind) for kind in reversed(features) if _is_separate(kind))
    yield from (market_pause(exchange.context, book.market) for book in exchange.engine.books)
    yield from _of_owners(exchange, block)
    yield from map(feature_pause, shared_features(features))
    yield from (FILLS, EPOCHS)
    yield from (Pause("action", kind.__name__) for kind in (*_ESSENTIAL, *get_args(Transaction)))


def shared_features(features: Sequence[type[Feature]]) -> list[type[Feature]]:
    """The features on which several markets depend, in the order in which they are paused."""
    newest_first = (kind for kind in reversed(features) if kind.is_shared)
    return list(dict.fromkeys([Halts, Commitments, Triggers, *newest_first]))


def _is_separate(kind: type[Feature]) -> bool:
    """Whether a feature has scheduled work on which markets do not depend."""
    return not kind.is_shared and any(has_hook(kind, hook) for hook in SCHEDULED)


def _of_owners(exchange: Exchange, block: BlockInput) -> Iterator[Pause]:
    """For each owner in the block: its actions, then its kinds of transactions and its requests."""
    read = [item.admitted if isinstance(item, Void) else item for item in block.transactions]
    admitted = [item for item in read if isinstance(item, Admitted)]
    reported = [entry for _, observation in block.observations for entry in observation.entries]
    names = [
        *(
            (type(action).__name__, item.transaction.account)
            for item in admitted
            for action in item.actions
            if type(action) in _BY_OWNER
        ),
        *((type(item.transaction).__name__, item.transaction.account) for item in admitted),
        *((REQUEST, entry.account) for entry in (*exchange.inbox.pending(), *reported)),
    ]
    for name, address in names:
        account = exchange.accounts.get(address)
        yield Pause("action", name, owner=address if account is None else account.owner.address)
