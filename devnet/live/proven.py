"""The bots of the proven market. Quotes cost no proofs, so only the taker is slower than others."""

from collections.abc import Sequence

import trio

from outcry.client import Trader
from outcry.devnet.live.bots import BestPrices, Bot, Maker, Taker, best_of
from outcry.devnet.proven.market import MARKET
from outcry.devnet.traders import CREDITED_S_MAX
from outcry.exchange.types.actions import Action, CancelAll, Place
from outcry.node.genesis.document import deployment_of
from outcry.primitives.faults import RemoteFault
from outcry.settlement import Deployer, dev_key

PROVEN = "proven"  # in place of the symbol, which a signed market has too
DEPOSIT_TOKENS = 100_000  # of each token, for each bot
ORDER_TOKENS_MIN = 1  # well above the market's minimum
GAS_WEI = 10**18


async def fill_accounts(evm: str, bots: Sequence[Trader]) -> None:
    """Deposit the tokens that the bots lack in the proven ledger. Errors: those of `deposit`."""
    minting = trio.Lock()

    def mint(bot: Trader, token: int, units: int) -> None:
        with Deployer(evm, dev_key(0)) as deployer:
            deployer.send_gas([bot.address], GAS_WEI)
            deployer.mint(deployment_of(bot.genesis), token, bot.address, units)

    async def fill(bot: Trader) -> None:
        held = {one.token for one in await bot.proven.balances() if one.free or one.reserved}
        for one in (await bot.proven.status()).tokens:
            if one.token not in held:
                units = DEPOSIT_TOKENS * 10**one.decimals
                async with minting:
                    await trio.to_thread.run_sync(mint, bot, one.token, units)
                await bot.proven.deposit(one.symbol, DEPOSIT_TOKENS, deadline_s=CREDITED_S_MAX)

    async with trio.open_nursery() as nursery:
        for bot in bots:
            nursery.start_soon(fill, bot)


class _ProvenBot(Bot):
    """Plans its orders for the signed market with the same symbol and tick, and converts them."""

    async def best(self) -> BestPrices:
        book = await self._trader.proven.book(self._grid.symbol, 1)
        return best_of(book.bids), best_of(book.asks)

    async def trades(self) -> int:
        newest = await self._trader.proven.trades(self._grid.symbol, limit=1)
        return newest[0].number if newest else 0

    def _lots(self, tokens: float) -> int:
        step = MARKET.lot_units // self._market.lot_units
        return max(1, super()._lots(max(tokens, ORDER_TOKENS_MIN)) // step) * step

    async def _act(self, wanted: Sequence[Place | CancelAll]) -> None:
        try:
            signed = [await self._converted(action) for action in wanted]
        except RemoteFault as fault:
            self.outcomes.fail(fault, len(wanted))
        else:
            await self.outcomes.act(self._trader, signed)

    async def _converted(self, action: Place | CancelAll) -> Action:
        proven, grid = self._trader.proven, self._grid
        if isinstance(action, CancelAll):
            return await proven.cancellation()
        size, price = grid.size_text(action.size), grid.price_text(action.price)
        return await proven.placement(grid.symbol, action.side, size, price, action.lifetime)


class ProvenMaker(_ProvenBot, Maker):
    """The maker of the proven market."""

    async def _units(self) -> dict[int | None, int]:
        return {one.token: one.free + one.reserved for one in await self._trader.proven.balances()}


class ProvenTaker(_ProvenBot, Taker):
    """The taker of the proven market."""

    slowness = 3
