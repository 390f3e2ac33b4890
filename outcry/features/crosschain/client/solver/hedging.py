"""The conversion on Outcry that offsets a swap of different assets: arbitrage between chains.

If a trader has paid ETH elsewhere for USD, the solver sells as much ETH on Outcry. If a trader has
got ETH elsewhere, it buys as much. So it keeps its amount of ETH, and gains USD.
"""

from fractions import Fraction
from math import ceil, floor

from msgspec.structs import replace

from outcry.client import amounts
from outcry.client.faults import NodeMisbehaved
from outcry.client.trader import Trader
from outcry.features.amm.client.faults import NoRoute
from outcry.features.amm.types.actions import Convert
from outcry.features.crosschain.client.solver.quoting import QuotedPair, exact
from outcry.features.crosschain.types.terms import LockTerms


class Hedge:
    """The hedge of one swap."""

    def __init__(self, trader: Trader, pair: QuotedPair, terms: LockTerms) -> None:
        self._trader, self._terms, self._is_sale = trader, terms, terms.direction == "deposit"
        token = trader.known_tokens.find(pair.asset.token)[1]
        scale = Fraction(10) ** (token.decimals - pair.asset.decimals)
        self._units = max(1, floor(int(terms.payment) * scale))
        self._amount = amounts.text(self._units, token)
        self._symbols = token.symbol, pair.token.symbol

    def __str__(self) -> str:
        return f"{'sell' if self._is_sale else 'buy'} {self._amount} {' for '.join(self._symbols)}"

    async def plan(self, loss_percent: float) -> Convert | None:
        """The conversion, at most so much worse than the swap's price; None without a route."""
        give, get = self._symbols if self._is_sale else self._symbols[::-1]
        price, loss = Fraction(self._terms.units, self._units), exact(loss_percent) / 100
        try:
            quote = await self._trader.liquidity.quote(
                self._amount, give, get, exact_output=not self._is_sale
            )
        except NoRoute:
            return None
        if self._is_sale:
            return replace(
                quote.bounds, give=quote.given, get=ceil(quote.given * price * (1 - loss))
            )
        return replace(quote.bounds, give=floor(quote.got * price * (1 + loss)), get=quote.got)

    async def trade(self, conversion: Convert) -> Fraction:
        """Send the conversion, and return the gain at its price, as a part of the swap's units.

        Errors: `OrderRejected` if it has not traded; after other ones it may have.
        """
        trader = self._trader
        executed = await trader.confirm(await trader.batch([conversion]))
        legs = []
        for order in await trader.placed_by(executed.id):
            base = order.traded * trader._known.find(order.market)[1].lot_units
            given, got = (order.quote_volume, base)[:: 1 if order.side == "buy" else -1]
            legs.append((given, got - order.fee))
        if not legs:
            raise NodeMisbehaved(trader.endpoints[0], "a conversion without orders")
        rate, price = Fraction(legs[-1][1], legs[0][0]), Fraction(self._terms.units, self._units)
        return rate / price - 1 if self._is_sale else 1 - 1 / rate / price
