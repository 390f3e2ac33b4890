"""The actions on open orders, and those that place an order under additional rules.

The engine knows orders that are placed, trade and are cancelled. Here is the rest of what concerns
an order in a book; what waits outside has its own features: `exchange.orders.triggers`,
`exchange.orders.brackets`, `exchange.orders.parents`, `exchange.orders.offers`.
"""

from outcry.exchange.feature import Feature
from outcry.exchange.matching.fillability import RESTING
from outcry.exchange.matching.icebergs import hide
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.brackets import Brackets
from outcry.exchange.orders.cancellations import count_search
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.reduction import cut_to_free
from outcry.exchange.orders.replacement import replace
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.types.actions import (
    Cancel,
    CancelAll,
    CancelClient,
    Fence,
    Iceberg,
    Place,
    PlaceUntil,
    Reduce,
    Replace,
    Together,
)
from outcry.exchange.types.faults import InvalidOrder


class OpenOrders(Feature):
    """The feature with which owners manage their open orders in all books.

    All that there is to remember of them is in the books.
    """

    actions = (
        Place,
        Reduce,
        Cancel,
        CancelClient,
        Iceberg,
        Replace,
        CancelAll,
        Fence,
        Together,
    )
    exits = (Place, Reduce, Cancel, CancelClient, CancelAll, Fence)

    def act(self, request: ActionContext) -> None:
        """Carry out one of these. Errors: see where it leads; then nothing changed.

        What is asked for `Together` was found possible before, and a `Fence` has closed its key.
        """
        engine, account, action = self.context.engine, request.account, request.action
        if isinstance(action, Place):
            engine.place(account, cut_to_free(engine, account, action), request.source)
        elif isinstance(action, Cancel | CancelClient):
            engine.cancel(account, action)
        elif isinstance(action, Iceberg):
            self._place_iceberg(request, action)
        elif isinstance(action, Replace):
            self._replace(request, action)
        elif isinstance(action, CancelAll | Fence):
            count_search(engine, account, action.market)
            engine.cancel_all(account, CancelAll(action.market))
            if action.market is None:
                for cancel in self.context.cancel_elsewhere:
                    cancel(request)

    def _replace(self, request: ActionContext, action: Replace) -> None:
        """Let an order be another one, with all that depends on it."""
        self.context.look()  # what it has traded before must not count twice
        old, number = replace(self.context.engine, request.account, action, request.source)
        self.context.the(Expiries).follow(old, number)
        self.context.the(Brackets).follow(old, number)
        self.context.the(Triggers).stay_with(old, number, action.size)

    def _place_iceberg(self, request: ActionContext, action: Iceberg) -> None:
        """Place an order, and let what rests of it show a part.

        Effects: those of the order, and `Displayed` if it rests.
        Errors: `InvalidOrder` if it never would, and those of the order; then nothing changed.
        """
        engine, account, order = self.context.engine, request.account, action.order
        lifetime = order.order.lifetime if isinstance(order, PlaceUntil) else order.lifetime
        if lifetime not in RESTING:
            raise InvalidOrder("an iceberg order rests in the book; make it GTC or POST_ONLY")
        self.context.act(ActionContext(account, order, request.source, request.position))
        placed = account.orders[action.market].get(engine.placed)
        if placed is not None:
            hide(engine, placed, action.visible)
