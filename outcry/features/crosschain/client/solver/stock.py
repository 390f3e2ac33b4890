"""Reads a solver's balances and gas costs on other chains, and less often while it is idle."""

from typing import Final, NamedTuple

import trio

from outcry.evm.polling import IdleBackoff
from outcry.features.crosschain.client.chains.base import ChainAsset, OtherChain

IDLE_S_PER_PAIR: Final = 30  # so the requests to a chain do not grow with the number of its pairs


class ChainStock(NamedTuple):
    """A solver's `units` of an asset and of the chain's `coin`, and the `gas` for one transfer."""

    units: int
    coin: int
    gas: int


async def read_stock(chain: OtherChain, asset: ChainAsset) -> ChainStock:
    """Read the present stock. Errors: those of the chain."""
    coin = await chain.balance(chain.address, "")
    units = await chain.balance(chain.address, asset.address) if asset.address else coin
    return ChainStock(units, coin, await chain.transfer_cost(asset.address))


class StockCache:
    """The last known stock for one of a chain's `pairs`. Never accept a swap based on it."""

    def __init__(self, chain: OtherChain, asset: ChainAsset, pairs: int) -> None:
        self._chain, self._asset = chain, asset
        self._stock: ChainStock | None = None
        self.backoff = IdleBackoff(IDLE_S_PER_PAIR * pairs)

    async def read(self) -> ChainStock:
        """Return the stock, and read it again if that is due. Errors: those of the chain."""
        if self._stock is None or self.backoff.is_due(trio.current_time()):
            self._stock = await read_stock(self._chain, self._asset)
            self.backoff.note_poll(trio.current_time())
        return self._stock
