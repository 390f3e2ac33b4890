"""Cancel priority: a market's cancellations run before the other actions of a block.

A market may declare it (`MarketRules.cancels_first`). Then the block's cancellations for it are
carried out, in their order, before any other action of the block, as far as they name orders that
are there already. Everything else keeps its place:

- A cancellation that finds nothing yet is carried out, or refused, at its own place: the order may
  come with the same block.
- `CancelAll` is carried out at both: there it takes what the block has brought meanwhile. Without a
  market it comes first where that is declared, and is carried out everywhere at its place. So does
  and is `Fence`.
- `Replace` keeps its place, and so does all that is asked for `Together`: it happens whole or not
  at all, which is not known before. Who has to be gone first cancels, and places anew in the same
  envelope.
- Envelopes are judged before that, each at its place: a cancellation counts only when its envelope
  is executed, whatever happens to its key later in the block.
"""

from collections.abc import Callable, Iterable

from outcry.exchange.envelope import Admitted
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Cancel, CancelAll, CancelClient, Fence, Together
from outcry.exchange.types.faults import UnknownOrder

MARKETS_PER_UNIT = 64  # of work, for finding the markets in which an account has orders

Acting = tuple[Account, Admitted]  # who is to act, and the envelope that says what to do
Done = set[tuple[bytes, int]]  # actions that were carried out: the envelope's id, its position

_CANCELLATIONS = frozenset({Cancel, CancelClient, CancelAll, Fence})


def has_cancellations(item: Admitted) -> bool:
    """Whether any action of an envelope could come first."""
    return not _CANCELLATIONS.isdisjoint(map(type, item.actions))


def count_search(engine: Engine, account: Account, market: int | None) -> None:
    """Count the work of finding an account's orders in one market, or in all for None.

    All markets count, because only a cache says in which of them the account has ever had orders.
    """
    engine.meter.look(len(account.waiting))
    if market is None:
        engine.meter.add(len(engine.books) // MARKETS_PER_UNIT)


def cancel_first(
    engine: Engine, has_priority: Callable[[int], bool], batch: Iterable[Acting]
) -> Done:
    """Carry out a block's cancellations in the markets for which `has_priority` is true."""
    done: Done = set()
    for account, item in batch:
        if Together in map(type, item.actions):
            continue
        for position, action in enumerate(item.actions):
            if isinstance(action, CancelAll | Fence):
                engine.meter.add(action.weight)
                count_search(engine, account, None)
                for market in account.markets if action.market is None else [action.market]:
                    if has_priority(market):
                        engine.cancel_all(account, CancelAll(market))
            elif isinstance(action, Cancel | CancelClient) and has_priority(action.market):
                engine.meter.add(action.weight)
                try:
                    engine.cancel(account, action)
                except UnknownOrder:
                    continue
                done.add((item.id, position))
    return done
