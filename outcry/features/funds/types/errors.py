"""The errors with which funds, their queues and the treasury refuse actions.

ActionFault
  FundLimitReached    E254
  UnknownFund         E965
  FundRefused         E966
  FundUnavailable     E967
  SharesNotStandard   E968
  CostAboveBound      E969
  RootTooYoung        E970
  FundTradeMalformed  E971
  TicketRefused       E972
  UnknownTicket       E973
  NotTreasury         E974
"""

from outcry.exchange.types.faults import ActionFault


class FundLimitReached(ActionFault, code="E254"):
    """The redemption would exceed the fund's daily limit."""

    advice = "redeem fewer shares now, and the rest after midnight UTC"


class UnknownFund(ActionFault, code="E965"):
    """The network has no such fund."""

    advice = "choose one from outcry fund list"


class FundRefused(ActionFault, code="E966"):
    """The fund cannot be opened with this id, or in this market."""

    advice = "name the next id, and a market of two tokens of the genesis that is open to everybody"


class FundUnavailable(ActionFault, code="E967"):
    """The fund's pool has no price, there would be too many shares, or redemptions are paused."""

    advice = "choose another fund, or buy once the pool has public liquidity and no pause applies"


class SharesNotStandard(ActionFault, code="E968"):
    """Shares are bought and redeemed as 1, 2 or 5 times a power of ten."""

    advice = "choose such a number, since any other would identify you"


class CostAboveBound(ActionFault, code="E969"):
    """The shares cost more of a token than the purchase or the ticket offers."""

    advice = "repeat it at the present price, or allow more slippage"


class RootTooYoung(ActionFault, code="E970"):
    """A redemption's proof is for a tree of notes that is less than a minute old."""

    advice = "send the same proof again in a minute"


class FundTradeMalformed(ActionFault, code="E971"):
    """The proofs of a purchase or a redemption do not fit the fund, or each other."""

    advice = "make them with outcry fund, or see docs/internals/funds.md"


class TicketRefused(ActionFault, code="E972"):
    """The ticket is a duplicate, belongs to the treasury, or its queue is full."""

    advice = "choose another size, or buy from notes"


class UnknownTicket(ActionFault, code="E973"):
    """The account has no such ticket, or it has been filled or has expired."""

    advice = "look at outcry fund tickets"


class NotTreasury(ActionFault, code="E974"):
    """The account is not the treasury, or cannot become it."""

    advice = "operators appoint a main account that has a deposit, by a resolution"
