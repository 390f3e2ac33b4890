"""An operator's markets, and how the amounts that a trader signs become a price and a size.

order = StateOrder(account, *market.amounts(Side.BUY, price, lots), number, until)
market.limit(order) == (Side.BUY, price, lots)
"""

from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import PPM, FeePpm, Symbol
from outcry.features.states.types.slots import HEAD, StateOrder

STEP_UNITS_MIN: Final = 2  # of a lot or tick; one unit would be lost in the rounding of the fee

StateTokenNumber = Annotated[int, msgspec.Meta(ge=0, lt=1 << HEAD["sells"])]
StepUnits = Annotated[int, msgspec.Meta(ge=STEP_UNITS_MIN, le=10**12)]


class StateMarket(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A market between two tokens, which go by their numbers in the state.

    A lot is `lot_units` of `base`, and a tick `tick_units` of `quote` for one lot. An order is
    worth at least `minimum_units` of `quote`. Fees are taken from what an order gets.
    """

    symbol: Symbol
    base: StateTokenNumber
    quote: StateTokenNumber
    lot_units: StepUnits
    tick_units: StepUnits
    maker_ppm: FeePpm
    taker_ppm: FeePpm
    minimum_units: Annotated[int, msgspec.Meta(ge=0)]

    def amounts(self, side: Side, price: int, lots: int) -> tuple[int, int, int, int]:
        """`sells`, `buys`, `most` and `least` of an order at a price in ticks."""
        base, quote = lots * self.lot_units, lots * price * self.tick_units
        if side is Side.BUY:
            return self.quote, self.base, quote, base * self._kept_ppm // PPM
        return self.base, self.quote, base, quote * self._kept_ppm // PPM

    def limit(self, order: StateOrder) -> tuple[Side, int, int]:
        """Side, price and lots, rounded so that every fill after fees is within the order's terms.

        The price is 0 if the amounts give no lot or no tick.
        """
        gross = -(-order.least * PPM // self._kept_ppm)
        if order.buys == self.base:
            lots = -(-gross // self.lot_units)
            return Side.BUY, lots and order.most // (lots * self.tick_units), lots
        lots = order.most // self.lot_units
        return Side.SELL, lots and -(-gross // (lots * self.tick_units)), lots

    @property
    def _kept_ppm(self) -> int:
        return PPM - max(self.maker_ppm, self.taker_ppm)


class OperatorTerms(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What an operator offers and charges.

    `fee_units` is the fee of a payment, by token; it makes none in further tokens. The accounts
    in `wallets` get `wallet_ppm` of the fees of orders that name them.
    """

    markets: tuple[StateMarket, ...]
    fee_units: tuple[Annotated[int, msgspec.Meta(ge=0)], ...]
    wallets: tuple[Annotated[int, msgspec.Meta(ge=1)], ...] = ()
    wallet_ppm: Annotated[int, msgspec.Meta(ge=0, le=500_000)] = 0
