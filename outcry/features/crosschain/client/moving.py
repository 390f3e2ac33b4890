"""The step that frees a solver's bond. A lock waits for its swap, which needs the other chain."""

from msgspec.structs import replace

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage
from outcry.features.crosschain.types.actions import SetSolverBond

_FINISH = "finish it with: outcry crosschain resume"


async def _plan(draft: Draft[Trader]) -> None:
    draft.rows = [
        replace(row, locked=f"{row.locked}; {_FINISH}") if row.place == "lock" else row
        for row in draft.rows
    ]
    for number, trader in draft.holders("bond"):
        for own in (await trader.crosschain.solvers(trader.address)).solvers:
            if own.bond > own.bound:
                units, action = draft.take(number, "bond", "solver"), SetSolverBond(own.bound)
                draft.release(number, "bond", "take back the solver's bond", units, action)


PLANNERS = [Planner(Stage.RELEASE, ("bond", "lock"), _plan)]
