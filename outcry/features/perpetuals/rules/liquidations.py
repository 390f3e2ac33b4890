"""The liquidation of accounts at their margin limit, so that none is left with less than nothing.

    liquidations.withdraw()                       # the orders of the last price update
    liquidations.run(alarms.due(), reopening)     # at the new marks

1. Who cannot afford open orders loses the newest that would open a position. Weak accounts do
   so at once, and all others when `review_orders` comes to them.
2. Collateral is sold where the value is below 0.
3. Who lacks maintenance margin, the weakest first, loses the orders in the market. One step of the
   position is offered in the book, then to backstop offers. The rest stays in the book.
4. Who is hopeless cannot wait for that: step after step is offered, and what nobody takes at once
   is deleveraged. Neither can dust, which every update would offer again.
5. Debts are paid.

A liquidation moves no mark, so one never causes the next. Nothing in here raises a fault.
"""

from collections.abc import Collection, Iterable, Sequence
from functools import partial
from typing import Final

from outcry.exchange.loops import steps
from outcry.exchange.matching.book import Order
from outcry.exchange.types.actions import Lifetime, Reduce, SelfTrade, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.backstops import Backstops
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, clamped, in_order
from outcry.features.perpetuals.rules.deleveraging import deleverage
from outcry.features.perpetuals.rules.losses import Losses
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.order_entry import OrderEntry
from outcry.features.perpetuals.rules.reopening import reopen
from outcry.features.perpetuals.rules.requirements import exposures, free, margined_orders
from outcry.features.perpetuals.rules.steps import (
    STEPS_PER_POSITION_MAX,
    Step,
    is_hopeless,
    next_step,
)
from outcry.features.perpetuals.types.events import Liquidating

OFFERS_PER_UPDATE_MAX: Final = 1_000  # accounts that are not hopeless; others wait for the next one
REVIEWED_ORDERS_PER_UPDATE_MAX: Final = 1_000  # then the next update goes on with the next account,
REVIEWED_ORDERS_MIN: Final = 20  # and an account with fewer counts as so many
DUST_DOLLARS: Final = 100  # if all positions of an account are worth less, it cannot wait


