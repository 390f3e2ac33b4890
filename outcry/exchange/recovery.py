"""Finds the least pauses with which a block executes that has failed.

    pauses = find_pauses(exchange, block, executes)      # `exchange` is as before the block
    exchange.apply(replace(block, pauses=pauses))

All that could be paused stands in one list, the least harmful first. A binary search finds the
shortest beginning of the list with which the block executes; its last pause is needed. This is
repeated with the pauses before that one, until the needed ones are enough.

A sender can make a failing action depend on a sound one, whose pause would then be enough. So the
block is first cut after the action at which it begins to fail. The pauses of that action head the
list, and those that stop an exit come behind markets and owners.

The search asks only whether a trial executes, and never where or how it fails. So it also finds the
cause of what shows at the end of a block, such as a negative balance, and all nodes come to the
same pauses whether they run compiled modules or sources. Ordinary blocks pay nothing for it.

The list and the search are rules of the protocol: a node that catches up has to find what the
others found.

An exit is paused in its market if it names one, and otherwise for its owner. Before a market, the
search tries the features that work only after a block's transactions and lock no money, such as
`fees`: a defect there would otherwise stop one market after the other. A sender keeps some choice
if the failing action comes through the vault, is an exit that fails for more than four owners, or
only leads to a failure in scheduled work. A defect that several markets or types of action can
reach may cost one recovery for each.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final, get_args

from outcry.exchange.envelope import Admitted, Refused, Transaction, Void
from outcry.exchange.exchange import Exchange
from outcry.exchange.feature import Feature
from outcry.exchange.hooks import SCHEDULED, has_hook
from outcry.exchange.matching.halts import Halts
from outcry.exchange.orders.brackets import Brackets
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.parents import Parents
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.pauses import action_pause, feature_pause, market_pause
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types import actions
from outcry.exchange.types.block import BlockInput
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.pauses import EPOCHS, FILLS, RELEASES, REQUEST, Pause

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
_WAITING: Final = (*Triggers.actions, *Parents.actions, *Brackets.actions)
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
    while not executes(block):
        failing = _shortest_failing(exchange, block, executes)
        candidates = (*_suspects(exchange, failing, executes), *possible_pauses(exchange, failing))
        block = _paused(block, *_search(exchange, failing, executes, candidates))
    return block.pauses


def _paused(block: BlockInput, *pauses: Pause) -> BlockInput:
    return replace(block, pauses=(*block.pauses, *pauses))


def _search(
    exchange: Exchange, block: BlockInput, executes: Executes, possible: Iterable[Pause]
) -> tuple[Pause, ...]:
    """The earliest of the `possible` pauses that a block needs beside those that it has."""

    def is_enough(pauses: Sequence[Pause]) -> bool:
        return executes(_paused(block, *pauses))

    candidates = list(dict.fromkeys(possible))
    earlier = (*block.pauses, *(item.pause for item in exchange.pauses.in_force))
    room = OWNER_PAUSES_MAX - sum(pause.owner is not None for pause in earlier)
    found: list[Pause] = []
    for pause in _needed(candidates, is_enough):
        found.append(pause)
        if sum(one.owner is not None for one in found) > room:
            return tuple(_needed([one for one in candidates if one.owner is None], is_enough))
    return tuple(found)


def _shortest_failing(exchange: Exchange, block: BlockInput, executes: Executes) -> BlockInput:
    """A failing block, cut after a transaction and an action without which it executes."""
    carried = exchange.scheduler.carried()
    items = (*carried, *block.transactions)

    def with_only(kept: Sequence[Admitted | Refused]) -> BlockInput:
        earlier = tuple(item for item in kept[: len(carried)] if isinstance(item, Admitted))
        return replace(block, carried=earlier, transactions=tuple(kept[len(carried) :]))

    def fails(*transactions: Admitted | Refused) -> bool:
        return not executes(with_only(transactions))

    count = bisect_left(range(len(items)), True, key=lambda end: fails(*items[:end]))
    kept = list(items[:count])
    if kept and isinstance(last := kept[-1], Admitted) and not _is_group(last):
        ends = range(len(last.actions) + 1)
        cuts = [Admitted(last.id, last.transaction, last.actions[:end]) for end in ends]
        place = bisect_left(cuts, True, hi=len(cuts) - 1, key=lambda cut: fails(*kept[:-1], cut))
        kept[-1] = cuts[place]
    return with_only(kept)


def _transactions(block: BlockInput) -> tuple[Admitted | Refused, ...]:
    """The transactions of a cut block, behind those that earlier blocks have left to it."""
    return (*(block.carried or ()), *block.transactions)


def _is_group(item: Admitted) -> bool:
    return actions.Together in map(type, item.actions)


def _suspects(exchange: Exchange, block: BlockInput, executes: Executes) -> Iterator[Pause]:
    """The pauses that stop the last action of a failing block, the least harmful first."""
    last = next(reversed(_transactions(block)), None)
    if not isinstance(last, Admitted) or not last.actions:
        return
    markets = [market_pause(exchange.context, book.market) for book in exchange.engine.books]
    kind, market = type(last.actions[-1]), actions.market_of(last.actions[-1])
    own_market = [pause for pause in markets if pause.market == market]
    if kind not in _WAITING and executes(_paused(block, feature_pause(Triggers))):
        # A waiting order takes part, so the last action may only have brought its money.
        yield from (*map(action_pause, Parents.actions), *own_market, *markets)
        return
    owner = _owner_of(exchange, last.transaction.account)
    if _is_group(last):  # the pause of any of its actions would stop all of them
        yield from (action_pause(actions.Together, owner), action_pause(actions.Together))
        return
    feature = FEATURE_OF[kind]
    if last.actions[-1].only_releases():
        yield RELEASES
    if kind in feature.ordinary_actions():
        yield action_pause(kind)
    yield from _afterwork(exchange, block)
    yield from own_market
    if kind in (*feature.exits, *feature.paused_by_owner):
        yield action_pause(kind, owner)
    elif kind in feature.coupled:
        yield feature_pause(feature)


def _afterwork(exchange: Exchange, block: BlockInput) -> Iterator[Pause]:
    """The harmless pauses that stop only work which follows a block's transactions.

    No sender can make an action depend on such work. If it fails after any trade, one of these
    pauses is enough; otherwise each market would be paused in turn.
    """
    features = list(exchange.context.features)
    admitted = (item for item in _transactions(block) if isinstance(item, Admitted))
    used = {FEATURE_OF[type(action)] for item in admitted for action in item.actions}
    needed = {Pause("feature", name) for kind in features for name in kind.needs}
    excluded = _locking_pauses(features) | needed | set(map(feature_pause, used))
    for kind in filter(_is_separate, reversed(features)):
        hooks = {hook for hook in SCHEDULED if has_hook(kind, hook)}
        if hooks <= {"end_block", "after_block"} and feature_pause(kind) not in excluded:
            yield feature_pause(kind)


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
    features = list(exchange.context.features)
    # The newest first: a feature may fail by what an older one does, not the other way round.
    separate = [kind for kind in reversed(features) if _is_separate(kind)]
    single = [
        action
        for kind in reversed(features)
        for action in kind.actions
        if action not in (*_ESSENTIAL, *kind.coupled)
    ]
    narrow = [*map(action_pause, single), *map(feature_pause, separate)]
    locking = _locking_pauses(features)
    yield from (pause for pause in narrow if pause not in locking)
    yield from (market_pause(exchange.context, book.market) for book in exchange.engine.books)
    yield RELEASES
    yield from _of_owners(exchange, block)
    yield from (pause for pause in narrow if pause in locking)
    yield from map(feature_pause, shared_features(features))
    yield from (FILLS, EPOCHS)
    yield from map(action_pause, (*_ESSENTIAL, *get_args(Transaction)))


def _locking_pauses(features: Sequence[type[Feature]]) -> set[Pause]:
    """The pauses of exits, and of the features without which money stays locked."""
    exits = {action_pause(action) for kind in features for action in kind.exits}
    return exits | {feature_pause(kind) for kind in features if kind.exits or kind.coupled}


def shared_features(features: Sequence[type[Feature]]) -> list[type[Feature]]:
    """The features on which several markets depend, in the order in which they are paused."""
    newest_first = (kind for kind in reversed(features) if kind.is_shared)
    return list(dict.fromkeys([Halts, Commitments, Triggers, *newest_first]))


def _is_separate(kind: type[Feature]) -> bool:
    """Whether a feature has scheduled work on which markets do not depend."""
    return not kind.is_shared and any(has_hook(kind, hook) for hook in SCHEDULED)


def _of_owners(exchange: Exchange, block: BlockInput) -> Iterator[Pause]:
    """For each owner in the block: its actions, then its kinds of transactions and its requests."""
    read = [item.admitted if isinstance(item, Void) else item for item in _transactions(block)]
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
        yield Pause("action", name, owner=_owner_of(exchange, address))


def _owner_of(exchange: Exchange, address: bytes) -> bytes:
    account = exchange.accounts.get(address)
    return address if account is None else account.owner.address
