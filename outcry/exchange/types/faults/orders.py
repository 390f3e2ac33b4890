"""The errors that refuse an order, or an action on one.

RemoteFault
  ActionFault              E200
    InsufficientFunds      E105
    UnknownMarket          E201
    UnknownOrder           E203
    DuplicateClientId      E204
    WouldMatch             E205
    NotFillable            E206
    InvalidOrder           E207
    TooManyOrders          E208
    NoLiquidity            E209
    AuctionMarket          E211
    TimeOver               E240
    SwitchTooShort         E241
    NotTogether            E242
    TriggerReached         E245
    TooManyConditionals    E246
    PartsTooSmall          E265
    ReducesNothing         E273
    WrongExit              E274
"""

from outcry.primitives.faults import RemoteFault


class ActionFault(RemoteFault, code="E200"):
    """The action is refused, while the others in its envelope are executed."""

    advice = "correct this action, then send it alone"


class InsufficientFunds(ActionFault, code="E105"):
    """The account's free balance does not cover the action."""

    advice = "deposit more, or cancel orders, which reserve money"


class UnknownMarket(ActionFault, code="E201"):
    """There is no such market, or it was closed."""

    advice = "choose an open one: outcry market list"


class UnknownOrder(ActionFault, code="E203"):
    """The account has no such open order.

    It was filled or cancelled before, or is of another kind.
    """

    advice = "look for it with outcry order history and outcry order waiting"


class DuplicateClientId(ActionFault, code="E204"):
    """Another order of the account in this market has this client id."""

    advice = "if you sent one order twice, keep the first. Otherwise use a new id"


class WouldMatch(ActionFault, code="E205"):
    """The post-only order would match at once."""

    advice = "choose a price further from the market, or place a GTC order"


class NotFillable(ActionFault, code="E206"):
    """The fill-or-kill order cannot be filled whole by at most 100 other orders."""

    advice = "make the order smaller, or place it as IOC"


class InvalidOrder(ActionFault, code="E207"):
    """The order's price, size and lifetime do not fit together."""

    advice = "make a market order IOC or FOK, and give every other order a price"


class TooManyOrders(ActionFault, code="E208"):
    """An account can have at most 1,000 open orders."""

    advice = "cancel some, or trade from another subaccount"


class NoLiquidity(ActionFault, code="E209"):
    """The book has no order that the market order can match."""

    advice = "place an order with a price, or wait for others"


class AuctionMarket(ActionFault, code="E211"):
    """The market trades in auctions, which cannot fill this kind of order."""

    advice = "place a GTC or IOC order with a price"


class TimeOver(ActionFault, code="E240"):
    """The order expired before it could be executed."""

    advice = "place it again with a later expiry: it never traded"


class SwitchTooShort(ActionFault, code="E241"):
    """Orders cannot be cancelled automatically after less than 5 seconds of silence."""

    advice = "choose 5 seconds or more, or 0 to switch it off"


class NotTogether(ActionFault, code="E242"):
    """An all-or-none envelope holds an action that may trade or cannot be checked beforehand.

    Cancellations, replacements and orders that rest or wait can go together, each order once.
    So can payments, and one trade or change of liquidity in each spot market.
    """

    advice = "send that action by itself"


class TriggerReached(ActionFault, code="E245"):
    """The market, or the entry of an exit, has already reached the trigger price."""

    advice = "choose another trigger price, or place the order itself"


class TooManyConditionals(ActionFault, code="E246"):
    """At most 50 orders of an account, and 20,000 in a market, can wait outside the book.

    In a market that is almost full, each owner can have only a share of the places left.
    """

    advice = "cancel some (outcry order waiting lists them), or try again later"


class PartsTooSmall(ActionFault, code="E265"):
    """The slices of an order must be at least 1 second apart."""

    advice = "choose fewer slices, or a longer time"


class ReducesNothing(ActionFault, code="E273"):
    """A reduce-only order must be a sale.

    A purchase reduces nothing that an account owns.
    """

    advice = "place the purchase without --reduce-only"


class WrongExit(ActionFault, code="E274"):
    """An exit must trade in its entry's market and in the other direction.

    It can end only the exit before it.
    """

    advice = "let exits of a purchase sell and those of a sale buy, and name no other order"
