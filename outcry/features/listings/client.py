"""Markets that a wallet opens and closes, beside those of the genesis."""

from string import digits

from msgspec.structs import astuple

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import AmountOffGrid
from outcry.client.markets.words import market_symbol
from outcry.client.namespace import TraderNamespace
from outcry.client.queries.term_sheets import spot_sheet
from outcry.exchange.types.faults import InsufficientFunds
from outcry.exchange.types.genesis import Market
from outcry.features.amm.types.actions import OpenMarketWithPoolFee
from outcry.features.credentials.types.actions import OpenRestrictedMarket
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.listings.types import CloseMarket, MarketRefused, OpenMarket, check_terms
from outcry.primitives.liquidity.curve import SPACINGS


class ListingsTrader(TraderNamespace):
    """`trader.listings`: opening and closing spot markets."""

    async def open_market(
        self,
        market: str,
        *,
        price_step: Amount,
        size_step: Amount,
        maker_percent: Amount | None = None,
        taker_percent: Amount | None = None,
        pool_fee_percent: Amount | None = None,
        requirement: ClaimRequirement | None = None,
    ) -> Submission:
        """Open a spot market, such as XOM-USD.

        Pass a `requirement` to restrict it to owners who hold a matching credential claim.

        Errors: `MarketRefused`; `InsufficientFunds` if the account cannot cover the bond.
        """
        await self._client.markets()
        symbol, tokens = market_symbol(market), self._client.known_tokens
        base, _, quote = symbol.partition("-")
        if quote not in tokens.symbols():
            quote = quote.rstrip(digits)
        (base_id, lots), (quote_id, ticks) = [tokens.find(name) for name in (base, quote)]
        lot_units = amounts.units(size_step, lots)
        step = amounts.number(price_step, "price step") * amounts.number(size_step, "size step")
        try:
            tick_units = amounts.units(step, ticks)
        except AmountOffGrid:
            raise AmountOffGrid(
                f"a step of {price_step} for {size_step} {lots.symbol} is {amounts.plain(step)} "
                f"{ticks.symbol}, which cannot be paid exactly; take larger steps"
            ) from None
        first = self._client.genesis.exchange.markets[0]
        fees = _ppm(maker_percent, first.maker_ppm), _ppm(taker_percent, first.taker_ppm)
        action = OpenMarket(symbol, base_id, quote_id, lot_units, tick_units, *fees)
        check_terms(action, self._client.genesis.exchange, tokens)
        if symbol in self._client._known:
            raise MarketRefused(
                f"there is, or was, a market {symbol}; add another number to the name"
            )
        bond = self._client.staking.stake_min
        free = (await self._client.account(self._client.address)).free(self._client.staking.token)
        if free < bond:
            raise InsufficientFunds(
                f"a market takes a bond of {self._client.stake_text(bond)}, "
                f"{self._client.stake_text(free)} are "
                "free; deposit more"
            )
        opening = action if pool_fee_percent is None else _with_pool_fee(action, pool_fee_percent)
        sheet = spot_sheet(tokens, self._client._known.next_number(), Market(*astuple(action)))
        self._client._terms.records.expect(sheet.alone)
        if requirement is not None:
            return await self._client.batch([OpenRestrictedMarket(opening, requirement)])
        return await self._client.batch([opening])

    async def close_market(self, market: str) -> Submission:
        """Close a user-listed market, cancelling its orders and releasing its bond."""
        return await self._client.batch([CloseMarket(self._client.grid(market).market)])


def _with_pool_fee(action: OpenMarket, percent: Amount) -> OpenMarketWithPoolFee:
    """The opening with a pool's fee. Errors: `MarketRefused`."""
    if (fee_ppm := amounts.ppm(percent)) not in SPACINGS:
        raise MarketRefused("no pool has this fee; choose 0.01%, 0.05%, 0.3% or 1%")
    return OpenMarketWithPoolFee(action, fee_ppm)


def _ppm(percent: Amount | None, usual: int) -> int:
    """Convert a percentage to parts per million, or return `usual` if it is None.

    Errors: `AmountOffGrid`.
    """
    if percent is None:
        return usual
    return amounts.ppm_or_zero(percent)
