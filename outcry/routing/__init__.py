"""Swaps over Outcry and the exchanges of an EVM chain, with the keys on the trader's machine.

    async with Routing.connect(load_settings(path), wallet, folder) as routing:
        quote = await routing.quote(Intent("20000", "USDC", "ETH", slippage_percent="0.5"))
        swap = await routing.swap(quote)

`venues` read pools, `router` splits an order over them, and `execution` carries it out. Only an
`Intent` has decimal amounts: all others are integers in the smallest unit of a token's contract.
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # `outcry --help` does without them
    from outcry.routing.execution.swap import Swap as Swap
    from outcry.routing.execution.swap import SwapFill as SwapFill
    from outcry.routing.intent import Intent as Intent
    from outcry.routing.quoting import SwapQuote as SwapQuote
    from outcry.routing.session import Routing as Routing
    from outcry.routing.settings import RoutingSettings as RoutingSettings
    from outcry.routing.settings_file import load_settings as load_settings
    from outcry.routing.settings_file import settings_for as settings_for
    from outcry.routing.tokens import ChainToken as ChainToken
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
