"""The SDK for programs on asyncio.

    import asyncio
    from outcry import Wallet
    from outcry.client.aio import Trader

    async def main():
        async with Trader.connect("http://127.0.0.1:8001", wallet) as trader:
            order = await trader.buy("BTC-USD", "0.25", "30000")
            async with trader.stream("book", market="BTC-USD") as updates:
                async for update in updates: ...

    asyncio.run(main())

All that `outcry` shows has the same names, arguments and types here; only these classes come from
this module. If asyncio cancels a call, it ends in the SDK first.
"""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from outcry.client.evm.chain import Chain as Chain
    from outcry.client.trader import Trader as Trader
    from outcry.client.viewer import Viewer as Viewer
else:
    from outcry.client import trader, viewer
    from outcry.client.evm import chain
    from outcry.client.styles.wrappers import Awaited, wrapper_of

    Chain = wrapper_of(chain.Chain, Awaited)
    Viewer = wrapper_of(viewer.Viewer, Awaited)
    Trader = wrapper_of(trader.Trader, Awaited)
