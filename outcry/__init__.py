"""Outcry for traders: everything that a program needs, in one import.

    import trio
    from outcry import Trader, Wallet

    async def main():
        wallet = Wallet.load("outcry-wallet.json", passphrase)
        async with Trader.connect("http://127.0.0.1:8001", wallet) as trader:
            order = await trader.buy("BTC-USD", "0.25", "30000")
            await trader.confirm(order)

    trio.run(main)

docs/examples has more.
"""

import sys
from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports
from outcry.primitives.compiled import prefer_compiled
from outcry.primitives.runtime.recursion import RecursionLimitGuard

prefer_compiled()
sys.meta_path.insert(0, RecursionLimitGuard())

if TYPE_CHECKING:  # a node, or `outcry --help`, does without the traders' part
    from outcry.client import *  # noqa: F403
else:
    __getattr__, __dir__ = lazy_exports.same_as("outcry.client", __name__)
