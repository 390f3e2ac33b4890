"""Traders with margin on a real validator, and a mark that stands where a test puts it."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import trio

from outcry.client import Trader, Viewer, Wallet
from tests.client.single_node import SingleNode

MARKET = "BTC-PERP"
MARK = 60_000
DEADLINE_S = 60
POLL_S = 0.05


@asynccontextmanager
async def with_margin(
    network: SingleNode, wallet: Wallet, margin: int = 0
) -> AsyncIterator[Trader]:
    """A trader with 100,000 USD, of which `margin` is in the margin."""
    await trio.to_thread.run_sync(network.bank.fund, wallet, 10**10)
    async with Trader.connect(network.url, wallet, evm=network.bank.url) as trader:
        await trader.wait_credited(await trader.deposit("USD", "100000"))
        await trader.confirm(await trader.authorize())
        if margin:
            await trader.confirm(await trader.perpetuals.add_margin("USD", margin))
        yield trader


async def move_mark(network: SingleNode, price: int) -> None:
    """Wait until the market is open at this mark."""
    network.steer("BTC", price)
    with trio.fail_after(DEADLINE_S):
        async with Viewer.connect(network.url) as viewer:
            wanted = "good", viewer.grid(MARKET).price(price)
            while ((found := await viewer.perpetuals.market(MARKET)).state, found.mark) != wanted:
                network.local.advance(1)
            assert found.index == found.mark