class Liquidations:
    """The liquidation engine of all perpetual markets.

    `offered` are the margins with an order in the book that liquidates them, and its market.
    """

    def __init__(
        self, clearing: Clearinghouse, desks: dict[Contract, OrderEntry], backstops: Backstops
    ) -> None:
        self.losses = Losses(clearing)
        self.offered: dict[Margin, Contract] = {}
        self._clearing = clearing
        self._order_entries = desks
        self._backstops = backstops

    def withdraw(self) -> None:
        """Take back all orders: their prices follow from marks that are old now."""
        for margin in in_order(self.offered):
            self._withdraw(margin)

    def resume(self) -> None:
        """Between two price updates: go on where an order was filled, or has ended."""
        gone = [margin for margin in self.offered if self._order_of(margin) is None]
        if gone:
            self.run(gone)

    def run(self, margins: Collection[Margin], reopening: Sequence[Contract] = ()) -> None:
        """Do all that is due for these accounts. In markets that are `reopening`, their first step
        takes part in the auction."""
        for margin in in_order(margins):
            self._withdraw(margin)
            if _is_weak(margin):
                self.drop_orders(margin)
        weak = sorted(filter(_is_weak, margins), key=_weakness)
        for margin in weak:
            self.losses.sell_collateral(margin)
            self.losses.foresee(margin)
        waiting = [margin for margin in weak if self._can_wait(margin)][OFFERS_PER_UPDATE_MAX:]
        weak = weak if not waiting else sorted(set(weak).difference(waiting), key=_weakness)
        if reopening:
            self._hold_auctions(weak, reopening)
        left = weak  # each round closes a step of at least one of them, or has one leave
        for _ in steps(len(weak) * self._steps_max + 1, "deleveraging"):
            left = [margin for margin in left if not self._sell_off(margin)]
            if not left:
                break
            self._deleverage(left)
        self.losses.pay()

    def review_orders(self) -> None:
        """`drop_orders` for the accounts whose turn it is, however many others there are.

        Until then their orders harm nobody: each is judged before it trades, or counts for a price.
        """
        reviewed, left = self._clearing.reviewed, REVIEWED_ORDERS_PER_UPDATE_MAX
        for _ in range(len(reviewed)):
            if left <= 0:
                break
            margin, _ = reviewed.popitem(last=False)
            left -= max(REVIEWED_ORDERS_MIN, margin.account.open_count)
            self.drop_orders(margin)
            if self._clearing.has_orders(margin):
                reviewed[margin] = None

    def drop_orders(self, margin: Margin, *, every: bool = False) -> None:
        """End an account's newest opening orders until it can afford the rest, or `every` one."""
        contracts = self._clearing.contracts
        orders = exposures(margin, contracts.values())
        held = [order for contract in orders for order in margined_orders(margin, contract)]
        for order in sorted(held, key=lambda order: -order.number):
            contract = contracts[order.market]
            if orders[contract].opens(margin, contract, order.level.side.side):
                if not every and free(margin, orders, None) >= 0:
                    return
                orders[contract].count_open(contract, order, -1)
                self._order_entries[contract].remove(order, "cancelled" if every else "margin")

    # ---- steps --------------------------------------------------------------------------------

    @property
    def _steps_max(self) -> int:
        """More steps than it takes to close all positions of an account."""
        return STEPS_PER_POSITION_MAX * len(self._order_entries)

    def _can_wait(self, margin: Margin) -> bool:
        """Whether a step of an account may rest in the book, if nobody takes it at once."""
        if any(margin.notional() < DUST_DOLLARS * item.terms.dollar for item in margin.positions):
            return False
        return not is_hopeless(margin)

    def _hold_auctions(self, weak: Iterable[Margin], reopening: Sequence[Contract]) -> None:
        for margin in weak:
            step = next_step(margin)
            if step is not None and step.contract in reopening:
                self._offer(margin, step)
        for contract in reopening:
            reopen(self._clearing, self._order_entries[contract])

    def _sell_off(self, margin: Margin) -> bool:
        """Offer steps as long as the account cannot wait; False if one has to be deleveraged."""
        self._withdraw(margin)
        self.losses.sell_collateral(margin)
        for _ in steps(self._steps_max, "a liquidation"):
            if (step := next_step(margin)) is None:
                break
            is_taken = self._offer(margin, step)
            self.losses.sell_collateral(margin)  # what takers have gained is a loss, too
            if next_step(margin) is None:
                self._withdraw(margin)  # a part has been enough
            if self._can_wait(margin):
                break
            if not is_taken:
                self._withdraw(margin)
                return False
        return True

    def _offer(self, margin: Margin, step: Step) -> bool:
        """Cancel an account's orders in a market, and give one for it; whether that was filled.

        A market without a good price trades no liquidations: they can only be deleveraged.
        """
        contract, engine = step.contract, self._clearing.context.engine
        order_entry, side = self._order_entries[contract], Side.BUY if step.lots > 0 else Side.SELL
        self._cancel(margin, order_entry)
        if not contract.is_good:
            return False
        terms = contract.number, side, step.price, abs(step.lots)
        equity, needed = margin.health()
        named = margin.account.address, contract.number, engine.placed + 1
        engine.emit(
            Liquidating(*named, side, terms[3], step.price, clamped(equity), clamped(needed))
        )
        order = Reduce(*terms, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")
        if not order_entry.force(
            margin, order, partial(self._backstops.take, order_entry, step.price)
        ):
            return True
        self.offered[margin] = contract
        return False

    def _cancel(self, margin: Margin, order_entry: OrderEntry) -> None:
        """All but its stops and take-profits, which go on guarding what is left."""
        market = order_entry.contract.number
        for order in margin.account.open_orders(market):
            order_entry.remove(order, "liquidation")
        for waiting in margin.account.waiting_orders(market):
            if not isinstance(waiting.order, Reduce):
                waiting.cancel()
        self._clearing.touch(margin)

    def _deleverage(self, margins: Sequence[Margin]) -> None:
        """One step of each, market by market. One side may change what the other has to close."""
        sides: dict[tuple[Contract, bool], list[Margin]] = {}
        for margin in margins:
            if (step := next_step(margin)) is not None:
                sides.setdefault((step.contract, step.lots > 0), []).append(margin)
        for (contract, buys), group in sides.items():
            found = [(item, next_step(item)) for item in group if not self._can_wait(item)]
            forced = [
                (margin, step)
                for margin, step in found
                if step is not None and (step.contract, step.lots > 0) == (contract, buys)
            ]
            if forced:
                deleverage(self._clearing, contract, forced)

    # ---- their orders -------------------------------------------------------------------------

    def _order_of(self, margin: Margin) -> Order | None:
        return margin.account.orders[self.offered[margin].number].get(margin.forced)

    def _withdraw(self, margin: Margin) -> None:
        if margin in self.offered:
            order = self._order_of(margin)
            order_entry = self._order_entries[self.offered.pop(margin)]
            if order is not None:
                order_entry.remove(order, "withdrawn")


def _is_weak(margin: Margin) -> bool:
    value, needed = margin.standing()
    return value < 0 or value + margin.backing() < needed


def _weakness(margin: Margin) -> tuple[int, int]:
    """Ascending from the weakest; of two that are alike the older account comes first."""
    equity, needed = margin.health()
    return equity * PPM // (needed or 1), margin.index
