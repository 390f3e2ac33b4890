"""The errors that refuse a hidden order, or a commitment to one.

ActionFault
  NoCommitments           E233
  BondTooSmall            E234
  UnknownCommitment       E235
  TooManyWaiting          E236
  RepeatedCommitment      E238
"""

from outcry.exchange.types.faults.orders import ActionFault


class NoCommitments(ActionFault, code="E233"):
    """The market does not accept commitments to hidden orders."""

    advice = "omit --commit: the order is still sealed"


class BondTooSmall(ActionFault, code="E234"):
    """The bonds are below the market's minimum, or below a 20th of the order.

    An order beyond its bonds cannot be revealed.
    """

    advice = "commit again with larger bonds"


class UnknownCommitment(ActionFault, code="E235"):
    """No auction is waiting for this order to be revealed.

    The order was not committed to, was revealed before, or is revealed too early or too late.
    """

    advice = "reveal it once, while its auction closes the book, or commit again"


class TooManyWaiting(ActionFault, code="E236"):
    """At most 1,000 actions of one owner, and 20,000 in a market, can wait for an auction."""

    advice = "repeat this after the auction, or omit --commit"


class RepeatedCommitment(ActionFault, code="E238"):
    """The account has already committed to an order with this hash."""

    advice = "if you sent one order twice, the first counts. Otherwise draw a new salt"
