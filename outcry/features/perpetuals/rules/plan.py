"""A dry run of an order against the book of a perpetual market.

    plan = Plan(clearing, contract, order.size)
    plan.match(taker_of(margin, contract, order), order)
    plan.steps, plan.left, plan.reason

Every trade is tried on copies of both margins. So a fill-or-kill order knows beforehand whether it
is filled, by the same code that decides about all other orders.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import islice
from typing import Final, NamedTuple

from outcry.exchange.matching.book import BookSide, Order
from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.requirements import (
    after_trade,
    direction,
    is_beyond_band,
    objection,
    within_band,
)

FOK_ORDERS_MAX: Final = 20  # that a fill-or-kill order may meet, as failing costs it nothing: E206
MAKERS_MAX: Final = 500  # that any order may meet; its rest is cancelled
ROUND_UP: Final = PPM - 1  # the first carry of an order: its fees are rounded up, once
CAP: Final = "cap"  # why an order ends that would take the open interest above its cap


@dataclass(slots=True)
class Party:
    """One side of a trade: whose, in which `direction`, and its fee rate and `carry`.

    A `forced` one is a liquidation, which pays no fee. While it `rests`, the account may recover.
    """

    margin: Margin
    direction: int
    ppm: int
    carry: int = ROUND_UP
    forced: bool = False
    rests: bool = False

    @classmethod
    def resting(cls, margin: Margin, order: Order) -> "Party":
        """That of an order in the book."""
        forced = order.number == margin.forced
        side = direction(order.level.side.side)
        ppm = 0 if forced else order.level.side.book.maker_ppm[0]
        return cls(margin, side, ppm, order.carry, forced, rests=True)

    def fee(self, notional: int) -> int:
        """That on a further trade; see `exchange.matching.engine` for the carry."""
        return (self.carry + notional * self.ppm) // PPM

    def pay(self, notional: int) -> int:
        """Charge the fee on a further trade: return it, and update the carry."""
        fee, self.carry = divmod(self.carry + notional * self.ppm, PPM)
        return fee


class Step(NamedTuple):
    """One step of a plan: a resting order trades `lots`, or with 0 it ends for a `reason`."""

    order: Order
    lots: int
    reason: str = ""


class Plan:
    """The trades of a dry run so far, in order.

    `left` of the lots of an order are not traded; it ends for a `reason`, or may rest.
    """

    def __init__(self, clearing: Clearinghouse, contract: Contract, lots: int = 0) -> None:
        self.steps: list[Step] = []
        self.left = lots
        self.reason = ""
        self._clearing = clearing
        self._contract = contract
        self._tried: dict[Margin, Margin] = {}
        self._open_lots = contract.open_lots
        self._held = clearing.held

    def match(self, taker: Party, action: Place) -> None:
        """Let an order meet those on the other side, as far as its price allows."""
        book, account = self._contract.book, taker.margin.account
        against = book.asks if action.side is Side.BUY else book.bids
        offers = _offers(against, limit_key(action, against))
        if action.lifetime is Lifetime.FOK:
            offers = islice(offers, FOK_ORDERS_MAX)
        main = account.owner if action.self_trade is SelfTrade.CANCEL_INCOMING_OWNER else None
        makers: dict[Order, Party | None] = {}  # None: it has ended
        taker = replace(taker)  # its carry goes on here, and again when the plan is carried out
        for order, offered in offers:
            if len(self.steps) >= MAKERS_MAX and book.meter.is_enforced:
                self.reason = "steps"
                return
            maker = makers.setdefault(order, Party.resting(self._clearing.of(order.account), order))
            if maker is None:
                continue
            if order.account is account or order.account.owner is main:
                ends = self._keep_apart(action.self_trade)
            else:
                ends = self._meet(order, maker, taker, min(offered, self.left))
            if ends:
                self.steps.append(Step(order, 0, ends))
                makers[order] = None
            if self.reason or not self.left:
                return

    def pass_untradable(self, action: Place) -> None:
        """Let a post-only order end those that it crosses, up to one that it could trade with."""
        book = self._contract.book
        against = book.asks if action.side is Side.BUY else book.bids
        for order, offered in _offers(against, limit_key(action, against)):
            if self.tradable(order, min(offered, self.left)):
                self.reason = "unfilled"
                return

    def tradable(self, order: Order, lots: int) -> int:
        """How many of the given lots a resting order trades at its limit, with one that opens a
        position. If its account may not, that is none, and a step ends the order."""
        contract, party = self._contract, Party.resting(self._clearing.of(order.account), order)
        before = self._tried.get(party.margin, party.margin)
        closable = before.closable(contract, party.direction)
        if order.number in before.reducing:
            lots = min(lots, closable)
        if not lots:
            return 0
        price = within_band(contract, party.direction, order.level.price)
        fee = party.fee(lots * price * contract.tick_units)
        self._clearing.count_valuation(before)
        after = after_trade(before, contract, party.direction * lots, price, fee)
        open_lots = self._open_lots + max(0, lots - closable)
        if reason := self._objection(party, before, after, fee, price, open_lots):
            self.steps.append(Step(order, 0, reason))
            return 0
        self._tried[party.margin], self._open_lots = after, open_lots
        return lots

    def _keep_apart(self, mode: SelfTrade) -> str:
        """An order meets one of its own account; why that one ends, or empty."""
        if mode is not SelfTrade.CANCEL_RESTING:
            self.reason = "self"
        return "self" if mode in (SelfTrade.CANCEL_RESTING, SelfTrade.CANCEL_BOTH) else ""

    def _meet(self, order: Order, maker: Party, taker: Party, lots: int) -> str:
        """Trade with a resting order if both may; why that one ends, or empty."""
        margin = self._tried.get(maker.margin, maker.margin)
        if order.number in margin.reducing:
            lots = min(lots, margin.closable(self._contract, maker.direction))
        if not lots:
            return "position"
        ends, self.reason = self.trade(maker, taker, lots, order.level.price)
        if not ends and not self.reason:
            self.steps.append(Step(order, lots))
            self.left -= lots
            for party in (maker, taker):
                party.pay(lots * order.level.price * self._contract.tick_units)
        return ends

    def trade(self, first: Party, second: Party, lots: int, price: int) -> tuple[str, str]:
        """Why the first may not trade, or else why the second; if both may, they have."""
        contract, notional = self._contract, lots * price * self._contract.tick_units
        open_lots, tried = self._open_lots, []
        self._clearing.count_valuation(first.margin, second.margin)
        for party in (first, second):
            before = self._tried.get(party.margin, party.margin)
            change, fee = party.direction * lots, party.fee(notional)
            after = after_trade(before, contract, change, price, fee)
            open_lots += max(0, after.size(contract)) - max(0, before.size(contract))
            tried.append((party, before, after, fee))
        for party, before, after, fee in tried:
            if reason := self._objection(party, before, after, fee, price, open_lots):
                return (reason, "") if party is first else ("", reason)
        limits = contract.limits()
        if limits is not None and open_lots > max(limits.cap, self._open_lots):
            # A resting order stays for those who close their positions. But beyond the mark it
            # would keep all newcomers from quoting a fair price, and move the funding rate.
            is_beyond_mark = first.rests and first.direction * (price - contract.mark) > 0
            return (CAP, "") if is_beyond_mark else ("", CAP)
        for party, _, after, fee in tried:
            self._tried[party.margin] = after
            self._held -= fee
        self._open_lots = open_lots
        return "", ""

    def _objection(
        self, party: Party, before: Margin, after: Margin, fee: int, price: int, open_lots: int
    ) -> str:
        """Why one side may not trade, as the reason for which its order ends; else empty."""
        if party.forced:
            return _recovered(before, after) if party.rests else ""
        if is_beyond_band(self._contract, party.direction, price):
            return "band"
        if 2 * fee > self._held:  # a price update has left debts, and they come first
            return "margin"
        return objection(before, after, self._contract, price, open_lots)


def taker_of(margin: Margin, contract: Contract, action: Place) -> Party:
    """The side of an order that has just come."""
    return Party(margin, direction(action.side), contract.book.taker_ppm[0])


def limit_key(action: Place, against: BookSide) -> int:
    """The key of the last level that an order may meet; without a price, that of the band."""
    if not action.price:
        return against.low_key
    return -action.price if action.side is Side.BUY else action.price


def _offers(against: BookSide, last_key: int) -> Iterator[tuple[Order, int]]:
    """Orders and their lots as they match: at each price what is shown, then what icebergs hide."""
    for level in against.from_best():
        if level.key < last_key:
            return
        hidden = []
        for order in level.orders():
            lots = 0 if order.hidden is None else order.hidden.lots
            yield order, order.remaining - lots
            if lots:
                hidden.append((order, lots))
        yield from hidden


def _recovered(before: Margin, after: Margin) -> str:
    """Why a liquidation that has rested may not trade: it is not needed any more, or its discount
    could be paid only by selling collateral. Else empty."""
    equity, needed = before.health()
    return "" if equity < needed and after.value() >= min(0, before.value()) else "withdrawn"
