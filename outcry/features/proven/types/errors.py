"""The errors of proven markets, beside those of `features.states.types.errors`.

ActionFault
  NoProvenState        E787
  ProvenMarketsWait    E788
  NotProvenOwner       E789
  TooManyProvenOrders  E790
"""

from outcry.exchange.types.faults import ActionFault


class NoProvenState(ActionFault, code="E787"):
    """This network's validators do not operate a proven state."""

    advice = "trade in the other markets: outcry market list"


class ProvenMarketsWait(ActionFault, code="E788"):
    """Proven markets are currently accepting only cancellations, not orders or payments."""

    advice = "look at outcry proven status"


class NotProvenOwner(ActionFault, code="E789"):
    """The sender does not own this account of the proven state."""

    advice = "use its owner's main account, or wait until the validators have read its opening"


class TooManyProvenOrders(ActionFault, code="E790"):
    """The block has so many proven orders that it takes only the first of each envelope."""

    advice = "send the order again, in an envelope of its own"
