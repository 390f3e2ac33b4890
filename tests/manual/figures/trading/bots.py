"""The limits and defaults in docs/trading/bots.md."""

from msgspec.structs import fields

from outcry.cli.routing.portfolio_options import PortfolioOptions
from outcry.routing.bots.account import ORDER_ROUNDS, ORDER_S
from outcry.routing.bots.arbitrage import HEDGE_S
from outcry.routing.bots.decisions import SPREAD_PERCENT_MAX
from outcry.routing.bots.running import FINISH_S_MAX
from outcry.routing.bots.settings import BotSettings
from outcry.routing.portfolio import GAS_PERCENT_MAX, SWAP_S

DEFAULTS = {one.name: one.default for kind in BotSettings.__subclasses__() for one in fields(kind)}
FIGURES = [
    f"`--threshold` | {PortfolioOptions.threshold} |",
    f"`--slippage` | {PortfolioOptions.slippage} |",
    f"`--gas-reserve` | {PortfolioOptions.gas_reserve} |",
    f"`--every` | {PortfolioOptions.every} |",
    f"swap has {SWAP_S} seconds",
    f"gas costs over {GAS_PERCENT_MAX}%",
    f"spread is over {SPREAD_PERCENT_MAX}%",
    f"traded within {HEDGE_S} seconds",
    f"has {FINISH_S_MAX} seconds to cancel",
    f"within {ORDER_S} seconds, or {ORDER_ROUNDS} intervals",
    "`slow` | {fast}, {slow} |".format(**DEFAULTS),
    *(f"`{name}` | {value:g} |" for name, value in DEFAULTS.items() if isinstance(value, float)),
]
