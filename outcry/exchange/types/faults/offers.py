"""The errors of accepting a private offer.

ActionFault
  UnknownOffer       E275
  OfferTooSmall      E276
"""

from outcry.exchange.types.faults.orders import ActionFault


class UnknownOffer(ActionFault, code="E275"):
    """The account has no such open offer.

    It was taken, cancelled or has ended, or is for another account.
    """

    advice = "see the open offers: outcry offer list"


class OfferTooSmall(ActionFault, code="E276"):
    """The offer's remaining size is smaller than the requested size."""

    advice = "take no more than outcry offer list shows"
