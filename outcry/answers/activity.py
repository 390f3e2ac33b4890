"""Responses with an account's newest orders and fills, across markets and isolated subaccounts."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.orders import OrderView, OwnTradeView, WaitingOrderView
from outcry.answers.texts import Hex20, Number, one_of

FillCause = Literal["trade", "private", "liquidation", "deleveraging", "counterparty", "end"]


class AccountFillView(OwnTradeView, frozen=True):
    """A purchase or sale of `account`, in the book or outside it.

    `cause`: trade, private (an offer was taken), liquidation (the account lacked margin),
    deleveraging (likewise, and nobody wanted the lots), counterparty (closed against somebody who
    was deleveraged), end (of the market). `number` is 0 if it is not among the market's trades, and
    `order` is 0 if the account had none for it.

    `realised` is the profit before the fee, in units of the quote token; null in a spot market.
    """

    account: Hex20
    market: str
    cause: Annotated[str, one_of(FillCause)]
    realised: int | None


class AccountFills(msgspec.Struct, frozen=True):
    """Fills of an account, newest first.

    With `after` or `from` they come oldest first, and end with a whole block. For later ones, ask
    again with `after` = the last height.
    """

    fills: list[AccountFillView]


class AccountOrders(msgspec.Struct, frozen=True):
    """The open and waiting `orders` of one account, and those that ended last, newest first.

    `waiting_orders` has the present terms of those that wait for a price or an entry. If an exit's
    entry is done, only the order that the exit has become is listed.
    """

    address: Hex20
    orders: list[OrderView]
    waiting_orders: list[WaitingOrderView]


class Activity(msgspec.Struct, frozen=True):
    """The orders and the newest fills of an account and of its isolated subaccounts.

    `fills` end with the block at `height`. The orders are at least as new.
    """

    height: Number
    accounts: list[AccountOrders]
    fills: list[AccountFillView]
