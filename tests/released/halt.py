"""Stop a development network of release 0.2.0 with valid actions. Run it with that release:

    python halt.py NETWORK

Bob's orders reserve all his dollars. A stop order of Alice trades between the children of her two
percentage-of-volume orders. The second child gets a negative size, and no node can execute the
block. `tests/exchange/negative_child.py` does the same in one process.
"""

import sys
from pathlib import Path

import trio

from outcry import (
    Conditional,
    Lifetime,
    Participate,
    Place,
    SelfTrade,
    Side,
    Trader,
    Trigger,
    Wallet,
)
from outcry.devnet.layout import ClusterState, Layout

HALF_PPM, DURATION_MS = 500_000, 600_000
BUY, SELL, GTC, IOC = Side.BUY, Side.SELL, Lifetime.GTC, Lifetime.IOC


def order(side: Side, price: int, size: int, lifetime: Lifetime) -> Place:
    """An order in XOM-USD, in ticks and lots."""
    return Place(0, side, price, size, lifetime, SelfTrade.CANCEL_RESTING, "")


def connected(state: ClusterState, number: int):
    wallet = Wallet.from_hex(state.traders[number].evm_secret)
    return Trader.connect(state.nodes[0].api, wallet, evm=state.evm)


async def halt(state: ClusterState) -> None:
    """Send the envelopes; Carol's trade of two lots is in the block that fails."""
    async with (
        connected(state, 0) as alice,
        connected(state, 1) as bob,
        connected(state, 2) as carol,
    ):
        for trader in (alice, bob, carol):
            for token in ("XOM", "USD"):
                await trader.wait_credited(await trader.deposit(token, "100"))
            await trader.confirm(await trader.authorize())
        book = (BUY, 100, 1), (BUY, 99, 200), (SELL, 101, 2), (SELL, 110, 10)
        await bob.confirm(await bob.batch([order(*one, GTC) for one in book]))
        [free] = [one.free for one in await bob.balances() if one.symbol == "USD"]
        await bob.confirm(await bob.withdraw("USD", f"{free // 10**6}.{free % 10**6:06}"))
        await bob.receive()
        waiting = [
            Participate(order(SELL, 100, 1, IOC), HALF_PPM, DURATION_MS),
            Participate(order(BUY, 110, 500, IOC), HALF_PPM, DURATION_MS),
            Conditional(order(SELL, 99, 200, IOC), Trigger.FALLS, 100, 0, ""),
        ]
        await alice.confirm(await alice.batch(waiting))
        print("0x" + (await carol.batch([order(BUY, 101, 2, IOC)])).id.hex())


if __name__ == "__main__":
    trio.run(halt, Layout(Path(sys.argv[1])).load())
