"""The steps that take an owner's money out of liquidity pools."""

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage
from outcry.features.amm.types.actions import RemoveLiquidity, SetCover


async def _plan(draft: Draft[Trader]) -> None:
    for number, trader in draft.holders("pool"):
        own = await trader.liquidity.account(trader.address)
        for one in own.positions:
            item = f"{one.market} position {one.position}"
            what, units = f"remove the liquidity of {item}", draft.take(number, "pool", item)
            warning = f"{item} loses its cover unless that is due already" if one.cover else ""
            action = RemoveLiquidity(one.position)
            draft.release(number, "pool", what, units, action, warning=warning)
        for cover in own.cover:
            if cover.free:
                item, market = f"{cover.market} cover", trader.grid(cover.market).market
                units = draft.take(number, "pool", item)
                draft.release(number, "pool", f"take back the {item}", units, SetCover(market, 0))


PLANNERS = [Planner(Stage.RELEASE, ("pool",), _plan)]
