"""A trader's program for the installed SDK. It prints one line of JSON for each trade.

    python bot.py MARKET WALLET WALLET

The two wallets trade back and forth until the program is ended. Orders leave on a WebSocket, and
each trade has to come back on another one. Any error of the SDK ends the program.
"""

import json
import os
import sys
from contextlib import AsyncExitStack

import trio

from outcry import Trader, Wallet

SIZE, PRICE = "0.5", "1.05"
PAUSE_S = 1


async def main(market: str, *wallet_files: str) -> None:
    nodes = os.environ["OUTCRY_NODE"].split(",")
    wallets = [Wallet.load(file, os.environ["OUTCRY_PASSPHRASE"]) for file in wallet_files]
    async with AsyncExitStack() as stack:
        buyer, seller = [
            await stack.enter_async_context(Trader.connect(nodes, wallet, join=True))
            for wallet in wallets
        ]
        updates = aiter(await stack.enter_async_context(buyer.stream("trades", market=market)))

        async def newest_trade() -> int:
            trades = (await anext(updates)).data["trades"]
            return max((trade["number"] for trade in trades), default=0)

        number = await newest_trade()
        while True:
            await seller.confirm(await seller.sell(market, SIZE, PRICE))
            began, number = trio.current_time(), number + 1
            await buyer.confirm(await buyer.buy(market, SIZE, PRICE))
            while (newest := await newest_trade()) < number:
                pass  # a stream begins with a snapshot whenever it is connected again
            assert newest == number, f"trade {newest} came in the place of trade {number}"
            print(json.dumps({"trade": number, "seconds": trio.current_time() - began}), flush=True)
            buyer, seller = seller, buyer
            await trio.sleep(PAUSE_S)


if __name__ == "__main__":
    trio.run(main, *sys.argv[1:])
