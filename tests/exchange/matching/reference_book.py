"""An order book that is too slow to use and too plain to be wrong.

One list of resting orders, searched from start to end each time; whether a fill-or-kill order
fills, or another can be replaced, is found by trying it on a copy. Fees are floor(received so far)
less charged so far.
"""

from copy import deepcopy
from dataclasses import dataclass, field

import msgspec

from outcry.exchange.types.actions import Lifetime, Place, Reduce, Replace, SelfTrade, Side
from outcry.exchange.types.genesis import PPM, Market


class Refusal(Exception):
    """Carries the code of the fault that the engine must raise."""


@dataclass
class Resting:
    number: int
    account: int
    side: Side
    price: int
    size: int
    remaining: int
    client_id: str
    due: int = 0  # received x ppm so far
    charged: int = 0

    def charge(self, units: int, ppm: int) -> int:
        self.due += units * ppm
        fee = self.due // PPM - self.charged
        self.charged += fee
        return fee

    def __deepcopy__(self, _memo: object) -> "Resting":
        """Numbers and names only: copied at once, as a book's copies are most of a test's time."""
        return Resting(**vars(self))


@dataclass
class ReferenceBook:
    market: Market
    funds: list[list[int]]  # by account: base and quote, reservations taken out
    fees: list[int] = field(default_factory=lambda: [0, 0])
    resting: list[Resting] = field(default_factory=list)
    passing: list[Resting] = field(default_factory=list)  # good for the next auction only
    placed: int = 0
    said: list[tuple[object, ...]] = field(default_factory=list)

    def reserved(self, account: int) -> list[int]:
        out = [0, 0]
        for order in self.resting:
            if order.account == account:
                token, units = self._reservation(order)
                out[token] += units
        return out

    def depth(self, side: Side) -> list[tuple[int, int]]:
        levels: dict[int, int] = {}
        for order in self.resting:
            if order.side is side:
                levels[order.price] = levels.get(order.price, 0) + order.remaining
        return sorted(levels.items(), reverse=side is Side.BUY)

    def place(self, account: int, action: Place) -> None:
        action = self.cut(account, action)
        market, buying, is_market = self.market, action.side is Side.BUY, not action.price
        own = [order for order in self.resting if order.account == account]
        if action.client_id and any(order.client_id == action.client_id for order in own):
            raise Refusal("E204")
        if is_market and action.lifetime in (Lifetime.GTC, Lifetime.POST_ONLY):
            raise Refusal("E207")
        first = self._best_against(action)
        if is_market and first is None:
            raise Refusal("E209")
        if action.lifetime is Lifetime.POST_ONLY and first is not None:
            raise Refusal("E205")
        need = action.price * action.size * market.tick_units
        if is_market and first is not None:
            need = first.price * market.tick_units
        if action.lifetime is Lifetime.FOK:
            trial = deepcopy(self)
            before = trial.funds[account][1] = 10**15
            order = trial._incoming(account, action)
            trial._match(order, action)
            if order.remaining:
                raise Refusal("E206")
            if is_market:
                need = before - trial.funds[account][1]
        if not buying:
            need = action.size * market.lot_units
        if self.funds[account][1 if buying else 0] < need:
            raise Refusal("E105")
        order = self._incoming(account, action)
        self.placed = order.number
        self.said.append(("placed", order.number, account))
        reason = self._match(order, action)
        if order.remaining and not reason and action.lifetime in (Lifetime.GTC, Lifetime.POST_ONLY):
            self.resting.append(order)
            token, units = self._reservation(order)
            self.funds[account][token] -= units
        elif order.remaining:
            self.said.append(("closed", order.number, order.remaining, reason or "unfilled"))
        else:
            self.said.append(("closed", order.number, 0, "filled"))

    def cut(self, account: int, action: Place) -> Place:
        """An order that only reduces is for no more than there is."""
        if not isinstance(action, Reduce):
            return action
        if action.side is Side.BUY:
            raise Refusal("E273")
        lots = self.funds[account][0] // self.market.lot_units
        return msgspec.structs.replace(action, size=min(action.size, lots or action.size))

    def cancel(self, account: int, number: int) -> None:
        for order in self.resting:
            if order.account == account and order.number == number:
                self._drop(order, "cancelled")
                return
        raise Refusal("E203")

    def cancel_client(self, account: int, client_id: str) -> None:
        for order in self.resting:
            if order.account == account and order.client_id == client_id:
                self.cancel(account, order.number)
                return
        raise Refusal("E203")

    def replace(self, account: int, action: Replace) -> None:
        mine = [order for order in self.resting if order.account == account]
        found = [order for order in mine if action.order in (order.number, order.client_id or None)]
        if not found:
            raise Refusal("E203")
        (old,) = found
        filled = old.size - old.remaining
        if action.size <= filled:
            self._drop(old, "cancelled")
        elif action.price == old.price and action.size <= old.size:
            self.funds[account][self._reservation(old)[0]] += self._reservation(old)[1]
            old.size, old.remaining = action.size, action.size - filled
            self.funds[account][self._reservation(old)[0]] -= self._reservation(old)[1]
            self.said.append(("resized", old.number, old.size))
        else:
            self._cancel_and_place(old, action, filled)

    def _cancel_and_place(self, old: Resting, action: Replace, filled: int) -> None:
        lifetime = Lifetime.POST_ONLY if action.post_only else Lifetime.GTC
        if old in self.passing:
            lifetime = Lifetime.IOC
        lots, mode = action.size - filled, action.self_trade
        trial = deepcopy(self)
        trial._drop(next(order for order in trial.resting if order.number == old.number), "")
        trial.said.pop()  # nobody was told of that
        trial.place(
            old.account, Place(0, old.side, action.price, lots, lifetime, mode, old.client_id)
        )
        trial.said.append(("closed", old.number, old.remaining, "replaced"))
        trial.said.append(("replaced", old.number, trial.placed, filled))
        for order in trial.resting:
            if order.number == trial.placed:
                order.size = action.size
        vars(self).update(vars(trial))

    def cancel_all(self, account: int) -> None:
        for order in sorted(self.resting, key=lambda order: order.number):
            if order.account == account:
                self._drop(order, "cancelled")

    def _incoming(self, account: int, action: Place) -> Resting:
        return Resting(
            self.placed + 1,
            account,
            action.side,
            action.price,
            action.size,
            action.size,
            action.client_id,
        )

    def _best_against(self, action: Place, account: int | None = None) -> Resting | None:
        buying = action.side is Side.BUY
        found = [
            order
            for order in self.resting
            if order.side is not action.side
            and account in (None, order.account)
            and (
                not action.price
                or (order.price <= action.price if buying else order.price >= action.price)
            )
        ]
        sign = 1 if buying else -1
        return min(found, key=lambda order: (sign * order.price, order.number), default=None)

    def _match(self, order: Resting, action: Place) -> str:
        market, wallet, buying = self.market, self.funds[order.account], order.side is Side.BUY
        while order.remaining:
            maker = self._best_against(action)
            if maker is None:
                return ""
            if maker.account == order.account:
                if action.self_trade in (SelfTrade.CANCEL_RESTING, SelfTrade.CANCEL_BOTH):
                    self._drop(maker, "self")
                if action.self_trade is not SelfTrade.CANCEL_RESTING:
                    return "self"
                continue
            lots, lot_cost = min(order.remaining, maker.remaining), maker.price * market.tick_units
            if buying and not action.price:
                lots = min(lots, wallet[1] // lot_cost)
            if not lots:
                return ""
            base, quote = lots * market.lot_units, lots * lot_cost
            received, paid = (base, quote) if buying else (quote, base)
            taker_fee = order.charge(received, market.taker_ppm)
            maker_fee = maker.charge(paid, market.maker_ppm)
            got, gave = (0, 1) if buying else (1, 0)
            wallet[gave] -= paid
            wallet[got] += received - taker_fee
            self.funds[maker.account][gave] += paid - maker_fee
            self.fees[got] += taker_fee
            self.fees[gave] += maker_fee
            order.remaining -= lots
            maker.remaining -= lots
            self.said.append(
                ("filled", maker.price, lots, maker.number, maker_fee, order.number, taker_fee)
            )
            if not maker.remaining:
                self.resting.remove(maker)
                self.said.append(("closed", maker.number, 0, "filled"))
        return ""

    def _drop(self, order: Resting, reason: str) -> None:
        self.resting.remove(order)
        token, units = self._reservation(order)
        self.funds[order.account][token] += units
        self.said.append(("closed", order.number, order.remaining, reason))

    def _reservation(self, order: Resting) -> tuple[int, int]:
        if order.side is Side.BUY:
            return 1, order.remaining * order.price * self.market.tick_units
        return 0, order.remaining * self.market.lot_units
