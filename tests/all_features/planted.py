"""Faults of earlier releases, planted again, which the driver has to find by itself."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from unittest.mock import patch

from outcry.exchange.feature import Feature
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.money import Money
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.parents import Parents
from outcry.exchange.orders.percentage_of_volume import Participants
from outcry.exchange.orders.reduction import cut_to_free
from outcry.exchange.types.actions import CancelAll, Place
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.markets import PerpetualMarket
from tests.mutants.perpetuals import rewritten


@contextmanager
def negative_child() -> Iterator[None]:
    """Percentage-of-volume orders use an old volume, and the engine takes negative sizes."""
    old_volume = Participants.work, "self._volumes[parent.market]", "volume"
    any_size = Engine.place, "size < 1 or price < 0", "False"
    with rewritten(old_volume, any_size), patch.object(Money, "check_amounts", lambda *_: None):
        yield


def exit_in_closed_market() -> AbstractContextManager[object]:
    """A triggered order is cut to the free balance where nothing catches its refusal."""
    trade = Parents.trade

    def cutting_first(parents: Parents, request: ActionContext) -> bool:
        order = request.action
        if isinstance(order, Place) and parents._at_markets.takes(request.account, order):
            cut_to_free(parents.context.engine, request.account, order)
        return trade(parents, request)

    return patch.object(Parents, "trade", cutting_first)


def endless_market_end() -> AbstractContextManager[object]:
    """A market that ends cancels until its book is empty, but a liquidation is not cancellable."""
    end = PerpetualMarket.end

    def cancelling_first(market: PerpetualMarket) -> None:
        context, book = market.clearing.context, market.contract.book
        while (level := book.bids.best or book.asks.best) is not None:
            context.touched.add(level.head.account)
            context.engine.cancel_all(level.head.account, CancelAll(book.market))
        end(market)

    return patch.object(PerpetualMarket, "end", cancelling_first)


def idle_orders_counted() -> AbstractContextManager[object]:
    """Each block counts the open orders of every margin five times."""
    begin_block = Perpetuals.begin_block

    def counting_first(perpetuals: Perpetuals) -> None:
        for account in [*perpetuals.clearing.margins] * 5:
            account.open_orders()
        begin_block(perpetuals)

    return patch.object(Perpetuals, "begin_block", counting_first)


def parents_never_due() -> AbstractContextManager[object]:
    """Parent orders do not say when they need a block."""
    return patch.object(Parents, "due_ms", Feature.due_ms)
