"""Fees that never exceed their rate: from this feature on they are rounded down.

A token without decimals has no smaller unit than a whole one. Rounded up, the fee on one ticket is
the ticket. Rounded down, an order pays its rate on all that it receives, less a part of one unit.
(A fee in the other token would have to be reserved with every order.)

A trader who splits an order saves such a part with each piece of it. So that this is little, the
fee on one lot has to be a whole unit at least in a new market: `genesis.least_lot_units`. Where an
older market has smaller lots, small purchases cost nothing; its sellers pay in the quote token as
ever.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.orders.offers import Offers


class RoundedDown(Feature):
    """The feature that rounds all orders' fees down; for those already open, on what is left."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.engine.first_carry = 0
        context.the(Offers).forget_carries()
        for account in context.accounts.by_index:
            for order in account.open_orders():
                order.carry = 0
