"""The step that cancels an owner's orders on outcomes.

Contracts wait for their payout, because a thin book may offer far less for them.
"""

from functools import partial

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage, execute
from outcry.features.outcomes.types.actions import CancelOutcome


async def _plan(draft: Draft[Trader]) -> None:
    for number, trader in draft.holders("orders", "outcome"):
        if markets := await _markets(trader):
            units = draft.take(number, "orders", *(f"outcome {one}" for one in markets))
            what = "cancel all orders in outcome markets"
            draft.add(number, "orders", what, partial(_cancel, trader), units)
            draft.free[number].update(units)


async def _cancel(trader: Trader) -> None:
    await execute(trader, *(CancelOutcome(one, None) for one in await _markets(trader)))


async def _markets(trader: Trader) -> list[int]:
    return sorted({one.outcome for one in (await trader.outcomes.account()).orders})


PLANNERS = [Planner(Stage.ORDERS, ("outcome",), _plan)]
