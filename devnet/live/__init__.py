"""A simulated market: a market maker and a taker around a price that moves.

moment = await trade_live(cluster, LivePlan(seed=1), ended=partial(trio.sleep, 60), ...)
"""

from outcry.devnet.live.session import LivePlan as LivePlan
from outcry.devnet.live.session import Moment as Moment
from outcry.devnet.live.session import trade_live as trade_live
