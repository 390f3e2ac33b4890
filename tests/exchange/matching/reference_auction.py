"""Auctions that are too slow to use and too plain to be wrong: every price is tried."""

from dataclasses import dataclass

from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from tests.exchange.matching.reference_book import ReferenceBook, Refusal, Resting

Levels = list[tuple[int, int]]


def wanted(bids: Levels, price: int) -> int:
    return sum(lots for limit, lots in bids if limit >= price)


def offered(asks: Levels, price: int) -> int:
    return sum(lots for limit, lots in asks if limit <= price)


def most_lots(bids: Levels, asks: Levels) -> tuple[int, list[int]]:
    """(the most lots that trade at any price, all prices at which they do)"""
    limits = [limit for limit, _ in (*bids, *asks)]
    traded = {
        price: min(wanted(bids, price), offered(asks, price))
        for price in range(min(limits, default=0), max(limits, default=0) + 1)
    }
    most = max(traded.values())
    return most, [price for price, lots in traded.items() if lots == most]


def best_price(bids: Levels, asks: Levels) -> tuple[int, int, int] | None:
    """(price, lots, imbalance) by the four rules, in their order."""
    most, prices = most_lots(bids, asks)
    if not most:
        return None
    fair = [p for p in prices if wanted(bids, p + 1) <= most and offered(asks, p - 1) <= most]

    def imbalance(price: int) -> int:
        return wanted(bids, price) - offered(asks, price)

    def rank(price: int) -> tuple[int, int, int]:
        return abs(imbalance(price)), abs(2 * price - fair[0] - fair[-1]), price

    price = min(fair, key=rank)
    return price, most, imbalance(price)


@dataclass
class ReferenceAuction(ReferenceBook):
    """The slow book where nothing matches before `auction`."""

    def place(self, account: int, action: Place) -> None:
        action = self.cut(account, action)
        own = [order for order in self.resting if order.account == account]
        if action.client_id and any(order.client_id == action.client_id for order in own):
            raise Refusal("E204")
        if not action.price or action.lifetime is Lifetime.FOK:
            raise Refusal("E211")
        order = self._incoming(account, action)
        token, need = self._reservation(order)
        if self.funds[account][token] < need:
            raise Refusal("E105")
        self.placed = order.number
        self.said.append(("placed", order.number, account))
        while (met := self._best_against(action, account)) is not None:
            if action.self_trade in (SelfTrade.CANCEL_RESTING, SelfTrade.CANCEL_BOTH):
                self._drop(met, "self")
            if action.self_trade is not SelfTrade.CANCEL_RESTING:
                self.said.append(("closed", order.number, order.remaining, "self"))
                return
        self.resting.append(order)
        self.funds[account][token] -= need
        if action.lifetime is Lifetime.IOC:
            self.passing.append(order)

    def auction(self) -> int:
        """Everybody gets what the one price gives; the lots that traded."""
        found = best_price(self.depth(Side.BUY), self.depth(Side.SELL))
        price, lots, _ = found or (0, 0, 0)
        for side, sign in ((Side.BUY, -1), (Side.SELL, 1)):
            left = lots
            for order in sorted(self.resting, key=lambda order: (sign * order.price, order.number)):
                if order.side is side and left:
                    filled = min(left, order.remaining)
                    left -= filled
                    self._fill(order, filled, price)
        for order in self.passing:
            if order in self.resting:
                self._drop(order, "unfilled")
        self.passing.clear()
        return lots

    def _fill(self, order: Resting, lots: int, price: int) -> None:
        market, wallet = self.market, self.funds[order.account]
        token, reserved = self._reservation(order)
        order.remaining -= lots
        wallet[token] += reserved - self._reservation(order)[1]
        units = [lots * market.lot_units, lots * price * market.tick_units]
        wallet[token] -= units[token]
        fee = order.charge(units[1 - token], market.maker_ppm)
        wallet[1 - token] += units[1 - token] - fee
        self.fees[1 - token] += fee
        if not order.remaining:
            self.resting.remove(order)
