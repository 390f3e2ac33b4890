"""Conversions: fill-or-kill orders through up to three markets, all or nothing.

An exact input is planned forwards, an exact output backwards. The markets differ, so each plan is
still true in its turn. What whole lots leave over stays with the sender.
"""

from typing import Final, NamedTuple

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import ANY_PRICE_KEY, Book
from outcry.exchange.matching.fillability import cost_to_fill, plan
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import SIZE_LOTS_MAX, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.faults import MarketHalted, NotFillable, UnknownRecipient
from outcry.features.amm.types.actions import Convert, ConvertAndPay
from outcry.features.amm.types.errors import InvalidRoute, SlippageExceeded
from outcry.features.amm.types.events import Converted
from outcry.features.amm.types.terms import CONVERSION_PPM_MAX
from outcry.primitives.liquidity.arithmetic import PPM, ceil_div

SIZING_STEP_WORK: Final = 12  # more for a step in a pool that finds the lots for an amount

_MODE: Final = SelfTrade.CANCEL_INCOMING  # a conversion never takes away the sender's orders


class Leg(NamedTuple):
    """An order of a conversion, with the units that it gives, and gets after its fee."""

    order: Place
    given_token: int
    given: int
    got_token: int
    got: int

    @classmethod
    def of(cls, book: Book, order: Place, cost: int, ppm: int) -> "Leg":
        """The leg of an order that is filled for `cost` units of quote, at this taker's rate."""
        base = order.size * book.lot_units
        if order.side is Side.BUY:
            return cls(order, book.quote, cost, book.base, base - base * ppm // PPM)
        return cls(order, book.base, base, book.quote, cost - cost * ppm // PPM)


class _Hop:
    """A market of a route, in which an account gives `token`."""

    def __init__(self, account: Account, book: Book, token: int, ppm_max: int) -> None:
        self.side, self.against = (
            (Side.BUY, book.asks) if token == book.quote else (Side.SELL, book.bids)
        )
        self._account, self._book = account, book
        self._ppm = min(book.taker_ppm[account.owner.tier], ppm_max)
        self._lots_max = min(book.size_max, SIZE_LOTS_MAX)

    def order(self, lots: int) -> Place:
        return Place(self._book.market, self.side, 0, lots, Lifetime.FOK, _MODE, "")

    def giving(self, units: int) -> Leg:
        """The largest order that gives at most `units`. Errors: `NotFillable`."""
        if self.side is Side.SELL:
            return self._leg(units // self._book.lot_units)
        lots = self._lots_for(units)
        leg = self._leg(lots)
        if leg.given > units:  # as one order, the lots are rounded differently
            leg = self._leg(lots - 1)
        elif (units - leg.given) * lots >= leg.given:
            self._leg(lots + 1)  # the money must have ended, and not the offers
        if leg.given > units:
            raise self._unfilled()
        return leg

    def getting(self, units: int) -> Leg:
        """The smallest order that gets at least `units`. Errors: `NotFillable`."""
        gross = (units - 1) * PPM // (PPM - self._ppm) + 1  # the fee is rounded down
        if self.side is Side.BUY:
            return self._leg(ceil_div(gross, self._book.lot_units))
        lots = self._lots_for(gross - 1) + 1
        for size in (lots, lots + 1):
            if (leg := self._leg(size)).got >= units:
                return leg
        raise self._unfilled()

    def _lots_for(self, units: int) -> int:
        meter, steps = self._book.meter, self._book.meter.used
        lots = plan(self._account, self.against, ANY_PRICE_KEY, self._lots_max, _MODE, units)[0]
        meter.add(SIZING_STEP_WORK * (meter.used - steps))
        return lots

    def _leg(self, lots: int) -> Leg:
        if 0 < lots <= self._lots_max:
            cost = cost_to_fill(self._account, self.against, ANY_PRICE_KEY, lots, _MODE)
            if cost is not None:
                return Leg.of(self._book, self.order(lots), cost, self._ppm)
        raise self._unfilled()

    def _unfilled(self) -> NotFillable:
        return NotFillable(
            f"{self._book.symbol} cannot fill the conversion: it is less than a lot, more than is "
            "on offer, or meets an order of your own; change the amount"
        )


class Conversions(Feature):
    """The feature that converts one token into another, and pays with the result."""

    actions = (Convert, ConvertAndPay)

    def plan(self, account: Account, action: Convert) -> list[Leg]:
        """Check all but the funds for a conversion; its orders. Changes nothing.

        Errors: `UnknownRecipient`, `UnknownMarket`, `InvalidRoute`, `ActionPaused`, `MarketHalted`,
            `TooManySteps`, `NotFillable`, `SlippageExceeded`, `ClaimMissing`.
        """
        if isinstance(action, ConvertAndPay):
            payee(self.context, account, action.to)
        hops, legs = self._hops(account, action), list[Leg]()
        self.context.engine.meter.check()
        self.context.engine.meter.used += len(hops)
        if action.is_exact_output:
            for hop in reversed(hops):
                legs.insert(0, hop.getting(legs[0].given if legs else action.get))
        else:
            for hop in hops:
                legs.append(hop.giving(legs[-1].got if legs else action.give))
        first, last = legs[0], legs[-1]
        if first.given > action.give or last.got < action.get:
            raise SlippageExceeded(
                f"{first.given} units of token {first.given_token} would bring {last.got} units of "
                f"token {last.got_token}"
            )
        return legs

    def _hops(self, account: Account, action: Convert) -> list[_Hop]:
        hops, token = [], action.token
        for market in action.markets:
            book = self.context.engine.open_for(market)
            if book.auction_ms or book.order_entry is not None:
                raise InvalidRoute(f"{book.symbol} is not a continuous spot market")
            if token not in (book.base, book.quote) or action.markets.count(market) > 1:
                raise InvalidRoute(f"{book.symbol} does not continue the route, or is in it twice")
            hop = _Hop(account, book, token, _ppm_max(action))
            self.context.the(Pauses).check(account, hop.order(1))
            self.context.check_access(account, hop.order(1))
            if book.is_calling:
                raise MarketHalted(f"{book.symbol} waits for an auction; convert after it")
            hops.append(hop)
            token = hop.against.token
        return hops

    def act(self, request: ActionContext) -> None:
        """Convert.

        From: an envelope of the account with scope TRADE, and to pay also those of `Pay`.
        Effects: those of each order; `Converted`; `Transferred` if it pays.
        Errors: `InsufficientFunds`, and those of `plan`; then nothing changed.
        """
        account, action, source = request.account, request.action, request.source
        assert isinstance(action, Convert)
        context, engine, legs = self.context, self.context.engine, self.plan(account, action)
        first, last = legs[0], legs[-1]
        context.money.check_free(account, first.given_token, first.given, "the conversion")
        limit, engine.taker_ppm_max = engine.meter.lift(), _ppm_max(action)
        try:
            for leg in legs:
                engine.place(account, leg.order, source)
        finally:
            engine.taker_ppm_max = PPM
            engine.meter.resume(limit)
        amounts = first.given_token, first.given, last.got_token, last.got
        engine.emit(Converted(source, account.address, *amounts))
        if isinstance(action, ConvertAndPay):
            to = payee(context, account, action.to)
            context.the(Transfers).move(account, to, last.got_token, payment(action, last), source)


def _ppm_max(action: Convert) -> int:
    return CONVERSION_PPM_MAX // len(action.markets)


def payment(action: ConvertAndPay, last: Leg) -> int:
    """The units that the payee gets."""
    return action.get if action.is_exact_output else last.got


def payee(context: ExchangeContext, payer: Account, address: bytes) -> Account:
    """The account that a payer names. Errors: `UnknownRecipient`."""
    account = context.accounts.get(address)
    if account is None or account is payer:
        raise UnknownRecipient(
            "an account cannot pay itself, or an address that has never received a deposit"
        )
    return account
