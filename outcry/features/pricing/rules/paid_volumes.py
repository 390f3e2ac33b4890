"""The rule that a trade counts towards fee tiers only as far as it has paid fees."""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.volumes import Volumes
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Filled
from outcry.exchange.types.genesis import PPM
from outcry.features.pricing.rules.reference_prices import ReferencePrices

TOLERANCE_FACTOR: Final = 2  # for reference prices that lag, and for conversions' lower rates


class PaidVolumes(Feature):
    """Limits a trade's volume to what its fees would pay for at half of the lowest taker's rate.

    That rate is from the genesis, because anybody can open a market without fees. If the genesis
    has no fees at all, all volume counts.
    """

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._prices, self._token = context.the(ReferencePrices), context.genesis.fees.volume_token
        books = context.engine.books[: len(context.genesis.markets)]
        self._rate_ppm = min((ppm for book in books for ppm in book.taker_ppm if ppm), default=0)
        if self._rate_ppm:
            context.the(Volumes).paid_part = self._paid_part

    def _paid_part(self, fill: Filled, volume: int) -> int:
        book = self.context.engine.books[fill.market]
        base_fee, quote_fee = fill.taker_fee, fill.maker_fee
        if fill.side is Side.SELL:
            base_fee, quote_fee = quote_fee, base_fee
        paid = 0
        for token, fee in (book.quote, quote_fee), (book.base, base_fee):
            units = fee * TOLERANCE_FACTOR * PPM // self._rate_ppm
            if token != self._token:
                units = self._prices.convert(units, token, self._token)
            if (paid := paid + units) >= volume:
                return volume
        return paid
