"""The market maker and the taker: two ordinary traders that use only the SDK.

Both go on when an order is refused, a node restarts or a connection is lost; see
`devnet.outcomes` for when they give up.
"""

from collections.abc import Callable, Sequence

import trio

from outcry.answers.markets import Level
from outcry.client import ClientFault, Grid, Trader
from outcry.devnet.live.quoting import Quote, limit_taken, lots_worth, quotes, side_taken, takings
from outcry.devnet.outcomes import Outcomes
from outcry.devnet.traders import count_trades
from outcry.exchange.types import actions
from outcry.exchange.types.genesis import Market

UPDATE_S = 1.0  # between two renewals of the maker's quotes
SILENCE_S = 20.0  # the maker's quotes outlive it by no more
LEVEL_TOKENS = 25  # what each of its quotes is worth, in quote tokens
LEAVING_S_MAX = 10.0  # then the dead man's switch cancels

Price = Callable[[], int]
"""The price in ticks now."""

BestPrices = tuple[int | None, int | None]
"""Bid and ask in ticks."""


def best_of(side: Sequence[Level]) -> int | None:
    """The best price of one side of a book."""
    return side[0][0] if side else None


class Bot:
    """Common to both bots: a trader, its market, and the outcomes of its orders."""

    def __init__(self, trader: Trader, grid: Grid, price: Price) -> None:
        self.outcomes = Outcomes()
        self._trader = trader
        self._grid = grid
        self._price = price

    async def best(self) -> BestPrices:
        """The best prices of its market."""
        book = await self._trader.book(self._grid.symbol, 1)
        return best_of(book.bids), best_of(book.asks)

    async def trades(self) -> int:
        """How many trades its market has had."""
        return await count_trades(self._trader, self._grid.symbol)

    async def _act(self, wanted: Sequence[actions.Place | actions.CancelAll]) -> None:
        await self.outcomes.act(self._trader, wanted)

    @property
    def _market(self) -> Market:
        return self._trader.genesis.exchange.markets[self._grid.market]

    def _lots(self, tokens: float) -> int:
        units = int(tokens * 10**self._grid.quote.decimals)
        return lots_worth(units, self._price(), self._market)

    def _order(
        self, side: actions.Side, price: int, size: int, lifetime: actions.Lifetime
    ) -> actions.Place:
        mode = actions.SelfTrade.CANCEL_RESTING
        return actions.Place(self._grid.market, side, price, size, lifetime, mode, "")


class Maker(Bot):
    """Renews its quotes on both sides of the price, all of them in one envelope.

    `excess` is how many lots more it has than it began with, `gain` how many quote units it has won
    so far: against having kept what it began with, at the present price.
    """

    excess = 0
    gain = 0

    def __init__(self, trader: Trader, grid: Grid, price: Price) -> None:
        super().__init__(trader, grid, price)
        self._began_with: tuple[int, int] | None = None

    async def run(self) -> None:
        """Quote until cancelled; then take all quotes back."""
        async with self._trader.switch(SILENCE_S):
            try:
                await self.quote()
            finally:
                with trio.move_on_after(LEAVING_S_MAX) as leaving:
                    leaving.shield = True
                    await self._leave()

    async def quote(self) -> None:
        """Quote until cancelled; the last quotes stay."""
        while True:
            await self._renew()
            await trio.sleep(UPDATE_S)

    async def look(self) -> None:
        """Learn what the account holds. Errors: those of `Trader.balances`."""
        units = await self._units()
        held = units.get(self._market.base, 0), units.get(self._market.quote, 0)
        self._began_with = self._began_with or held
        base, quote = (now - then for now, then in zip(held, self._began_with, strict=True))
        self.excess = base // self._market.lot_units
        worth = base * self._price() * self._market.tick_units // self._market.lot_units
        self.gain = quote + worth

    async def _units(self) -> dict[int | None, int]:
        return {item.token: item.free + item.reserved for item in await self._trader.balances()}

    def _offers(self) -> list[Quote]:
        return quotes(self._price(), self._lots(LEVEL_TOKENS), self.excess)

    async def _renew(self) -> None:
        try:
            await self.look()
            offers = self._offers()
        except ClientFault as fault:
            self.outcomes.fail(fault)
            return
        orders = [self._order(*offer, actions.Lifetime.POST_ONLY) for offer in offers]
        await self._act([actions.CancelAll(self._grid.market), *orders])

    async def _leave(self) -> None:
        """Quotes may still be under way: a fence stops them, too."""
        try:
            await self.outcomes.act(self._trader, [actions.Fence(), actions.CancelAfter(0)])
            await self.look()
        except ClientFault:
            return  # the dead man's switch does it


class Taker(Bot):
    """Takes what is offered, at random times; the same ones for a seed."""

    slowness = 1  # a factor for its pauses

    async def run(self, seed: int) -> None:
        """Trade until cancelled."""
        for after_s, tokens, coin in takings(seed):
            await trio.sleep(after_s * self.slowness)
            try:
                order = await self._wanted(tokens, coin)
            except ClientFault as fault:
                self.outcomes.fail(fault)
                continue
            if order is not None:
                await self._act([order])

    async def _wanted(self, tokens: float, coin: float) -> actions.Place | None:
        """The next order, if the book offers anything. Errors: those of `Trader.book`."""
        bid, ask = await self.best()
        price = self._price()
        side = side_taken(coin, price, bid, ask)
        if side is None:
            return None
        return self._order(side, limit_taken(side, price), self._lots(tokens), actions.Lifetime.IOC)
