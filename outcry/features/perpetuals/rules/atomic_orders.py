"""Orders that bring their margin, leverage or exits with them, all or nothing.

`Together` cannot do this, because it takes no order that may trade. Here only the last step can
trade, and the steps before it concern one account, so they can be taken back.
"""

from dataclasses import replace

from outcry.exchange.feature import Feature
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import market_of
from outcry.exchange.types.events import Event
from outcry.exchange.types.faults import ActionFault
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.types.actions import (
    AddMargin,
    IsolateBracket,
    Leveraged,
    SetLeverage,
)
from outcry.features.perpetuals.types.events import LeverageSet, MarginMoved


class AtomicOrders(Feature):
    """The feature that carries out `Leveraged` and `IsolateBracket`. It has no state."""

    actions = (Leveraged, IsolateBracket)
    needs = ("perpetuals",)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return Perpetuals.is_in(genesis)

    @classmethod
    def refusal(cls) -> ActionFault:
        return Perpetuals.refusal()

    def act(self, request: ActionContext) -> None:
        if isinstance(request.action, Leveraged):
            self._place(request, request.action)
        else:
            self.context.the(Perpetuals).act(request)

    def _place(self, request: ActionContext, action: Leveraged) -> None:
        """Add margin, set the leverage, and place an order.

        From: an envelope of the account with scope TRADE.
        Checks: those of `AddMargin`, `SetLeverage` and the order, each after the one before.
        Effects: `MarginMoved` if there are units, `LeverageSet`, and those of the order.
        Errors: those of the three; then nothing changed.
        """
        context, account, market = self.context, request.account, market_of(action)
        assert market is not None, "every order names one"
        perpetuals, pauses = context.the(Perpetuals), context.the(Pauses)
        clearing = perpetuals.clearing
        contract = perpetuals.find(context.engine.open_for(market).market).contract
        events: list[Event] = []
        if action.units:
            pauses.check(account, AddMargin(clearing.token, action.units))
            context.money.check_free(account, clearing.token, action.units, "the margin")
            events.append(
                MarginMoved(request.source, account.address, clearing.token, action.units)
            )
        pauses.check(account, SetLeverage(market, action.leverage))
        events.append(LeverageSet(request.source, account.address, market, action.leverage))

        margin, place = clearing.of(account), context.engine.emitted
        before = margin.leverage
        clearing.pay_in(margin, action.units)
        try:
            margin.leverage = perpetuals.checked_leverage(margin, contract, action.leverage)
            context.act(replace(request, action=action.order))
        except ActionFault:
            margin.leverage = before
            clearing.pay_in(margin, -action.units)
            raise
        context.engine.insert(place, events)
        if action.units:
            perpetuals.departures.leaving.pop(margin, None)
