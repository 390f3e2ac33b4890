"""Lets providers add to a position, and take a part of it out.

Ending it and opening another would cost its cover. Cover stays with the liquidity that got it, so
an increase never raises what a sponsor pays. An increase makes the position young again: otherwise
an old position could add liquidity for a single trade.
"""

from dataclasses import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.orders.action_context import ActionContext
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.deposits import check_size, plan_deposit
from outcry.features.amm.rules.feature import Amm
from outcry.features.amm.types.actions import AddLiquidity, DecreaseLiquidity, IncreaseLiquidity
from outcry.features.amm.types.errors import RangeOrderFixed, UnknownPosition
from outcry.primitives.liquidity.arithmetic import PPM


class PositionResizing(Feature):
    """The actions that change the size of a liquidity position."""

    actions = (IncreaseLiquidity, DecreaseLiquidity)
    exits = (DecreaseLiquidity,)
    needs = ("amm",)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._amm = context.the(Amm)

    def act(self, request: ActionContext) -> None:
        """Resize a position.

        From: an envelope of its account with scope TRADE.
        Effects: `PoolTransfer` for its earnings and for the principal.
        Errors: `UnknownPosition`, `RangeOrderFixed`, `InsufficientFunds`, and those of
            `plan_deposit`; then nothing changed.
        """
        action = request.action
        assert isinstance(action, IncreaseLiquidity | DecreaseLiquidity)
        position = self._amm.positions.find(request.account, action.position)
        if position.sells is not None:
            raise RangeOrderFixed(f"position {position.number} is a range order")
        position.pool.meter.add(len(position.pool.tokens))
        if isinstance(action, IncreaseLiquidity):
            self._increase(position, action, request.source)
        else:
            self._decrease(position, action, request.source)

    def _increase(self, position: Position, action: IncreaseLiquidity, source: bytes) -> None:
        if self._amm.pool(action.market) is not position.pool:
            raise UnknownPosition(f"position {position.number} is in another market")
        limits = action.base, action.quote, action.lowest, action.highest
        addition = AddLiquidity(action.market, position.lower, position.upper, *limits)
        self._amm.positions.increase(position, plan_deposit(position.pool, addition), source)

    def _decrease(self, position: Position, action: DecreaseLiquidity, source: bytes) -> None:
        book, kept = position.pool.book, position.liquidity * (PPM - action.ppm) // PPM
        base, quote = replace(position, liquidity=kept).principal()
        check_size(self.context, (book.base, base), (book.quote, quote))
        self._amm.positions.decrease(position, kept, source)
