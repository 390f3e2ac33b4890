"""The errors that refuse an order in a market that has halted, or would have to.

ActionFault
  MarketHalted      E280
  BeyondBand        E281
"""

from outcry.exchange.types.faults.orders import ActionFault


class MarketHalted(ActionFault, code="E280"):
    """The market has halted or is not open yet, and waits for its auction."""

    advice = "place a GTC or IOC order with a price, or wait for the auction"


class BeyondBand(ActionFault, code="E281"):
    """The market order could only match at a price too far from recent trades."""

    advice = "place an order with a price, or wait"
